"""Makes an update restart one region after another.

East is the primary, west its standby, and the user writes a new image. Left alone, Pulumi would update both
regions at once, and a bad image would stop both. So:

1. While the program runs, `delay_resource` gives each resource that restarts brokers a `depends_on` that is
   not known yet. The SDK registers no resource before it knows that option.
2. When the guard has seen all resources, `schedule` finds that both regions change: west first, then east.
3. West's option resolves at once. East's resolves when west's brokers are ready, or raises if they fail.

The options resolve to empty lists, so the state gets no dependency. With one, `destroy --target-dependents`
of west would take east along. In a switchover, west's turn comes only when west has passed the checks.
"""

from __future__ import annotations

import asyncio
import copy
from collections.abc import Awaitable, Collection, Mapping, Sequence
from typing import TYPE_CHECKING, Any, cast

import pulumi

from warren.components.settings import Settings
from warren.components.settings.models.dr import Dr
from warren.components.settings.rules.automatic import MIN_BROKERS
from warren.components.state.resources import (
    BROKERS,
    SECRET,
    STATEFUL_SET,
    TOPOLOGY,
    DeployedResources,
    PlannedResource,
    ResourceKey,
    read_property,
)
from warren.components.state.switchover import wait_for_switchover_checks

if TYPE_CHECKING:
    from pulumi_kubernetes.apps.v1 import StatefulSet
    from pulumi_kubernetes.batch.v1 import Job

RECONNECT_SECONDS = 60
"""The time for a load balancer to find a restarted broker, and for other regions' links to connect to it."""

_CONFIG_MAP = "kubernetes:core/v1:ConfigMap"
_JOB = "kubernetes:batch/v1:Job"

_RESTARTING = {
    (BROKERS, STATEFUL_SET): ("",),
    (BROKERS, _JOB): ("-prepare", "-rollout"),
    (BROKERS, _CONFIG_MAP): ("-config", "-plugin"),
    (BROKERS, "kubernetes:core/v1:Secret"): ("-boot", "-cookie"),
    ("warren:warden:Warden", _CONFIG_MAP): ("-warden",),
}
"""What restarts brokers or agents, or is read at their start: the ends of names, by parent and type. The
agents' configuration is not among them, since all voters should have the same."""


def order_restarts(
    dr: Dr, regions: Collection[str], primary: str, *, promotes: bool, rekeyed: Collection[str]
) -> list[str]:
    """Returns the regions in the order of their restarts.

    Args:
        primary: the primary after this update.
        promotes: whether this update makes it primary, which must wait for no other region.
        rekeyed: the regions with new link keys. From their turn until the primary's they can't vote.
    """
    others = sorted(
        (name for name in regions if name != primary),
        # The witness's agent takes new code at its own time, so the standbys have to be back by then.
        key=lambda name: (name in rekeyed, name == dr.witness, name),
    )
    order = [primary, *others] if promotes else [*others, primary]
    return [name for name in order if name in regions and name not in dr.lost]


