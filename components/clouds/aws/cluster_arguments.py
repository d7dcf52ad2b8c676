"""Validates the arguments of `aws.Cluster`, and asks the provider for those that are left out."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, cast

import pulumi
from pulumi_aws import get_caller_identity_output, get_region_output, iam

from warren.components.clouds.clusters.keywords import (
    parse_cluster_arguments,
)
from warren.components.clouds.clusters.lookups import Ask
from warren.components.settings.models.clouds.aws.arguments import AwsClusterArguments


def parse_aws_arguments(
    name: str, arguments: Mapping[str, Any], lookup: pulumi.InvokeOutputOptions, ask: Ask
) -> AwsClusterArguments:
    def look_up_admin() -> pulumi.Output[str]:
        # The caller's own ARN names a session, and lacks the role's path.
        caller = get_caller_identity_output(opts=lookup).arn.apply(
            lambda arn: arn or pulumi.UNKNOWN
        )
        return iam.get_session_context_output(
            arn=cast("pulumi.Output[str]", caller), opts=lookup
        ).issuer_arn

    lookups = {
        "account": lambda: get_caller_identity_output(opts=lookup).account_id,
        "region": lambda: get_region_output(opts=lookup).region,
        "admins": look_up_admin,
    }
    return parse_cluster_arguments(
        "aws.Cluster", name, AwsClusterArguments, arguments, lookups, ask, lists=["admins"]
    )
