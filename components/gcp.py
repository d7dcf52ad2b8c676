"""The components on Google Cloud: `from warren.components import gcp`. They need `warren[gcp]`."""

# ruff: noqa: E402 - the cloud's SDK is imported only after the check whose error says what to install
from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import ClassVar, Unpack, cast

import pulumi

from warren.components.clouds.contract import import_cloud_module

import_cloud_module("gcp")

from pulumi_gcp import organizations

from warren.components.clouds.gcp.cluster import Cluster
from warren.components.clouds.gcp.provider import PACKAGE
from warren.components.clouds.gcp.storage_class import StorageClass
from warren.components.dns.base import DnsBase
from warren.components.failover.failover import Failover
from warren.components.rabbitmq_cluster import RabbitMQCluster
from warren.components.settings.models.arguments import derive_dns_arguments
from warren.components.settings.models.clouds.gcp import GcpNaming
from warren.components.settings.validation.model import Model
from warren.components.types import GcpDnsKeywords

__all__ = ["Cluster", "Dns", "StorageClass"]


class Dns(DnsBase):
    """A zone on Cloud DNS with a record for each cluster. The global name points to the first healthy one.

    Example:
        names = gcp.Dns("names", clusters=[east, west])

    Raises:
        ArgumentError: the arguments are wrong; nothing is registered.
    """

    _ARGUMENTS: ClassVar[type[Model]] = derive_dns_arguments(GcpNaming)
    _CLOUD: ClassVar[str] = "gcp"
    _PACKAGE: ClassVar[str] = PACKAGE

    def __init__(
        self,
        name: str,
        *,
        clusters: Sequence[RabbitMQCluster] = (),
        failover: Failover | None = None,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[GcpDnsKeywords],
    ) -> None:
        """Creates the records and the health checks.

        Args:
            clusters: clusters with the same `domain`, the preferred one first.
            failover: lets the global name follow the primary. Its members get their records without being in
                `clusters`.
        """
        # Cloud DNS has no shorter interval for external addresses.
        check = cast("object", arguments.get("health_check") or {})
        check = {"interval": 30, **check} if isinstance(check, Mapping) else check
        self._create(
            name,
            clusters,
            failover,
            {**arguments, "health_check": check},
            opts,
            project=_look_up_project,
        )


def _look_up_project(opts: pulumi.InvokeOutputOptions) -> pulumi.Output[str | None]:
    return organizations.get_project_output(opts=opts).project_id
