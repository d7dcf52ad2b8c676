"""The components on Azure: `from warren.components import azure`. They need `warren[azure]`."""

# ruff: noqa: E402 - the cloud's SDK is imported only after the check whose error says what to install
from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import ClassVar, Unpack

import pulumi

from warren.components.clouds.contract import import_cloud_module

import_cloud_module("azure")

from pulumi_azure_native import authorization

from warren.components.clouds.azure.cluster import Cluster
from warren.components.clouds.azure.provider import PACKAGE
from warren.components.clouds.azure.storage_class import StorageClass
from warren.components.dns.base import DnsBase
from warren.components.failover.failover import Failover
from warren.components.rabbitmq_cluster import RabbitMQCluster
from warren.components.settings.models.arguments import derive_dns_arguments
from warren.components.settings.models.clouds.azure import AzureNaming
from warren.components.settings.validation.model import Model
from warren.components.types import AzureDnsKeywords

__all__ = ["Cluster", "Dns", "StorageClass"]


class Dns(DnsBase):
    """A zone on Azure DNS with a record for each cluster. The global name points to the first healthy one.

    Example:
        names = azure.Dns("names", clusters=[east, west], checker_ranges=["192.0.2.0/24"])

    Raises:
        ArgumentError: the arguments are wrong; nothing is registered.
    """

    _ARGUMENTS: ClassVar[type[Model]] = derive_dns_arguments(AzureNaming)
    _CLOUD: ClassVar[str] = "azure"
    _PACKAGE: ClassVar[str] = PACKAGE

    def __init__(
        self,
        name: str,
        *,
        clusters: Sequence[RabbitMQCluster] = (),
        failover: Failover | None = None,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[AzureDnsKeywords],
    ) -> None:
        """Creates the records and the health checks.

        Args:
            clusters: clusters with the same `domain`, the preferred one first.
            failover: lets the global name follow the primary. Its members get their records without being in
                `clusters`.
        """
        self._create(
            name,
            clusters,
            failover,
            arguments,
            opts,
            subscription=partial(_look_up_client, "subscription_id"),
            tenant=partial(_look_up_client, "tenant_id"),
        )


def _look_up_client(key: str, opts: pulumi.InvokeOutputOptions) -> pulumi.Output[str]:
    client = authorization.get_client_config_output(opts=opts)
    return client.apply(lambda known: (getattr(known, key) or "").lower())
