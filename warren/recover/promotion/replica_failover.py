"""The steps and the output of a failover from a replica."""

from __future__ import annotations

from warren.project.suggestions import suggest_command
from warren.recover.detection.agent_reports import format_clock_time
from warren.recover.detection.replicas import Replica
from warren.recover.promotion.failover_steps import FailoverProcedure, FailoverResult
from warren.recover.promotion.procedure import Delivery
from warren.recover.promotion.summary import summarize_restore


def _describe_replica_loss(lost: str, replica: Replica) -> str:
    """Says which messages the replica lacks."""
    if replica.complete_until is None:
        return (
            f"messages that {lost} confirmed before its replica received them; how many is unknown"
        )
    late = "how far its replica was behind is unknown"
    if replica.behind_seconds is not None:
        late = f"its replica is {replica.behind_seconds:.1f} s behind"
        if replica.silent_seconds:
            late = f"its replica was {replica.behind_seconds:.1f} s behind at its last heartbeat"
    return (
        f"messages that {lost} confirmed after {format_clock_time(replica.complete_until)}: {late}. "
        "They are on its disks, and are restored when it is back"
    )


def _describe_restored_messages(lost: str, replica: Replica) -> list[str]:
    """Says what a failover restores, and what of it was acknowledged already."""
    span = "after its replica's last round"
    if replica.repeat_seconds is not None:
        span = f"in its last {replica.repeat_seconds:.1f} s"
    count = "an unknown number of" if replica.failure else replica.messages
    return [
        "Restored:",
        f"  {count} unacknowledged messages of {lost}, each into its queue",
        "Delivered again:",
        f"  those of them that consumers in {lost} held, or acknowledged {span}",
    ]


def _describe_return(to: str, lost: str) -> str:
    """Says what happens when a lost region is back."""
    return (
        f"When {lost} is back it stays closed, and {to} restores its last messages by itself. To make {lost} "
        f"primary again: {suggest_command(f'warren failback --to {lost}')}. "
        f"{suggest_command('warren status')} reports when {lost} is back."
    )


class ReplicaFailover(FailoverProcedure):
    """A failover that restores the promoted region's replica of the lost one."""

    def _add_steps(self) -> None:
        self._add_epoch_step()
        if self.order:
            self._add_restore_step()
        self._add_opening_steps(self._wait_until_open)
        if not self.order:
            self._add_restore_step()

    def _announce_start(self) -> None:
        self._run.announce_to_agents(self._new_primary, 0, order=self.order, lost=self.scope.lost)

    def _await_result_and_end_entry(self) -> FailoverResult:
        gaps = [*self._restore_gaps, *self.preflight.stream_gaps]
        summary = summarize_restore(
            self._describe_loss(), self._restored, gaps, self._describe_role()
        )
        delivery = Delivery(self._restored, advice=_describe_return(self.to, self.source))
        return FailoverResult(**vars(self._close_journals(summary, delivery)))

    @property
    def _replica(self) -> Replica:
        return self.preflight.replica or Replica("the agents have no report on it yet")

    def list_losses(self) -> list[str]:
        losses = [_describe_replica_loss(self.source, self._replica), *super().list_losses()]
        if self.preflight.is_outdated:
            losses.append(
                f"new messages that only the stack's last changes would route: {self.to} lacks these changes"
            )
        return losses

    def describe_deliveries(self) -> list[str]:
        return _describe_restored_messages(self.source, self._replica)

    def describe_order_delay(self) -> str:
        return "With --order nobody can publish until all is restored."
