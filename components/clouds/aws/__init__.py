"""A region on AWS: a VPC over three zones and an EKS cluster."""

from __future__ import annotations

import pulumi

from warren.components.clouds.aws.region import AwsCloud, AwsCloudArgs
from warren.components.clouds.aws.region import AwsSite as Site
from warren.components.clouds.dns.contract import Naming, NamingArgs
from warren.components.settings.models.clouds.aws import AwsNaming, AwsRegion
from warren.components.shared.context import Context

__all__ = ["AwsCloud", "AwsCloudArgs", "Site", "build_dns_zone", "build_region"]


def build_region(
    name: str, context: Context, settings: AwsRegion, opts: pulumi.ResourceOptions | None
) -> AwsCloud:
    return AwsCloud(name, AwsCloudArgs(context=context, settings=settings), opts)


def build_dns_zone(
    name: str, settings: AwsNaming, args: NamingArgs, opts: pulumi.ResourceOptions | None
) -> Naming:
    from warren.components.clouds.aws.dns_zone import AwsDnsZone

    return AwsDnsZone(name, settings, args, opts)
