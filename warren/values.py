"""Property values as Pulumi's protocol carries them: plain JSON, with markers for secrets and unknowns."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Literal, cast

SIGNATURE = "4dabf18193072939515e22adb298388d"
SECRET_SIGNATURE = "1b47061264138c4ac30d75fd1eb44270"  # noqa: S105 - a mark, no secret
UNKNOWN = "04da6b54-80e4-46f7-96ec-b56ff0331ba9"
"""The text that stands for what is not known before `up` (`pulumi.runtime.rpc.UNKNOWN`)."""

Properties = dict[str, Any]

MASK = "[secret]"
UNKNOWN_TEXT = "[unknown until up]"


def mark_secret(value: Any) -> Properties:
    """Marks a value as secret, unless it is marked already."""
    return value if is_secret(value) else {SIGNATURE: SECRET_SIGNATURE, "value": value}


def is_secret(value: Any) -> bool:
    """Whether the value itself is marked as secret; its contents are not searched."""
    return isinstance(value, dict) and value.get(SIGNATURE) == SECRET_SIGNATURE


def is_unknown(value: Any) -> bool:
    """Whether the value itself is unknown before `up`; its contents are not searched."""
    return isinstance(value, str) and value == UNKNOWN


def reveal_secrets(value: Any) -> Any:
    """Returns the value without secret markers, at any depth."""
    if is_secret(value):
        return reveal_secrets(value["value"])
    if isinstance(value, dict):
        return {key: reveal_secrets(item) for key, item in cast("dict[str, Any]", value).items()}
    if isinstance(value, list):
        return [reveal_secrets(item) for item in cast("list[Any]", value)]
    return value


def has_marker(value: Any, marker: Literal["secret", "unknown"]) -> bool:
    """Whether a secret (or unknown) is anywhere in the value."""
    test = is_secret if marker == "secret" else is_unknown
    if test(value):
        return True
    if isinstance(value, dict):
        return any(has_marker(item, marker) for item in cast("dict[str, Any]", value).values())
    if isinstance(value, list):
        return any(has_marker(item, marker) for item in cast("list[Any]", value))
    return False


def mask_secrets(value: Any) -> Any:
    """The value as it may be shown: secrets and unknowns replaced by words."""
    if is_secret(value):
        return MASK
    if is_unknown(value):
        return UNKNOWN_TEXT
    if isinstance(value, dict):
        return {key: mask_secrets(item) for key, item in cast("dict[str, Any]", value).items()}
    if isinstance(value, list):
        return [mask_secrets(item) for item in cast("list[Any]", value)]
    return value


def value_at(value: Any, *path: str) -> Any:
    """Returns the value at a path of keys; None if there is none."""
    for key in path:
        value = value.get(key) if isinstance(value, Mapping) else None
    return value


def mapping_at(value: Any, *path: str) -> Properties:
    """Returns the mapping at a path of keys; empty if there is none."""
    found = value_at(value, *path)
    return found if isinstance(found, dict) else {}
