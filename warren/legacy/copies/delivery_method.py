"""Answers what a promotion asks, for a standby with copies."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import cast

from warren.components.shared.json_types import JsonMapping
from warren.components.shared.stack_outputs import LinkOutputs
from warren.legacy.copies.blocking import (
    describe_stale_queues,
    describe_unacknowledged_replays,
    list_nonempty_queues,
)
from warren.legacy.copies.failback import CopiesFailback
from warren.legacy.copies.failover import CopiesFailover
from warren.legacy.copies.preflight import CopiesPreflight, check_replay
from warren.legacy.copies.procedure import open_copies
from warren.legacy.copies.readiness import assess_copies_readiness
from warren.legacy.copies.reports import list_copies, read_copy_progress
from warren.legacy.copies.switchover import CopiesSwitchover
from warren.project.suggestions import suggest_command
from warren.recover.decision.readiness import Readiness
from warren.recover.detection.agent_reports import States
from warren.recover.detection.replicas import Replica, is_replicated, read_replica
from warren.recover.detection.unprotected import Inventory
from warren.recover.journal.entry import Entry
from warren.recover.promotion.delivery_method import DeliveryMethod
from warren.recover.promotion.failover_steps import FailoverProcedure
from warren.recover.promotion.preflight import (
    FailoverPreflight,
    PromotionScope,
    SwitchoverPreflight,
)
from warren.recover.promotion.switchover_steps import SwitchoverProcedure

# ruff: noqa: ARG002 - the arguments are those of `DeliveryMethod`


class ReplayDelivery(DeliveryMethod):
    """A promotion replays the copies, and quarantines what the old primary still holds."""

    name = "copies"

    def is_used(
        self, links: Sequence[LinkOutputs], source: str, target: str, state: JsonMapping | None
    ) -> bool:
        # Beside a replica, the copies serve until it has been complete, as the agents decide too.
        is_replaced = (
            is_replicated(links, source, target)
            and read_replica(state, source).complete_until is not None
        )
        return bool(list_copies(links, source, target)) and not is_replaced

    def find_replica(
        self, links: Sequence[LinkOutputs], source: str, target: str, state: JsonMapping | None
    ) -> Replica | None:
        return None

    def is_route_protected(
        self, links: Sequence[LinkOutputs], source: str, target: str, route: tuple[str, str, str]
    ) -> bool:
        return any(
            (copy.vhost, copy.exchange, queue) == route
            for _, copy in list_copies(links, source, target)
            for queue in copy.queues
        )

    def assess_readiness(
        self,
        region: str,
        primary: str,
        links: Sequence[LinkOutputs],
        states: States,
        accepted: Collection[str],
    ) -> Readiness:
        return assess_copies_readiness(region, primary, links, states, accepted)

    def read_last_heartbeat(self, scope: PromotionScope, state: JsonMapping) -> int:
        copied = read_copy_progress(scope.outputs.links, scope.source, scope.to, state)
        return 0 if copied is None else copied.until

    def check_failover(
        self,
        scope: PromotionScope,
        preflight: FailoverPreflight,
        state: JsonMapping,
        *,
        is_open: bool,
    ) -> FailoverPreflight:
        return check_replay(scope, preflight, state, is_open=is_open)

    def plan_failover(
        self, scope: PromotionScope, preflight: FailoverPreflight, margin_ms: int, *, order: bool
    ) -> FailoverProcedure:
        return CopiesFailover(scope, cast("CopiesPreflight", preflight), margin_ms, order=order)

    def list_switchover_obstacles(
        self, scope: PromotionScope, entries: Sequence[Entry], own: Inventory | None
    ) -> list[str]:
        reasons: list[str] = []
        if (
            scope.kind != "failback" or scope.keeps_leftovers
        ):  # otherwise they are quarantined first
            waiting = {item.name for item in (own.nonempty_queues if own else ()) if item.messages}
            full = list_nonempty_queues(scope.outputs, scope.to, scope.directory)
            stale = [item for item in full if item.name not in waiting]
            reasons = describe_stale_queues(
                stale, scope.to, was_primary=scope.has_been_primary(entries)
            )
        return reasons + describe_unacknowledged_replays(
            open_copies(scope, scope.source, scope.to), entries
        )

    def check_failback(
        self, scope: PromotionScope, preflight: SwitchoverPreflight
    ) -> SwitchoverPreflight:
        tail = open_copies(scope, scope.to, scope.source).run_preflight()
        return replace(
            preflight,
            reasons=[
                *preflight.reasons,
                *(f"{text} (in {preflight.source})" for text in tail.lacking),
            ],
            notes=[
                *(
                    f"{item.name} of {scope.to} holds {item.messages} unacknowledged messages"
                    for item in list_nonempty_queues(scope.outputs, scope.to, scope.directory)
                ),
                *preflight.notes,
            ],
            recovered_queues=len(tail.queues),
        )

    def plan_switchover(
        self, scope: PromotionScope, preflight: SwitchoverPreflight, margin_ms: int, *, force: bool
    ) -> SwitchoverProcedure:
        procedure = CopiesFailback if scope.kind == "failback" else CopiesSwitchover
        return procedure(scope, preflight, margin_ms)

    def suggest_delivery(self, source: str, target: str) -> str | None:
        return suggest_command(f"warren replay --of {source} --region {target}")

    def suggest_cleanup(self, region: str) -> str | None:
        return suggest_command(f"warren leftovers --region {region} --set-aside")


REPLAY = ReplayDelivery()
