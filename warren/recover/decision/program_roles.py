"""Says how a program of the user's own has to declare new roles. Pure functions."""

from __future__ import annotations

import json
from collections.abc import Collection

from warren.components.shared.stack_outputs import StackOutputs
from warren.project.stack_file import OPENED
from warren.project.suggestions import suggest_command


def describe_program_change(
    outputs: StackOutputs[str],
    primary: str,
    epoch: int,
    lost: Collection[str],
    *,
    is_open: bool = False,
) -> str:
    """Returns what to write into the program; "" if its last update has declared these roles.

    Args:
        is_open: whether the primary has opened, so that the next update need not hold its changes.
    """
    opened = {OPENED: epoch} if is_open and lost else {}
    if (primary, epoch, {*lost}) == (outputs.primary, outputs.epoch, {*outputs.lost}):
        text = f"The program has these roles. If its last update has failed, add {OPENED}={epoch} to them."
        return text if opened else ""
    standby = [
        name
        for name, region in outputs.regions.items()
        if name != primary and region.role in ("primary", "standby")
    ]
    roles = {"primary": primary, "standby": sorted(standby), "epoch": epoch, "lost": sorted(lost)}
    if not lost and not outputs.lost:
        del roles["lost"]
    roles |= opened
    up = suggest_command("pulumi up")
    if outputs.roles_key:
        return (
            f"Write these roles into the stack's config, keep the other keys, and run `{up}`:\n"
            f"  {outputs.roles_key}: {json.dumps(roles)}"
        )
    if outputs.declared_by == "Failover":
        arguments = ", ".join(f"{key}={json.dumps(value)}" for key, value in roles.items())
        return (
            f"Write these roles into your program, keep the other arguments, and run `{up}`:\n"
            f"  Failover({arguments})"
        )
    return (
        f"Write these roles into your Estate, keep the other keys of dr, and run `{up}`:\n"
        f"  dr={json.dumps(roles)}"
    )
