"""Converts shovels and federation upstreams.

Each converted key is removed from the parameter's value, and the report names all that remain.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import cast
from urllib.parse import unquote

from warren.components.settings.models.topology.parameters import UPSTREAM_KEY
from warren.components.settings.validation.model import Loc
from warren.components.shared.json_types import JsonObject
from warren.setup.importing.external_clusters import ExternalClusters
from warren.setup.importing.known_keys import is_empty
from warren.setup.importing.notes import Notes
from warren.setup.importing.uris import Endpoint, LeftOutError, convert_uris

_ADDRESS = re.compile(
    r"(?:/queues?/|/amq/queue/)?(?P<queue>[^/]+)|/exchanges?/(?P<exchange>[^/]+)(?:/(?P<routing_key>.*))?"
)
"""Both versions of RabbitMQ's addresses (RabbitMQ, "AMQP 1.0")."""

_SHOVEL_SETTINGS = {
    "src-prefetch-count": "prefetch",
    "prefetch-count": "prefetch",
    "src-consumer-args": "consumer_arguments",
    "dest-add-forward-headers": "forward_headers",
    "add-forward-headers": "forward_headers",
    "dest-add-timestamp-header": "timestamp_header",
    "add-timestamp-header": "timestamp_header",
}
_AMQP_0_9_1_SETTINGS = dict.fromkeys(
    ("dest-publish-properties", "publish-properties"), "publish_properties"
)
_AMQP_1_0_SETTINGS = {
    "dest-properties": "properties",
    "dest-application-properties": "application_properties",
    "dest-message-annotations": "message_annotations",
}
_UPSTREAM_SETTINGS = {
    "exchange": "exchange",
    "queue": "queue",
    "prefetch-count": "prefetch",
    "max-hops": "max_hops",
    "trust-user-id": "trust_user_id",
    "queue-type": "queue_type",
}
"""Names of settings, by RabbitMQ's keys. Of two keys for one setting, the first counts."""

_DURATIONS = {"expires": "ms", "message-ttl": "ms", "reconnect-delay": "s"}
"""The units of RabbitMQ's keys."""

_FIXED_VALUES = {
    "ack-mode": "on-confirm",
    "resource-cleanup-mode": "never",
    "src-predeclared": True,
    "dest-predeclared": True,
}
"""Keys that warren sets, with their values."""


def convert_parameters(
    vhost_parameters: Sequence[JsonObject], loc: Loc, clusters: ExternalClusters, notes: Notes
) -> JsonObject:
    """Converts a vhost's runtime parameters to its settings `shovels` and `upstreams`.

    Args:
        loc: the vhost's path in the settings.
        clusters: collects the external clusters.
    """
    result: JsonObject = {}
    for component, section, convert in (
        ("shovel", "shovels", _convert_shovel),
        (UPSTREAM_KEY, "upstreams", _convert_upstream),
    ):
        for item in (item for item in vhost_parameters if item.get("component") == component):
            name, given = str(item.get("name")), item.get("value")
            value = dict(cast("JsonObject", given)) if isinstance(given, dict) else {}
            parameter_loc = (*loc, section, name)
            description = f"{component} '{name}' in vhost '{loc[2]}'"
            try:
                settings = convert(value, parameter_loc, clusters, notes)
            except LeftOutError as error:
                notes.add_omission(description, str(error))
                continue
            result.setdefault(section, {})[name] = settings
            _note_remaining_keys(value, description, parameter_loc, notes)
            if "external" in settings.get("source", settings):
                policies = ", with the policies that name it," if section == "upstreams" else ""
                notes.add_change(
                    parameter_loc,
                    "fetches messages from the first `warren up` on, beside that of the old cluster; delete "
                    f"that one then, or comment this one out{policies} until its consumers move",
                )
    return result


def _note_remaining_keys(value: JsonObject, description: str, loc: Loc, notes: Notes) -> None:
    for key, given in value.items():
        if key not in _FIXED_VALUES and not is_empty(given):
            notes.add_omission(
                f"{key} of {description}",
                "a shovel of the stack declares no queue; declare the queue with these arguments in its "
                "cluster"
                if key.endswith("-queue-args")
                else "no setting takes this key and value: docs/links.md#external-clusters",
            )
        elif key in _FIXED_VALUES and given != _FIXED_VALUES[key]:
            fixed = str(_FIXED_VALUES[key]).lower()
            notes.add_change(loc, f"with {key} {fixed}, which warren always sets")


def _pop_settings(value: JsonObject, keys: Mapping[str, str]) -> JsonObject:
    """Removes `keys` from `value`, and returns those that differ from the default as settings."""
    settings: JsonObject = {}
    for key, setting in keys.items():
        given = value.get(key)
        # A prefetch of 0 is unlimited, which no setting can say.
        is_zero = type(given) is int and given == 0
        if not (is_empty(given) or is_zero) and settings.setdefault(setting, given) == given:
            del value[key]
    return {setting: given for setting, given in settings.items() if given is not False}


