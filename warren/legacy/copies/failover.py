"""The steps of a failover from standby copies."""

from __future__ import annotations

from dataclasses import replace
from functools import cached_property

from warren.legacy.copies.failover_text import (
    describe_copies_lag,
    describe_repeats,
    describe_replay_delay,
    list_quarantined,
)
from warren.legacy.copies.preflight import CopiesPreflight
from warren.legacy.copies.procedure import CopiesPromotion, jobs_to_json
from warren.legacy.copies.replay.request import ReplayProgress, index_watermarks
from warren.legacy.copies.replay.target import ReplayGroup
from warren.legacy.copies.replay.text import list_replayed_queues, summarize_replay
from warren.project.suggestions import suggest_command
from warren.recover.journal.entry import Entry
from warren.recover.promotion.failover_steps import FailoverProcedure, FailoverResult
from warren.recover.promotion.preflight import PromotionScope
from warren.recover.promotion.procedure import Delivery


class CopiesFailover(FailoverProcedure, CopiesPromotion[FailoverResult]):
    """A failover that replays the promoted region's copies of the lost one, and of those that it replaced."""

    _replayed: dict[str, ReplayProgress]

    def __init__(
        self, scope: PromotionScope, preflight: CopiesPreflight, margin_ms: int, *, order: bool
    ) -> None:
        self._checked, self._margin_ms = preflight, preflight.add_clock_difference(margin_ms)
        super().__init__(scope, preflight, order=order)

    def _add_steps(self) -> None:
        sources = " and ".join([*(one.source for one in self._checked.earlier), self.source])
        start = f"start the replay of the copies of {sources} in {self.to}"
        wait = "wait for the end of the replay"
        if self.order:
            self._add_step("replay ordered", start, self._start_replay)
            self._add_step("replayed", wait, self._replay_in_order)
        self._add_epoch_step()
        if not self.order:
            self._add_step("replay ordered", start, self._start_replay)
        self._add_opening_steps(self._wait_until_open)
        if not self.order:
            self._add_step("replayed", wait, self._wait_until_replayed)

    @cached_property
    def _replays(self) -> ReplayGroup:
        earlier = [
            (self._copies.with_source(one.source), one.queues) for one in self._checked.earlier
        ]
        last = (self._copies, self._checked.queues)
        return ReplayGroup([*earlier, last], self._margin_ms, self._run.entry.identity)

    def _create_entry(self) -> Entry:
        watermarks = {one.source: index_watermarks(one.queues) for one in self._checked.earlier}
        given = {self.source: index_watermarks(self._checked.queues), **watermarks}
        return replace(super()._create_entry(), given=given)

    def _announce_start(self) -> None:
        self._run.announce_to_agents(self._new_primary, self._margin_ms, lost=self.scope.lost)

    def _start_replay(self) -> str:
        return self._run.retry(lambda: self._replays.request_replays(together=not self.order))

    def _replay_in_order(self) -> str:
        replayed = self._run.retry(lambda: self._replays.run_in_sequence(self._report_replay))
        return self._count_replayed(*replayed.values())

    def _wait_until_replayed(self) -> str:
        self._replayed = self._replays.wait_for_replays(self._report_replay)
        return self._count_replayed(*self._replayed.values())

    def _await_result_and_end_entry(self) -> FailoverResult:
        replayed = (
            self._replays.wait_for_replays(self._report_replay) if self.order else self._replayed
        )
        self._run.record_replay_end(self._new_primary)
        has_gaps = bool(self._checked.lacking) or any(
            job.short_ms is not None for replay in replayed.values() for job in replay.jobs
        )
        loss = self._describe_loss(", and messages missing in its copies" if has_gaps else "")
        duplicates = sum(replay.delivered for replay in replayed.values())
        duplicates += sum(queue.messages for queue in self._checked.holds)
        summary = summarize_replay(loss, duplicates, self._describe_role())
        own = replayed.pop(self.source)
        lines = list_replayed_queues(own) + [
            f"messages of {source} from {self.source}: {text}"
            for source, replay in replayed.items()
            for text in list_replayed_queues(replay)
        ]
        earlier = {source: jobs_to_json(replay) for source, replay in replayed.items()}
        fields = {"jobs": jobs_to_json(own), "earlier": earlier}
        delivery = Delivery(own.delivered, lines, self._describe_return(), fields)
        return FailoverResult(**vars(self._close_journals(summary, delivery)))

    def _describe_return(self) -> str:
        lost = self.source
        return (
            f"When {lost} is back it stays closed, and its unreplicated messages arrive in {self.to}. To "
            f"deliver them and make {lost} primary again: {suggest_command(f'warren failback --to {lost}')}. "
            f"To deliver them only: {self._suggest_replay()}. {suggest_command('warren status')} reports "
            f"when {lost} is back."
        )

    def list_losses(self) -> list[str]:
        return [
            describe_copies_lag(self.source, self._checked),
            *super().list_losses(),
            *list_quarantined(self.to, self.source, self._checked),
        ]

    def describe_deliveries(self) -> list[str]:
        return describe_repeats(self.to, self.source, self._checked, self._margin_ms)

    def describe_order_delay(self) -> str:
        return describe_replay_delay(self.source, self._checked, self._margin_ms)

    def describe_done(self) -> str:
        return (
            f"{super().describe_done()} To deliver messages that arrived from {self.source} since: "
            f"{self._suggest_replay()}"
        )
