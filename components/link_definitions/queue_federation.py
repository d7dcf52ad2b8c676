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
)
from warren.components.link_definitions.parameters import (
    build_upstream_probe,
    define_upstream,
    define_upstream_set,
)
from warren.components.settings.models.links import QueueFederationLink
from warren.components.settings.models.topology.topology import Topology
from warren.components.shared.json_types import Definition
from warren.components.shared.link_monitoring import LinkMonitoring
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
            *(_define_link_upstream(link, stack) for link in incoming),
            *(
                define_upstream_set(vhost, _upstream_set_name(names), [*map(upstream_name, names)])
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
            build_upstream_probe(link.to, link.vhost, upstream_name(link.from_), "queue", name)
            for name in _federated_queues(link, stack.topology)
        ),
    )


def upstream_name(region: str) -> str:
    """Returns the upstream's name. Its dot keeps it apart from the upstream of exchange federation, which
    has other settings.
    """
    return f"{region}.queues"


def _define_link_upstream(link: QueueFederationLink, stack: LinkContext) -> Definition:
    uri = stack.upstream_uri(link, link.heartbeat)
    # What the upstream's operator sees among the queue's consumers.
    tag = {"consumer-tag": f"warren.{link.to}"}
    return define_upstream(link.vhost, upstream_name(link.from_), uri, link, tag)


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
