"""Clouds, with a folder each. A region's key `cloud` chooses one from the registry.

A provider's SDK is only imported if a region uses its cloud, since each is large.
"""

from __future__ import annotations

import pulumi

from warren.components.clouds.contract import Cloud, import_cloud_module
from warren.components.clouds.dns import Naming, NamingArgs
from warren.components.settings.models.naming import NamingBase
from warren.components.settings.models.region import RegionBase
from warren.components.shared.context import Context
from warren.components.state.switchover import hold_until_checked

__all__ = ["Cloud", "build_cloud", "build_naming"]


def build_cloud(
    name: str, context: Context, region: RegionBase, opts: pulumi.ResourceOptions | None = None
) -> Cloud:
    """Creates a region's cloud resources: cluster, StorageClass, network and the like."""
    return import_cloud_module(region.cloud).build_region(name, context, region, opts)


def build_naming(
    name: str,
    settings: NamingBase,
    args: NamingArgs,
    opts: pulumi.ResourceOptions | None = None,
) -> Naming:
    """Creates the zone and its records, on the cloud that the settings name."""
    opts = hold_until_checked(opts)
    return import_cloud_module(settings.cloud).build_dns_zone(name, settings, args, opts)
