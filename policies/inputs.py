"""Reads registered inputs, which are nested, partly unknown, and not always of the documented type."""

from __future__ import annotations

import base64
import ipaddress
import json
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any, cast

import pulumi

from warren.components.settings.validation.open_ranges import is_public
from warren.components.shared.document_compression import unpacked
from warren.policies.model import RegisteredResource

UNKNOWN: str = pulumi.runtime.rpc.UNKNOWN
_SECRET = "4dabf18193072939515e22adb298388d"  # noqa: S105 - the SDK's mark of a special value
EVERYWHERE = frozenset({"0.0.0.0/0", "::/0", "*", "Internet", "Any", "any"})
POSTPONED = "warren.dev/postponed"
_SECRET_TYPE = "kubernetes:core/v1:Secret"  # noqa: S105 - a resource type
_DEFINITIONS = "definitions.json"


def find_public_ranges(ranges: Collection[str]) -> list[str]:
    """Returns the ranges that open access to the public internet, alone or together."""
    networks = [item for item in ranges if _is_range(item)]
    return [item for item in ranges if item in EVERYWHERE] or networks * is_public(networks)


def _is_range(text: str) -> bool:
    try:
        ipaddress.ip_network(text)
    except ValueError:
        return False  # a service tag, or an unknown address
    return True


def is_unknown(value: object) -> bool:
    """Returns whether the value is only known after `up`; rules ignore these."""
    return isinstance(value, str) and value == UNKNOWN


def value_at(value: Any, path: str) -> Any:
    """Returns the value at a dotted path of keys; None if there is none, `UNKNOWN` below an unknown value."""
    for key in path.split("."):
        if is_unknown(value):
            return UNKNOWN
        if not isinstance(value, dict):
            return None
        value = cast("dict[str, Any]", value).get(key)
    return value


def is_production_estate(urn: str, inputs: Mapping[str, Any]) -> bool:
    """Returns whether a resource is an `Estate` with `production=True`, which counts for its whole stack."""
    return "warren:estate:Estate::" in urn and inputs.get("production") is True


def is_monitoring(resource: RegisteredResource) -> bool:
    """Returns whether it belongs to monitoring, and so holds no messages."""
    labels = value_at(resource.inputs, "metadata.labels")
    return isinstance(labels, dict) and (
        cast("dict[str, Any]", labels).get("app.kubernetes.io/component") == "monitoring"
    )


def is_true_or_unknown(value: Any) -> bool:
    """Returns whether a flag is on. Some providers register flags as strings."""
    return value is True or (
        isinstance(value, str) and (value.lower() == "true" or is_unknown(value))
    )


def as_mappings(value: Any) -> list[dict[str, Any]]:
    """Returns the mappings of a list; a single mapping counts as a list of one."""
    if isinstance(value, dict):
        return [cast("dict[str, Any]", value)]
    if not isinstance(value, list):
        return []
    return [cast("dict[str, Any]", x) for x in cast("list[Any]", value) if isinstance(x, dict)]


def as_strings(value: Any) -> list[str]:
    """Returns the strings of a list; a single string counts as a list of one."""
    if isinstance(value, str):
        return [value]
    if not isinstance(value, list):
        return []
    return [str(item) for item in cast("list[Any]", value)]


def as_json_object(value: Any) -> dict[str, Any]:
    """Returns a JSON document from a string or a mapping; empty if it is neither."""
    if isinstance(value, dict):
        return cast("dict[str, Any]", value)
    if not isinstance(value, str):
        return {}
    try:
        parsed: object = json.loads(value)
    except ValueError:
        return {}
    return cast("dict[str, Any]", parsed) if isinstance(parsed, dict) else {}


def as_integer(value: Any) -> int | None:
    """Converts a number that a provider may have registered as 3, 3.0 or "3"; None for anything else."""
    if isinstance(value, bool) or value is None:
        return None
    try:
        return int(float(value))
    except TypeError, ValueError:
        return None


def find_secret_paths(value: Any, path: str = "") -> Iterator[str]:
    """Yields the paths of values that are marked secret in Pulumi's wire format."""
    if not isinstance(value, Mapping):
        return
    mapping = cast("Mapping[str, Any]", value)
    if _SECRET in mapping:
        yield path
        return
    for key, item in mapping.items():
        yield from find_secret_paths(item, f"{path}.{key}" if path else str(key))


def strip_secret_markers(value: Any) -> Any:
    """Returns the values without secret markers."""
    if isinstance(value, Mapping):
        mapping = cast("Mapping[str, Any]", value)
        if _SECRET in mapping and "value" in mapping:
            return strip_secret_markers(mapping["value"])
        return {str(key): strip_secret_markers(item) for key, item in mapping.items()}
    if isinstance(value, list):
        return [strip_secret_markers(item) for item in cast("list[Any]", value)]
    return value


def is_postponed(resource: RegisteredResource) -> bool:
    """Returns whether it stands in for an object that a lost region does not have yet. It has only
    metadata.
    """
    annotations = value_at(resource.inputs, "metadata.annotations")
    return isinstance(annotations, dict) and (
        cast("dict[str, Any]", annotations).get(POSTPONED) == "true"
    )


def read_file_text(resource: RegisteredResource, name: str) -> str | None:
    """Returns the text of a file in a Secret or ConfigMap; None if it is missing or not known yet.

    A Secret's `data` is base64. The provider moves `stringData` there once all its values are known.
    """
    for key in ("stringData", "data"):
        files = resource.inputs.get(key)
        text = cast("dict[str, Any]", files).get(name) if isinstance(files, dict) else None
        if is_unknown(text):
            return None
        if isinstance(text, str):
            return _decode(text) if (resource.type, key) == (_SECRET_TYPE, "data") else text
    return None


def _decode(text: str) -> str:
    try:
        return base64.b64decode(text, validate=True).decode(errors="replace")
    except ValueError:
        return text  # Kubernetes refuses such a Secret


def find_definitions(
    resources: Sequence[RegisteredResource],
) -> Iterator[tuple[RegisteredResource, dict[str, Any]]]:
    """Yields each definitions document that is known, with its resource."""
    for item in resources:
        if item.type in {_SECRET_TYPE, "kubernetes:core/v1:ConfigMap"}:
            text = read_file_text(item, _DEFINITIONS)
            if text and (content := as_json_object(unpacked(text))):
                yield item, content


def has_unknown_definitions(resources: Sequence[RegisteredResource]) -> bool:
    """Returns whether a region's definitions are not known yet, as in the preview of a new password."""
    return any(
        item.type == _SECRET_TYPE
        and value_at(item.inputs, "metadata.name") == "rabbitmq-definitions"
        and read_file_text(item, _DEFINITIONS) is None
        for item in resources
    )
