"""The combined content of all imported files."""

from __future__ import annotations

import re
from collections.abc import Generator
from contextlib import contextmanager
from copy import deepcopy
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from warren.setup.importing.definitions import SECTIONS, section_items
from warren.setup.importing.external_clusters import ExternalClusters
from warren.setup.importing.known_keys import is_empty, note_replaced_values
from warren.setup.importing.notes import Notes
from warren.setup.importing.validation import validate_item

_METADATA_KEYS = (
    "rabbit_version", "rabbitmq_version", "product_name", "product_version", "explanation",
    "rabbitmq_definition_format", "original_cluster_name", "original_vhost_name",
)  # fmt: skip
"""Keys that describe an export."""

_GLOBAL_SECTIONS = ("vhosts", "users", "global_parameters")

_VHOST_KEYS = ("metadata", "description", "limits")
"""Keys that describe the vhost in an export of one vhost."""


@dataclass
class ImportSource:
    """All that was read, in the form of RabbitMQ or of the settings.

    Attributes:
        definitions: sections of RabbitMQ's definitions, with their items.
        configuration: keys of rabbitmq.conf.
        advanced_config: the text of advanced.config, which is not imported and may restrict logins.
        plugins: names of enabled plugins.
        broker: settings under `warren:broker`.
        storage_class: name of the volumes' StorageClass; "" for the cluster's default.
        clusters: the external clusters that shovels and upstreams connect to.
        migrate_from: the name of the external cluster to migrate from; "" for none.
        management: settings of the Ingress; empty for none.
        extra_ports: `port` and `target_port` of the Service's further ports, by name.
        directories: the directories of the imported files.
        has_export: whether a whole definitions document was read.
        has_cluster_user: whether a RabbitmqCluster names its default user, which exists beside the users of
            the topology operator.
        is_of_operator: whether a RabbitmqCluster was read.
    """

    definitions: dict[str, Any] = field(default_factory=dict[str, Any])
    configuration: dict[str, str] = field(default_factory=dict[str, str])
    advanced_config: str = ""
    plugins: list[str] = field(default_factory=list[str])
    broker: dict[str, Any] = field(default_factory=dict[str, Any])
    storage_class: str = ""
    clusters: ExternalClusters = field(default_factory=ExternalClusters)
    migrate_from: str = ""
    management: dict[str, Any] = field(default_factory=dict[str, Any])
    extra_ports: dict[str, Any] = field(default_factory=dict[str, Any])
    directories: list[Path] = field(default_factory=list[Path])
    has_export: bool = False
    has_cluster_user: bool = False
    is_of_operator: bool = False

    @property
    def version(self) -> str:
        """The release of RabbitMQ that was imported; empty if no file says it."""
        definitions = self.definitions
        return str(definitions.get("rabbitmq_version") or definitions.get("rabbit_version") or "")

    def add_image_tag(self, tag: Any) -> None:
        """Takes the release from the tag of the brokers' image, unless an export has said it."""
        if not self.version and re.match(r"[34]\.\d", str(tag)):
            self.definitions["rabbit_version"] = str(tag)

    def add_configuration(self, keys: dict[str, str], notes: Notes) -> None:
        """Adds keys of rabbitmq.conf, and notes the values that they replace."""
        note_replaced_values(self.configuration, keys, "", notes)
        self.configuration |= keys

    @contextmanager
    def noting_replacements(self, notes: Notes) -> Generator[None]:
        """Notes the brokers' settings that the enclosed code replaces."""

        def copy_settings() -> dict[str, Any]:
            others = {"storage_class": self.storage_class, "management": self.management}
            return deepcopy({"broker": self.broker, **others})

        earlier = copy_settings()
        yield
        note_replaced_values(earlier, copy_settings(), "", notes)

    def add_export(self, document: dict[str, Any]) -> None:
        """Adds a whole definitions document, as `add_definitions` does."""
        self.add_definitions(document)
        self.has_export = True

    def add_definitions(self, document: dict[str, Any]) -> None:
        """Adds the items of another document, and the version that it is from.

        Raises:
            WarrenError: an item lacks a key, or has a value of another type; exit code 2.
        """
        own: dict[str, Any] = {}
        if vhost := document.get("original_vhost_name"):
            own = {"vhost": vhost}
            document = dict(document)
            described = {key: document.pop(key, None) for key in _VHOST_KEYS}
            document.setdefault("vhosts", [{"name": vhost, **described}])
        for section in SECTIONS:
            self.definitions.setdefault(section, []).extend(
                validate_item(section, number, item if section in _GLOBAL_SECTIONS else own | item)
                for number, item in enumerate(section_items(document, section))
            )
        # Only their names, for the report.
        self.definitions |= {
            key: None
            for key, value in document.items()
            if not is_empty(value) and key not in SECTIONS + _METADATA_KEYS
        }
        for key in ("rabbit_version", "rabbitmq_version"):
            if key in document:
                self.definitions[key] = document[key]
