"""A region on AWS: a VPC over three zones and an EKS cluster."""

from __future__ import annotations

import pulumi

from warren.components.clouds.aws.cloud import AwsCloud, AwsCloudArgs
from warren.components.context import Context
from warren.components.dns.contract import Naming, NamingArgs
from warren.components.settings.models.clouds.aws import AwsNaming, AwsRegion

__all__ = ["AwsCloud", "AwsCloudArgs", "build_names", "build_region"]


def build_region(
    name: str, context: Context, settings: AwsRegion, opts: pulumi.ResourceOptions | None
) -> AwsCloud:
    return AwsCloud(name, AwsCloudArgs(context=context, settings=settings), opts)


def build_names(
    name: str, settings: AwsNaming, args: NamingArgs, opts: pulumi.ResourceOptions | None
) -> Naming:
    from warren.components.clouds.aws.dns import AwsNames

    return AwsNames(name, settings, args, opts)
