"""Synchronous queues as the regions' agents report them, and what that proves. Pure functions."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, fields
from typing import cast

from warren.components.shared.json_types import JsonMapping
from warren.project.suggestions import name_setting, suggest_command
from warren.recover.detection.agent_reports import States
from warren.recover.detection.voters import parse_voter


@dataclass(frozen=True)
class SynchronousReport:
    """What one region reports (`warren_agent_replication:add_sync_report/2`).

    Attributes:
        state: in the open primary: synchronous, alone, refusing, or joining while confirms wait for a standby
            that is not recorded yet. off if the region lacks the setting, and unknown without a report.
        standby: the one that is recorded as synchronous, as far as this region knows.
        proven: in a standby, whether it has every confirmed message of these queues.
        wait_ms: the longest that a confirm of the last 30 seconds has waited.
        queues: how many are synchronous; None if they were not counted.
        uncovered: selected queues ("vhost/name") that can't be synchronous, up to 20.
    """

    state: str
    standby: str | None = None
    proven: bool = False
    without_standby: str | None = None
    wait_ms: int = 0
    queues: int | None = None
    uncovered: Sequence[str] = ()


@dataclass(frozen=True)
class SynchronousStandby:
    """What a failover to one standby means for synchronous queues.

    Attributes:
        proven: whether they would lose nothing.
        trusted: whether a proof by its agents counts. They miss a change of the setting that the primary got
            while it was cut off from them.
        standby: the one that is recorded as synchronous, which may be another.
        without_standby: the choice that is deployed there.
    """

    proven: bool
    trusted: bool
    standby: str | None
    without_standby: str | None


def parse_synchronous_report(state: JsonMapping | None) -> SynchronousReport:
    """Reads the report of a region's agents."""
    replication = cast("JsonMapping", (state or {}).get("replication") or {})
    if not isinstance(replication.get("synchronous"), dict):
        return SynchronousReport("off" if replication.get("replicas") else "unknown")
    found: JsonMapping = replication["synchronous"]
    return SynchronousReport(
        **{item.name: found[item.name] for item in fields(SynchronousReport) if item.name in found}
    )


def assess_synchronous_standby(
    region: str, primary: str, states: States, declared_choice: str | None
) -> SynchronousStandby | None:
    """Returns None without the setting. `declared_choice` is the stack file's `without_standby`."""
    own, leading = (parse_synchronous_report(states.get(name)) for name in (region, primary))
    if not (declared_choice or own.without_standby or leading.without_standby):
        return None
    if leading.state == "unknown":
        is_trusted = declared_choice == "refuse" or _has_majority(states.get(region))
    else:
        is_trusted = leading.standby == region and leading.state != "alone"
    return SynchronousStandby(
        own.proven and is_trusted, is_trusted, own.standby, own.without_standby
    )


def _has_majority(state: JsonMapping | None) -> bool:
    voter = parse_voter(state)
    return voter is not None and voter.armed and 2 * sum(voter.hears.values()) > len(voter.hears)


def describe_synchronous_loss(*, is_proven: bool) -> str:
    """Says what a finished failover has proven."""
    return f"{'' if is_proven else 'it is not proven that '}synchronous queues lost nothing"


def describe_refusal(primary: str) -> str:
    """Says what `without_standby: refuse` does, with the remedy."""
    return (
        f"{primary} nacks publishes to synchronous queues until a standby is back. To confirm them without "
        f"one, write {name_setting('dr.synchronous.without_standby')}: continue, and run "
        f"{suggest_command('warren up')}"
    )
