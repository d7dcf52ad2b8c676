"""`warren:clouds:AwsKeys`: the customer keys of a region, for the cluster and for volumes."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any, NamedTuple

import pulumi
from pulumi_aws import kms

from warren.components.shared.inputs import (
    apply_inputs,
)

ROTATION_DAYS = 365
DELETION_DAYS = 30
"""The longest waiting period that AWS allows, since messages are lost with their key."""


@dataclass(frozen=True)
class AwsKeysArgs:
    """Arguments of the keys.

    Attributes:
        account: account of the keys, whose IAM policies control access to them.
        region: the region whose CloudWatch Logs may encrypt with the cluster's key.
        workload: begins the keys' descriptions.
    """

    partition: pulumi.Input[str]
    account: pulumi.Input[str]
    region: pulumi.Input[str]
    protect: bool
    tags: Mapping[str, pulumi.Input[str]]
    workload: str


class _Place(NamedTuple):
    partition: str
    account: str
    region: str


class AwsKeys(pulumi.ComponentResource):
    """Two keys, rotated every year.

    Attributes:
        cluster: encrypts Kubernetes secrets and logs.
        volumes: encrypts nodes' disks and volumes.
    """

    cluster: kms.Key
    volumes: kms.Key

    def __init__(
        self, name: str, args: AwsKeysArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:AwsKeys", name, None, opts)
        self.cluster = self._create_key(f"{name}-cluster", args, cluster_key_policy)
        self.volumes = self._create_key(f"{name}-volumes", args, volumes_key_policy)
        self.register_outputs({"cluster": self.cluster.arn, "volumes": self.volumes.arn})

    def _create_key(
        self, name: str, args: AwsKeysArgs, policy: Callable[[_Place], Mapping[str, Any]]
    ) -> kms.Key:
        place = args.partition, args.account, args.region
        return kms.Key(
            name,
            description=f"{args.workload}, {name}",
            enable_key_rotation=True,
            rotation_period_in_days=ROTATION_DAYS,
            deletion_window_in_days=DELETION_DAYS,
            policy=apply_inputs(lambda *known: json.dumps(policy(_Place(*known))), *place),
            tags=dict(args.tags),
            opts=pulumi.ResourceOptions(
                parent=self, protect=args.protect or None, retain_on_delete=args.protect or None
            ),
        )


def _build_account_statement(place: _Place) -> dict[str, Any]:
    """Lets IAM policies of the account control access to the key. Without this nobody could manage it."""
    return {
        "Sid": "AccountDecides",
        "Effect": "Allow",
        "Principal": {"AWS": f"arn:{place.partition}:iam::{place.account}:root"},
        "Action": "kms:*",
        "Resource": "*",
    }


def cluster_key_policy(place: _Place) -> dict[str, Any]:
    """Returns a key policy for the account, and for CloudWatch Logs in this account and region."""
    return {
        "Version": "2012-10-17",
        "Statement": [
            _build_account_statement(place),
            {
                "Sid": "LogsOfThisRegion",
                "Effect": "Allow",
                "Principal": {"Service": f"logs.{place.region}.amazonaws.com"},
                "Action": [
                    "kms:Encrypt",
                    "kms:Decrypt",
                    "kms:ReEncrypt*",
                    "kms:GenerateDataKey*",
                    "kms:Describe*",
                ],
                "Resource": "*",
                "Condition": {
                    "ArnLike": {
                        "kms:EncryptionContext:aws:logs:arn": (
                            f"arn:{place.partition}:logs:{place.region}:{place.account}:log-group:*"
                        )
                    }
                },
            },
        ],
    }


def volumes_key_policy(place: _Place) -> dict[str, Any]:
    """Returns a key policy for the account, and for Auto Scaling, which starts nodes with encrypted disks."""
    autoscaling = (
        f"arn:{place.partition}:iam::{place.account}:role/aws-service-role/"
        "autoscaling.amazonaws.com/AWSServiceRoleForAutoScaling"
    )
    return {
        "Version": "2012-10-17",
        "Statement": [
            _build_account_statement(place),
            {
                "Sid": "NodesDisks",
                "Effect": "Allow",
                "Principal": {"AWS": autoscaling},
                "Action": [
                    "kms:Encrypt",
                    "kms:Decrypt",
                    "kms:ReEncrypt*",
                    "kms:GenerateDataKey*",
                    "kms:DescribeKey",
                ],
                "Resource": "*",
            },
            {
                "Sid": "NodesDisksGrants",
                "Effect": "Allow",
                "Principal": {"AWS": autoscaling},
                "Action": "kms:CreateGrant",
                "Resource": "*",
                "Condition": {"Bool": {"kms:GrantIsForAWSResource": "true"}},
            },
        ],
    }
