"""Converts objects of RabbitMQ's topology operator, such as Queue and Policy, to definitions."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from typing import Any

from warren.components.shared.json_types import JsonObject
from warren.setup.importing.known_keys import KnownKeys, mark_as_carried, note_unconverted_keys
from warren.setup.importing.notes import Notes
from warren.setup.importing.operator_users import read_username
from warren.setup.importing.super_streams import SUPER_STREAM_KEYS
from warren.values import mapping_at

_DECLARATION = mark_as_carried("name", "vhost", "type", "durable", "autoDelete", "arguments")
_POLICY = mark_as_carried("name", "vhost", "pattern", "definition", "applyTo", "priority")
_PERMISSION = {
    **mark_as_carried("user", "vhost", "permissions"),
    "userReference": mark_as_carried("name"),
}

_SPEC_KEYS: Mapping[str, KnownKeys] = {
    "Vhost": {
        **mark_as_carried("name", "tags", "defaultQueueType", "limits"),
        "tracing": "tracing slows the brokers; turn it on for a while with rabbitmqctl trace_on",
    },
    "Queue": {
        **_DECLARATION,
        **dict.fromkeys(
            ("deleteIfEmpty", "deleteIfUnused"),
            "`up` deletes a queue only if it is empty and unused",
        ),
    },
    "SuperStream": SUPER_STREAM_KEYS,
    "Exchange": _DECLARATION,
    "Binding": mark_as_carried(
        "vhost", "source", "destination", "destinationType", "routingKey", "arguments"
    ),
    "Policy": _POLICY,
    "OperatorPolicy": _POLICY,
    "User": {
        **mark_as_carried("name", "tags", "limits", "userLimits"),
        "importCredentialsSecret": mark_as_carried("name"),
    },
    "Permission": _PERMISSION,
    "TopicPermission": _PERMISSION,
}
"""By kind. The other keys of a Shovel or Federation become keys of its parameter, and are reported there."""

_COMMON_KEYS: KnownKeys = {
    "rabbitmqClusterReference": {
        **mark_as_carried("name", "namespace"),
        "connectionSecret": "the object is imported into this stack; import those of another RabbitMQ into "
        "a stack of their own",
    },
    "uriSecret": mark_as_carried("name"),
    "deletionPolicy": "it is a setting of the operator itself",
}


def note_unconverted_spec_keys(kind: str, spec: JsonObject, path: str, notes: Notes) -> None:
    """Notes the keys of an object's `spec` that its converter does not carry over."""
    known = {**_SPEC_KEYS.get(kind, mark_as_carried(*spec)), **_COMMON_KEYS}
    note_unconverted_keys(spec, known, path, notes)


def _vhost_definitions(spec: JsonObject) -> JsonObject:
    limits = spec.get("limits") or {}
    value = {f"max-{key}": count for key, count in limits.items()}
    document: JsonObject = {
        "vhosts": [
            {
                "name": spec["name"],
                "metadata": {
                    "tags": spec.get("tags"),
                    "default_queue_type": spec.get("defaultQueueType"),
                },
            }
        ]
    }
    if value:
        document["parameters"] = [
            {"component": "vhost-limits", "name": "limits", "vhost": spec["name"], "value": value}
        ]
    return document


def _queue_definitions(spec: JsonObject) -> JsonObject:
    arguments = {**(spec.get("arguments") or {})}
    if spec.get("type"):
        arguments["x-queue-type"] = spec["type"]
    # The operator's defaults.
    return {
        "queues": [_common_fields(spec, durable=spec.get("durable", False), arguments=arguments)]
    }


def _exchange_definitions(spec: JsonObject) -> JsonObject:
    exchange = _common_fields(
        spec,
        type=spec.get("type", "direct"),
        durable=spec.get("durable", False),
        arguments=spec.get("arguments"),
    )
    return {"exchanges": [exchange]}


