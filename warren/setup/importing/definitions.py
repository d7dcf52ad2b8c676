"""Converts RabbitMQ's definitions ("Schema Definition Export and Import") to the settings of a topology."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, cast

from warren.components.settings.models.topology.parameters import UPSTREAM_KEY
from warren.components.settings.models.topology.vhost import BUILT_IN_EXCHANGE_TYPES
from warren.components.settings.rabbitmq.exchange_types import DELAYED
from warren.components.settings.rules.ignored.bindings import list_unread_parts
from warren.components.settings.validation.model import Loc
from warren.components.shared.json_types import JsonObject
from warren.errors import WarrenError
from warren.setup.importing import external
from warren.setup.importing.definition_keys import select_items
from warren.setup.importing.dropping import keep_drop_head
from warren.setup.importing.external_clusters import ExternalClusters
from warren.setup.importing.known_keys import is_empty, note_replaced_values
from warren.setup.importing.notes import Notes
from warren.setup.importing.policies import convert_policies
from warren.setup.importing.policy_effects import keep_effective_policies
from warren.setup.importing.queues import choose_queue_defaults, convert_queues
from warren.setup.importing.references import declare_missing_exchanges
from warren.setup.importing.upstream_sets import UPSTREAM_SET, UpstreamSets
from warren.setup.importing.users import Credential, convert_limits, convert_users, parse_tags
from warren.values import mapping_at

SECTIONS = (
    "vhosts", "users", "permissions", "topic_permissions", "parameters", "global_parameters",
    "policies", "queues", "exchanges", "bindings",
)  # fmt: skip

_VHOST_SECTIONS = (
    "exchanges",
    "queues",
    "bindings",
    "policies",
    "parameters",
    "permissions",
    "topic_permissions",
)
"""The sections whose items are in a vhost."""

_COMPONENTS = ("vhost-limits", "operator_policy", "shovel", UPSTREAM_KEY, UPSTREAM_SET)
"""The components of the runtime parameters that are converted."""

_VHOST_LIMITS = ("max-connections", "max-queues")

_OWN_PARAMETERS = ("cluster_name", "internal_cluster_id", "cluster_tags", "warren_fence")
"""Global parameters that each cluster makes for itself."""

_TWIN = "x-warren-twin"
"""Marks the second binding by which the topology job has mended a ring (`warren_topology_rings.erl`)."""


def section_items(document: Mapping[str, Any], section: str) -> Iterator[JsonObject]:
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
    yield from cast("list[JsonObject]", entries)


def convert_topology(
    document: Mapping[str, Any],
    notes: Notes,
    clusters: ExternalClusters,
    default_type: str | None,
    *,
    has_plugin: bool,
) -> tuple[JsonObject, dict[str, Credential]]:
    """Returns the settings under `warren:topology`, and the users' credentials by name.

    Args:
        document: definitions of a cluster, or of one vhost; the latter become those of the vhost `/`.
        clusters: collects the external clusters that shovels and upstreams connect to.
        default_type: the `default_queue_type` of rabbitmq.conf.
        has_plugin: whether the brokers will have the plugin that replicates and converts queues.
    """
    _note_unexpected_content(document, notes)
    old = str(document.get("rabbitmq_version") or document.get("rabbit_version") or "")
    document = {key: select_items(key, section_items(document, key), notes) for key in SECTIONS}
    vhosts = _convert_vhosts(document, notes)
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
            if not _is_built_in(item, notes)
        }:
            vhost["exchanges"] = exchanges
        queues, converted = convert_queues(sections, (*loc, "queues"), notes, has_plugin=has_plugin)
        if queues:
            vhost["queues"] = queues
        if bindings := [
            _convert_binding(item)
            for item in sections["bindings"]
            if not _is_implicit(item, notes) and _TWIN not in (item.get("arguments") or ())
        ]:
            vhost["bindings"] = bindings
        if old.startswith("3."):
            # Quorum queues have a default delivery limit since RabbitMQ 4.0.
            converted = [key for key, item in queues.items() if item["type"] == "quorum"]
        sets = UpstreamSets(sections["parameters"], sections["policies"], loc, notes)
        parameters = [*sections["parameters"], *sets.added]
        vhost.update(external.convert_parameters(parameters, loc, clusters, notes))
        given = [sets.rewrite_policy(x, vhost.get("upstreams", ())) for x in sections["policies"]]
        vhost.update(
            convert_policies(
                given, sections["parameters"], converted, loc, queues, notes, has_plugin=has_plugin
            )
        )
        exported = {**sections, "policies": given}
        keep_effective_policies(exported, vhost, loc, notes, is_from_3=old.startswith("3."))
        keep_drop_head(vhost, loc, notes)
        _drop_unread_filters(vhost, loc, notes)
        _note_unsupported_parameters(sections["parameters"], name, notes)
    for name, vhost in vhosts.items():
        _add_vhost_limits(name, vhost, by_vhost["parameters"].get(name, []), notes)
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
        "vhosts": convert_limits({}, _VHOST_LIMITS),
    }
    return {"vhosts": vhosts, "users": declared, "limits": unlimited}, secrets


def _note_unexpected_content(document: Mapping[str, Any], notes: Notes) -> None:
    """Notes unknown sections and parameters, and objects without a vhost."""
    for key in document:
        if key not in (*SECTIONS, "rabbit_version", "rabbitmq_version"):
            notes.add_omission(f"'{key}'", "RabbitMQ's definitions have no such section")
    for item in section_items(document, "global_parameters"):
        if not is_empty(item.get("value")):
            notes.add_omission(
                f"global parameter '{item.get('name')}'",
                "each cluster has its own"
                if item.get("name") in _OWN_PARAMETERS
                else "warren has no such setting; set it with rabbitmqctl after `warren up`",
            )
    if any("vhost" not in item for key in _VHOST_SECTIONS for item in section_items(document, key)):
        notes.add_change(
            ("topology", "vhosts", "/"),
            "the export does not name its vhost; rename it if it was another",
        )


def _convert_vhosts(document: Mapping[str, Any], notes: Notes) -> dict[str, JsonObject]:
    """Returns the declared vhosts, and those that only their objects name."""
    vhosts = {item["name"]: _convert_vhost_metadata(item, notes) for item in document["vhosts"]}
    # RabbitMQ creates the vhost `/` unless it loads others.
    expected = set(vhosts) or {"/"}
    for name in (_vhost_of(item) for key in _VHOST_SECTIONS for item in document[key]):
        if name not in vhosts:
            vhosts[name] = {}
            if name not in expected:
                notes.add_change(
                    ("topology", "vhosts", name),
                    "added: no file declares this vhost, but objects or permissions name it",
                )
    return vhosts


def _is_built_in(exchange: JsonObject, notes: Notes) -> bool:
    """Returns whether each vhost has this exchange anyway, and notes if the file's differs."""
    name = exchange["name"]
    if name and name not in BUILT_IN_EXCHANGE_TYPES:
        return False
    kind = BUILT_IN_EXCHANGE_TYPES.get(name, "direct")
    usual = {"type": kind} | ({"internal": True} if name == "amq.rabbitmq.trace" else {})
    if _convert_exchange(usual | exchange) != usual:
        notes.add_omission(
            f"exchange '{name}' in vhost '{_vhost_of(exchange)}'",
            "RabbitMQ declares this exchange itself, with other properties",
        )
    return True


