"""What `warren status` says about synchronous queues."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from warren.observe.status.status_model import RegionStatus, StackStatus
from warren.project.suggestions import name_project, name_setting, suggest_command
from warren.recover.detection.agent_reports import States
from warren.recover.detection.synchronous import (
    SynchronousReport,
    assess_synchronous_standby,
    describe_refusal,
    parse_synchronous_report,
)


def add_synchronous_queues(
    status: StackStatus, states: States, declared_choice: str | None
) -> StackStatus:
    """Returns the status with their state. `declared_choice` is the stack file's `without_standby`."""
    primary = status.regions.get(status.primary)
    report = SynchronousReport("unknown")
    if primary and primary.fence and primary.fence.open:
        report = parse_synchronous_report(states.get(status.primary))
        if declared_choice or report.without_standby:
            _add_problems(primary, report, has_standby=bool(status.failover))
    standbys = {
        name: replace(ready, synchronous=standby.proven)
        for name, ready in status.failover.items()
        if (standby := assess_synchronous_standby(name, status.primary, states, declared_choice))
    }
    if not (declared_choice or report.without_standby or standbys):
        return status
    return replace(status, synchronous=report, failover={**status.failover, **standbys})


def _add_problems(primary: RegionStatus, report: SynchronousReport, *, has_standby: bool) -> None:
    """Adds the primary's problems. `up` does not wait for a standby if all of them are in `dr.lost`."""
    problem = {
        "off": (
            f"the {name_project()} has {name_setting('dr.synchronous')}, but no confirm waits for a "
            f"standby: run {suggest_command('warren up')}"
        ),
        "joining": "no standby is recorded as synchronous yet; that follows when one has caught up",
        "alone": "it confirms messages of synchronous queues without a standby, so they can be lost with it. "
        "Bring a standby back; confirms then wait for it again",
        "refusing": describe_refusal("it"),
    }.get(report.state)
    if problem and has_standby:
        primary.problems.append(problem)
    elif problem:
        primary.add_lasting_problem(problem)
    if report.uncovered:
        primary.add_lasting_problem(
            f"{name_setting('dr.synchronous.queues')} matches classic queues, streams or excluded queues, "
            f"whose confirms do not wait for a standby: {', '.join(report.uncovered)}. Leave them out of "
            "its patterns, or use replicated quorum queues"
        )


def format_synchronous_queues(status: StackStatus) -> Iterator[str]:
    """Yields the primary's state, and what a failover to each standby would lose."""
    if (report := status.synchronous) is None:
        return
    state = report.state
    if state == "synchronous":
        state = f"confirms wait for {report.standby}, lately up to {report.wait_ms} ms"
    yield ""
    yield f"synchronous queues{'' if report.queues is None else f' ({report.queues})'}: {state}"
    for name, ready in sorted(status.failover.items()):
        if ready.synchronous:
            yield f"  a failover to {name} loses nothing of them; 'would lose' is about the other queues"
        else:
            yield f"  it is not proven that {name} has all their confirmed messages"
