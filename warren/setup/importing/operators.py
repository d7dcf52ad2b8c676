"""Converts objects of RabbitMQ's Kubernetes operators, such as RabbitmqCluster, Queue and Policy."""

from __future__ import annotations

import re
from typing import Any

from warren.components.shared.json_types import JsonObject
from warren.setup.importing.known_keys import mark_as_carried, note_unconverted_keys
from warren.setup.importing.manifests import Manifests
from warren.setup.importing.notes import Notes
from warren.setup.importing.operator_cluster import convert_cluster
from warren.setup.importing.operator_topology import CONVERTERS, note_unconverted_spec_keys
from warren.setup.importing.operator_users import read_username
from warren.setup.importing.source import ImportSource
from warren.setup.importing.super_streams import convert_super_stream
from warren.values import mapping_at

GROUP = "rabbitmq.com/"

_OBJECT_KEYS = mark_as_carried("apiVersion", "kind", "metadata", "spec", "status")

_SECRET_KEYS = ("username", "password", "passwordHash", "uri", "srcUri", "destUri")

_LEFT_OUT_REASONS = {
    "SchemaReplication": "the topology is the same in all regions: warren:topology",
}


def is_operator_object(document: Any) -> bool:
    return isinstance(document, dict) and str(document.get("apiVersion", "")).startswith(GROUP)


def separate_documents(text: str) -> str:
    """Inserts missing `---` between objects; without it, YAML lets each object replace the one before."""
    lines: list[str] = []
    begun = False
    for line in text.splitlines():
        if line.startswith("---"):
            begun = False
        elif re.match(r"apiVersion\s*:", line):
            if begun:
                lines.append("---")
            begun = True
        lines.append(line)
    return "\n".join(lines)


def convert_object(
    item: JsonObject, name: str, manifests: Manifests, source: ImportSource, notes: Notes
) -> None:
    """Adds an object, with the Secret that it refers to, to `source`; `name` is its file's."""

    def read_secret(of: JsonObject) -> JsonObject:
        return manifests.use_data("Secret", _secret_name(of), of, _SECRET_KEYS)

    manifests.mark_used(item)
    kind, spec = str(item.get("kind")), item.get("spec") or {}
    object_name = spec.get("name") or mapping_at(item, "metadata").get("name")
    if other := manifests.find_other_cluster(item):
        notes.add_omission(
            f"{kind} '{object_name}'",
            f"it is of another RabbitMQ, '{other}'; import that into its own stack",
        )
        return
    note_unconverted_keys(item, _OBJECT_KEYS, f"{kind} '{object_name}': ", notes)
    if kind == "RabbitmqCluster":
        convert_cluster(item, name, manifests, source, notes)
    elif kind == "SuperStream":
        stream = str(mapping_at(item, "metadata").get("name") or object_name)
        note_unconverted_spec_keys(kind, spec, f"{kind} '{stream}': ", notes)
        source.add_definitions(convert_super_stream(stream, spec, notes))
    elif kind in CONVERTERS:
        note_unconverted_spec_keys(kind, spec, f"{kind} '{object_name}': ", notes)
        if user := mapping_at(spec, "userReference").get("name"):
            spec = {
                **spec,
                "user": read_username(read_secret(manifests.find("User", user, item))) or user,
            }
        source.add_definitions(
            CONVERTERS[kind]({**spec, "name": object_name, "secret": read_secret(item)})
        )
    else:
        notes.add_omission(
            f"{kind} '{object_name}'", _LEFT_OUT_REASONS.get(kind, "warren does not know this kind")
        )


def _secret_name(item: JsonObject) -> str | None:
    """Returns the name of the Secret with an object's URIs, or with a user's name and password."""
    reference = mapping_at(item, "spec", "uriSecret") or mapping_at(
        item, "spec", "importCredentialsSecret"
    )
    return reference.get("name")
