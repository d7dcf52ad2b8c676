"""The automatic failover, as the regions' agents report it. Pure functions."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from warren.project.suggestions import name_project, name_setting, suggest_command
from warren.recover.detection.agent_reports import States


@dataclass(frozen=True)
class Voter:
    """What one region reports as a voter (`warren_agent_voting.erl`).

    Attributes:
        armed: whether a lost primary would be replaced; not before all voters have answered once.
        paused_by: who has paused it, as user@host; None unless it is paused.
        pause_serial: the number of the last pause or resume.
        hears: all voters, and whether this one hears them take part.
        obstacle: why nobody replaces a primary that seems lost or stalled from here: paused, alarm,
            hold_down, no_majority, lag, unsynchronized, outdated or undecided; None otherwise.
        lease_seconds: `dr.automatic.lease`.
        max_lag_seconds: `dr.automatic.max_lag`.
        held_down_seconds: how much of the hold-down after the last automatic promotion is left.
        lag_seconds: by standby, how far its replica is behind the primary's last renewal of the lease. One
            that has never been complete is missing.
        suspicion: what this voter holds against the primary: none, lost, stalled, or alarm for a stall with
            an alarm.
        stalled_seconds: for how long the primary has said that it confirms nothing.
    """

    armed: bool
    paused_by: str | None
    pause_serial: int
    hears: Mapping[str, bool]
    obstacle: str | None
    lease_seconds: float
    max_lag_seconds: float
    held_down_seconds: float
    lag_seconds: Mapping[str, float]
    suspicion: str = "none"
    stalled_seconds: float = 0


def parse_voter(state: Mapping[str, Any] | None) -> Voter | None:
    """Returns the voter in an agent's report; None without dr.automatic or a report."""
    if state is None or not state.get("automatic"):
        return None
    told = state["automatic"]
    settings, pause, elected = told["settings"], told["pause"], told["elected"]
    held_ms = elected["at"] + settings["hold_down_ms"] - state["now"] if elected else 0
    return Voter(
        armed=told["armed"],
        paused_by=pause["by"] if pause["paused"] else None,
        pause_serial=pause["serial"],
        hears=told["voters"],
        obstacle=told["obstacle"],
        lease_seconds=settings["lease_ms"] / 1000,
        max_lag_seconds=settings["max_lag_ms"] / 1000,
        held_down_seconds=max(0, held_ms) / 1000,
        lag_seconds=told["lag_seconds"],
        suspicion=told["suspicion"],
        stalled_seconds=told["stalled_seconds"],
    )


def parse_voters(states: States) -> dict[str, Voter]:
    """Returns the regions that report as voters."""
    return {name: voter for name, state in states.items() if (voter := parse_voter(state))}


def list_voter_problems(voter: Voter, primary: str) -> Iterator[str]:
    """Yields what keeps a region from its part in the automatic failover."""
    silent = ", ".join(name for name, is_heard in sorted(voter.hears.items()) if not is_heard)
    unheard = (
        f"it does not hear {silent} vote; check the network between them, and the agents' logs"
    )
    if not voter.armed:
        waits = (
            unheard if silent else f"it waits until all brokers of {primary} have restarted with it"
        )
        yield f"the automatic failover is not in force yet: {waits}"
    elif voter.obstacle is not None:
        state = _describe_stall(voter) if _is_stalled(voter) else "seems lost from here"
        yield f"{primary} {state}, and {_describe_obstacle(voter, primary, silent)}"
    elif silent:
        yield unheard


def list_stall_problems(primary: Voter) -> Iterator[str]:
    """Yields a stall of the primary that has outlasted a lease, until the voters suspect the primary."""
    if primary.obstacle is None and primary.stalled_seconds >= primary.lease_seconds:
        yield f"it {_describe_stall(primary)}; look for an alarm, and for busy processors or disks"


def _is_stalled(voter: Voter) -> bool:
    return voter.suspicion in {"stalled", "alarm"}


def _describe_stall(voter: Voter) -> str:
    return f"has confirmed nothing for {voter.stalled_seconds:.0f} s"


def _describe_obstacle(voter: Voter, primary: str, silent: str) -> str:
    failover = suggest_command(f"warren failover --to REGION --lost {primary} --dry-run")
    by_hand = f"To see what a promotion by hand would lose: {failover}"
    if _is_stalled(voter):
        switchover = suggest_command("warren switchover --to REGION --dry-run")
        by_hand = f"To see whether a standby can take over without a loss: {switchover}"
    reasons = {
        "alarm": "it is not replaced, since it or the standby has had a memory or disk alarm, and load "
        f"follows the clients. Let consumers catch up, or give the brokers more room. {by_hand}",
        "paused": f"the automatic failover is paused by {voter.paused_by}. To resume it: "
        f"{suggest_command('warren resume')}",
        "hold_down": "the last automatic promotion is too recent for another "
        f"({name_setting('dr.automatic.hold_down')}). "
        f"{by_hand}",
        "no_majority": f"there is no majority without {silent}. If they are lost, see "
        'docs/automatic-failover.md, "Without a majority"',
        "lag": f"no standby's replica is within {voter.max_lag_seconds:g} s of it "
        f"({name_setting('dr.automatic.max_lag')}). "
        f"{by_hand}",
        "unsynchronized": "no standby that votes is recorded as synchronous, so each may lack confirmed "
        f"messages ({name_setting('dr.synchronous')}). {by_hand}",
        "outdated": "a standby lacks changes of the stack, and no other can be promoted. A failover by the "
        f"{name_project()} applies them first. {by_hand}",
    }
    return reasons.get(voter.obstacle or "", "the election is not decided yet")


def summarize_voters(voters: Mapping[str, Voter]) -> str:
    """Returns the state of the automatic failover in one line; `voters` must not be empty."""
    latest = max(voters.values(), key=lambda voter: voter.pause_serial)
    if latest.paused_by is not None:
        return f"PAUSED by {latest.paused_by}. To resume it: {suggest_command('warren resume')}"
    state = "on" if all(voter.armed for voter in voters.values()) else "not in force yet"
    if held := max(voter.held_down_seconds for voter in voters.values()):
        state = f"{state}, for stalls held down for another {held:.0f} s"
    return f"{state}; lease {latest.lease_seconds:g} s; voters {', '.join(sorted(latest.hears))}"
