"""A region on Azure: a virtual network with three zones' subnets and an AKS cluster."""

from __future__ import annotations

import pulumi

from warren.components.clouds.azure.region import AzureCloud, AzureCloudArgs
from warren.components.clouds.azure.region import AzureSite as Site
from warren.components.clouds.dns.contract import Naming, NamingArgs
from warren.components.settings.models.clouds.azure import AzureNaming, AzureRegion
from warren.components.shared.context import Context

__all__ = ["AzureCloud", "AzureCloudArgs", "Site", "build_dns_zone", "build_region"]


def build_region(
    name: str, context: Context, settings: AzureRegion, opts: pulumi.ResourceOptions | None
) -> AzureCloud:
    return AzureCloud(name, AzureCloudArgs(context=context, settings=settings), opts)


def build_dns_zone(
    name: str, settings: AzureNaming, args: NamingArgs, opts: pulumi.ResourceOptions | None
) -> Naming:
    from warren.components.clouds.azure.dns_zone import AzureDnsZone

    return AzureDnsZone(name, settings, args, opts)