def _common_fields(spec: JsonObject, **more: Any) -> JsonObject:
    return {
        "name": spec["name"],
        "vhost": spec.get("vhost", "/"),
        "auto_delete": spec.get("autoDelete", False),
        **more,
    }


def _binding_definitions(spec: JsonObject) -> JsonObject:
    return {
        "bindings": [
            {
                "vhost": spec.get("vhost", "/"),
                "source": spec.get("source"),
                "destination": spec.get("destination"),
                "destination_type": spec.get("destinationType", "queue"),
                "routing_key": spec.get("routingKey", ""),
                "arguments": spec.get("arguments"),
            }
        ]
    }


def _policy_definitions(spec: JsonObject) -> JsonObject:
    return {
        "policies": [
            {
                **{key: spec.get(key) for key in ("name", "pattern", "definition")},
                "vhost": spec.get("vhost", "/"),
                "apply-to": spec.get("applyTo", "all"),
                "priority": spec.get("priority", 0),
            }
        ]
    }


def _operator_policy_definitions(spec: JsonObject) -> JsonObject:
    value = {
        "pattern": spec.get("pattern"),
        "definition": spec.get("definition"),
        "apply-to": spec.get("applyTo", "queues"),
        "priority": spec.get("priority", 0),
    }
    return {
        "parameters": [
            {
                "component": "operator_policy",
                "name": spec["name"],
                "vhost": spec.get("vhost", "/"),
                "value": value,
            }
        ]
    }


def _user_definitions(spec: JsonObject) -> JsonObject:
    # The CRD has `limits`; files that warren has accepted may have `userLimits`.
    given = mapping_at(spec, "userLimits") | mapping_at(spec, "limits")
    limits = {f"max-{key}": count for key, count in given.items()}
    secret = spec["secret"]
    login = {"password": secret.get("password"), "password_hash": secret.get("passwordHash")}
    user = {
        "name": read_username(secret) or spec["name"],
        "tags": spec.get("tags"),
        "limits": limits,
    }
    return {"users": [user | {key: value for key, value in login.items() if value}]}


def _permission_converter(section: str) -> Callable[[JsonObject], JsonObject]:
    def to_definitions(spec: JsonObject) -> JsonObject:
        # The operator sends a missing pattern as an empty one, which allows nothing.
        given = {"write": "", "read": "", **mapping_at(spec, "permissions")}
        return {section: [{"user": spec["user"], "vhost": spec.get("vhost", "/"), **given}]}

    return to_definitions


def _parameter_converter(component: str) -> Callable[[JsonObject], JsonObject]:
    def to_definitions(spec: JsonObject) -> JsonObject:
        # RabbitMQ's keys, in camel case.
        uris = {key: spec["secret"][key].split(",") for key in _URIS if key in spec["secret"]}
        value = {
            re.sub(r"(?<=[a-z])(?=[A-Z])", "-", key).lower(): given
            for key, given in (spec | uris).items()
            if key not in _NO_VALUE
        }
        item = {"component": component, "name": spec["name"], "vhost": spec.get("vhost", "/")}
        return {"parameters": [{**item, "value": value}]}

    return to_definitions


_URIS = ("uri", "srcUri", "destUri")
_NO_VALUE = ("name", "vhost", "secret", "uriSecret", "deletionPolicy", "rabbitmqClusterReference")

CONVERTERS: Mapping[str, Callable[[JsonObject], JsonObject]] = {
    "Vhost": _vhost_definitions,
    "Queue": _queue_definitions,
    "Exchange": _exchange_definitions,
    "Binding": _binding_definitions,
    "Policy": _policy_definitions,
    "OperatorPolicy": _operator_policy_definitions,
    "User": _user_definitions,
    "Permission": _permission_converter("permissions"),
    "TopicPermission": _permission_converter("topic_permissions"),
    "Federation": _parameter_converter("federation-upstream"),
    "Shovel": _parameter_converter("shovel"),
}
