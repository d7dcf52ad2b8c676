"""Turns the inputs that the engine sends into the arguments of a Python component.

The engine wraps a whole argument into an Output if any part of it comes from another resource. A component
needs the structure as plain values, and Outputs only where a value is unknown or secret. It still depends on
those resources, by its options.
"""

from __future__ import annotations

import asyncio
import json
from collections.abc import Mapping
from typing import Any, cast

import pulumi
from pulumi.output import Unknown
from pulumi.resource import DependencyResource
from pulumi.runtime import ResourceModule

_MAPS_OF_SECRETS = (
    "passwords",
    "logins",
    "receivers",
    "externalPasswords",
    "externalCertificates",
    "receiverSecrets",
)


class References(ResourceModule):
    """Keeps the URN of a component in an argument.

    YAML sends every resource with an ID, which is unknown for a component. The SDK would keep only that.
    """

    def version(self) -> None:
        return None

    def construct(self, name: str, typ: str, urn: str) -> pulumi.Resource:  # noqa: ARG002
        return DependencyResource(urn)


async def resolve_inputs(
    inputs: pulumi.Inputs, types: Mapping[str, Any], components: Mapping[str, pulumi.Resource]
) -> dict[str, Any]:
    """Returns the arguments by their names in the schema.

    Args:
        types: the schema's `inputProperties`.
        components: those that were constructed so far, by URN.
    """
    arguments: dict[str, Any] = {}
    for key, given in sorted(inputs.items()):
        kind = types.get(key, {})
        # The component makes each entry of these secret again.
        reveal = key in _MAPS_OF_SECRETS and kind.get("type") == "object"
        value = await _resolve_value(given, reveal=reveal)
        if "#/resources/" in json.dumps(kind):
            value = await _find_components(value, components)
        arguments[key] = value
    return arguments


async def _resolve_value(value: Any, *, reveal: bool) -> Any:
    if isinstance(value, pulumi.Output):
        output = cast("pulumi.Output[Any]", value)
        known = await output.future(with_unknowns=True)
        is_secret = await output.is_secret() and not reveal
        if is_secret or (known is None and not await output.is_known()):
            return output
        return await _resolve_value(known, reveal=reveal)
    if isinstance(value, Unknown):
        return pulumi.Output.from_input(value)
    if isinstance(value, Mapping):
        # The protocol's maps may have another order in each run, which would show as a change.
        entries = sorted(cast("Mapping[str, Any]", value).items())
        return {key: await _resolve_value(item, reveal=reveal) for key, item in entries}
    if isinstance(value, list):
        items = cast("list[Any]", value)
        return await asyncio.gather(*(_resolve_value(item, reveal=reveal) for item in items))
    # The protocol has no integers, and RabbitMQ refuses 3.0 where it wants one.
    return int(value) if isinstance(value, float) and value.is_integer() else value


async def _find_components(value: Any, components: Mapping[str, pulumi.Resource]) -> Any:
    """Returns the component that a resource reference stands for, or a list of them."""
    if isinstance(value, list):
        return [await _find_components(item, components) for item in cast("list[Any]", value)]
    if isinstance(value, dict):
        entries = cast("dict[str, Any]", value).items()
        return {key: await _find_components(item, components) for key, item in entries}
    urn = await value.urn.future() if isinstance(value, pulumi.Resource) else value
    # The component's own error says what belongs in the place of anything else.
    return components.get(urn, value) if isinstance(urn, str) else value
