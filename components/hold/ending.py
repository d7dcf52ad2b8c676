"""The end of a failover's program: keeps what was removed, and names all that is left for the next update."""

from __future__ import annotations

import sys
from collections.abc import Collection

import pulumi

from warren.components.hold.held_changes import get_held_changes
from warren.components.hold.outage import get_outage
from warren.components.hold.removed_resources import keep_removed, list_removed
from warren.components.shared.sdk_internals import get_run_values, wait_for_registrations
from warren.components.state.claims import get_claims
from warren.components.state.deployed import DeployedState
from warren.components.state.resources import STATEFUL_SET, Urn, read_instance

_NAMED = 12
_ENDING = "failover_ending"


def end_failover(state: DeployedState, own: Collection[str], name: str) -> None:
    """Arranges for the end, once for all of a program's guards.

    Args:
        own: the URNs of the guard's component, which has this name. They count in a program without an end.
    """

    async def keep_all() -> None:
        await wait_for_registrations()
        keep_removed(state, state.outputs, "(kept by the failover)")

    def end_program() -> None:
        is_sound = sys.exception() is None and get_claims().refusal is None
        if is_sound and get_run_values().setdefault(_ENDING, name) == name:
            _warn_of_held_changes(state, state.outputs)
            pulumi.Output.from_input(keep_all())

    if not get_claims().call_at_end(end_program):
        _warn_of_held_changes(state, own)
        keep_removed(state, own, f"(kept by the failover of {name})")


def _warn_of_held_changes(state: DeployedState, urns: Collection[str]) -> None:
    async def warn() -> None:
        if held := await describe_held_changes(state):
            pulumi.log.warn(
                f"A failover changes only roles. {held} If the new primary can't open without one of these, "
                "write hold_changes: false in the roles (hold_changes=False in a Failover)"
            )

    for urn in list_removed(state, urns):
        get_held_changes().add_resource(Urn.parse(urn).short_key)
    pulumi.Output.from_input(warn())


async def describe_held_changes(state: DeployedState) -> str:
    """Returns a sentence that names the held changes outside the lost clusters; "" if there are none."""
    lost = {state.find_instance(name) for name in get_outage().lost} - {None}
    keys = await get_held_changes().list_resources()
    names = [
        f"{key.type.rpartition(':')[2]} {key.name}"
        for key in sorted(keys, key=lambda key: key.type != STATEFUL_SET)
        if read_instance(state.find_outputs(key)) not in lost
    ]
    if not names:
        return ""
    rest = f" and {len(names) - _NAMED} more" if len(names) > _NAMED else ""
    return f"Left for the next update, so preview and run that: {', '.join(names[:_NAMED])}{rest}."
