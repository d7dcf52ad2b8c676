"""The steps of a switchover from standby copies."""

from __future__ import annotations

from collections.abc import Sequence

from warren.clients.stack.region import LiveRegion
from warren.legacy.copies.closed_region import (
    quarantine_delivered,
    wait_for_watermarks,
    wait_until_drained,
)
from warren.legacy.copies.procedure import CopiesPromotion, jobs_to_json
from warren.legacy.copies.replay.request import ReplayProgress, index_watermarks
from warren.legacy.copies.replay.text import list_replayed_queues, summarize_replay
from warren.project.suggestions import suggest_command
from warren.recover.detection.unprotected import Inventory, UnprotectedQueue
from warren.recover.promotion.preflight import PromotionScope, SwitchoverPreflight
from warren.recover.promotion.procedure import Delivery
from warren.recover.promotion.summary import describe_planned_loss
from warren.recover.promotion.switchover_steps import SwitchoverProcedure, SwitchoverResult


class CopiesSwitchover(SwitchoverProcedure, CopiesPromotion[SwitchoverResult]):
    """A switchover that replays the old primary's messages, and then quarantines them there."""

    repeated_messages = "unacknowledged messages, and about a second of traffic before them"

    def __init__(
        self, scope: PromotionScope, preflight: SwitchoverPreflight, margin_ms: int
    ) -> None:
        super().__init__(scope, preflight, margin_ms)
        self._replayed = ReplayProgress()
        self._quarantined: dict[str, int] = {}

    def _add_delivering_steps(self) -> None:
        to, source = self.to, self.source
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
        if not self.scope.keeps_leftovers:
            self._add_step(
                "set aside",
                f"quarantine the delivered messages in the queues of {source}",
                self._quarantine_old_primary,
            )

    def _suggest_for_lost_source(self) -> str:
        return self._suggest_replay()

    def _wait_until_drained(self, closed: LiveRegion, receiver: str) -> str:
        return self._run.retry(
            lambda: wait_until_drained(self.scope.outputs.links, closed, receiver)
        )

    def _start_replay(self) -> str:
        run, copies, links = self._run, self._copies, self.scope.outputs.links
        queues = run.retry(
            lambda: wait_for_watermarks(links, copies, self._old_primary, self._progress)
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
            lambda: quarantine_delivered(
                self.scope.outputs,
                region,
                self.scope.directory,
                inventory,
                closed_at,
                self._progress,
            )
        )

    def _summarize(
        self, role: str, stranded: Sequence[UnprotectedQueue] | None
    ) -> tuple[str, Delivery]:
        """After a failover, the summary covers everything since the region was lost."""
        preflight, earlier = self.preflight, self._read_incident_entries()
        duplicates = sum(one.replayed + one.recovered for one in [*earlier, self._run.entry])
        is_forced = any(reason not in preflight.unprotected_reasons for reason in preflight.reasons)
        loss = describe_planned_loss(self.source, stranded, forced=is_forced)
        summary = summarize_replay(loss, duplicates, role + self._describe_incident_start(earlier))
        lines = list_replayed_queues(self._replayed) + [
            f"quarantined in {self.source}: {count} of {name}"
            for name, count in self._quarantined.items()
        ]
        advice = (
            "The new primary has delivered the quarantined messages. To look at them and delete them: "
            f"{suggest_command(f'warren leftovers --region {self.source}')}"
        )
        fields = {"jobs": jobs_to_json(self._replayed), "aside": self._quarantined}
        return summary, Delivery(
            self._replayed.delivered, lines, advice if self._quarantined else "", fields
        )