def _pop_durations(value: JsonObject, *keys: str) -> JsonObject:
    settings = {
        key.replace("-", "_"): f"{value.pop(key)}{_DURATIONS[key]}"
        for key in keys
        if type(value.get(key)) is int and (value[key] > 0 or key == "message-ttl")
    }
    return {key: text for key, text in settings.items() if (key, text) != ("reconnect_delay", "5s")}


def _convert_shovel(
    value: JsonObject, loc: Loc, clusters: ExternalClusters, notes: Notes
) -> JsonObject:
    if [value.pop(key, "never") for key in ("src-delete-after", "delete-after")] != ["never"] * 2:
        raise LeftOutError("it deletes itself when it is done; let it finish in the old cluster")
    source, destination = (
        _convert_shovel_end(value, side, loc, clusters, notes) for side in ("src", "dest")
    )
    if "exchange" in source:
        source.setdefault("routing_key", "")  # RabbitMQ's default
    properties = _AMQP_1_0_SETTINGS if "address" in destination else _AMQP_0_9_1_SETTINGS
    if "address" in destination and any(map(value.get, _AMQP_1_0_SETTINGS)):
        notes.add_change(
            loc,
            "RabbitMQ 4.2 and later ignore its properties, application_properties and message_annotations",
        )
    return {
        "source": source,
        "destination": destination,
        **_pop_settings(value, _SHOVEL_SETTINGS | properties),
        **_pop_durations(value, "reconnect-delay"),
    }


def _convert_shovel_end(
    value: JsonObject, side: str, loc: Loc, clusters: ExternalClusters, notes: Notes
) -> JsonObject:
    protocol = value.pop(f"{side}-protocol", None) or "amqp091"
    if protocol not in ("amqp091", "amqp10"):
        notes.add_change(loc, f"with {side}-protocol amqp091 instead of {protocol}")
    endpoint = convert_uris(
        value.pop(f"{side}-uri", None), loc, clusters, notes, is_amqp_1_0=protocol == "amqp10"
    )
    # Unlike an upstream, a shovel whose URI has no vhost connects to `/`, wherever it is declared.
    place = _endpoint_settings(endpoint, "/", loc)
    if protocol != "amqp10":
        return place | _pop_queue_or_exchange(value, side)
    address = value.pop(f"{side}-address", None)
    if not address or not isinstance(address, str):
        raise LeftOutError(f"RabbitMQ requires {side}-address with AMQP 1.0; add it")
    if endpoint.external is not None:
        vhost = {"vhost": endpoint.vhost} if endpoint.vhost else {}
        return {"external": endpoint.external, "address": address, **vhost}
    match = _ADDRESS.fullmatch(re.sub(r"^/topic/", "/exchange/amq.topic/", address))
    if match is None:
        raise LeftOutError(f"RabbitMQ has no such {side}-address; write /queues/NAME")
    notes.add_change(loc, "reaches its own cluster by AMQP 0-9-1 instead of AMQP 1.0")
    named = {key: unquote(text) for key, text in match.groupdict().items() if text is not None}
    return place | ({"routing_key": ""} if match["exchange"] else {}) | named


def _pop_queue_or_exchange(value: JsonObject, side: str) -> JsonObject:
    queue, exchange, key = (
        value.pop(f"{side}-{name}", None) for name in ("queue", "exchange", "exchange-key")
    )
    if exchange == "" and not queue:
        if side == "dest" and key:
            return {"queue": key}
        raise LeftOutError(
            "a shovel of warren can't use the default exchange; declare it with a queue"
        )
    settings = {name: given for name, given in (("queue", queue), ("exchange", exchange)) if given}
    return settings | ({"routing_key": key} if key or (exchange and key == "") else {})


def _convert_upstream(
    value: JsonObject, loc: Loc, clusters: ExternalClusters, notes: Notes
) -> JsonObject:
    endpoint = convert_uris(value.pop("uri", None), loc, clusters, notes)
    return {
        **_endpoint_settings(endpoint, str(loc[2]), loc),
        **_pop_settings(value, _UPSTREAM_SETTINGS),
        **_pop_durations(value, *_DURATIONS),
    }


def _endpoint_settings(endpoint: Endpoint, default_vhost: str, loc: Loc) -> JsonObject:
    """Returns the settings `external` and `vhost`, where they differ from their defaults."""
    vhost = endpoint.vhost or default_vhost
    settings = {"external": endpoint.external, "vhost": None if vhost == loc[2] else vhost}
    return {key: given for key, given in settings.items() if given is not None}
