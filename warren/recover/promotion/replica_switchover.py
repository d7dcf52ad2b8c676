"""The steps of a switchover or a failback from a replica."""

from __future__ import annotations

from collections.abc import Sequence

from warren.clients.stack.region import LiveRegion
from warren.errors import WarrenError
from warren.project.suggestions import suggest_command
from warren.recover.detection.unprotected import UnprotectedQueue
from warren.recover.promotion import handover
from warren.recover.promotion.preflight import PromotionScope, SwitchoverPreflight
from warren.recover.promotion.procedure import Delivery
from warren.recover.promotion.summary import describe_planned_loss, summarize_restore
from warren.recover.promotion.switchover_steps import SwitchoverProcedure


class ReplicaSwitchover(SwitchoverProcedure):
    """A planned change in which the regions hand their messages over by themselves."""

    repeated_messages = "messages that consumers hold unacknowledged when the region closes"

    def __init__(
        self, scope: PromotionScope, preflight: SwitchoverPreflight, margin_ms: int, *, force: bool
    ) -> None:
        super().__init__(scope, preflight, margin_ms)
        self._is_forced = force
        self._repeats: list[str] = []

    def _add_preparing_steps(self) -> None:
        self._add_step(
            "handed over",
            f"wait until {self.to} has handed its own messages over to {self.source}",
            self._wait_until_handed_over,
        )

    def _add_delivering_steps(self) -> None:
        self._add_restore_step()
        self._add_step(
            "released",
            f"wait until {self.source} has deleted what was restored",
            self._wait_until_released,
        )

    def _suggest_for_lost_source(self) -> str:
        return suggest_command(f"warren failover --to {self.to} --lost {self.source}")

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

    def _summarize(
        self, role: str, stranded: Sequence[UnprotectedQueue] | None
    ) -> tuple[str, Delivery]:
        if self.preflight.taken is not None:
            role += self._describe_incident_start(self._read_incident_entries())
            return "; ".join([role, *self._restore_gaps, *self._repeats]) + ".", Delivery(0)
        # A replica that was behind has caught up by now, so its queues lose nothing by force.
        loss = describe_planned_loss(self.source, stranded, forced=False)
        gaps = [*self._restore_gaps, *self.preflight.stream_gaps]
        summary = summarize_restore(loss, self._restored, gaps, "; ".join([*self._repeats, role]))
        return summary, Delivery(self._restored)
