"""Finds the names that earlier releases gave to the access entries of EKS.

Those names had the administrator's position in `admins`. The component's aliases assume that the list is
unchanged. The state tells who really is at each position, also if the same update changes the list.
"""

from __future__ import annotations

import copy

import pulumi

from warren.components.state.resources import DeployedResources, ResourceKey, read_property

ACCESS_TYPES = (
    "aws:eks/accessEntry:AccessEntry",
    "aws:eks/accessPolicyAssociation:AccessPolicyAssociation",
)


def correct_aliases(
    args: pulumi.ResourceTransformationArgs, key: ResourceKey, deployed: DeployedResources
) -> pulumi.ResourceTransformationResult:
    """Aliases a resource to the deployed one of the same region and principal, and to no other."""
    principal = read_property(args.props, "principalArn")
    assumed = [alias.name for alias in args.opts.aliases or () if isinstance(alias, pulumi.Alias)]
    prefixes = {str(name).rpartition("-")[0] for name in assumed}
    options = copy.copy(args.opts)
    options.aliases = [
        pulumi.Alias(name=old.name)
        for old, outputs in deployed.items()
        if old.types == key.types
        and old.name.rpartition("-")[0] in prefixes
        and outputs.get("principalArn") == principal
    ]
    return pulumi.ResourceTransformationResult(args.props, options)
