"""Properties in the messages of Pulumi's protocol."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, cast

from google.protobuf import json_format, struct_pb2

from warren.values import Properties


def from_struct(struct: struct_pb2.Struct) -> Properties:
    """A protocol message's properties; whole numbers become integers again."""
    return cast("Properties", _restore_integers(json_format.MessageToDict(struct)))


def to_struct(properties: Mapping[str, Any]) -> struct_pb2.Struct:
    struct = struct_pb2.Struct()
    json_format.ParseDict(dict(properties), struct)
    return struct


def _restore_integers(value: Any) -> Any:
    if isinstance(value, float) and value.is_integer():
        return int(value)
    if isinstance(value, dict):
        return {key: _restore_integers(item) for key, item in cast("dict[str, Any]", value).items()}
    if isinstance(value, list):
        return [_restore_integers(item) for item in cast("list[Any]", value)]
    return value
