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
from warren.components.state.resources import (
    NAMESPACE,
    PROVIDER,
    DeployedResources,
    PlannedResource,
    ResourceKey,
    read_property,
)

POSTPONED = "warren.dev/postponed"
"""The annotation of an object that is in the state only, since its region was lost when it was declared."""


def is_postponed(outputs: Mapping[str, object]) -> bool:
    """Returns whether a resource of the state stands for an object that was never created."""
    return read_property(outputs, "metadata", "annotations", POSTPONED) == "true"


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
            if args.type_ != PROVIDER or args.name not in self._names:
                return None
            self.providers[args.name] = args.resource
            skipping = {"context": LOST_CONTEXT, "skip_update_unreachable": "true"}
            return pulumi.ResourceTransformationResult({**args.props, **skipping}, args.opts)
        if args.type_ == NAMESPACE and args.name in self._names and args.opts.provider is not None:
            self._add_given_provider(args.name, args.opts.provider)
        if exists or not args.type_.startswith("kubernetes:"):
            return None
        parent = args.opts.parent
        provider = args.opts.provider or (parent and parent.get_provider(args.type_))
        if not any(provider is one for one in self.providers.values()):
            return None
        metadata = {"name": args.name, "annotations": {POSTPONED: "true"}}
        read = pulumi.ResourceOptions(parent=parent, provider=provider, id=args.name)
        return pulumi.ResourceTransformationResult({"metadata": metadata}, read)

    def _add_given_provider(self, region: str, provider: pulumi.ProviderResource) -> None:
        """Takes note of a provider that the caller has created, and that warren can't change."""
        if region not in self.providers:
            self.providers[region] = provider
            pulumi.log.warn(
                f"{region} is lost, and has your provider '{provider.pulumi_resource_name}'. Give that "
                "provider skip_update_unreachable=True until the region is back, or this update fails"
            )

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
