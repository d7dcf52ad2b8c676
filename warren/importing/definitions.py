"""Converts RabbitMQ's definitions ("Schema Definition Export and Import") to the settings of a topology."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, cast

from warren.components.settings.models.topology.vhost import BUILT_IN_EXCHANGE_TYPES
from warren.errors import WarrenError
from warren.importing import external
from warren.importing.notes import Notes
from warren.importing.policies import convert_policies
from warren.importing.queues import choose_queue_defaults, convert_queues
from warren.importing.references import declare_missing_exchanges
from warren.importing.users import Credential, convert_limits, convert_users, parse_tags

Item = dict[str, Any]

SECTIONS = (
    *("vhosts", "users", "permissions", "topic_permissions", "parameters", "global_parameters"),
    *("policies", "queues", "exchanges", "bindings"),
)

_OWN_PARAMETERS = ("cluster_name", "internal_cluster_id", "cluster_tags", "warren_fence")
"""Global parameters that each cluster makes for itself."""


def section_items(document: Mapping[str, Any], section: str) -> Iterator[Item]:
    """Yields the items of a section.

    Raises:
        WarrenError: the section is no list of objects; exit code 2.
    """
    entries = document.get(section) or []
    if not isinstance(entries, list) or not all(isinstance(item, dict) for item in entries):
        raise WarrenError(
            f"The definitions' '{section}' is not a list of objects.",
            "Export the definitions again: rabbitmqctl export_definitions FILE.",
            2,
        )
    yield from cast("list[Item]", entries)


def convert_topology(
    document: Mapping[str, Any],
    notes: Notes,
    clusters: external.ExternalClusters,
    default_type: str | None,
    *,
    has_plugin: bool,
) -> tuple[Item, dict[str, Credential]]:
    """Returns the settings under `warren:topology`, and the users' credentials by name.

    Args:
        document: definitions of a cluster, or of one vhost; the latter become those of the vhost `/`.
        clusters: collects the external clusters that shovels and upstreams connect to.
        default_type: the `default_queue_type` of rabbitmq.conf.
        has_plugin: whether the brokers will have the plugin that replicates and converts queues.
    """
    _note_unexpected_content(document, notes)
    old = str(document.get("rabbitmq_version") or document.get("rabbit_version") or "")
    vhosts: dict[str, Item] = {
        str(item.get("name")): _convert_vhost_metadata(item)
        for item in section_items(document, "vhosts")
    }
    for section in ("exchanges", "queues", "bindings", "policies", "permissions", "parameters"):
        for item in section_items(document, section):
            vhosts.setdefault(_vhost_of(item), {})
    by_vhost = {
        section: _group_by_vhost(document, section)
        for section in ("exchanges", "queues", "bindings", "policies", "parameters")
    }
    for name, vhost in vhosts.items():
        sections = {section: grouped.get(name, []) for section, grouped in by_vhost.items()}
        loc = ("topology", "vhosts", name)
        kind = vhost.pop("default_queue_type", default_type)
        vhost.update(
            choose_queue_defaults(kind, sections["queues"], loc, notes, has_plugin=has_plugin)
        )
        if exchanges := {
            str(item.get("name")): _convert_exchange(item)
            for item in sections["exchanges"]
            if item["name"] not in ("", *BUILT_IN_EXCHANGE_TYPES)
        }:
            vhost["exchanges"] = exchanges
        queues, converted = convert_queues(sections, (*loc, "queues"), notes, has_plugin=has_plugin)
        if queues:
            vhost["queues"] = queues
        if bindings := [
            _convert_binding(item) for item in sections["bindings"] if item.get("source")
        ]:
            vhost["bindings"] = bindings
        if old.startswith("3."):
            # Quorum queues have a default delivery limit since RabbitMQ 4.0.
            converted = [key for key, item in queues.items() if item["type"] == "quorum"]
        vhost.update(external.convert_parameters(sections["parameters"], loc, clusters, notes))
        upstreams = list(vhost.get("upstreams", ()))
        given = [
            external.rewrite_federation_keys(x, sections["parameters"], upstreams, notes)
            for x in sections["policies"]
        ]
        vhost.update(
            convert_policies(
                given, sections["parameters"], converted, loc, queues, notes, has_plugin=has_plugin
            )
        )
        _note_unsupported_parameters(sections["parameters"], name, notes)
    for name, vhost in vhosts.items():
        _add_vhost_limits(vhost, by_vhost["parameters"].get(name, []))
        declare_missing_exchanges(name, vhost, notes)
    declared, secrets = convert_users(
        list(section_items(document, "users")),
        list(section_items(document, "permissions")),
        list(section_items(document, "topic_permissions")),
        notes,
    )
    if not vhosts:
        notes.add_change(
            ("topology",),
            "no vhost was imported, so applications can't connect; import an export of the definitions "
            "too, or write topology.vhosts and topology.users",
        )
        return ({"users": declared} if declared else {}), secrets
    if not declared:
        notes.add_change(
            ("topology",), "no user was imported, so the stack has producer and consumer"
        )
    notes.add_change(
        ("topology", "limits"),
        "the default limit of queues is off; remove the key to use it",
    )
    unlimited = {
        "users": convert_limits({}, ("max-connections", "max-channels")),
        "vhosts": convert_limits({}, ("max-connections", "max-queues")),
    }
    return {"vhosts": vhosts, "users": declared, "limits": unlimited}, secrets


def _note_unexpected_content(document: Mapping[str, Any], notes: Notes) -> None:
    """Notes unknown sections and parameters, objects without a vhost, and duplicate names."""
    for key in document:
        if key not in (*SECTIONS, "rabbit_version", "rabbitmq_version"):
            notes.add_omission(f"'{key}'", "RabbitMQ's definitions have no such section")
    for item in section_items(document, "global_parameters"):
        if item.get("name") not in _OWN_PARAMETERS and item.get("value") not in ({}, []):
            notes.add_omission(
                f"global parameter '{item.get('name')}'",
                "warren has no such setting; set it with rabbitmqctl after `warren up`",
            )
    if any(
        "vhost" not in item
        for key in ("queues", "exchanges")
        for item in section_items(document, key)
    ):
        notes.add_change(
            ("topology", "vhosts", "/"),
            "the export does not name its vhost; rename it if it was another",
        )
    for section in ("users", "exchanges", "queues", "policies"):
        seen: dict[tuple[str, str], Item] = {}
        for item in section_items(document, section):
            if seen.setdefault((_vhost_of(item), item["name"]), item) != item:
                notes.add_omission(
                    f"the first '{item['name']}' of {section}",
                    "a later one of this name replaces it",
                )


def _vhost_of(item: Item) -> str:
    # The definitions of one vhost do not name it.
    return str(item.get("vhost", "/"))


def _group_by_vhost(document: Mapping[str, Any], section: str) -> dict[str, list[Item]]:
    groups: dict[str, list[Item]] = {}
    for item in section_items(document, section):
        groups.setdefault(_vhost_of(item), []).append(item)
    return groups


def _convert_exchange(item: Item) -> Item:
    settings: Item = {"type": item.get("type", "direct")}
    if item.get("durable") is False:
        settings["durable"] = False
    for key in ("auto_delete", "internal"):
        if item.get(key):
            settings[key] = True
    arguments = dict(item.get("arguments") or {})
    if "alternate-exchange" in arguments:
        settings["alternate_exchange"] = arguments.pop("alternate-exchange")
    return settings | ({"arguments": arguments} if arguments else {})


def _convert_binding(item: Item) -> Item:
    to = "to_exchange" if item.get("destination_type") == "exchange" else "queue"
    settings: Item = {
        "exchange": item["source"],
        to: item.get("destination"),
        "routing_key": item.get("routing_key", ""),
    }
    return settings | ({"arguments": dict(item["arguments"])} if item.get("arguments") else {})


def _convert_vhost_metadata(item: Item) -> Item:
    """Returns a vhost's description, tags and default queue type. Old exports have them beside `metadata`."""
    vhost: Item = {}
    metadata = {**item, **(item.get("metadata") or {})}
    if metadata.get("description"):
        vhost["description"] = metadata["description"]
    if metadata.get("tags"):
        vhost["tags"] = parse_tags(metadata["tags"])
    if metadata.get("default_queue_type") in ("classic", "quorum", "stream"):
        vhost["default_queue_type"] = metadata["default_queue_type"]
    return vhost


def _add_vhost_limits(vhost: Item, parameters: list[Item]) -> None:
    for item in parameters:
        if item.get("component") == "vhost-limits":
            vhost["limits"] = convert_limits(item.get("value"), ("max-connections", "max-queues"))


def _note_unsupported_parameters(parameters: list[Item], vhost: str, notes: Notes) -> None:
    for item in parameters:
        component, name = item.get("component"), item.get("name")
        if component not in ("vhost-limits", "operator_policy", *external.COMPONENTS):
            notes.add_omission(
                f"parameter '{name}' of {component} in vhost '{vhost}'",
                "warren has no such setting; create it with rabbitmqctl after `warren up`",
            )
