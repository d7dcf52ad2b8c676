"""Checks resources' inputs against the type annotations of their SDKs. Unknown values are not checked."""

from __future__ import annotations

import difflib
import enum
import json
import typing
from collections.abc import Awaitable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal, cast

import pulumi
from pydantic.alias_generators import to_camel

from warren.plan.model import Step
from warren.plan.sdk.annotations import (
    Property,
    argument_properties,
    is_arguments_class,
    is_custom_resource,
    resource_properties,
)
from warren.values import MASK, is_secret, is_unknown

_SCALARS: Mapping[type, tuple[type, ...]] = {
    str: (str,),
    bool: (bool,),
    int: (int,),
    float: (int, float),
}


@dataclass(frozen=True)
class ArgumentFault:
    """An argument that the SDK does not allow.

    Attributes:
        path: such as `vpcConfig.subnetIds[0]`; "" where the resource's type itself is unknown.
    """

    urn: str
    type: str
    name: str
    path: str
    message: str

    def __str__(self) -> str:
        return f"{self.type} {self.name}: {self.path or 'type'}: {self.message}"


def find_argument_faults(steps: Iterable[Step]) -> list[ArgumentFault]:
    """Returns every input of these resources that their SDKs do not allow; components are skipped.

    An enum is enforced even where its annotation also accepts any string, so a value that is newer than
    the pinned SDK is reported.
    """
    return [
        ArgumentFault(step.urn, step.type, step.name, path, message)
        for step in steps
        if step.custom and step.op != "delete"
        for path, message in resource_faults(step.type, step.inputs)
    ]


def resource_faults(token: str, inputs: Mapping[str, Any]) -> list[tuple[str, str]]:
    """Returns the path and the message of each fault in a resource's inputs."""
    declared = resource_properties(token)
    if declared is None:
        return [("", f"the SDK has no resource type {token}")]
    if token.startswith("pulumi:providers:"):
        # Pulumi passes providers' properties as strings, and structures as JSON.
        inputs = {
            key: _decode_provider_value(value, declared.get(key)) for key, value in inputs.items()
        }
    if is_custom_resource(token):
        # The other properties of a custom resource are defined by its CRD, not by the SDK.
        inputs = {key: value for key, value in inputs.items() if key in declared}
    return list(_object_faults(inputs, declared, ""))


def _object_faults(
    value: Mapping[str, Any],
    declared: Mapping[str, Property],
    path: str,
    *,
    in_secret: bool = False,
) -> Iterator[tuple[str, str]]:
    for key, item in value.items():
        key_path = f"{path}.{key}" if path else key
        if key not in declared:
            near = difflib.get_close_matches(key, declared, 1)
            yield key_path, f"unknown property{f'; {near[0]} is meant?' if near else ''}"
        else:
            yield from _value_faults(
                item,
                declared[key].hint,
                key_path,
                declared[key].documented_choices,
                in_secret=in_secret,
            )
    for key, item in declared.items():
        if item.required and value.get(key) is None:
            yield f"{path}.{key}" if path else key, "is required, and missing"


def _value_faults(
    value: Any, hint: Any, path: str, documented: Sequence[str] = (), *, in_secret: bool = False
) -> list[tuple[str, str]]:
    if is_secret(value):
        return _value_faults(value["value"], hint, path, documented, in_secret=True)
    members = list(_union_members(hint))
    if value is None or is_unknown(value) or any(item in (Any, object) for item in members):
        return []
    faults_by_member = [_type_faults(value, item, path, documented, in_secret) for item in members]
    if not all(faults_by_member):
        return []
    # Report the alternative that was most likely meant: the same shape, and the fewest faults.
    likely = [faults for faults in faults_by_member if faults[0][0] != path] or [
        faults
        for faults, item in zip(faults_by_member, members, strict=True)
        if _json_type(item) is type(value)
    ]
    if likely or len(faults_by_member) == 1:
        return min(likely or faults_by_member, key=len)
    wanted = " or ".join(_describe_type(item) for item in members)
    return [(path, f"{_format_value(value, in_secret)} is not {wanted}")]


