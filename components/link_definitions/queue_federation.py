"""RabbitMQ definitions of queue federation.

Keys: RabbitMQ "Federated Queues", "Federation Reference", `rabbit_federation_queue_link.erl` (4.3). The
upstream and the queues' policies are in the downstream region. The link consumes the upstream's queue with
priority -1, and only while the downstream's queue is empty and has consumers. It creates nothing in the
upstream region.
"""

from __future__ import annotations

from collections.abc import Sequence

from warren.components.link_definitions.contract import (
    DefinitionAdditions,
    LinkContext,
    LinkPermission,
    choose_component,
)
from warren.components.settings.models.links import QueueFederationLink
from warren.components.settings.models.links.transports import UPSTREAM
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.values import duration_seconds
from warren.components.shared.link_monitoring import LinkMonitoring, LinkStateProbe
from warren.components.topology.definitions import QueuePolicy


def build_additions(
    region: str, links: Sequence[QueueFederationLink], stack: LinkContext
) -> DefinitionAdditions:
    """Returns what the links add to the definitions of `region`."""
    incoming = [link for link in links if link.to == region]
    sources = _sources_by_queue(incoming, stack.topology)
    return DefinitionAdditions(
        permissions=[
            # It declares the queue passively, which needs no permission, and consumes it.
            LinkPermission(
                user=stack.link_user(link),
                vhost=link.vhost,
                selected={link.queues: _federated_queues(link, stack.topology)},
            )
            for link in links
            if link.from_ == region
        ],
        parameters=[
            *(
                {
                    "vhost": link.vhost,
                    "component": choose_component(link, "federation-upstream"),
                    "name": upstream_name(link.from_),
                    "value": {
                        "uri": stack.upstream_uri(link, link.heartbeat),
                        "prefetch-count": link.prefetch,
                        # The server's default is 5, the documentation says 1, and 0 causes a reconnect
                        # storm.
                        "reconnect-delay": duration_seconds(link.reconnect_delay),
                        "ack-mode": link.ack_mode,
                        "trust-user-id": False,
                        # What the upstream's operator sees among the queue's consumers.
                        "consumer-tag": f"warren.{link.to}",
                    },
                }
                for link in incoming
            ),
            *(
                {
                    "vhost": vhost,
                    "component": "federation-upstream-set",
                    "name": _upstream_set_name(names),
                    "value": [{"upstream": upstream_name(name)} for name in names],
                }
                for vhost, names in sorted(
                    {(vhost, names) for (vhost, _), names in sources.items()}
                )
            ),
        ],
        queue_policies=[
            QueuePolicy(vhost, queue, {"federation-upstream-set": _upstream_set_name(names)})
            for (vhost, queue), names in sorted(sources.items())
        ],
    )


def describe_monitoring(link: QueueFederationLink, stack: LinkContext) -> LinkMonitoring:
    """Returns the monitoring data: the state of each queue's link in the downstream region. There is no
    backlog, since messages in the upstream's queue do not wait for the link.
    """
    return LinkMonitoring(
        things="queues",
        only_while_open=link.primary_end == "to",
        states=tuple(
            LinkStateProbe(
                region=link.to,
                path=UPSTREAM.status_path,
                match={"upstream": upstream_name(link.from_), "vhost": link.vhost, "queue": name},
                field="status",
                good="running",
                thing=f"queue {name}",
            )
            for name in _federated_queues(link, stack.topology)
        ),
    )


def upstream_name(region: str) -> str:
    """Returns the upstream's name. Its dot keeps it apart from the upstream of exchange federation, which
    has other settings.
    """
    return f"{region}.queues"


def _federated_queues(link: QueueFederationLink, topology: Topology) -> Sequence[str]:
    return link.drained_queues(topology.vhosts[link.vhost])


def _upstream_set_name(sources: Sequence[str]) -> str:
    return "+".join(upstream_name(name) for name in sources)


def _sources_by_queue(
    incoming: Sequence[QueueFederationLink], topology: Topology
) -> dict[tuple[str, str], tuple[str, ...]]:
    sources: dict[tuple[str, str], tuple[str, ...]] = {}
    for link in sorted(incoming, key=lambda item: item.from_):
        for queue in _federated_queues(link, topology):
            key = (link.vhost, queue)
            sources[key] = (*sources.get(key, ()), link.from_)
    return sources
