"""Losses, commands and what ends them, in an order; and what `warren status` has to say after each.

A row is what happens, or what is typed; then the exit code of the status that follows, and what that says.
Epochs are written as `@1`, `@2`: the one at which the sequence begins, and those after it.
"""

import re

HEALTHY, DEGRADED, DOWN = 0, 1, 3
OVER = "failover --to west --lost east --yes"
BACK = "failback --to east --yes"

Row = tuple[str, int, str]
"""`lose` and `heal` a region; `write` the stack file: the primary, its epoch, regions that are lost; `up`; or
a command, which `! step` ends after that step."""

SEQUENCES: dict[str, list[Row]] = {
    "a region is lost, replaced, comes back and is primary again": [
        ("lose east", DOWN, "To fail over to west: "),
        (OVER, DEGRADED, "primary west, epoch @2"),
        ("up", DEGRADED, "primary west, epoch @2"),
        ("heal east", DEGRADED, "failback --to east"),
        (BACK, HEALTHY, "primary east, epoch @3"),
        ("up", HEALTHY, "primary east, epoch @3"),
    ],
    "the same without any `up` in between": [
        ("lose east", DOWN, "primary east, epoch @1"),
        (OVER, DEGRADED, "primary west, epoch @2"),
        ("heal east", DEGRADED, "failback --to east"),
        (BACK, HEALTHY, "This has no effect; to update it: "),
        ("up", HEALTHY, "primary east, epoch @3"),
    ],
    "the last `up` called a region lost that is primary by now": [
        ("lose west", DEGRADED, "primary east, epoch @1"),
        ("write east @1 west", DEGRADED, "west: skipped, since it is in dr.lost"),
        ("up", DEGRADED, "west: skipped, since it is in dr.lost"),
        ("heal west", DEGRADED, "it is back, but still in dr.lost"),
        ("write east @1", HEALTHY, "primary east, epoch @1"),
        ("switchover --to west --yes", HEALTHY, "primary west, epoch @2"),
        ("lose west", DOWN, "primary west, epoch @2"),
    ],
    "Ctrl-C once the epoch was raised, and the same command again": [
        ("lose east", DOWN, "primary east, epoch @1"),
        (f"{OVER} ! epoch", DEGRADED, "UNFINISHED: 'warren failover --to west --lost east'"),
        (OVER, DEGRADED, "primary west, epoch @2"),
        ("heal east", DEGRADED, "failback --to east"),
        (f"{BACK} ! handed over", DEGRADED, "UNFINISHED: 'warren failback --to east'"),
        (f"{BACK} ! closed", DEGRADED, "UNFINISHED: 'warren failback --to east'"),
        (BACK, HEALTHY, "primary east, epoch @3"),
    ],
    "the stack file was not written": [
        ("lose east", DOWN, "primary east, epoch @1"),
        (f"{OVER} --keep-file", DEGRADED, "it should say dr.primary west, dr.epoch @2"),
        (OVER, DEGRADED, "east: skipped, since it is in dr.lost"),
    ],
    "the stack file names another primary, and no `up` has carried it out": [
        ("write west @2", HEALTHY, "which is not applied yet"),
        ("up", HEALTHY, "primary west, epoch @2"),
        ("write east @2", DEGRADED, "raise dr.epoch to @3"),
    ],
}


def fill_epochs(text: str, first: int) -> str:
    """A text with its epochs, where the sequence begins at `first`."""
    return re.sub(r"@(\d+)", lambda found: str(first - 1 + int(found[1])), text)
