"""Compares the resources that one component plans with the deployed ones, and orders their restarts."""

from __future__ import annotations

import asyncio
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import chain
from typing import Any, Literal

import pulumi

from warren.components.guards import definitions
from warren.components.guards.acceptance import Acceptance, describe_unneeded, refuse_unaccepted
from warren.components.guards.authority import (
    find_authority_change,
    find_given_authority_change,
    select_inherited_authority,
)
from warren.components.guards.in_effect import find_stack_limit_losses
from warren.components.guards.lease import find_lease_losses, list_rekeyed_regions
from warren.components.guards.losses import Loss, find_losses, list_shrinking_regions
from warren.components.guards.lost_regions import LostRegion, LostRegions
from warren.components.guards.members import (
    Membership,
    find_closing_standbys,
    find_joining_losses,
    find_leaving_losses,
    validate_first_role,
)
from warren.components.guards.objects import transform_object
from warren.components.guards.other_cluster import refuse_other_cluster
from warren.components.guards.released_namespaces import keep_released_namespaces
from warren.components.guards.retirement import list_removed_regions, validate_removals
from warren.components.guards.rollout import SharedRollout, order_restarts
from warren.components.guards.stand_in_provider import is_stand_in
from warren.components.guards.standby_copies import validate_end_of_copies
from warren.components.guards.unclaimed import list_unclaimed, select_own_resources
from warren.components.guards.unheld_changes import (
    is_loss_held,
    list_ways_around,
    refuse_other_domain,
)
from warren.components.guards.untested_series import find_untested_series
from warren.components.hold.ending import end_failover
from warren.components.hold.outage import get_outage
from warren.components.rabbitmq.certificates import CertificateAuthority
from warren.components.rabbitmq.certificates.authority import get_root
from warren.components.settings import Settings
from warren.components.settings.models.fence import fenced_regions
from warren.components.shared.argument_names import name_key, name_source
from warren.components.shared.context import Context
from warren.components.shared.kubernetes.workload import INSTANCE
from warren.components.state.claims import RefusedError, get_claims
from warren.components.state.deployed import (
    DeployedState,
    read_deployed_definitions,
)
from warren.components.state.placeholders import is_postponed, read_placeholder
from warren.components.state.resources import (
    NAMESPACE,
    PROVIDER,
    STATEFUL_SET,
    DeployedResources,
    PlannedResource,
    ResourceKey,
    Urn,
    is_namespace_or_marker,
    read_property,
)
from warren.components.state.switchover import may_switch_over, name_switchover_loss


@dataclass(frozen=True)
class Owner:
    """A component that guards itself.

    Attributes:
        kind: its class, as programs name it.
        name: its name.
        authority: the CA that the caller has given it.
        member: its place in a `Failover`, if it has one.
    """

    kind: Literal["Estate", "RabbitMQCluster"]
    name: str
    authority: CertificateAuthority | None = None
    member: Membership | None = None


def describe_acceptance(owner: Owner | None) -> Acceptance:
    if owner is None:
        return Acceptance(f"Pulumi.{pulumi.get_stack()}.yaml", "warren:accept_loss: ")
    return Acceptance(f"{owner.kind}({owner.name!r})", "accept_loss=")


