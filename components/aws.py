"""The components on AWS: `from warren.components import aws`. They need `warren[aws]`."""

# ruff: noqa: E402 - the cloud's SDK is imported only after the check whose error says what to install
from __future__ import annotations

from collections.abc import Sequence
from typing import ClassVar, Unpack

import pulumi

from warren.components.clouds.contract import import_cloud_module

import_cloud_module("aws")

from pulumi_aws import get_caller_identity_output

from warren.components.clouds.aws.cluster import Cluster
from warren.components.clouds.aws.provider import PACKAGE
from warren.components.clouds.aws.storage_class import StorageClass
from warren.components.dns.base import DnsBase
from warren.components.failover.failover import Failover
from warren.components.rabbitmq_cluster import RabbitMQCluster
from warren.components.settings.models.arguments import derive_dns_arguments
from warren.components.settings.models.clouds.aws import AwsNaming
from warren.components.settings.validation.model import Model
from warren.components.types import AwsDnsKeywords

__all__ = ["Cluster", "Dns", "StorageClass"]


class Dns(DnsBase):
    """A zone on Route 53 with a record for each cluster. The global name points to the first healthy one.

    Example:
        names = aws.Dns("names", clusters=[east, west], zone_id="Z0123456789ABC")

    Raises:
        ArgumentError: the arguments are wrong; nothing is registered.
    """

    _ARGUMENTS: ClassVar[type[Model]] = derive_dns_arguments(AwsNaming)
    _CLOUD: ClassVar[str] = "aws"
    _PACKAGE: ClassVar[str] = PACKAGE

    def __init__(
        self,
        name: str,
        *,
        clusters: Sequence[RabbitMQCluster] = (),
        failover: Failover | None = None,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[AwsDnsKeywords],
    ) -> None:
        """Creates the records and the health checks.

        Args:
            clusters: clusters with the same `domain`, the preferred one first.
            failover: lets the global name follow the primary. Its members get their records without being in
                `clusters`.
        """
        self._create(name, clusters, failover, arguments, opts, account=_look_up_account)


def _look_up_account(opts: pulumi.InvokeOutputOptions) -> pulumi.Output[str]:
    return get_caller_identity_output(opts=opts).account_id
