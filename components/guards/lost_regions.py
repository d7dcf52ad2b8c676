"""Keeps Pulumi out of the clusters of lost regions, and lets it change everything else.

Such a region's Kubernetes provider gets a context that does not exist, so it connects to nothing, and
`skip_update_unreachable`, so it reports existing objects as unchanged. It can neither create nor delete one.
So a new object is registered as a read, which Pulumi replaces by a real one when the region is back; and one
that the program no longer has stays registered until then.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping

import pulumi

from warren.components.shared.engine_protocol import LOST_CONTEXT
from warren.components.shared.kubernetes.workload import INSTANCE
from warren.components.state.deployed import read_state_once
from warren.components.state.ownership import STAND_IN
from warren.components.state.resources import (
    PROVIDER,
    DeployedResources,
    PlannedResource,
    ResourceKey,
    Urn,
    read_property,
)

POSTPONED = "warren.dev/postponed"
"""The annotation of an object that is in the state only, since its region was lost when it was declared."""


def is_postponed(outputs: Mapping[str, object]) -> bool:
    """Returns whether a resource of the state stands for an object that was never created."""
    return read_property(outputs, "metadata", "annotations", POSTPONED) == "true"


def postpone_new_objects(provider: pulumi.ProviderResource | None) -> pulumi.ResourceOptions:
    """Returns the options of what other components add to a lost region, such as a vhost's Job."""
    state = read_state_once()
    if state is None or state.skips_lost:
        return pulumi.ResourceOptions()
    urns = (Urn.parse(urn) for urn, outputs in state.outputs.items() if not is_postponed(outputs))
    existing = {(urn.types[-1], urn.name) for urn in urns}

    def postpone(
        args: pulumi.ResourceTransformationArgs,
    ) -> pulumi.ResourceTransformationResult | None:
        is_new = args.type_.startswith("kubernetes:") and (args.type_, args.name) not in existing
        return _register_as_read(args, provider) if is_new else None

    return pulumi.ResourceOptions(transformations=[postpone])


def _register_as_read(
    args: pulumi.ResourceTransformationArgs, provider: pulumi.ProviderResource | None
) -> pulumi.ResourceTransformationResult:
    metadata = {"name": args.name, "annotations": {POSTPONED: "true"}}
    # The SDK gives a resource an Output only for the properties that it is registered with.
    properties = {**dict.fromkeys(args.props), "metadata": metadata}
    read = pulumi.ResourceOptions(parent=args.opts.parent, provider=provider, id=args.name)
    return pulumi.ResourceTransformationResult(properties, read)


class LostRegions:
    """Rewrites the registrations of resources in a stack's lost regions.

    Args:
        names: the regions of `dr.lost`, by their names in the state.

    Attributes:
        providers: their Kubernetes providers so far, by region.
    """

    def __init__(self, names: Collection[str]) -> None:
        self._names = names
        self.providers: dict[str, pulumi.ProviderResource] = {}

    def transform(
        self, args: pulumi.ResourceTransformationArgs, *, exists: bool
    ) -> pulumi.ResourceTransformationResult | None:
        """Returns how a resource of a lost region is registered; None if as the program says.

        Args:
            exists: whether the stack has created it.
        """
        if isinstance(args.resource, pulumi.ProviderResource):
            region = args.name.removesuffix(STAND_IN)
            if args.type_ != PROVIDER or region not in self._names:
                return None
            self.providers[region] = args.resource
            skipping = {"context": LOST_CONTEXT, "skip_update_unreachable": "true"}
            return pulumi.ResourceTransformationResult({**args.props, **skipping}, args.opts)
        if exists or not args.type_.startswith("kubernetes:"):
            return None
        parent = args.opts.parent
        provider = args.opts.provider or (parent and parent.get_provider(args.type_))
        if not any(provider is one for one in self.providers.values()):
            return None
        return _register_as_read(args, provider)

    def keep_removed(
        self,
        deployed: DeployedResources,
        planned: Mapping[ResourceKey, PlannedResource],
        instances: Mapping[str, str],
    ) -> None:
        """Registers the objects in lost regions that the program no longer has.

        Args:
            deployed: the resources in the state.
            planned: the resources of the program; parents that are registered here are added to it.
            instances: the value of each region's instance label.
        """
        for region, provider in self.providers.items():
            for key, outputs in deployed.items():
                label = read_property(outputs, "metadata", "labels", INSTANCE)
                if key not in planned and label == instances[region]:
                    parent = _find_parent(key, region, deployed, planned)
                    options = pulumi.ResourceOptions(parent=parent, provider=provider)
                    pulumi.CustomResource(key.type, key.name, {}, options)


def _find_parent(
    key: ResourceKey,
    region: str,
    deployed: DeployedResources,
    planned: Mapping[ResourceKey, PlannedResource],
) -> pulumi.Resource:
    """Returns a parent for a removed resource. A URN has only the parents' types, so any component with
    those types will do.
    """
    candidates = [other for other in (*planned, *deployed) if other.types == key.types[:-1]]
    parent = min(candidates, key=lambda other: not other.name.startswith(region))
    if parent in planned:
        return planned[parent].resource
    options = pulumi.ResourceOptions(parent=_find_parent(parent, region, deployed, planned))
    return pulumi.ComponentResource(parent.type, parent.name, None, options)
