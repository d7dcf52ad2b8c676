"""Registers warren's Kubernetes objects so that no lost region or earlier update fails this one."""

from __future__ import annotations

import pulumi

from warren.components.guards.adoption import adopt_object
from warren.components.guards.lost_regions import build_skipping_options, find_lost_region
from warren.components.shared.providers import find_provider_in_options
from warren.components.state.claims import get_claims
from warren.components.state.deployed import read_state_once
from warren.components.state.ownership import is_own_registration
from warren.components.state.resources import ResourceKey


def build_object_options() -> pulumi.ResourceOptions:
    """Returns the options of what other components add to a region, such as a vhost's Job."""
    return pulumi.ResourceOptions(transformations=[transform_object])


def transform_object(
    args: pulumi.ResourceTransformationArgs,
) -> pulumi.ResourceTransformationResult | None:
    """Returns how a resource is registered; None if as the program says."""
    parent = args.opts.parent
    if parent is None or not args.type_.startswith("kubernetes:") or not is_own_registration(args):
        return None
    state, registered = read_state_once(), get_claims().objects
    key = ResourceKey((parent.pulumi_resource_type, args.type_), args.name)
    # A resource gets the transformations of all its ancestors.
    if state is None or state.skips_lost or key in registered:
        return None
    registered.add(key)
    provider = find_provider_in_options(args.opts, "kubernetes")
    if (region := find_lost_region(provider)) is None:
        return adopt_object(args, key, provider, state)
    placeholder = region.describe_object(args.type_, args.name, state.objects.get(key), state)
    if placeholder is None:
        return pulumi.ResourceTransformationResult(
            args.props, args.opts.merge(build_skipping_options())
        )
    id_, properties = placeholder
    read = pulumi.ResourceOptions(parent=parent, provider=provider, id=id_)
    # The SDK gives a resource an Output only for the properties that it is registered with.
    return pulumi.ResourceTransformationResult({**dict.fromkeys(args.props), **properties}, read)