class Rollout:
    """Delays each region's resources until it is the region's turn.

    Args:
        prefix: what the names of the regions' resources begin with.
        scheduled: completes when `schedule` has been called.
    """

    def __init__(self, settings: Settings, scheduled: Awaitable[object], prefix: str = "") -> None:
        self.settings = settings
        self._scheduled = scheduled
        self._prefix = prefix
        self._restarting: dict[ResourceKey, str] = {}
        self._turns: dict[str, asyncio.Future[Sequence[pulumi.Resource]]] = {}
        self._previous: dict[str, str] = {}
        self._brokers: dict[str, StatefulSet] = {}
        self._jobs: dict[str, Job] = {}
        self._earlier_jobs: dict[str, str | None] = {}
        self._promoted: str | None = None

    def delay_resource(
        self, args: pulumi.ResourceTransformationArgs, key: ResourceKey, parent: ResourceKey
    ) -> pulumi.ResourceTransformationResult | None:
        """Returns options that make a resource wait for its region's turn; None if it need not wait."""
        region = parent.name.removeprefix(self._prefix)
        if region not in self.settings.regions:
            return None
        if key.name.removeprefix(parent.name) in _RESTARTING.get((parent.type, key.type), ()):
            self._restarting[key] = region
            if key.name == f"{parent.name}-rollout":
                self._jobs[region] = cast("Job", args.resource)
        elif (key.type, key.name) == (SECRET, f"{parent.name}-estate"):  # it has the roles
            checked = pulumi.Output.from_input(asyncio.ensure_future(self._wait_for_start()))
            waiting = pulumi.ResourceOptions(depends_on=checked)
            return pulumi.ResourceTransformationResult(args.props, args.opts.merge(waiting))
        # The topology waits too, or applications would get a password long before their brokers know it.
        elif parent.type != TOPOLOGY:
            return None
        if region not in self._turns:
            self._turns[region] = asyncio.ensure_future(self._wait_for_turn(region))
        opts = copy.copy(args.opts)
        if parent.type == TOPOLOGY and isinstance(opts.depends_on, list):
            needed = self._select_dependencies(region, opts.depends_on)
            opts.depends_on = pulumi.Output.from_input(asyncio.ensure_future(needed))
        waiting = pulumi.ResourceOptions(depends_on=pulumi.Output.from_input(self._turns[region]))
        return pulumi.ResourceTransformationResult(args.props, opts.merge(waiting))

    def schedule(
        self,
        order: Sequence[str],
        deployed: DeployedResources,
        planned: Mapping[ResourceKey, PlannedResource],
        unchanged: Collection[ResourceKey],
        promoted: str | None = None,
    ) -> None:
        """Gives the regions their turns. New ones need none, nor those that are known not to restart.

        Args:
            promoted: the region that this update makes primary.
        """
        changing = {region for key, region in self._restarting.items() if key not in unchanged}
        for key, region in self._restarting.items():
            if key.type == STATEFUL_SET and key in deployed and region in changing:
                self._brokers[region] = cast("StatefulSet", planned[key].resource)
            elif key.type == _JOB and key.name.endswith("-rollout"):
                self._earlier_jobs[region] = read_property(deployed.get(key), "metadata", "uid")
        self._promoted = promoted if promoted in self._brokers else None
        running = [region for region in order if region in self._brokers]
        self._previous = dict(zip(running[1:], running, strict=False))

    async def _select_dependencies(
        self, region: str, declared: Sequence[pulumi.Input[pulumi.Resource]]
    ) -> Sequence[pulumi.Input[pulumi.Resource]]:
        """Returns the dependencies of a topology, without the restart of a region that becomes primary.

        West is promoted while one of its brokers is away. Its restart waits for that broker, and its
        topology has the new roles: behind the restart, they would never arrive.
        """
        await self._scheduled
        skipped = self._jobs.get(region) if region == self._promoted else None
        return [resource for resource in declared if resource is not skipped]

    async def _wait_for_start(self) -> Sequence[pulumi.Resource]:
        await self._scheduled
        return await wait_for_switchover_checks()

    async def _wait_for_turn(self, region: str) -> Sequence[pulumi.Resource]:
        await self._wait_for_start()
        previous = self._previous.get(region)
        if previous is None or pulumi.runtime.is_dry_run():
            return []
        job = self._jobs.get(previous)
        status = (job or self._brokers[previous]).status
        # The outputs of a failed resource are unknown, and the program goes on.
        if not await status.is_known():
            raise pulumi.RunError(
                f"The brokers of {previous} did not become ready, so the regions after it were not "
                f"restarted. Undo the change or repair {previous}; to go on without it, add it to "
                "`lost` of the roles (warren:dr, or the Failover)."
            )
        if job is not None and self._are_small_voters(previous, region):
            has_run = await job.metadata.uid.future() != self._earlier_jobs[previous]
            if has_run:
                await _wait_for_links(previous)
        return []

    def _are_small_voters(self, *regions: str) -> bool:
        """Returns whether each of these regions loses its vote while one of its brokers restarts."""
        dr = self.settings.dr
        return dr.automatic is not None and all(
            name in dr.voters and self.settings.regions[name].broker.replicas < MIN_BROKERS
            for name in regions
        )


class SharedRollout:
    """The resources of all components whose regions restart in turn, as their guards collect them.

    Attributes:
        scheduled: completes when the last guard has given the regions their turns.
        rollout: that of the first guard.
    """

    def __init__(self, scheduled: Awaitable[object]) -> None:
        self.scheduled = scheduled
        self.rollout: Rollout | None = None
        self.deployed: dict[ResourceKey, Mapping[str, Any]] = {}
        self.planned: dict[ResourceKey, PlannedResource] = {}

    def join(self, settings: Settings, prefix: str) -> Rollout:
        """Returns the rollout. A later guard's settings know more of the regions' brokers."""
        self.rollout = self.rollout or Rollout(settings, self.scheduled, prefix)
        self.rollout.settings = settings
        return self.rollout


async def _wait_for_links(region: str) -> None:
    """Waits for a fixed time: a program sees that pods are ready, but not that their region votes."""
    pulumi.log.info(f"{region} has restarted, and gets {RECONNECT_SECONDS} s to vote again")
    await asyncio.sleep(RECONNECT_SECONDS)
