"""A drill of the automatic failover: it cuts the primary off in the lab, and gives no command."""

from __future__ import annotations

import time
from collections.abc import Callable
from contextlib import AbstractContextManager
from dataclasses import replace
from pathlib import Path

from warren.clients.stack.region import LiveRegion
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.project.polling import poll
from warren.project.progress import Progress
from warren.project.suggestions import name_setting, suggest_command
from warren.recover.detection.synchronous import parse_synchronous_report
from warren.recover.detection.voters import Voter, parse_voter, summarize_voters
from warren.recover.drill.drill import (
    POLL_SECONDS,
    SETTLE_SECONDS,
    Drill,
    DrillOptions,
    DrillOutcome,
)
from warren.recover.drill.measurements import TimelineStep
from warren.recover.promotion.actions import fetch_role, wait_until_serving
from warren.recover.promotion.handover import find_promotion
from warren.recover.promotion.preflight import SwitchoverPreflight

PAUSE_BEYOND_LEASE_SECONDS = 10.0
"""By default publishing may be interrupted for the lease's length and this much more."""


def find_standby(outputs: StackOutputs[str], directory: Path) -> str:
    """Returns a region that is a standby now; the stack file may be behind.

    Raises:
        WarrenError: There is none.
    """
    role = fetch_role(LiveRegion(outputs, outputs.primary, directory))
    primary = outputs.primary if role is None else role.primary
    for name, region in outputs.regions.items():
        if region.role in ("primary", "standby") and name not in (primary, *outputs.lost):
            return name
    raise WarrenError(
        f"No standby could replace {primary}.", f"Add one to {name_setting('dr.standby')}.", 2
    )


def require_armed_voter(outputs: StackOutputs[str], name: str, directory: Path) -> Voter:
    """Returns a standby's report as a voter.

    Raises:
        WarrenError: A lost primary would not be replaced now.
    """
    voter = parse_voter(LiveRegion(outputs, name, directory).require_agent_state())
    if voter is None:
        raise WarrenError(
            f"{name} reports no automatic failover, so nothing would replace the primary.",
            f"Write {name_setting('dr.automatic')} (docs/automatic-failover.md), or leave out --lose.",
            2,
        )
    if not voter.armed or voter.paused_by is not None:
        raise WarrenError(
            f"The automatic failover is {summarize_voters({name: voter})}.",
            "Run the drill when it is on. Nothing was changed.",
        )
    return voter


class LossDrill(Drill):
    """Checks and runs a drill whose first change is the loss of the primary. `options.to` is any standby.

    Args:
        voter: The result of `require_armed_voter`.
        cut_off: Cuts a region off for the time of a block.
    """

    def __init__(
        self,
        outputs: StackOutputs[str],
        options: DrillOptions,
        directory: Path,
        voter: Voter,
        cut_off: Callable[[str], AbstractContextManager[None]],
    ) -> None:
        super().__init__(outputs, options, directory)
        self._voter, self._cut_off = voter, cut_off

    def list_cautions(self) -> list[str]:
        standby = LiveRegion(self._outputs, self._options.to, self._directory)
        if parse_synchronous_report(standby.fetch_agent_state()).without_standby != "refuse":
            return []
        return [
            "Unless a second standby is up, publishes to synchronous queues wait or are nacked until the cut "
            "ends. If the probe's queue is one of them, that counts as its pause."
        ]

    def _replace_primary(
        self,
        preflight: SwitchoverPreflight,
        outcome: DrillOutcome,
        began: float,
        progress: Progress,
    ) -> None:
        def record_step(text: str) -> None:
            outcome.finished_steps.append(
                TimelineStep(time.monotonic() - began, self._options.to, text)
            )
            progress(text)

        lost, start = preflight.source, time.monotonic() - began
        standby = LiveRegion(self._outputs, self._options.to, self._directory)
        if parse_synchronous_report(standby.fetch_agent_state()).without_standby:
            outcome.synchronous = False
        with self._cut_off(lost):
            record_step(f"{lost} is cut off")
            try:
                outcome.primary, outcome.epoch = self._wait_for_election(standby, lost)
                outcome.options = self._options = replace(self._options, to=outcome.primary)
                record_step(f"{outcome.primary} is elected at epoch {outcome.epoch}")
                record_step(
                    wait_until_serving(LiveRegion(self._outputs, outcome.primary, self._directory))
                )
            finally:
                outcome.switchovers.append((self._options.to, start, time.monotonic() - began))
            time.sleep(self._options.seconds)
        record_step(f"{lost} is connected again")
        self._wait_until_switch_back_is_possible(lost, progress)
        record_step(f"{lost} is a standby, and ready")
        state = (
            LiveRegion(self._outputs, outcome.primary, self._directory).fetch_agent_state() or {}
        )
        outcome.synchronous = find_promotion(state, lost, outcome.epoch).get(
            "synchronous", outcome.synchronous
        )

    def _wait_for_election(self, standby: LiveRegion, lost: str) -> tuple[str, int]:
        """Returns the new primary and its epoch."""
        for _ in poll(3 * self._voter.lease_seconds + SETTLE_SECONDS, every=POLL_SECONDS):
            role = fetch_role(standby)
            if role is not None and role.primary != lost:
                return role.primary, role.epoch
        raise WarrenError(
            f"No standby was elected to replace {lost}, which is connected again.",
            f"Check {suggest_command('warren status')}.",
        )
