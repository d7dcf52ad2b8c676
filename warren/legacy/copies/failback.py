"""The steps of a failback: it recovers the messages of a region that is back, then switches over to it.

The current primary delivers the messages that arrived too late for the failover, each once. Then the region's
queues are quarantined, except those with messages that no copy had: its consumers get these. Both happen
before the epoch is raised, so nothing changes for applications if the command stops there.
"""

from __future__ import annotations

import time
from functools import cached_property

from warren.errors import WarrenError
from warren.legacy.copies.blocking import list_unacknowledged_queues
from warren.legacy.copies.procedure import open_copies
from warren.legacy.copies.replay.request import index_watermarks
from warren.legacy.copies.replay.target import ReplayTarget
from warren.legacy.copies.replay.text import describe_replayed
from warren.legacy.copies.switchover import CopiesSwitchover
from warren.project.polling import poll
from warren.recover.decision.readiness import MARGIN_SECONDS
from warren.recover.journal.journal import record_tail_delivered
from warren.recover.promotion import actions, closed_region

ACKNOWLEDGE_SECONDS = 120.0
"""Time limit for consumers to acknowledge the recovered messages."""
MARGIN_MS = round(MARGIN_SECONDS * 1000)
"""Milliseconds before each watermark from which messages are recovered: as in a failover."""


class CopiesFailback(CopiesSwitchover):
    _recovery_began_at = 0.0
    _recovered = 0
    _recovered_at = 0
    """When the messages were recovered, in milliseconds since 1970 by the clock of the current primary."""

    def _add_preparing_steps(self) -> None:
        to, source = self.to, self.source
        self._add_step(
            "tail carried",
            f"wait until {source} has received all messages of {to}",
            self._wait_until_caught_up,
        )
        self._add_step(
            "tail replayed",
            f"deliver in {source} those that arrived after the failover, for "
            f"{self.preflight.recovered_queues} queues",
            self._recover_messages,
            follow_up=self._record_recovery_time,
        )
        # In an active-active stack the other region stays open, and its consumers have time.
        if self.preflight.taken is None:
            self._add_step(
                "tail settled",
                f"wait until consumers in {source} have acknowledged them",
                self._wait_until_acknowledged,
            )
        if not self.scope.keeps_leftovers:
            self._add_step(
                "returned set aside",
                f"quarantine the delivered messages in the queues of {to}",
                self._quarantine_returned_region,
            )
        self._recovery_steps = self.descriptions

    @cached_property
    def _copies_of_returned_region(self) -> ReplayTarget:
        """The current primary, with its copies of the region that is back."""
        return open_copies(self.scope, self.to, self.source)

    def _wait_until_caught_up(self) -> str:
        self._recovery_began_at = time.monotonic()
        return self._wait_until_drained(self._new_primary, self.source)

    def _recover_messages(self) -> str:
        run, copies = self._run, self._copies_of_returned_region
        state = run.retry(copies.run_preflight)
        if state.under_way:
            self._progress(
                f"waiting for replay {state.under_way} of {self.to}, which is already running"
            )
            copies.wait_for_replay(state.under_way, self._report_replay)
        run.record_watermarks(self.to, index_watermarks(state.queues))
        # A new replay each time: it does not deliver what an earlier one delivered.
        identity = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        run.retry(
            lambda: copies.request_replay(state.queues, MARGIN_MS, again=False, identity=identity)
        )
        replay = copies.wait_for_replay(identity, self._report_replay)
        record_tail_delivered(self._journals, self.to)
        self._recovered = replay.delivered
        run.record_recovered(replay.delivered)
        return f"{describe_replayed(replay)} in {self.source}"

    def _record_recovery_time(self) -> None:
        if self._recovered:
            self._recovered_at = self._run.record_replay_end(self._old_primary)

    def _wait_until_acknowledged(self) -> str:
        """Waits for the consumers of the current primary: its copies do not have the recovered messages."""
        if not self._recovered:
            return "there was nothing to acknowledge"
        source, left = self.source, ()
        for _ in poll(ACKNOWLEDGE_SECONDS, every=actions.POLL_SECONDS):
            if not (left := list_unacknowledged_queues(self._copies, self._recovered_at)):
                break
        else:
            names = ", ".join(item.name for item in left)
            raise WarrenError(
                f"Consumers in {source} have not acknowledged the messages of {self.to} within "
                f"{ACKNOWLEDGE_SECONDS:.0f} s ({names}). No copy has these messages, so the switchover would "
                "leave them undelivered.",
                "Nothing has changed for applications. Check the consumers, and run the command again.",
            )
        return f"by the consumers in {source}"

    def _quarantine_returned_region(self) -> str:
        closed_at = self._recovery_began_at
        inventory = closed_region.wait_for_inventory(self._new_primary, self.source, closed_at)
        for note in closed_region.describe_undelivered(inventory, self.to):
            self._progress(note)
        quarantined = self._quarantine(self.to, inventory, closed_at)
        return f"{sum(quarantined.values())} messages in {self.to}"
