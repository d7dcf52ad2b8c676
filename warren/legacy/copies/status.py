"""What `warren status` says of standby copies (`warren.observe.status.copies_hooks`). Pure functions."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from warren.components.shared.durations import describe_duration
from warren.components.shared.json_types import JsonMapping
from warren.components.shared.link_monitoring import CopiedExchange, LinkMonitoring
from warren.components.shared.stack_outputs import LinkOutputs
from warren.legacy.copies.delivery_method import REPLAY
from warren.legacy.copies.reports import describe_incomplete_copies, read_gap_codes
from warren.legacy.copies.unreplicated import describe_returned_region, find_undelivered_regions
from warren.observe.status.copies_hooks import Depths
from warren.recover.decision.readiness import Readiness
from warren.recover.detection.agent_reports import AgentReport, States, format_clock_time
from warren.recover.detection.replicas import is_replicated
from warren.recover.journal.entry import Entry

BEGINS_LATE = "begins_late"
"""The gap that every new copy has at first: its first heartbeat is younger than the watermarks in it.
It lasts only while a message from before the copy is unacknowledged."""


@dataclass(frozen=True)
class CopyStatus:
    """The state of a copy.

    Attributes:
        stream: the copy, in the link's target region.
        complete: whether no message was dropped or expired before it was copied; None if the source does not
            answer.
        waiting: messages in the source that were not copied yet; None likewise.
    """

    exchange: str
    stream: str
    complete: bool | None
    waiting: int | None


def list_counted_queues(watch: LinkMonitoring, region: str) -> Iterator[tuple[str, str]]:
    """Yields the vhost and name of a region's queues whose message counts are needed."""
    for copy in watch.copies:
        if copy.source == region:
            yield copy.vhost, copy.tee
            yield copy.vhost, copy.holes


def list_starting_links(report: AgentReport) -> set[str]:
    """Returns the links with a copy that looks as a new one does until its second heartbeat."""
    return {
        str(item.get("link"))
        for item in report.copies
        if not isinstance(item.get("complete"), bool) or BEGINS_LATE in read_gap_codes(item)
    }


def inspect_link(
    spec: LinkOutputs, depths: Depths, states: States
) -> tuple[list[CopyStatus], dict[str, bool]]:
    """Returns a link's copies, and their problems with whether each may go away by itself."""
    copies = assess_copies(spec.watch, depths)
    gaps = dict.fromkeys(describe_copy_problems(spec.watch, copies), False)
    return copies, gaps or describe_incomplete_copies(spec.name, spec.to, states)


def describe_undelivered_regions(
    primary: str, links: Sequence[LinkOutputs], journal: Sequence[Entry], state: JsonMapping | None
) -> dict[str, str]:
    """Returns the commands that deliver the last messages of each lost region."""
    return {
        name: describe_returned_region(name, primary, links)
        for name in find_undelivered_regions(journal) - {primary}
        # A replica's are restored without a command.
        if REPLAY.is_used(links, name, primary, state) or not is_replicated(links, name, primary)
    }


def describe_completeness(standby: str, primary: str, ready: Readiness) -> Iterator[str]:
    """Says until when the copies of a silent primary are complete."""
    if ready.replica is None and ready.copied_until is not None:
        behind = "how far they were behind is unknown"
        if ready.lost_seconds is not None:
            behind = f"they were {ready.lost_seconds:.1f} s behind at its last heartbeat"
        yield (
            f"The copies in {standby} have all messages that {primary} confirmed until "
            f"{format_clock_time(ready.copied_until)}; {behind}."
        )


def assess_copies(watch: LinkMonitoring, depths: Depths) -> list[CopyStatus]:
    return [
        CopyStatus(
            exchange=copy.exchange,
            stream=copy.stream,
            complete=None
            if (holes := _get_depth(copy, copy.holes, depths)) is None
            else holes == 0,
            waiting=_get_depth(copy, copy.tee, depths),
        )
        for copy in watch.copies
    ]


def describe_copy_problems(watch: LinkMonitoring, copies: list[CopyStatus]) -> Iterator[str]:
    spans = {copy.exchange: copy for copy in watch.copies}
    for copy in copies:
        if copy.complete is False:
            span = spans[copy.exchange]
            yield (
                f"copy of {copy.exchange} has a gap: {span.source} dropped messages that {span.target} "
                f"had not received in time (see message_ttl and max_backlog). This is reported for "
                f"{describe_duration(span.max_age * 1000)}, as long as the copy would have kept them"
            )


def _get_depth(copy: CopiedExchange, queue: str, depths: Depths) -> int | None:
    return depths.get((copy.source, copy.vhost, queue))