class UpdateCheck:
    """Collects the planned resources. The SDK registers them only once `passed` has a result."""

    def __init__(
        self,
        context: Context,
        settings: Settings,
        state: DeployedState,
        owner: Owner | None,
        accepted: Collection[str],
    ) -> None:
        self._accepted = {*accepted, *settings.accept_loss}
        self.authority = owner.authority if owner else None
        self._context = context
        self._settings = settings
        self._state = state
        self._owner = owner
        lost = [
            LostRegion(
                name, context.cluster_name(region), is_given_up=f"region/{name}" in self._accepted
            )
            for region in (() if state.skips_lost else settings.dr.lost)
            for name in [context.resource_name(region)]
        ]
        self._lost = LostRegions(lost, state)
        self._own: dict[str, Mapping[str, Any]] = {}
        self._keys: dict[int, ResourceKey] = {}
        self._planned: dict[ResourceKey, PlannedResource] = {}
        self._roots: set[str] = set()
        self._deployed: DeployedResources = {}
        self.passed: asyncio.Future[Sequence[pulumi.Resource]] = asyncio.Future()
        self._member = owner.member if owner else None
        self._shared = self._member.shared if self._member else SharedRollout(self.passed)
        self._rollout = self._shared.join(settings, context.prefix)

    def record_and_delay_resource(
        self, args: pulumi.ResourceTransformationArgs
    ) -> pulumi.ResourceTransformationResult | None:
        """Records a planned resource, and makes the outermost ones wait for the check."""
        if id(args.resource) in self._keys:
            return None  # a component has passed its own options on
        if self.passed.done():
            return None  # a child of a component that is complete
        parent = self._keys.get(id(args.opts.parent))
        key = ResourceKey((*(parent.types if parent else ()), args.type_), args.name)
        self._keys[id(args.resource)] = key
        opts = args.opts
        self._planned[key] = PlannedResource(
            args.resource, args.props, opts.ignore_changes or (), opts.parent, opts.provider
        )
        if parent is not None:
            return self._lost.disconnect_provider(args) or self._transform_child(args, key, parent)
        self._roots.add(args.type_)
        self._claim_deployed(args)
        passed = pulumi.Output.from_input(self._wait_until_passed())
        waiting = pulumi.ResourceOptions(depends_on=passed)
        return pulumi.ResourceTransformationResult(
            args.props, pulumi.ResourceOptions.merge(args.opts, waiting)
        )

    def _transform_child(
        self, args: pulumi.ResourceTransformationArgs, key: ResourceKey, parent: ResourceKey
    ) -> pulumi.ResourceTransformationResult | None:
        if result := transform_object(args):
            args = pulumi.ResourceTransformationArgs(
                args.resource, args.type_, args.name, result.props, result.opts
            )
        is_managed = key in self._deployed and read_placeholder(self._deployed[key]) is None
        if is_managed and is_namespace_or_marker(key.type, args.props):
            return self._keep_in_cluster(args, key) or result
        return self._rollout.delay_resource(args, key, parent) or result

    def _keep_in_cluster(
        self, args: pulumi.ResourceTransformationArgs, key: ResourceKey
    ) -> pulumi.ResourceTransformationResult | None:
        """Ties a deployed namespace to its Kubernetes cluster, in a program that chooses the providers."""
        loss = f"region/{args.name}"
        if self._owner is None or self._state.skips_lost or loss in self._accepted:
            return None
        remedy = describe_acceptance(self._owner).describe([*self._settings.accept_loss, loss])
        uid = read_property(self._deployed[key], "metadata", "uid") or ""
        hook = refuse_other_cluster(args.name, uid, remedy)
        return pulumi.ResourceTransformationResult(args.props, args.opts.merge(hook))

    def _claim_deployed(self, root: pulumi.ResourceTransformationArgs) -> None:
        """Takes the deployed resources of an outermost component as those to compare."""
        own = select_own_resources(self._state, root.type_, root.name, self._context.prefix)
        get_claims().urns.update(own.outputs)
        self._own.update(own.outputs)
        below = own.select_below(self._roots).items()
        self._deployed = {
            **self._deployed,
            **{
                key: outputs
                for key, outputs in below
                if not (is_postponed(outputs) or is_stand_in(key))
            },
        }

    async def _wait_until_passed(self) -> Sequence[pulumi.Resource]:
        await self.passed
        loss = await find_given_authority_change(
            self._select_reachable(self._deployed), self.authority
        )
        if loss is not None:
            self._refuse_unaccepted([loss], self._accepted)
            pulumi.log.warn(loss.text)
        return []

    def check(self, live_role: tuple[int, str] | None) -> None:
        """Refuses the update, or warns of what it does and orders its restarts."""
        dr = self._settings.dr
        self._gather_resources()
        documents = list(read_deployed_definitions(self._shared.deployed))
        has_primary = fenced_regions(dr) and dr.shape != "active-active"
        role = definitions.read_deployed_role(documents) if has_primary else None
        self._refuse_wrong_roles(role)
        if get_outage().is_failover:
            refuse_other_domain(self._state, self._context, dr)
        self._check_losses(live_role)
        for text in self._lost.list_warnings():
            pulumi.log.warn(text)
        self._lost.keep_removed(self._own)
        if get_outage().is_failover:
            end_failover(self._state, self._own, self._owner.name if self._owner else "the stack")
        if self._member is None or self._member.is_last:
            self._order_restarts(documents, role, live_role)

    def _gather_resources(self) -> None:
        """Completes the deployed resources, and shows them and the planned ones to the other members."""
        self._deployed = keep_released_namespaces(self._deployed, self._planned, self._state)
        self._deployed = {
            **self._deployed,
            **select_inherited_authority(self._planned, self._state),
        }
        self._shared.deployed |= self._deployed
        self._shared.planned |= self._planned

    def _refuse_wrong_roles(self, role: tuple[int, str] | None) -> None:
        settings = self._settings
        own = list(read_deployed_definitions(self._deployed))
        errors = [
            *validate_end_of_copies(self._state, self._read_region_documents(), settings.dr),
            *self._validate_lost(),
            *validate_removals(self._state, list_removed_regions(self._deployed, self._planned)),
            *(definitions.validate_epoch(role, settings.dr) if role else ()),
            *(validate_first_role(self._member, own, settings.dr) if self._member else ()),
        ]
        if errors:
            raise RefusedError("\n".join([*errors, "Nothing was changed."]))

    def _read_region_documents(self) -> dict[str, Mapping[str, Any]]:
        """Returns the deployed definitions by the regions' names in the state, also those of lost ones."""
        return {
            key.name.removesuffix("-definitions"): document
            for key, outputs in self._deployed.items()
            for document in read_deployed_definitions({key: outputs})
        }

    def _check_losses(self, live_role: tuple[int, str] | None) -> None:
        """Refuses the losses that are not accepted, and warns of the others."""
        settings = self._settings
        outage = get_outage()
        reachable = self._select_reachable(self._deployed)
        rekeyed = list_rekeyed_regions(self._shared.deployed, settings)
        primary = self._choose_primary(live_role) if live_role else None
        losses = [
            *find_lease_losses(settings.dr, rekeyed, primary, pulumi.get_stack()),
            *find_losses(reachable, self._planned),
            *find_untested_series(self._deployed, settings, self._context, self._member),
            *self._find_definition_losses(list(read_deployed_definitions(reachable))),
        ]
        held = [loss for loss in losses if is_loss_held(loss, outage, self._state)]
        losses = [loss for loss in losses if loss not in held]
        losses += find_authority_change(reachable, self._planned, self.authority, self._state)
        self._refuse_unaccepted(losses, self._accepted)
        for loss in losses:
            pulumi.log.warn(loss.text)
        self._warn_of_unneeded_acceptances([*losses, *held], reachable)

    def _warn_of_unneeded_acceptances(
        self, losses: Sequence[Loss], reachable: DeployedResources
    ) -> None:
        needed = {loss.name for loss in losses}
        needed.update(f"region/{name}" for name in self._lost.providers)
        needed.update(
            f"brokers/{name}" for name in list_shrinking_regions(reachable, self._planned)
        )
        if may_switch_over(self._context, self._settings.dr):
            needed.add(name_switchover_loss(self._context, self._settings.dr))
        if self.authority is not None and get_root(self.authority) is None:
            needed.add("ca")  # the certificate is compared once it is known
        claims = get_claims()
        unclaimed = {item.loss for item in list_unclaimed(self._state, claims)}
        claims.undecided.update(unclaimed.intersection(self._settings.accept_loss) - needed)
        for name in self._settings.accept_loss:
            if name not in needed | unclaimed:
                pulumi.log.warn(describe_unneeded(name))

    def _order_restarts(
        self,
        documents: Sequence[Mapping[str, Any]],
        role: tuple[int, str] | None,
        live_role: tuple[int, str] | None,
    ) -> None:
        """Gives all regions their turns, and says what a promotion does."""
        settings = self._settings
        shared = self._shared
        if role is not None:
            for text in definitions.describe_promotion(role, live_role, settings.dr):
                pulumi.log.warn(text)
        primary = self._choose_primary(live_role or role)
        rekeyed = list_rekeyed_regions(shared.deployed, settings)
        epoch = live_role[0] if live_role else definitions.read_deployed_epoch(documents)
        promotes = epoch is not None and settings.dr.epoch > epoch
        restarting = () if get_outage().is_failover else settings.regions
        self._rollout.schedule(
            order_restarts(settings.dr, restarting, primary, promotes=promotes, rekeyed=rekeyed),
            shared.deployed,
            shared.planned,
            self._state.select_unchanged().select_below(self._roots),
            primary if promotes else None,
        )

    def _find_definition_losses(self, documents: Sequence[Mapping[str, Any]]) -> Iterator[Loss]:
        settings = self._settings
        if self._member is not None:
            return find_joining_losses(self._member.region, documents, settings.dr)
        if self._owner is not None and self._owner.kind == "RabbitMQCluster":
            return find_leaving_losses(settings.dr.primary, documents)
        return chain(
            definitions.find_removed_vhosts(documents, settings),
            find_closing_standbys(self._read_region_documents(), self._context, settings.dr),
            find_stack_limit_losses(self._context, settings),
        )

    def _choose_primary(self, role: tuple[int, str] | None) -> str:
        """Returns the primary after this update: the declared one only if its epoch is the highest."""
        dr = self._settings.dr
        return role[1] if role and role[0] >= dr.epoch else dr.primary

    def _validate_lost(self) -> Iterator[str]:
        """Yields an error for a lost region that was never deployed: other regions need its addresses,
        which only the state has.
        """
        types = (PROVIDER, NAMESPACE, STATEFUL_SET)
        created = {urn.name for urn in map(Urn.parse, self._own) if urn.types[-1] in types}
        for region in sorted(self._lost.providers.keys() - created):
            yield (
                f"{name_key('warren:dr.lost')}: '{region}' was never deployed; remove it from this list, "
                f"or from the whole {name_source()}"
            )

    def _select_reachable(self, deployed: DeployedResources) -> DeployedResources:
        """Returns the deployed resources outside lost regions. The others are checked when their region
        is back.
        """
        lost = {self._context.cluster_name(region) for region in self._settings.dr.lost}
        return {
            key: outputs
            for key, outputs in deployed.items()
            if read_property(outputs, "metadata", "labels", INSTANCE) not in lost
        }

    def _refuse_unaccepted(self, losses: Sequence[Loss], accepted: Collection[str]) -> None:
        acceptance = describe_acceptance(self._owner)
        listed = self._settings.accept_loss
        refuse_unaccepted(losses, accepted, acceptance, listed, list_ways_around())
