"""The procedure that failover, switchover and failback share: how steps are listed, run and journaled."""

from __future__ import annotations

import time
from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from warren.clients.stack.region import LiveRegion
from warren.project.procedure import Procedure, Step
from warren.project.progress import Progress
from warren.recover.detection import roles
from warren.recover.detection.roles import Role
from warren.recover.journal.entry import Entry
from warren.recover.journal.journal import format_utc_now
from warren.recover.journal.run import PromotionRun, acquire_promotion
from warren.recover.promotion import actions, handover
from warren.recover.promotion.preflight import PromotionScope


@dataclass(frozen=True)
class PromotionResult:
    """The result of a promotion.

    Attributes:
        seconds: The time until the region confirmed messages; in a planned change, the time in which nobody
            could publish. A resumed run counts only its own part.
        restored: The number of messages that the new primary has restored.
        roles: The roles of the regions that answer, after the promotion.
        journal_errors: Why some journals lack the result.
        resumed: Whether an earlier run had started it.
    """

    seconds: float
    restored: int
    roles: Mapping[str, Role | None]
    journal_errors: Sequence[str]
    resumed: bool
    summary: str

    def to_json(self) -> dict[str, Any]:
        return {
            "replayed": self.restored,
            "roles": roles.roles_to_json(self.roles),
            "resumed": self.resumed,
            "summary": self.summary,
            "unwritten": list(self.journal_errors),
        }


class Promotion[Result: PromotionResult](Procedure, ABC):
    """The steps that make a region primary.

    A run that resumes an interrupted one repeats all steps: each returns at once if its work is done.

    Attributes:
        to: The region that is promoted.
        source: The region that it replaces.
    """

    _opens_after_restart = False
    """Whether the region opens without a majority of the regions after its brokers have all restarted."""

    # These are set by `run`, before the first step.
    _run: PromotionRun
    _progress: Progress
    _started_at: float

    def __init__(self, scope: PromotionScope) -> None:
        super().__init__()
        self.scope, self.to, self.source = scope, scope.to, scope.source
        self._regions, self._journals = scope.regions, scope.open_journals()
        self._new_primary = scope.regions[scope.to]
        self._serving_since, self._seconds_until_serving = "", 0.0
        self._restored = 0
        self._has_synchronous_proof = False
        self._restore_gaps: list[str] = []

    def run(self, progress: Progress) -> Result:
        """Acquires the promotion in the regions' journals, and runs, prints and journals each step.

        Raises:
            WarrenError: Another promotion is running, or a step failed; the next run continues from there.
        """
        self._progress = progress
        self._started_at = time.monotonic()
        with acquire_promotion(self._journals, self._create_entry(), progress) as self._run:
            self._announce_start()
            self.run_steps(
                record=lambda step, output: self._run.record_step(step.name, str(output))
            )
            self._check_outcome()
            return self._await_result_and_end_entry()

    @abstractmethod
    def _create_entry(self) -> Entry:
        """Returns a new journal entry for this promotion."""

    def _announce_start(self) -> None:
        """Runs before the first step."""

    def _check_outcome(self) -> None:
        """Runs after the last step."""

    @abstractmethod
    def _await_result_and_end_entry(self) -> Result:
        """Runs last, and ends the journal entry."""

    @property
    def _epoch(self) -> int:
        """The new epoch. A resumed run keeps that of the interrupted one."""
        return self._run.entry.epoch

    def _add_step(self, name: str, description: str, action: Callable[[], str]) -> None:
        self.steps.append(Step(description, action, name))

    def _add_opening_steps(self, wait_until_open: Callable[[], str]) -> None:
        self._add_step("open", f"wait until {self.to} is open to applications", wait_until_open)
        self._add_step(
            "serves",
            f"wait until a broker of {self.to} confirms a message",
            self._wait_until_serving,
        )

    def _add_restore_step(self) -> None:
        self._add_step(
            "restored",
            f"wait until {self.to} has restored the queues of {self.source}",
            self._wait_until_restored,
        )

    def _raise_epoch_in(self, region: LiveRegion, taken: Mapping[str, str] | None = None) -> str:
        role = actions.build_role(self._epoch, self.to, taken)
        return self._run.retry(lambda: actions.raise_epoch(region, role))

    def _wait_until_open(self) -> str:
        return self._run.retry(
            lambda: actions.wait_until_open(
                self._new_primary, self._epoch, after_restart=self._opens_after_restart
            )
        )

    def _wait_until_serving(self) -> str:
        epoch = self._epoch if self._opens_after_restart else None
        output = self._run.retry(
            lambda: actions.wait_until_serving(self._new_primary, reopen_at=epoch)
        )
        self._serving_since = format_utc_now()
        self._seconds_until_serving = time.monotonic() - self._started_at
        return output

    def _describe_since(self, *, was_promoted: bool) -> str:
        """Says since when the region serves; nothing if it may have served before this run."""
        return "" if was_promoted else f" since {self._serving_since}"

    def _wait_until_restored(self) -> str:
        self._restored, gaps, self._has_synchronous_proof = self._run.retry(
            lambda: handover.wait_until_restored(
                self._new_primary, self.source, self._epoch, self._progress
            )
        )
        self._restore_gaps += gaps
        return f"{self._restored} messages restored"

    def _close_journals(self, summary: str) -> PromotionResult:
        """Journals the summary and returns the result."""
        unwritten = self._run.close(summary)
        return PromotionResult(
            seconds=self._seconds_until_serving,
            restored=self._restored,
            roles=actions.fetch_roles(self._regions),
            journal_errors=unwritten,
            resumed=self._run.resumed,
            summary=summary,
        )