def _is_implicit(binding: JsonObject, notes: Notes) -> bool:
    """Returns whether a binding is of the default exchange, and notes if RabbitMQ does not make it."""
    queue = binding["destination"]
    if not binding["source"] and _convert_binding(binding) != {
        "exchange": "",
        "queue": queue,
        "routing_key": queue,
    }:
        notes.add_omission(
            f"binding from '' to '{queue}' in vhost '{_vhost_of(binding)}'",
            "the default exchange routes by the names of queues alone",
        )
    return not binding["source"]


def _vhost_of(item: JsonObject) -> str:
    # The definitions of one vhost do not name it.
    return str(item.get("vhost", "/"))


def _group_by_vhost(document: Mapping[str, Any], section: str) -> dict[str, list[JsonObject]]:
    groups: dict[str, list[JsonObject]] = {}
    for item in section_items(document, section):
        groups.setdefault(_vhost_of(item), []).append(item)
    return groups


def _convert_exchange(item: JsonObject) -> JsonObject:
    settings: JsonObject = {"type": item.get("type", "direct")}
    if item.get("durable") is False:
        settings["durable"] = False
    for key in ("auto_delete", "internal"):
        if item.get(key):
            settings[key] = True
    arguments = dict(item.get("arguments") or {})
    if "alternate-exchange" in arguments:
        settings["alternate_exchange"] = arguments.pop("alternate-exchange")
    return settings | ({"arguments": arguments} if arguments else {})


