"""A cluster's `resource_options()`, which give the user's own objects to `lost_regions.py`.

Pulumi checks one resource after another, so a single object whose provider dials a lost cluster holds up the
promotion. Hence an update warns of objects without the options.
"""

from __future__ import annotations

import sys
from collections.abc import Sequence

import pulumi

from warren.components.guards.adoption import adopt_application_object
from warren.components.guards.lost_regions import Place, find_lost_region, get_seen_objects
from warren.components.guards.stand_in_provider import find_replaced_provider
from warren.components.shared import sdk_internals
from warren.components.shared.providers import find_provider_in_options
from warren.components.state.application_objects import CHART
from warren.components.state.claims import get_claims
from warren.components.state.deployed import get_known_state, read_state_once
from warren.components.state.ownership import is_own_registration
from warren.components.state.resources import Urn

_Args = pulumi.ResourceTransformationArgs
_Result = pulumi.ResourceTransformationResult

_NAMED = 6


class ApplicationOptions:
    """The options for the user's objects in the Kubernetes cluster of one region.

    Args:
        after: what warren's objects there wait for.
        is_left_out: whether the region is new, and this update is a failover.
    """

    def __init__(
        self, place: Place, after: Sequence[pulumi.Resource], *, is_left_out: bool
    ) -> None:
        self._place = place
        self._given = find_replaced_provider(place.provider)
        self._after = list(after)
        self._is_left_out = is_left_out

    def build_options(self) -> pulumi.ResourceOptions:
        return pulumi.ResourceOptions(
            provider=self._place.provider,
            depends_on=self._after or None,
            transformations=[self._transform],
        )

    def warn_of_unprepared(self) -> None:
        """Arranges for a warning of the objects there that lack the options."""

        def end_program() -> None:
            if sys.exception() is None and get_claims().refusal is None:
                pulumi.Output.from_input(self._warn())

        seen = get_seen_objects()
        if get_claims().call_at_end(end_program) and not seen.is_watching:
            seen.is_watching = True
            sdk_internals.watch_resources(_record_unprepared)

    def _transform(self, args: _Args) -> _Result | None:
        seen = get_seen_objects()
        place = self._place
        if args.opts.parent in seen.left_out:
            seen.left_out.add(args.resource)
        is_here = find_provider_in_options(args.opts, "kubernetes") in (place.provider, self._given)
        if not (is_here and _is_users_object(args)) or args.resource in seen.prepared:
            return None
        seen.prepared.add(args.resource)
        state = read_state_once()
        if state is None or state.skips_lost:
            return None
        urn = place.claim_object(args, state)
        if CHART.fullmatch(args.type_):
            place.claim_children(args, urn, state)
        if lost := find_lost_region(place.provider):
            return lost.skip_resource(args, urn, state)
        if self._is_left_out and urn is None and place.is_surely_new(args, state):
            return place.leave_out(args)
        if urn is None or CHART.fullmatch(args.type_) or args.opts.id is not None:
            return None
        return adopt_application_object(args, urn, place.instance, place.provider, state)

    async def _warn(self) -> None:
        seen = get_seen_objects()
        state = get_known_state()
        found = [name for name, provider in seen.unprepared if provider is self._given]
        # Only the state shows the objects that the program makes before its clusters.
        others = () if state.skips_lost else state.others.readers
        early = [
            urn for urn in others if seen.is_unseen(urn) and self._place.has_object(urn, state)
        ]
        if early:
            await sdk_internals.wait_for_registrations()
        early = [urn for urn in early if await sdk_internals.is_registered(urn)]
        found += [
            (urn.types[-1], urn.name) for urn in map(Urn.parse, filter(seen.is_unseen, early))
        ]
        if found:
            names = [f"{type_.rpartition(':')[2]} {name}" for type_, name in found]
            rest = f" and {len(names) - _NAMED} more" if len(names) > _NAMED else ""
            region = self._place.name
            pulumi.log.warn(
                f"While {region} is lost, these objects of yours there delay a failover by a minute or more, "
                f"and fail it if they change: {', '.join(names[:_NAMED])}{rest}. Give them "
                f"opts=CLUSTER.resource_options() of the RabbitMQCluster {region}, which replaces nothing"
            )


def _record_unprepared(args: _Args) -> None:
    """A resource's own transformations, and its parents', come before the stack's."""
    seen = get_seen_objects()
    if _is_users_object(args) and args.resource not in seen.prepared:
        seen.claimed.update(get_known_state().others.list_matches(args)[:1])
        if args.opts.id is None:
            provider = find_provider_in_options(args.opts, "kubernetes")
            seen.unprepared.append(((args.type_, args.name), provider))


def _is_users_object(args: _Args) -> bool:
    """warren keeps objects and their parents as instances of the SDK's base classes."""
    is_kept = type(args.resource) in (pulumi.CustomResource, pulumi.ComponentResource)
    if not args.type_.startswith("kubernetes:") or args.opts.urn is not None or is_kept:
        return False
    if isinstance(args.resource, pulumi.ComponentResource):
        return bool(CHART.fullmatch(args.type_))
    return not is_own_registration(args)
