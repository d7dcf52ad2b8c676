"""DNS for private networks: `from warren.components import coredns`."""

from __future__ import annotations

from collections.abc import Sequence
from typing import ClassVar, Unpack

import pulumi

from warren.components.dns.base import DnsBase
from warren.components.failover.failover import Failover
from warren.components.rabbitmq_cluster import RabbitMQCluster
from warren.components.settings.models.arguments import derive_dns_arguments
from warren.components.settings.models.clouds.coredns import CorednsNaming
from warren.components.settings.validation.model import Model
from warren.components.types import CorednsDnsKeywords

__all__ = ["Dns"]


class Dns(DnsBase):
    """Name servers beside each cluster, with a record for each. The global name points to the first.

        names = coredns.Dns("names", clusters=[east, west])

    Raises:
        ArgumentError: the arguments are wrong; nothing is registered.
    """

    _ARGUMENTS: ClassVar[type[Model]] = derive_dns_arguments(CorednsNaming)
    _CLOUD: ClassVar[str] = "coredns"

    name_servers: pulumi.Output[Sequence[str]]
    """The servers' addresses, to forward the domain to."""

    def __init__(
        self,
        name: str,
        *,
        clusters: Sequence[RabbitMQCluster] = (),
        failover: Failover | None = None,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[CorednsDnsKeywords],
    ) -> None:
        """Creates the name servers.

        Args:
            clusters: clusters with the same `domain`, the preferred one first.
            failover: lets the global name follow the primary. Its members get their records without being in
                `clusters`.
        """
        self._create(name, clusters, failover, arguments, opts)
