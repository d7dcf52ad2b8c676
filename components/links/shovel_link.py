"""`ShovelLink`: a shovel between two clusters of a program."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, ClassVar, Unpack

import pulumi

from warren.components.link import Link
from warren.components.rabbitmq_cluster import RabbitMQCluster
from warren.components.settings.models.arguments import ShovelLinkArguments
from warren.components.settings.validation.model import Loc, Model
from warren.components.virtual_host import VirtualHost

if TYPE_CHECKING:
    from warren.components.types import ShovelLinkKeywords


class ShovelLink(Link):
    """A shovel: moves or copies the messages of one queue, stream or exchange to the target.

        ShovelLink(
            "billing", source=west, target=east, vhost=shop,
            mode="copy", source_exchange="billing", destination_queue="invoices",
        )

    Attributes:
        user: the user that the link logs in as in the source.

    Raises:
        ArgumentError: the arguments are wrong, or the vhost's links would loop; nothing is registered.
    """

    ARGUMENTS: ClassVar[type[Model]] = ShovelLinkArguments

    def __init__(
        self,
        name: str,
        *,
        source: RabbitMQCluster,
        target: RabbitMQCluster,
        vhost: VirtualHost,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[ShovelLinkKeywords],
    ) -> None:
        """Creates the shovel, and waits until it is running.

        Args:
            name: also the shovel's name in RabbitMQ.
            source: the cluster that messages come from. Its `allowed_sources` must let the target in.
            target: the cluster that runs the shovel. It needs the source's `authority`.
            vhost: a vhost of both clusters.
        """
        self._create(name, (source, target, vhost), arguments, opts)

    def _place(self, root: Loc) -> dict[str, Loc]:
        return {
            key: (*root, *key.split("_", 1))
            if key.startswith(("source_", "destination_"))
            else place
            for key, place in super()._place(root).items()
        }

    def _describe_kind(self, name: str) -> dict[str, Any]:
        return {"kind": "shovel", "name": name, "source": {}, "destination": {}}

    def _identify(self, name: str) -> list[str]:
        return [self._link.vhost, self._link.pair, name]
