"""The output of `warren up`."""

from __future__ import annotations

from collections.abc import Sequence

from warren.deploy.engines.base import EngineResult
from warren.plan import lost
from warren.project.suggestions import suggest_command


def format_up_summary(
    result: EngineResult, *, lab_changed: bool, repaired: Sequence[str] = ()
) -> str:
    """The result in one line, and one line for each repaired object in brokers."""
    if result.changes:
        counts = ", ".join(f"{count} {name}" for name, count in result.counts.items())
        text = f"Done: {counts}."
    elif repaired:
        text = f"No changes to {result.counts.get('same', 0)} resources."
    else:
        text = f"No changes: {result.counts.get('same', 0)} resources are up to date."
    if not result.changes and lab_changed:
        text = f"The lab was started. {text}"
    text = "\n".join([text, *lost.describe_lost_regions(result.lost)])
    if repaired:
        text += "\nRepaired in the brokers:\n" + "\n".join(f"  {line}" for line in repaired)
    return text


def format_next_steps(stack: str, *, lab_region: str = "") -> str:
    """Commands to try after `up`.

    Args:
        lab_region: a region of a lab on this machine whose network can be cut; "" if there is none.
    """
    lines = [
        "",
        f"To connect (USER is one of Pulumi.{stack}.yaml, or producer or consumer):",
        f"  {suggest_command('warren client --user USER --show-secrets --json')}",
        "To check the stack:",
        f"  {suggest_command('warren status')}",
        "To test a link: publish to its exchange in one region, and consume in the other.",
    ]
    if lab_region:
        lines += [
            "To simulate a WAN failure:",
            f"  {suggest_command(f'python -m lab cut {lab_region}')}",
        ]
    return "\n".join(lines)
