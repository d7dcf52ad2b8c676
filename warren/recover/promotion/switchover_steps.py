"""The steps that a switchover and a failback have with every delivery method.

Nothing is changed before the epoch is raised, so there is nothing to undo. After that, a command that is run
again continues.
"""

from __future__ import annotations

import time
from abc import ABC, abstractmethod
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from warren.clients.stack.region import LiveRegion
from warren.errors import WarrenError
from warren.project.progress import Progress
from warren.recover.detection.clients import describe_retained
from warren.recover.detection.unprotected import Inventory, UnprotectedQueue
from warren.recover.journal.entry import Entry
from warren.recover.journal.journal import create_entry, read_merged_entries
from warren.recover.promotion import actions, closed_region
from warren.recover.promotion.preflight import (
    PromotionScope,
    SwitchoverPreflight,
    unprotected_to_json,
)
from warren.recover.promotion.procedure import Delivery, Promotion, PromotionResult
from warren.recover.promotion.summary import (
    list_incident_entries,
)


@dataclass(frozen=True)
class SwitchoverResult(PromotionResult):
    """The result of a switchover or a failback.

    Attributes:
        stranded: The old primary's queues with undelivered messages; None if they were not counted.
    """

    stranded: Sequence[UnprotectedQueue] | None = ()

    def to_json(self) -> dict[str, Any]:
        own = {"pause_seconds": round(self.seconds, 2), "aside": {}}
        return {**own, "stranded": unprotected_to_json(self.stranded), **super().to_json()}


class SwitchoverProcedure(Promotion[SwitchoverResult], ABC):
    """The steps of a switchover or a failback.

    In an active-active stack the new epoch returns a region's traffic to it, and the others stay open.

    Attributes:
        repeated_messages: The messages that consumers get again, as the dry run names them.
    """

    repeated_messages: str

    def __init__(
        self, scope: PromotionScope, preflight: SwitchoverPreflight, margin_ms: int
    ) -> None:
        super().__init__(scope)
        self.preflight, self._margin_ms = preflight, margin_ms
        self._recovery_steps: Sequence[str] = ()
        self._closed_at = 0.0
        if not preflight.done:
            self._add_preparing_steps()
        self._add_switching_steps()

    def to_json(self) -> dict[str, Any]:
        """Returns the preflight for `--json`, with the steps by which a failback recovers messages."""
        return {**self.preflight.to_json(), "first": list(self._recovery_steps)}

    def _add_preparing_steps(self) -> None:
        """Adds the steps before the epoch is raised."""

    @abstractmethod
    def _add_delivering_steps(self) -> None:
        """Adds the steps after the new primary has opened."""

    @abstractmethod
    def _suggest_for_lost_source(self) -> str:
        """Returns the command that finishes the work if the old primary is lost meanwhile."""

    @abstractmethod
    def _summarize(
        self, role: str, stranded: Sequence[UnprotectedQueue] | None
    ) -> tuple[str, Delivery]:
        """Returns the summary and what was delivered; `role` says who serves applications since when."""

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
        self._add_delivering_steps()

    def run(self, progress: Progress, report_details: Progress) -> SwitchoverResult:
        """Runs the steps, unless they close a region that does not answer."""
        if self.preflight.taken is None and self.source not in self._regions:
            raise WarrenError(
                f"{self.source} does not answer, and not all its messages are replicated yet.",
                f"Run the command again when it does. If it is lost: {self._suggest_for_lost_source()}.",
            )
        return super().run(progress, report_details)

    @property
    def _old_primary(self) -> LiveRegion:
        return self._regions[self.source]

    @cached_property
    def _final_inventory(self) -> Inventory | None:
        """The old primary's count from after it closed. The first use waits for it."""
        return closed_region.wait_for_inventory(self._old_primary, self.to, self._closed_at)

    def _create_entry(self) -> Entry:
        return create_entry(self.to, self.source, self.preflight.epoch, self.scope.kind)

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

    def _return_traffic(self) -> str:
        self._run.refuse_if_taken_over()
        self._started_at = time.monotonic()
        return self._raise_epoch_in(self._new_primary, self.preflight.taken)

    def _await_result_and_end_entry(self) -> SwitchoverResult:
        # Where no region has closed, no message is out of its consumers' reach.
        role, stranded, left = "serves its own traffic again", [], list[str]()
        if self.preflight.taken is None:
            inventory = self._final_inventory
            role, stranded = "is primary", None if inventory is None else inventory.nonempty_queues
            left = [
                f"not carried over: {text}" for text in describe_retained(inventory, self.source)
            ]
        summary, delivery = self._summarize(
            "; ".join([*left, f"{self.to} {role} since {self._serving_since}"]), stranded
        )
        return SwitchoverResult(**vars(self._close_journals(summary, delivery)), stranded=stranded)

    def _read_incident_entries(self) -> list[Entry]:
        """Returns the other promotions since the new primary was lost."""
        entries, _ = read_merged_entries(self._journals, self.to)
        own = self._run.entry.identity
        return [one for one in list_incident_entries(entries, self.to) if one.identity != own]

    def _describe_incident_start(self, earlier: Sequence[Entry]) -> str:
        return f" (counted since {self.to} was replaced, {earlier[0].began})" if earlier else ""
