"""What all promotions from standby copies share."""

from __future__ import annotations

from abc import ABC
from dataclasses import asdict
from functools import cached_property
from typing import Any

from warren.legacy.copies.replay.request import ReplayProgress
from warren.legacy.copies.replay.target import ReplayTarget
from warren.legacy.copies.replay.text import ReplayProgressPrinter, describe_replayed
from warren.project.suggestions import suggest_command
from warren.recover.promotion.preflight import PromotionScope
from warren.recover.promotion.procedure import Promotion, PromotionResult


def open_copies(scope: PromotionScope, source: str, target: str) -> ReplayTarget:
    """Returns a region of the promotion, with its copies of another one."""
    return ReplayTarget(scope.outputs, source, target, scope.directory, scope.regions[target])


def jobs_to_json(replay: ReplayProgress) -> list[dict[str, Any]]:
    return [asdict(job) for job in replay.jobs]


class CopiesPromotion[Result: PromotionResult](Promotion[Result], ABC):
    @cached_property
    def _copies(self) -> ReplayTarget:
        """The new primary, with its copies of the old one."""
        return open_copies(self.scope, self.source, self.to)

    @cached_property
    def _report_replay(self) -> ReplayProgressPrinter:
        return ReplayProgressPrinter(
            self.to, self._new_primary.agent_log_command, self._report_details
        )

    def _suggest_replay(self) -> str:
        return suggest_command(f"warren replay --of {self.source} --region {self.to}")

    def _count_replayed(self, *replays: ReplayProgress) -> str:
        """Notes the number of replayed messages in the journal entry, and returns the step's output."""
        self._run.record_replayed(sum(replay.delivered for replay in replays))
        return describe_replayed(*replays)
