"""Tells whether this update is a failover, which changes roles and holds all that can wait.

An update is a failover if it raises the epoch while a region is lost. So is each further try, until the Job
of the promotion or a command has seen the new primary open.
"""

from __future__ import annotations

import json
from collections.abc import Collection
from dataclasses import dataclass, field

import pulumi

from warren.components.hold.config_roles import read_config_roles
from warren.components.settings.models.dr import Dr
from warren.components.settings.rules.automatic import MIN_BROKERS
from warren.components.shared.sdk_internals import get_run_values
from warren.components.state.deployed import DeployedState, read_state_once
from warren.components.state.fence import read_fence
from warren.components.state.receipts import read_pod_annotation, read_receipt
from warren.components.state.resources import (
    BROKERS,
    JOB,
    PROMOTION,
    STATEFUL_SET,
    ResourceKey,
    read_property,
)

ROLES_ANNOTATION = "warren.dev/roles"
"""The annotation of the promotion's pod with the roles that it declares."""
SUMMARY = "warren_failover"
"""The stack's output that says how a failover has ended. Pulumi prints outputs last, and its diagnostics in
no order."""


@dataclass
class Outage:
    """What the roles of a program say of this update, as far as the program has declared them.

    Attributes:
        lost: the lost regions, by their names in the state.
        is_failover: whether the update holds all that can wait.
        may_fail_over_unheld: whether a region is lost, and a failover would not be known as one, since
            it could hold nothing.
        is_active_active: whether the failover takes over the traffic of an active region.
        applies_definitions: whether a failover applies the program's definitions, not the deployed ones.
        outdated: the new primaries that need those definitions before they open.
        held_limits: the vhosts whose new limits would drop messages, so that their policies stay even then.
        assumed: the config's roles, while the program has declared none for their regions.
    """

    lost: set[str] = field(default_factory=set[str])
    is_failover: bool = False
    may_fail_over_unheld: bool = False
    is_active_active: bool = False
    applies_definitions: bool = False
    outdated: set[str] = field(default_factory=set[str])
    held_limits: set[str] = field(default_factory=set[str])
    assumed: Dr | None = None
    _primaries: set[str] = field(default_factory=set[str])

    @property
    def holds_definitions(self) -> bool:
        """Whether the vhosts, users and links stay as they are deployed."""
        return self.is_failover and not self.applies_definitions

    @property
    def may_promote(self) -> bool:
        """Whether the update may be a failover of any kind, which no rule may stop."""
        return self.is_failover or self.may_fail_over_unheld

    def add_roles(
        self, dr: Dr, prefix: str = "", peers: Collection[str] = (), live_epoch: int = 0
    ) -> None:
        """Takes the roles of a `Failover` or an estate.

        Args:
            prefix: what the names of the regions' resources begin with.
            peers: the members that other stacks deploy.
            live_epoch: the epoch of the running regions, if a command has asked them.
        """
        self.lost.update(prefix + name for name in dr.lost)
        primary = prefix + dr.primary
        may_promote = bool(dr.lost) and dr.opened_epoch != dr.epoch
        state = read_state_once() if may_promote and dr.replicates_queues else None
        self.may_fail_over_unheld |= may_promote and state is None
        if state is None or primary in self._primaries:
            return
        if not _is_promoting(state, dr, prefix, peers, live_epoch):
            return
        if not dr.hold_changes:
            self.may_fail_over_unheld = True
            return
        self._primaries.add(primary)
        if _needs_repair(state, primary):
            self.may_fail_over_unheld = True
            pulumi.log.warn(
                f"An earlier update has left the brokers of {dr.primary} unfinished, and they may be down. "
                "So this failover applies all of the program, which may restart brokers"
            )
        else:
            self.is_failover = True
            self.is_active_active |= dr.shape == "active-active"

    def drop_assumed_roles(self) -> None:
        """Forgets what followed from `assumed`, which were the first roles."""
        if self.assumed is not None:
            self.lost.difference_update(self.assumed.lost)
            self._primaries.discard(self.assumed.primary)
        self.is_failover = self.is_failover and bool(self._primaries)
        self.assumed = None


def declare_roles(
    dr: Dr, prefix: str = "", peers: Collection[str] = (), live_epoch: int = 0
) -> Outage:
    """Adds roles as `Outage.add_roles` does, and returns the running program's outage."""
    outage: Outage = get_run_values().setdefault("outage", Outage())
    if outage.assumed is not None and dr.standby and outage.assumed.primary in dr.candidates:
        outage.drop_assumed_roles()
    outage.add_roles(dr, prefix, peers, live_epoch)
    return outage


def get_outage() -> Outage:
    """Returns the running program's outage.

    A cloud's `Cluster` may come before `Failover.from_config()`. So the config's roles are assumed until the
    program declares the roles of those regions, unless the stack is past the config's epoch.
    """
    values = get_run_values()
    if "outage" not in values:
        values["outage"] = outage = Outage()
        if (dr := read_config_roles()) and not _is_stale(dr):
            outage.add_roles(dr)
            outage.assumed = dr
    return values["outage"]


def _is_stale(dr: Dr) -> bool:
    state = read_state_once()
    return state is not None and any(
        read_fence(state.read_region_document(name)).get("epoch", 0) > dr.epoch
        for name in dr.voters
    )


def _is_promoting(
    state: DeployedState, dr: Dr, prefix: str, peers: Collection[str], live_epoch: int
) -> bool:
    epochs = {
        name: fence["epoch"]
        for name in dr.voters
        if name not in dr.lost and (fence := read_fence(state.read_region_document(prefix + name)))
    }
    if dr.primary not in epochs:
        return dr.primary in peers and any(epoch < dr.epoch for epoch in epochs.values())
    if dr.epoch == 1 or dr.epoch < epochs[dr.primary]:
        return False
    name = prefix + dr.primary
    job = ResourceKey((PROMOTION, JOB), f"{name}-promotion")
    if (
        _parse_epoch(read_pod_annotation(state.find_outputs(job).get("spec"), ROLES_ANNOTATION))
        == dr.epoch
    ):
        return not state.has_succeeded(job) and _read_opened_epoch(state, name) != dr.epoch
    return max(live_epoch, _read_opened_epoch(state, name)) < dr.epoch


def _parse_epoch(roles: str | None) -> int:
    return json.loads(roles)["promotion"]["epoch"] if roles else 0


def _read_opened_epoch(state: DeployedState, region: str) -> int:
    """Returns the last epoch at which a promotion's Job has seen a region open; 0 if there is none."""
    return _parse_epoch(read_receipt(state, PROMOTION, region))


def _needs_repair(state: DeployedState, region: str) -> bool:
    """A rollout stops at the first broker that fails, so a larger region still has its majority."""
    brokers = state.find_outputs(ResourceKey((BROKERS, STATEFUL_SET), region))
    rollout = ResourceKey((BROKERS, JOB), f"{region}-rollout")
    has_begun = rollout in state.objects or rollout in state.unfinished.creations
    is_small = (read_property(brokers, "spec", "replicas") or 0) < MIN_BROKERS
    return is_small and has_begun and not state.has_succeeded(rollout)