def _convert_binding(item: JsonObject) -> JsonObject:
    to = "to_exchange" if item.get("destination_type") == "exchange" else "queue"
    settings: JsonObject = {
        "exchange": item["source"],
        to: item.get("destination"),
        "routing_key": item.get("routing_key", ""),
    }
    return settings | ({"arguments": dict(item["arguments"])} if item.get("arguments") else {})


def _drop_unread_filters(vhost: JsonObject, loc: Loc, notes: Notes) -> None:
    """Removes the keys and arguments of bindings that their exchanges have not read. `up` refuses those."""
    for number, binding in enumerate(vhost.get("bindings", ())):
        name = binding["exchange"]
        kind = mapping_at(vhost, "exchanges", name).get("type") or BUILT_IN_EXCHANGE_TYPES.get(name)
        if kind in (None, DELAYED):
            continue
        for part in list_unread_parts(kind, binding["routing_key"], binding.get("arguments", ())):
            dropped = binding.pop(part)
            what = f"the key '{dropped}'" if part == "routing_key" else ", ".join(dropped)
            text = f"without {what}, which a {kind} exchange does not read"
            notes.add_change((*loc, "bindings", number), text)


def _convert_vhost_metadata(item: JsonObject, notes: Notes) -> JsonObject:
    """Returns a vhost's own settings. Old exports have them beside `metadata`."""
    vhost: JsonObject = {}
    path = f"vhosts['{item['name']}']."
    inner = {key: value for key, value in item.get("metadata", {}).items() if not is_empty(value)}
    note_replaced_values(item, inner, path, notes)
    metadata = item | inner
    if metadata.get("description"):
        vhost["description"] = metadata["description"]
    if metadata.get("tags"):
        vhost["tags"] = parse_tags(metadata["tags"])
    kind = metadata.get("default_queue_type")
    if kind in ("classic", "quorum", "stream"):
        vhost["default_queue_type"] = kind
    elif kind and kind != "undefined":
        notes.add_omission(f"{path}default_queue_type", "RabbitMQ has no such type of queue")
    if mapping_at(item, "limits"):
        vhost["limits"] = convert_limits(item["limits"], _VHOST_LIMITS)
    return vhost


def _add_vhost_limits(
    name: str, vhost: JsonObject, parameters: list[JsonObject], notes: Notes
) -> None:
    for item in parameters:
        if item.get("component") == "vhost-limits":
            limits = convert_limits(item.get("value"), _VHOST_LIMITS)
            if vhost.get("limits", limits) != limits:
                notes.add_omission(
                    f"vhosts['{name}'].limits", "the parameter of vhost-limits replaces them"
                )
            vhost["limits"] = limits


def _note_unsupported_parameters(parameters: list[JsonObject], vhost: str, notes: Notes) -> None:
    for item in parameters:
        component, name = item.get("component"), item.get("name")
        if component not in _COMPONENTS:
            notes.add_omission(
                f"parameter '{name}' of {component} in vhost '{vhost}'",
                "warren has no such setting; create it with rabbitmqctl after `warren up`",
            )
