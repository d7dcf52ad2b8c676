"""A region on Google Cloud: a VPC network and a GKE cluster."""

from __future__ import annotations

import pulumi

from warren.components.clouds.dns.contract import Naming, NamingArgs
from warren.components.clouds.gcp.region import GcpCloud, GcpCloudArgs
from warren.components.clouds.gcp.region import GcpSite as Site
from warren.components.settings.models.clouds.gcp import GcpNaming, GcpRegion
from warren.components.shared.context import Context

__all__ = ["GcpCloud", "GcpCloudArgs", "Site", "build_dns_zone", "build_region"]


def build_region(
    name: str, context: Context, settings: GcpRegion, opts: pulumi.ResourceOptions | None
) -> GcpCloud:
    return GcpCloud(name, GcpCloudArgs(context=context, settings=settings), opts)


def build_dns_zone(
    name: str, settings: GcpNaming, args: NamingArgs, opts: pulumi.ResourceOptions | None
) -> Naming:
    from warren.components.clouds.gcp.dns_zone import GcpDnsZone

    return GcpDnsZone(name, settings, args, opts)
