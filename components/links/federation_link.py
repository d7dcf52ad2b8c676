"""`FederationLink`: exchange federation between two clusters of a program."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, ClassVar, Unpack

import pulumi

from warren.components.link import Link
from warren.components.links import federation
from warren.components.rabbitmq_cluster import RabbitMQCluster
from warren.components.settings.models.arguments import FederationLinkArguments
from warren.components.settings.validation.model import Model
from warren.components.virtual_host import VirtualHost

if TYPE_CHECKING:
    from warren.components.types import FederationLinkKeywords


class FederationLink(Link):
    """Exchange federation: the target gets a copy of each message that it has a binding for.

        FederationLink("orders", source=east, target=west, vhost=shop, exchanges="^orders$")

    Attributes:
        user: the user that the link logs in as in the source.

    Raises:
        ArgumentError: the arguments are wrong, or the vhost's links would loop; nothing is registered.
    """

    ARGUMENTS: ClassVar[type[Model]] = FederationLinkArguments

    def __init__(
        self,
        name: str,
        *,
        source: RabbitMQCluster,
        target: RabbitMQCluster,
        vhost: VirtualHost,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[FederationLinkKeywords],
    ) -> None:
        """Creates the link, and waits until it is running.

        Args:
            source: the cluster in which messages are published. Its `allowed_sources` must let the target in.
            target: the cluster that runs the link. It needs the source's `authority`.
            vhost: a vhost of both clusters.
        """
        self._create(name, (source, target, vhost), arguments, opts)

    def _describe_kind(self, name: str) -> dict[str, Any]:
        del name
        return {"kind": "federation"}

    def _identify(self, name: str) -> list[str]:
        del name
        return [self._link.vhost, self._link.pair]

    def _describe_upstream_queues(self) -> dict[str, Any]:
        cluster = re.escape(self._stack.cluster_names[self._link.to])
        pattern = f"^{federation.upstream_queue_name('.+', cluster)}$"
        return {"fetched": {"vhost": self._link.vhost, "pattern": pattern}}

    def _select_shared(self, document: Mapping[str, Any]) -> Mapping[str, Any]:
        return federation.select_shared_objects(document)
