"""Checks what a failover from standby copies would replay."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from warren.legacy.copies.procedure import open_copies
from warren.legacy.copies.received import (
    EarlierSource,
    HeldMessages,
    find_earlier_sources,
    list_held_messages,
)
from warren.legacy.copies.replay.request import ReplayQueue
from warren.legacy.copies.reports import read_copy_progress
from warren.recover.detection.agent_reports import parse_agent_report
from warren.recover.detection.replicas import is_replicated
from warren.recover.journal.journal import read_merged_entries
from warren.recover.promotion.preflight import FailoverPreflight, PromotionScope

CLOCK_TOLERANCE_SECONDS = 1.0
"""Clock difference of two regions above which a replay starts that much earlier."""


@dataclass(frozen=True)
class CopiesPreflight(FailoverPreflight):
    """The state before a failover from copies.

    Attributes:
        queues: The queues that are filled from the copies.
        earlier: Regions whose messages the lost one received by an earlier failover, and may not have
            acknowledged.
        holds: Messages that are in the promoted region's queues already.
        clock_ahead_seconds: How far the lost region's clock was ahead; 0 within the tolerance.
    """

    queues: Sequence[ReplayQueue] = ()
    earlier: Sequence[EarlierSource] = ()
    holds: Sequence[HeldMessages] = ()
    clock_ahead_seconds: float = 0.0

    def add_clock_difference(self, requested_ms: int) -> int:
        """Returns the margin before each watermark, widened if the lost region's clock was ahead."""
        return requested_ms + round(self.clock_ahead_seconds * 1000)


def check_replay(
    scope: PromotionScope, preflight: FailoverPreflight, state: Mapping[str, Any], *, is_open: bool
) -> CopiesPreflight:
    """Adds what a replay of the lost region's copies would do."""
    copies = open_copies(scope, scope.source, scope.to)
    if is_replicated(scope.outputs.links, scope.source, scope.to):
        # The lost region has counted as if its replica were complete.
        preflight = replace(preflight, unprotected=None)
    ahead = parse_agent_report(state).ahead.get(scope.source, 0.0)
    target = copies.run_preflight()
    copied = read_copy_progress(scope.outputs.links, scope.source, scope.to, state)
    entries, unread = read_merged_entries(scope.open_journals(), scope.to)
    earlier_sources, lacking = find_earlier_sources(copies, entries, target.queues)
    return replace(
        CopiesPreflight(**vars(preflight)),
        behind_seconds=None if copied is None else copied.behind,
        queues=target.queues,
        lacking=[*target.lacking, *lacking],
        silent=[*preflight.silent, *unread],
        earlier=earlier_sources,
        # An open region's queues hold traffic of its own.
        holds=[] if is_open else list(list_held_messages(copies, entries, target.queues)),
        clock_ahead_seconds=ahead if ahead > CLOCK_TOLERANCE_SECONDS else 0.0,
        copied_until=None if copied is None else copied.until,
        silent_seconds=0.0 if copied is None else copied.silent,
    )
