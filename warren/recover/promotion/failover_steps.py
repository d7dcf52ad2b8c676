"""The steps of a failover, and what its dry run says.

The promoted region's brokers store the request and the new epoch, and its agents open the region and deliver
the lost one's messages. So the work goes on if the command stops.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from warren.project.suggestions import suggest_command
from warren.recover.detection.agent_reports import format_clock_time
from warren.recover.detection.replicas import Replica, is_replicated
from warren.recover.detection.synchronous import describe_refusal, describe_synchronous_loss
from warren.recover.journal.entry import Entry
from warren.recover.journal.journal import create_entry
from warren.recover.promotion import actions
from warren.recover.promotion.preflight import FailoverPreflight, PromotionScope
from warren.recover.promotion.procedure import Promotion, PromotionResult
from warren.recover.promotion.summary import (
    describe_temporary_loss,
    describe_unprotected,
    summarize_restore,
)


@dataclass(frozen=True)
class FailoverResult(PromotionResult):
    """The result of a failover."""

    def to_json(self) -> dict[str, Any]:
        return {"open_seconds": round(self.seconds, 2), **super().to_json()}


class FailoverProcedure(Promotion[FailoverResult]):
    """A failover, which restores the promoted region's replica of the lost one.

    Attributes:
        order: Whether old messages are delivered before the region opens to new ones.
    """

    # Whoever names the old primary as lost confirms that it serves nobody.
    _opens_after_restart = True

    def __init__(self, scope: PromotionScope, preflight: FailoverPreflight, *, order: bool) -> None:
        super().__init__(scope)
        self.preflight, self.order = preflight, order
        self._add_epoch_step()
        if order:
            self._add_restore_step()
        self._add_opening_steps(self._wait_until_open)
        if not order:
            self._add_restore_step()

    def describe_deliveries(self) -> list[str]:
        """Says which messages consumers get, and which of them again."""
        replica, lost = self.preflight.replica, self.source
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

    def list_losses(self) -> list[str]:
        """Says which messages are lost until the lost region is back."""
        preflight = self.preflight
        losses = [
            _describe_replica_loss(self.source, preflight.replica),
            *preflight.lacking,
            *_list_unprotected(self.to, self.source, preflight),
            *preflight.client_losses,
        ]
        if preflight.is_outdated:
            losses.append(
                f"new messages that only the stack's last changes would route: {self.to} lacks these changes"
            )
        return losses

    def list_synchronous_cautions(self) -> list[str]:
        """Names a standby that is a better choice, and says if publishes will be nacked."""
        synchronous, cautions = self.preflight.synchronous, self._list_refusals()
        other = None if synchronous is None or self.preflight.done else synchronous.standby
        if other not in (None, self.to, self.source):
            command = suggest_command(f"warren failover --to {other} --lost {self.source}")
            cautions.insert(
                0, f"the synchronous standby is {other}. Unless it is lost too: {command}"
            )
        return cautions

    def _list_refusals(self) -> list[str]:
        synchronous, links = self.preflight.synchronous, self.scope.outputs.links
        has_standby = any(is_replicated(links, self.to, name) for name in self._regions)
        is_refusing = synchronous and synchronous.without_standby == "refuse" and not has_standby
        return [describe_refusal(self.to)] if is_refusing else []

    def describe_done(self) -> str:
        """Says that an earlier run has done it all."""
        return (
            f"{self._describe_new_role()} at epoch {self.preflight.epoch} already: nothing to do."
        )

    def _create_entry(self) -> Entry:
        return create_entry(self.to, self.source, self.preflight.epoch)

    def _announce_start(self) -> None:
        self._run.announce_to_agents(self._new_primary, order=self.order, lost=self.scope.lost)

    def _add_epoch_step(self) -> None:
        effect = (
            "all other regions close when they learn of it"
            if self.preflight.taken is None
            else f"{self.source} closes when it learns of it"
        )
        description = f"raise the epoch to {self.preflight.epoch} in {self.to}; {effect}"
        self._add_step("epoch", description, self._raise_epoch)

    def _raise_epoch(self) -> str:
        self._run.refuse_if_taken_over()
        return self._raise_epoch_in(self._new_primary, self.preflight.taken)

    def _check_outcome(self) -> None:
        """Opens the region again if its brokers have all restarted since it served.

        Without a majority of the regions it would stay closed, and the delivery of old messages goes on
        regardless.
        """
        role = self._run.retry(lambda: actions.fetch_role(self._new_primary))
        if role is not None and role.open:
            return
        change = "reports no role" if role is None else f"has closed again: {role.why}"
        self._progress(f"{self.to} {change}")
        self._progress(self._wait_until_open())
        self._progress(self._wait_until_serving())

    def _await_result_and_end_entry(self) -> FailoverResult:
        summary = summarize_restore(
            self._describe_loss(), self._restored, self._restore_gaps, self._describe_role()
        )
        return FailoverResult(**vars(self._close_journals(summary)))

    def _describe_loss(self) -> str:
        preflight = self.preflight
        loss = describe_temporary_loss(
            self.source, preflight.replica.complete_until, preflight.replica.behind_seconds
        )
        if preflight.synchronous is not None:
            is_proven = self._has_synchronous_proof and preflight.synchronous.trusted
            others = "of other queues, " if is_proven else ""
            loss = f"{describe_synchronous_loss(is_proven=is_proven)}; {others}{loss}"
        return loss + describe_unprotected(preflight.unprotected)

    def _describe_role(self) -> str:
        role = self._describe_new_role() + self._describe_since(was_promoted=self.preflight.done)
        return "; ".join([role, *self._list_refusals()])

    def _describe_new_role(self) -> str:
        is_primary = self.preflight.taken is None
        role = "is primary" if is_primary else f"serves the traffic of {self.source} too"
        return f"{self.to} {role}"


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


def _list_unprotected(to: str, lost: str, preflight: FailoverPreflight) -> list[str]:
    if preflight.unprotected is None or preflight.counted_at is None:
        return [f"unprotected messages; how many is unknown: {to} has no recent count from {lost}"]
    if not preflight.unprotected:
        return [
            f"unprotected messages: none, as {lost} counted at {format_clock_time(preflight.counted_at)}"
        ]
    return [
        f"unprotected messages, as {lost} counted them at "
        f"{format_clock_time(preflight.counted_at)}. They stay in its queues until it is primary again:",
        *(f"  {item.describe()}" for item in preflight.unprotected),
    ]
