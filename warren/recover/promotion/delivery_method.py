"""How a promotion delivers the messages of another region in the new primary.

`DeliveryMethod` restores the replica. The deprecated standby copies have a subclass, which replays them.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace

from warren.components.shared.json_types import JsonMapping
from warren.components.shared.stack_outputs import LinkOutputs
from warren.components.shared.standby_copies import COPIES_COMMANDS, import_copies_hooks
from warren.errors import WarrenError
from warren.project.suggestions import get_wording, name_setting, suggest_command
from warren.recover.decision.readiness import Readiness, assess_replica
from warren.recover.detection.agent_reports import States
from warren.recover.detection.replicas import Replica, is_replicated, read_replica
from warren.recover.detection.unprotected import LEFT_OUT, Inventory
from warren.recover.journal.entry import Entry
from warren.recover.promotion.failover_steps import FailoverProcedure
from warren.recover.promotion.preflight import (
    FailoverPreflight,
    PromotionScope,
    SwitchoverPreflight,
)
from warren.recover.promotion.replica_failover import ReplicaFailover
from warren.recover.promotion.replica_switchover import ReplicaSwitchover
from warren.recover.promotion.switchover_steps import SwitchoverProcedure

# ruff: noqa: ARG002 - the copies need arguments that the replication does not
# pyright: reportUnusedParameter=false


class DeliveryMethod:
    """The checks and the steps of a promotion that depend on how the messages are delivered."""

    name = "replication"

    def is_used(
        self, links: Sequence[LinkOutputs], source: str, target: str, state: JsonMapping | None
    ) -> bool:
        """Whether it would deliver the messages of `source` in `target`, whose agents report `state`."""
        return is_replicated(links, source, target)

    def find_replica(
        self, links: Sequence[LinkOutputs], source: str, target: str, state: JsonMapping | None
    ) -> Replica | None:
        """Returns the replica that a promotion restores, if it restores one."""
        return read_replica(state, source) if is_replicated(links, source, target) else None

    def is_route_protected(
        self, links: Sequence[LinkOutputs], source: str, target: str, route: tuple[str, str, str]
    ) -> bool:
        """Whether `target` gets the messages that take a route: a vhost, an exchange and a queue."""
        return is_replicated(links, source, target)

    def assess_readiness(
        self,
        region: str,
        primary: str,
        links: Sequence[LinkOutputs],
        states: States,
        accepted: Collection[str],
    ) -> Readiness:
        """Assesses a standby; `accepted` has the reasons for which messages may be unprotected."""
        return assess_replica(
            read_replica(states.get(region), primary), region, primary, states, accepted
        )

    def read_last_heartbeat(self, scope: PromotionScope, state: JsonMapping) -> int:
        """Returns when the old primary was last heard, in milliseconds since 1970; 0 if never."""
        return (state.get("told") or {}).get(scope.source, 0)

    def check_failover(
        self,
        scope: PromotionScope,
        preflight: FailoverPreflight,
        state: JsonMapping,
        *,
        is_open: bool,
    ) -> FailoverPreflight:
        """Adds what the standby has and lacks; `is_open` says that it serves traffic of its own."""
        replica = read_replica(state, scope.source)
        return replace(
            preflight,
            replica=replica,
            behind_seconds=replica.behind_seconds,
            lacking=list(replica.list_gaps(scope.source)),
            copied_until=replica.complete_until,
            silent_seconds=replica.silent_seconds or 0.0,
        )

    def plan_failover(
        self, scope: PromotionScope, preflight: FailoverPreflight, margin_ms: int, *, order: bool
    ) -> FailoverProcedure:
        """Returns the steps of a failover, from the result of `check_failover`."""
        return ReplicaFailover(scope, preflight, order=order)

    def list_switchover_obstacles(
        self, scope: PromotionScope, entries: Sequence[Entry], own: Inventory | None
    ) -> list[str]:
        """Returns what blocks a planned change to a ready standby; `own` counts what only that one has."""
        return []

    def check_failback(
        self, scope: PromotionScope, preflight: SwitchoverPreflight
    ) -> SwitchoverPreflight:
        """Adds what has to be recovered from the region that is back."""
        return preflight

    def plan_switchover(
        self, scope: PromotionScope, preflight: SwitchoverPreflight, margin_ms: int, *, force: bool
    ) -> SwitchoverProcedure:
        """Returns the steps of a switchover or a failback."""
        return ReplicaSwitchover(scope, preflight, margin_ms, force=force)

    def suggest_delivery(self, source: str, target: str) -> str | None:
        """Returns the command that delivers a region's messages without fencing, if there is one."""
        return None

    def suggest_cleanup(self, region: str) -> str | None:
        """Returns the command that empties a former primary's queues; None if it does so by itself."""
        return None


def list_delivery_methods() -> list[DeliveryMethod]:
    """Returns all methods in the order in which they are preferred, with the replication last."""
    copies = import_copies_hooks(COPIES_COMMANDS, "delivery_method")
    return [copies.REPLAY, DeliveryMethod()]


def find_delivery_method(name: str) -> DeliveryMethod:
    """Returns the delivery method that a preflight names."""
    return next(method for method in list_delivery_methods() if method.name == name)


def select_delivery_method(
    links: Sequence[LinkOutputs], source: str, target: str, state: JsonMapping | None
) -> DeliveryMethod:
    """Returns the delivery method of a promotion of `target`, whose agents report `state`."""
    return next(
        (one for one in list_delivery_methods() if one.is_used(links, source, target, state)),
        DeliveryMethod(),
    )


def _is_protected(links: Sequence[LinkOutputs], source: str, target: str) -> bool:
    return any(method.is_used(links, source, target, None) for method in list_delivery_methods())


def refuse_unprotected_region(links: Sequence[LinkOutputs], source: str, target: str) -> None:
    """Raises a `WarrenError` if `target` keeps no messages of `source`."""
    if not _is_protected(links, source, target):
        shape = ", write dr.shape," if get_wording().is_stack_shaped else ""
        raise WarrenError(
            f"{target} keeps no messages of {source}, so it can't replace it.",
            (
                "Choose another region. To make it a standby, list it in "
                f"{name_setting('dr.standby')}{shape} and run {suggest_command('warren up')}."
            ),
            2,
        )


def assess_readiness(
    region: str, primary: str, links: Sequence[LinkOutputs], states: States
) -> Readiness | None:
    """Assesses whether a standby can replace the primary; None if it keeps none of its messages."""
    if not _is_protected(links, primary, region):
        return None
    method = select_delivery_method(links, primary, region, states.get(region))
    return method.assess_readiness(region, primary, links, states, (LEFT_OUT,))
