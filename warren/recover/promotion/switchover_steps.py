"""The steps of a switchover or a failback, in which the regions hand their messages over by themselves.

Nothing is changed before the epoch is raised, so there is nothing to undo. After that, a command that is run
again continues.
"""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from warren.clients.stack.region import LiveRegion
from warren.errors import WarrenError
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command
from warren.recover.detection.unprotected import UnprotectedQueue
from warren.recover.journal.entry import Entry
from warren.recover.journal.journal import create_entry, read_merged_entries
from warren.recover.promotion import actions, closed_region, handover
from warren.recover.promotion.preflight import (
    PromotionScope,
    SwitchoverPreflight,
    unprotected_to_json,
)
from warren.recover.promotion.procedure import Promotion, PromotionResult
from warren.recover.promotion.summary import (
    describe_planned_loss,
    list_incident_entries,
    summarize_restore,
)


@dataclass(frozen=True)
class SwitchoverResult(PromotionResult):
    """The result of a switchover or a failback.

    Attributes:
        stranded: The old primary's queues with undelivered messages; None if they were not counted.
    """

    stranded: Sequence[UnprotectedQueue] | None = ()

    def to_json(self) -> dict[str, Any]:
        return {
            "pause_seconds": round(self.seconds, 2),
            "stranded": unprotected_to_json(self.stranded),
            **super().to_json(),
        }


class SwitchoverProcedure(Promotion[SwitchoverResult]):
    """The steps of a switchover or a failback.

    In an active-active stack the new epoch returns a region's traffic to it, and the others stay open.

    Args:
        force: The new primary opens even if it still holds messages that the old one has restored.
    """

    def __init__(
        self, scope: PromotionScope, preflight: SwitchoverPreflight, *, force: bool
    ) -> None:
        super().__init__(scope)
        self.preflight, self._is_forced = preflight, force
        self._repeats: list[str] = []
        self._closed_at = 0.0
        if not preflight.done:
            self._add_step(
                "handed over",
                f"wait until {self.to} has handed its own messages over to {self.source}",
                self._wait_until_handed_over,
            )
        self._add_switching_steps()

    def _add_switching_steps(self) -> None:
        to, source, epoch = self.to, self.source, self.preflight.epoch
        if self.preflight.taken is not None:
            self._add_step("epoch", f"raise the epoch to {epoch} in {to}", self._return_traffic)
            self._add_opening_steps(self._wait_until_open)
            return
        # First in the old primary: the new one waits until that has closed.
        self._add_step(
            "epoch",
            f"raise the epoch to {epoch} in {source}, which closes to applications",
            self._raise_epoch,
        )
        self._add_step("closed", f"wait until {source} is closed", self._wait_until_closed)
        self._add_opening_steps(self._open_new_primary)
        self._add_restore_step()
        self._add_step(
            "released",
            f"wait until {source} has deleted what was restored",
            self._wait_until_released,
        )

    def run(self, progress: Progress) -> SwitchoverResult:
        """Runs the steps, unless they close a region that does not answer."""
        if self.preflight.taken is None and self.source not in self._regions:
            failover = suggest_command(f"warren failover --to {self.to} --lost {self.source}")
            raise WarrenError(
                f"{self.source} does not answer, and not all its messages are replicated yet.",
                f"Run the command again when it does. If it is lost: {failover}.",
            )
        return super().run(progress)

    @property
    def _old_primary(self) -> LiveRegion:
        return self._regions[self.source]

    def _create_entry(self) -> Entry:
        return create_entry(self.to, self.source, self.preflight.epoch, self.scope.kind)

    def _raise_epoch(self) -> str:
        self._run.refuse_if_taken_over()
        self._run.announce_to_agents(self._new_primary)
        self._started_at = time.monotonic()
        return self._raise_epoch_in(self._old_primary)

    def _wait_until_closed(self) -> str:
        return self._run.retry(lambda: actions.wait_until_closed(self._old_primary, self._epoch))

    def _open_new_primary(self) -> str:
        self._closed_at = time.monotonic()
        self._raise_epoch_in(self._new_primary)
        return self._wait_until_open()

    def _return_traffic(self) -> str:
        self._run.refuse_if_taken_over()
        self._started_at = time.monotonic()
        return self._raise_epoch_in(self._new_primary, self.preflight.taken)

    def _wait_until_handed_over(self) -> str:
        result = self._wait_for_handover(self._new_primary, self._old_primary)
        if result.stall:
            count = "an unknown number of" if result.left is None else result.left
            if not self._is_forced:
                forced = suggest_command(f"warren {self.scope.kind} --to {self.to} --force")
                raise WarrenError(
                    f"{result.stall} If {self.to} opened now, consumers would get {count} messages again.",
                    "Nothing has changed for applications, and the regions go on by themselves. Check "
                    f"{suggest_command('warren status')}, and run the command again. To accept the "
                    f"duplicates: {forced}.",
                )
            self._repeats.append(
                f"{count} messages that {self.to} still held may be delivered again, since the change was "
                "forced"
            )
        return handover.describe_handover(self.to, result)

    def _wait_until_released(self) -> str:
        """Does not fail on a stall: the roles have changed, and the old primary stays closed."""
        if self.preflight.done:  # The interrupted run has waited for the other handover.
            state = self._run.retry(self._old_primary.require_agent_state)
            dropped = handover.count_late_drops(state, self.to)
            self._restore_gaps += handover.describe_drops(self.to, dropped)
        result = self._wait_for_handover(self._old_primary, self._new_primary)
        if result.stall:
            self._progress(result.stall)
        if result.left is None:
            self._restore_gaps.append(f"what is left in {self.source} could not be counted")
        elif result.left:
            self._repeats.append(f"{self.source} has yet to delete {result.left} restored messages")
        return handover.describe_handover(self.source, result)

    def _wait_for_handover(self, closed: LiveRegion, serving: LiveRegion) -> handover.Handover:
        result = self._run.retry(
            lambda: handover.wait_until_handed_over(closed, serving, self._progress)
        )
        self._restore_gaps += handover.describe_drops(closed.name, result.dropped)
        return result

    def _await_result_and_end_entry(self) -> SwitchoverResult:
        since = self._describe_since(was_promoted=self.preflight.done)
        if self.preflight.taken is not None:
            # No region has closed, so no message is out of its consumers' reach.
            role = f"{self.to} serves its own traffic again{since}"
            clauses = [role + self._describe_incident_start(), *self._restore_gaps, *self._repeats]
            return SwitchoverResult(**vars(self._close_journals(f"{'; '.join(clauses)}.")))
        inventory = closed_region.wait_for_inventory(self._old_primary, self.to, self._closed_at)
        stranded = None if inventory is None else inventory.nonempty_queues
        clauses = [
            *self._repeats,
            f"{self.to} is primary{since}",
        ]
        summary = summarize_restore(
            describe_planned_loss(self.source, stranded),
            self._restored,
            self._restore_gaps,
            "; ".join(clauses),
        )
        return SwitchoverResult(**vars(self._close_journals(summary)), stranded=stranded)

    def _describe_incident_start(self) -> str:
        """Says when the new primary was lost, if the journals have that failover."""
        entries, _ = read_merged_entries(self._journals, self.to)
        own = self._run.entry.identity
        earlier = [one for one in list_incident_entries(entries, self.to) if one.identity != own]
        return f" (counted since {self.to} was replaced, {earlier[0].began})" if earlier else ""
