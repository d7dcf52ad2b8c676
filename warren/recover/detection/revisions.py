"""Whether a region lacks changes of the stack that another region has. Pure functions.

The agents report the record of `warren_topology_revision.erl` under `revision`.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import cast

from warren.components.shared.json_types import JsonMapping
from warren.components.shared.stack_outputs import StackOutputs
from warren.project.suggestions import suggest_command
from warren.recover.detection.agent_reports import States
from warren.recover.detection.replicas import read_replica


def is_outdated(region: str, other: str, states: States) -> bool:
    """Returns whether a region lacks what the stack has declared in another, which may be silent."""
    if states.get(region) is None:
        return False
    own, theirs = _read_revision(region, states), _read_revision(other, states)
    return (
        read_replica(states[region], other).outdated
        or _lacks_local_objects(region, own)
        or (
            theirs.get("digest") != own.get("digest") and _get_position(theirs) > _get_position(own)
        )
    )


def has_revision(region: str, states: States) -> bool:
    """Returns whether a region reports a revision. One that can't become primary has none."""
    return bool(_read_revision(region, states))


def _read_revision(region: str, states: States) -> JsonMapping:
    return cast("JsonMapping", (states.get(region) or {}).get("revision") or {})


def _get_position(revision: JsonMapping) -> tuple[int, int]:
    """The times are from the clocks of different regions, so they decide only between equal serials."""
    return revision.get("serial", 0), revision.get("time", 0)


def _lacks_local_objects(region: str, revision: JsonMapping) -> bool:
    return "regions" in revision and revision["regions"].get(region) != revision.get("applied")


def describe_outdated(region: str, outputs: StackOutputs[str]) -> str:
    """Says that a region lacks changes of the stack, with the remedy."""
    key = "the Failover's lost" if outputs.declared_by == "Failover" else "dr.lost"
    remedy = f"take {region} out of {key}, and " if region in outputs.lost else ""
    return (
        f"{region} lacks changes of the stack, so it might not route what the applications publish. "
        f"To apply them, {remedy}run {suggest_command('warren up')}"
    )


def list_outdated_reasons(
    region: str, other: str, states: States, outputs: StackOutputs[str]
) -> Iterator[str]:
    """Yields why a region must not replace another one, if it lacks changes of the stack."""
    if is_outdated(region, other, states):
        yield describe_outdated(region, outputs)