def _type_faults(
    value: Any, hint: Any, path: str, documented: Sequence[str], in_secret: bool
) -> list[tuple[str, str]]:
    """Returns the faults of a value against one type that is not a union."""
    if isinstance(hint, type) and issubclass(hint, enum.Enum):
        return _choice_faults(value, [item.value for item in hint], path, in_secret)
    if typing.get_origin(hint) is Literal:
        return _choice_faults(value, typing.get_args(hint), path, in_secret)
    shape = _json_type(hint)
    if hint not in _SCALARS and shape not in (list, dict):
        raise TypeError(f"{path}: the annotation {hint} is of a kind that this check does not know")
    fits = isinstance(value, _SCALARS.get(hint, (list, dict)))
    if not fits or isinstance(value, bool) != (hint is bool) or shape not in (hint, type(value)):
        return [(path, f"{_format_value(value, in_secret)} is not {_describe_type(hint)}")]
    if shape is list:
        (inner,) = typing.get_args(hint)
        return [
            fault
            for index, item in enumerate(cast("list[Any]", value))
            for fault in _value_faults(
                item, inner, f"{path}[{index}]", documented, in_secret=in_secret
            )
        ]
    if shape is dict:
        return _mapping_faults(cast("dict[str, Any]", value), hint, path, in_secret)
    return _choice_faults(value, documented, path, in_secret) if documented and hint is str else []


def _mapping_faults(
    value: Mapping[str, Any], hint: Any, path: str, in_secret: bool
) -> list[tuple[str, str]]:
    if is_arguments_class(hint):
        return list(_object_faults(value, argument_properties(hint), path, in_secret=in_secret))
    inner = typing.get_args(hint)[1]
    return [
        fault
        for key, item in value.items()
        for fault in _value_faults(item, inner, f"{path}.{key}", in_secret=in_secret)
    ]


def _union_members(hint: Any) -> Iterator[Any]:
    """Yields the types that a value may have, without None, `Output`, `Awaitable` and `TypedDict`."""
    if typing.get_origin(hint) is not typing.Union:
        yield hint
        return
    members = [
        item
        for item in typing.get_args(hint)
        if item is not type(None)
        and typing.get_origin(item) not in (Awaitable, pulumi.Output)
        and not typing.is_typeddict(item)
    ]
    # `str | SomeEnum`: any text is let through by the annotation, and the enum is what is meant.
    enums = [item for item in members if isinstance(item, type) and issubclass(item, enum.Enum)]
    for item in members:
        if not (enums and item in (str, int, float)):
            yield from _union_members(item)


def _choice_faults(
    value: Any, allowed: Sequence[Any], path: str, in_secret: bool
) -> list[tuple[str, str]]:
    if value in allowed:
        return []
    shown = _format_value(value, in_secret)
    near = difflib.get_close_matches(str(value), [str(item) for item in allowed], 1)
    hint = f"; {near[0]} is meant?" if near and not in_secret else ""
    return [(path, f"{shown} is none of {', '.join(map(str, allowed))}{hint}")]


def _decode_provider_value(value: Any, declared: Property | None) -> Any:
    text = value["value"] if is_secret(value) else value
    if declared is None or not isinstance(text, str) or is_unknown(text):
        return value
    if str in _union_members(declared.hint):
        return value
    try:
        # The SDK leaves the keys of a provider's dictionaries as the program wrote them.
        return json.loads(
            text,
            object_pairs_hook=lambda pairs: {
                to_camel(key) if "_" in key else key: one for key, one in pairs
            },
        )
    except ValueError:
        return value


def _json_type(hint: Any) -> type | None:
    origin = typing.get_origin(hint)
    if origin in (list, Sequence):
        return list
    if is_arguments_class(hint) or origin in (dict, Mapping):
        return dict
    return hint if isinstance(hint, type) else None


def _describe_type(hint: Any) -> str:
    names: dict[type | None, str] = {
        str: "a text",
        bool: "true or false",
        int: "a whole number",
        float: "a number",
        list: "a list",
        dict: "an object",
    }
    return names.get(_json_type(hint), str(hint))


def _format_value(value: Any, in_secret: bool) -> str:
    if in_secret:
        return MASK
    text = json.dumps(value, default=str)
    return text if len(text) <= 60 else f"{text[:57]}..."
