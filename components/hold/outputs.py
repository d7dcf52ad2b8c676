"""Lets a component's outputs describe what runs, while a failover holds what the program says."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

import pulumi

from warren.components.hold.outage import get_outage
from warren.components.shared.inputs import replace_unknown
from warren.components.state.deployed import get_known_state


def hold_output[Value](
    component: pulumi.Resource, name: str, wanted: pulumi.Input[Value]
) -> pulumi.Output[Value]:
    """Returns the value that the last update has registered under a name; outside a failover, `wanted`."""
    deployed = read_held_outputs(component)
    if name not in deployed:
        return pulumi.Output.from_input(wanted)
    # It stays as secret as the program's value, and resolves as late.
    return replace_unknown(wanted, None).apply(lambda _: deployed[name])


def read_held_outputs(component: pulumi.Resource) -> Mapping[str, Any]:
    """Returns the outputs that the last update has registered; none outside a failover."""
    if not get_outage().is_failover:
        return {}
    return get_known_state().find_component(
        component.pulumi_resource_type, component.pulumi_resource_name
    )


class DeployedEntries[Value](dict[str, Value]):
    """The deployed entries of an output, such as users' passwords.

    A program may index the output by a key that it has just declared. That must not fail the failover.
    """

    def __init__(
        self,
        deployed: Mapping[str, Value],
        declared: Mapping[str, Value],
        warn: Callable[[str], None],
    ) -> None:
        super().__init__(deployed)
        self._declared = declared
        self._warn = warn

    def __missing__(self, key: str) -> Value:
        value = self._declared[key]
        self._warn(key)
        return value


def warn_of_held_login(name: str) -> None:
    pulumi.log.warn(
        f"The program hands out a login for {name}, which this failover holds. That login works after the "
        "next update"
    )
