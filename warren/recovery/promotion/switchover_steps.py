"""The steps of a switchover, from a replica or from copies.

Nothing is changed before the epoch is raised, so there is nothing to undo. After that, a command that is run
again continues.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any

from warren.components.outputs import StackOutputs
from warren.errors import WarrenError
from warren.recovery.detection.unprotected import Inventory, UnprotectedQueue
from warren.recovery.journal.entry import Entry, PromotionKind
from warren.recovery.journal.journal import create_entry, open_journals, read_merged_entries
from warren.recovery.promotion import actions, closed_region, handover
from warren.recovery.promotion.preflight import SwitchoverPreflight, unprotected_to_json
from warren.recovery.promotion.procedure import Promotion, PromotionResult
from warren.recovery.promotion.summary import (
    describe_planned_loss,
    list_incident_entries,
    summarize_replay,
    summarize_restore,
)
from warren.recovery.replay.request import ReplayProgress, index_watermarks
from warren.recovery.replay.target import ReplayTarget
from warren.running.region import LiveRegion
from warren.runtime.progress import Progress
from warren.runtime.suggestions import suggest_command


@dataclass(frozen=True)
class SwitchoverResult(PromotionResult):
    """The result of a switchover or a failback.

    Attributes:
        quarantined: Messages quarantined in the old primary, by queue.
        stranded: The old primary's queues with undelivered messages; None if they were not counted.
    """

    quarantined: Mapping[str, int]
    stranded: Sequence[UnprotectedQueue] | None = ()

    def to_json(self) -> dict[str, Any]:
        own = {"pause_seconds": round(self.seconds, 2), "aside": dict(self.quarantined)}
        return {**own, "stranded": unprotected_to_json(self.stranded), **super().to_json()}


class SwitchoverProcedure(Promotion[SwitchoverResult]):
    """The steps of a switchover.

    Attributes:
        kind: The command, as journals name it.
    """

    kind: PromotionKind = "switchover"

    def __init__(
        self,
        outputs: StackOutputs[str],
        directory: Path,
        to: str,
        regions: Mapping[str, LiveRegion],
        preflight: SwitchoverPreflight,
        margin_ms: int,
        *,
        keep_leftovers: bool,
        force: bool = False,
    ) -> None:
        super().__init__(to, preflight.source, regions, open_journals(regions))
        self.preflight = preflight
        self._recovery_steps: Sequence[str] = ()
        self._outputs, self._directory = outputs, directory
        self._margin_ms, self._keeps_leftovers = margin_ms, keep_leftovers
        self._is_forced = force
        self._repeats: list[str] = []
        self._closed_at = 0.0
        self._replayed = ReplayProgress()
        self._quarantined: dict[str, int] = {}
        if not preflight.done:
            self._add_preparing_steps()
        self._add_switching_steps()

    def to_json(self) -> dict[str, Any]:
        """Returns the preflight for `--json`, with the steps by which a failback recovers messages."""
        return {**self.preflight.to_json(), "first": list(self._recovery_steps)}

    def _add_preparing_steps(self) -> None:
        """Adds the steps before the epoch is raised."""
        if self.preflight.replica is not None:
            self._add_step(
                "handed over",
                f"wait until {self.to} has handed its own messages over to {self.source}",
                self._wait_until_handed_over,
            )

    def _add_switching_steps(self) -> None:
        to, source, epoch = self.to, self.source, self.preflight.epoch
        # First in the old primary: the new one waits until that has closed.
        self._add_step(
            "epoch",
            f"raise the epoch to {epoch} in {source}, which closes to applications",
            self._raise_epoch,
        )
        self._add_step("closed", f"wait until {source} is closed", self._wait_until_closed)
        self._add_opening_steps(self._open_new_primary)
        if self.preflight.replica is not None:
            self._add_restore_step()
            self._add_step(
                "released",
                f"wait until {source} has deleted what was restored",
                self._wait_until_released,
            )
            return
        self._add_step(
            "drained",
            f"wait until {to} has received all messages of {source}",
            lambda: self._wait_until_drained(self._old_primary, to),
        )
        self._add_step(
            "replay ordered",
            "start the replay, from the last acknowledgement watermarks",
            self._start_replay,
        )
        self._add_step(
            "replayed",
            "wait for the end of the replay",
            self._wait_until_replayed,
            follow_up=lambda: self._run.record_replay_end(self._new_primary),
        )
        if not self._keeps_leftovers:
            self._add_step(
                "set aside",
                f"quarantine the delivered messages in the queues of {source}",
                self._quarantine_old_primary,
            )

    def run(
        self, progress: Progress, report_replay: Callable[[ReplayProgress], None]
    ) -> SwitchoverResult:
        """Runs the steps, unless they close a region that does not answer."""
        if self.preflight.taken is None and self.source not in self._regions:
            instead = suggest_command(f"warren replay --of {self.source} --region {self.to}")
            if self.preflight.replica is not None:
                instead = suggest_command(f"warren failover --to {self.to} --lost {self.source}")
            raise WarrenError(
                f"{self.source} does not answer, and not all its messages are replicated yet.",
                f"Run the command again when it does. If it is lost: {instead}.",
            )
        return super().run(progress, report_replay)

    @property
    def _old_primary(self) -> LiveRegion:
        return self._regions[self.source]

    @cached_property
    def _copies(self) -> ReplayTarget:
        """The new primary, with its copies of the old one."""
        return ReplayTarget(self._outputs, self.source, self.to, self._directory, self._new_primary)

    @cached_property
    def _final_inventory(self) -> Inventory | None:
        """The old primary's count from after it closed. The first use waits for it."""
        return closed_region.wait_for_inventory(self._old_primary, self.to, self._closed_at)

    def _create_entry(self) -> Entry:
        return create_entry(self.to, self.source, self.preflight.epoch, self.kind)

    def _wait_until_handed_over(self) -> str:
        result = self._wait_for_handover(self._new_primary, self._old_primary)
        if result.stall:
            count = "an unknown number of" if result.left is None else result.left
            if not self._is_forced:
                forced = suggest_command(f"warren {self.kind} --to {self.to} --force")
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

    def _raise_epoch(self) -> str:
        self._run.refuse_if_taken_over()
        self._run.announce_to_agents(self._new_primary, self._margin_ms)
        self._started_at = time.monotonic()
        return self._raise_epoch_in(self._old_primary)

    def _wait_until_closed(self) -> str:
        return self._run.retry(lambda: actions.wait_until_closed(self._old_primary, self._epoch))

    def _open_new_primary(self) -> str:
        self._closed_at = time.monotonic()
        self._raise_epoch_in(self._new_primary)
        return self._wait_until_open()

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

    def _wait_until_drained(self, closed: LiveRegion, receiver: str) -> str:
        return self._run.retry(
            lambda: actions.wait_until_drained(self._outputs.links, closed, receiver)
        )

    def _start_replay(self) -> str:
        run, copies, links = self._run, self._copies, self._outputs.links
        queues = run.retry(
            lambda: closed_region.wait_for_watermarks(
                links, copies, self._old_primary, self._progress
            )
        )
        run.record_watermarks(self.source, index_watermarks(queues))
        identity = run.entry.identity
        run.retry(
            lambda: copies.request_replay(queues, self._margin_ms, again=False, identity=identity)
        )
        return f"for {len(queues)} queues, from their last watermarks on"

    def _wait_until_replayed(self) -> str:
        self._replayed = self._copies.wait_for_replay(self._run.entry.identity, self._report_replay)
        return self._count_replayed(self._replayed)

    def _quarantine_old_primary(self) -> str:
        self._quarantined = self._quarantine(self.source, self._final_inventory, self._closed_at)
        return f"{sum(self._quarantined.values())} messages in {self.source}"

    def _quarantine(
        self, region: str, inventory: Inventory | None, closed_at: float
    ) -> dict[str, int]:
        return self._run.retry(
            lambda: closed_region.quarantine_delivered(
                self._outputs, region, self._directory, inventory, closed_at, self._progress
            )
        )

    def _await_result_and_end_entry(self) -> SwitchoverResult:
        inventory = self._final_inventory
        stranded = None if inventory is None else inventory.nonempty_queues
        role = f"{self.to} is primary since {self._serving_since}"
        if self.preflight.replica is None:
            return self._finish_incident(role, stranded)
        # A replica that was behind has caught up by now, so nothing that was forced is lost.
        loss = describe_planned_loss(self.source, stranded, forced=False)
        summary = summarize_restore(
            loss, self._restored, self._restore_gaps, "; ".join([*self._repeats, role])
        )
        result = self._close_journals(summary, None)
        return SwitchoverResult(**vars(result), quarantined={}, stranded=stranded)

    def _finish_incident(
        self, role: str, stranded: Sequence[UnprotectedQueue] | None
    ) -> SwitchoverResult:
        """Ends the run with a summary. After a failover it covers everything since the region was lost."""
        preflight, own = self.preflight, self._run.entry
        entries, _ = read_merged_entries(self._journals, self.to)
        earlier = [
            one for one in list_incident_entries(entries, self.to) if one.identity != own.identity
        ]
        duplicates = sum(one.replayed + one.recovered for one in [*earlier, own])
        if earlier:
            role += f" (counted since {self.to} was replaced, {earlier[0].began})"
        is_forced = any(reason not in preflight.unprotected_reasons for reason in preflight.reasons)
        summary = summarize_replay(
            describe_planned_loss(self.source, stranded, forced=is_forced), duplicates, role
        )
        if preflight.replica is not None:
            # No region has closed, and no replay has counted duplicates.
            summary = "; ".join([role, *self._restore_gaps, *self._repeats]) + "."
        result = self._close_journals(summary, self._replayed)
        return SwitchoverResult(**vars(result), quarantined=self._quarantined, stranded=stranded)
