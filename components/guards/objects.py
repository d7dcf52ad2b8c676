"""Registers warren's resources so that no lost region, earlier update or waiting change fails this update."""

from __future__ import annotations

import pulumi

from warren.components.guards.adoption import adopt_object
from warren.components.guards.lost_regions import (
    build_skipping_options,
    find_lost_region,
    leads_to_lost_cluster,
)
from warren.components.guards.stand_in_provider import get_offline_provider
from warren.components.hold import held_resources
from warren.components.hold.held_changes import get_held_changes
from warren.components.hold.outage import get_outage
from warren.components.hold.registrations import get_registrations
from warren.components.shared.engine_protocol import ALL_PROPERTIES
from warren.components.shared.providers import find_provider_in_options
from warren.components.state.deployed import DeployedState, read_state_once
from warren.components.state.ownership import is_own_registration
from warren.components.state.placeholders import (
    ABSENT,
    UNSETTLED,
    Placeholder,
    describe_placeholder,
    read_placeholder,
)
from warren.components.state.resources import JOB, ResourceKey

_Args = pulumi.ResourceTransformationArgs
_Result = pulumi.ResourceTransformationResult


def build_object_options(opts: pulumi.ResourceOptions | None = None) -> pulumi.ResourceOptions:
    """Returns options with `transform_object`, for a component outside the guard of a cluster or estate."""
    read_state_once()
    own = pulumi.ResourceOptions(transformations=[transform_object])
    return pulumi.ResourceOptions.merge(opts, own)


def transform_object(args: _Args) -> _Result | None:
    """Returns how a resource is registered; None if as the program says."""
    state = read_state_once()
    registrations = get_registrations()
    # A resource gets the transformations of all its ancestors.
    if state is None or args.resource in registrations.types or not is_own_registration(args):
        return None
    key = registrations.add_resource(args, state)
    if key is None:
        return held_resources.hold_declaration(args, get_outage())
    if args.type_.startswith("kubernetes:"):
        return _transform_kubernetes_object(args, key, state)
    outage = get_outage()
    if held_resources.must_hold(args, key, state, outage):
        return held_resources.hold_resource(args, key, state)
    if outage.is_failover:
        args = held_resources.limit_change(args, key, state, outage)
        return _Result(args.props, args.opts)
    return None


def _transform_kubernetes_object(
    args: _Args, key: ResourceKey, state: DeployedState
) -> _Result | None:
    outage = get_outage()
    provider = find_provider_in_options(args.opts, "kubernetes")
    if region := find_lost_region(provider):
        placeholder = region.describe_object(args.type_, args.name, state.objects.get(key), state)
        if placeholder is None:
            return _Result(args.props, args.opts.merge(build_skipping_options()))
        return _read_placeholder(args, placeholder, provider)
    if leads_to_lost_cluster(provider, state, outage.lost):
        return None if state.skips_lost else _read_offline(args, key, state)
    if held_resources.must_hold(args, key, state, outage):
        if held_resources.is_unsettled(key, state):
            get_held_changes().add_resource(key)
            return _read_offline(args, key, state)
        return held_resources.hold_resource(_adopt(args, key, state, is_held=True), key, state)
    if outage.is_failover:
        args = held_resources.limit_change(args, key, state, outage)
    args = _adopt(args, key, state, is_held=False)
    # Pulumi would update a failed Job in place, and fail if a cleaner has deleted it.
    replacing = pulumi.ResourceOptions(replace_on_changes=[ALL_PROPERTIES])
    return _Result(args.props, args.opts.merge(replacing) if key.type == JOB else args.opts)


def _adopt(args: _Args, key: ResourceKey, state: DeployedState, *, is_held: bool) -> _Args:
    """A held object keeps what an earlier adoption has added, and a new one is adopted by a later update."""
    if state.skips_lost or (is_held and key not in state.objects):
        return args
    result = adopt_object(args, key, find_provider_in_options(args.opts, "kubernetes"), state)
    if result is None:
        return args
    return _Args(args.resource, args.type_, args.name, result.props, result.opts)


def _read_offline(args: _Args, key: ResourceKey, state: DeployedState) -> _Result:
    """Makes a placeholder of an object whose own provider would ask its cluster."""
    if deployed := state.find_outputs(key):
        kind = read_placeholder(deployed) or UNSETTLED
        placeholder = describe_placeholder(args.type_, deployed, kind)
    else:
        placeholder = describe_placeholder(args.type_, {"metadata": {"name": args.name}}, ABSENT)
    return _read_placeholder(args, placeholder, get_offline_provider(args.name))


def _read_placeholder(
    args: _Args, placeholder: Placeholder, provider: pulumi.ProviderResource | None
) -> _Result:
    id_, properties = placeholder
    read = pulumi.ResourceOptions(parent=args.opts.parent, provider=provider, id=id_)
    # The SDK gives a resource an Output only for the properties that it is registered with.
    return _Result({**dict.fromkeys(args.props), **properties}, read)
