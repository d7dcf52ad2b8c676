"""A kind of link that nobody has: pigeons fly what an outbound queue holds. Somebody else's module, as far
as the program knows."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Literal

from warren.components.link_definitions.contract import (
    DefinitionAdditions,
    LinkContext,
    LinkPermission,
)
from warren.components.settings.models.links import LinkBase, LinkKind
from warren.components.shared.link_monitoring import BacklogQueue, LinkMonitoring, LinkStateProbe
from warren.components.topology.definitions import QueuePolicy


class PigeonLink(LinkBase):
    kind: Literal["pigeon"] = "pigeon"  # pyright: ignore[reportIncompatibleVariableOverride]
    queue: str


KIND = LinkKind("pigeon", PigeonLink, __name__)


def build_additions(
    region: str, links: Sequence[PigeonLink], estate: LinkContext
) -> DefinitionAdditions:
    outgoing = [link for link in links if link.from_ == region]
    incoming = [link for link in links if link.to == region]
    return DefinitionAdditions(
        permissions=[
            LinkPermission(estate.link_user(link), link.vhost, read=["outbound: pigeon"])
            for link in outgoing
        ],
        queues=[
            {
                "vhost": link.vhost,
                "name": "outbound: pigeon",
                "durable": True,
                "auto_delete": False,
                "arguments": {"x-queue-type": "quorum"},
            }
            for link in outgoing
        ],
        parameters=[
            {
                "vhost": link.vhost,
                "component": "shovel",
                "name": f"pigeon of {link.from_}",
                "value": {"src-uri": estate.upstream_uri(link, 10)},
            }
            for link in incoming
        ],
        queue_policies=[
            QueuePolicy(link.vhost, link.queue, {"delivery-limit": 7}) for link in incoming
        ],
    )


def describe_monitoring(link: PigeonLink, estate: LinkContext) -> LinkMonitoring:
    del estate
    return LinkMonitoring(
        things="pigeons",
        backlog=(BacklogQueue(link.from_, link.vhost, "outbound: pigeon"),),
        states=(
            LinkStateProbe(
                region=link.to,
                path="/api/shovels",
                match={"name": f"pigeon of {link.from_}"},
                field="state",
                good="flying",
                thing="the pigeon",
            ),
        ),
    )
