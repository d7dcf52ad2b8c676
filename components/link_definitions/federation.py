"""RabbitMQ definitions of exchange federation.

The upstream and the policy live in the downstream region; the upstream region gets a user with permissions,
and a limit for waiting messages.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence

from warren.components.link_definitions import heartbeats
from warren.components.link_definitions.contract import (
    DefinitionAdditions,
    LinkContext,
    LinkPermission,
)
from warren.components.link_definitions.objects import (
    FEDERATION_POLICY_PREFIX,
    build_backlog_limits,
    define_federation_policy,
    define_queue_policy,
)
from warren.components.link_definitions.parameters import (
    build_upstream_probe,
    define_upstream,
    define_upstream_set,
)
from warren.components.settings.models.links import FederationLink
from warren.components.settings.models.topology.topology import Topology, topology_in_region
from warren.components.settings.rabbitmq.names import (
    LINK_NAMES_BYTES,
    build_bounded_name_pattern,
    build_name_pattern,
)
from warren.components.shared.json_types import Definition
from warren.components.shared.link_monitoring import (
    BacklogQueue,
    HeartbeatRoute,
    LinkMonitoring,
    RequiredBinding,
)
from warren.components.topology.definitions import BACKLOG_PRIORITY

_QUEUE_PREFIX = "federation: "
_QUEUE_ARROW = " -> "


def build_additions(
    region: str, links: Sequence[FederationLink], stack: LinkContext
) -> DefinitionAdditions:
    """Returns what the links add to the definitions of `region`."""
    outgoing = [link for link in links if link.from_ == region]
    incoming = [link for link in links if link.to == region]
    beating = [link for link in (*outgoing, *incoming) if _has_heartbeats(link)]
    sources = {
        vhost: sorted({link.from_ for link in beating if (link.to, link.vhost) == (region, vhost)})
        for vhost in sorted({link.vhost for link in beating if link.to == region})
    }
    return DefinitionAdditions(
        permissions=[_build_permission(link, stack) for link in outgoing],
        exchanges=heartbeats.define_exchanges(sorted({link.vhost for link in beating})),
        queues=heartbeats.define_queues(list(sources)),
        bindings=heartbeats.define_bindings(list(sources)),
        parameters=[
            *(
                define_upstream(
                    link.vhost, link.from_, stack.upstream_uri(link, link.heartbeat), link
                )
                for link in incoming
            ),
            *_define_upstream_sets(incoming, stack),
            *heartbeats.define_upstream_sets(sources),
        ],
        policies=[
            *(
                define_federation_policy(
                    vhost, exchange, _upstream_set_name(exchange, sources, stack)
                )
                for (vhost, exchange), sources in sorted(
                    _sources_by_exchange(incoming, stack.topology).items()
                )
            ),
            *heartbeats.define_policies(list(sources)),
            *(_define_backlog_policy(link, stack) for link in outgoing),
            *(
                heartbeats.define_backlog_policy(
                    link.vhost, link.to, _link_queue_name(heartbeats.EXCHANGE, link, stack)
                )
                for link in outgoing
                if _has_heartbeats(link)
            ),
        ],
    )


def describe_monitoring(link: FederationLink, stack: LinkContext) -> LinkMonitoring:
    """Returns the monitoring data: the upstream's queues and their bindings, and the state of each
    exchange's link in the downstream region, including that of heartbeats.
    """
    federated = _federated_exchanges(link, stack.topology)
    # Without bindings in the downstream region, the exchange's upstream queue has none either.
    downstream = topology_in_region(stack.topology, link.to).vhosts[link.vhost]
    bound_exchanges = {binding.exchange for binding in downstream.bindings} | {heartbeats.EXCHANGE}
    watched = [*federated, heartbeats.EXCHANGE] if _has_heartbeats(link) else federated
    return LinkMonitoring(
        things="exchanges",
        only_while_open=link.primary_end == "to",
        backlog=tuple(
            BacklogQueue(link.from_, link.vhost, _link_queue_name(exchange, link, stack))
            for exchange in federated
        ),
        states=tuple(
            build_upstream_probe(link.to, link.vhost, link.from_, "exchange", exchange)
            for exchange in watched
        ),
        feeds=tuple(
            RequiredBinding(
                link.from_,
                link.vhost,
                exchange,
                _link_queue_name(exchange, link, stack),
                f"exchange {exchange}",
            )
            for exchange in watched
            if exchange in bound_exchanges
        ),
        beats=(
            HeartbeatRoute(
                source=link.from_,
                vhost=link.vhost,
                exchange=heartbeats.EXCHANGE,
                routing_key="",
                target=link.to,
                queue=heartbeats.QUEUE,
            ),
        )
        if _has_heartbeats(link)
        else (),
    )


def _has_heartbeats(link: FederationLink) -> bool:
    """A closed region runs no link to the primary, so such a link's lag is the age of its backlog."""
    return link.primary_end != "to"


def _link_queue_name(exchange: str, link: FederationLink, stack: LinkContext) -> str:
    return upstream_queue_name(exchange, stack.cluster_names[link.to])


def upstream_queue_name(exchange: str, downstream_cluster: str) -> str:
    """Returns the name of the link's queue in the upstream region.

    RabbitMQ appends vhost and exchange when they differ from the upstream's; ours never do
    (`rabbit_federation_exchange_link.erl`, upstream_queue_name).
    """
    return f"{_QUEUE_PREFIX}{exchange}{_QUEUE_ARROW}{downstream_cluster}"


def _federated_exchanges(link: FederationLink, topology: Topology) -> Sequence[str]:
    return link.readable_exchanges(topology.vhosts[link.vhost])


def _queue_name_pattern(
    exchanges: Sequence[str], targets: Sequence[str], stack: LinkContext
) -> str:
    """Returns the pattern of the exchanges' upstream queues for these regions, without anchors."""
    cluster = "|".join(re.escape(stack.cluster_names[region]) for region in targets)
    cluster = cluster if len(targets) == 1 else f"({cluster})"
    names = build_bounded_name_pattern(exchanges, LINK_NAMES_BYTES)
    return f"{_QUEUE_PREFIX}({names}){_QUEUE_ARROW}{cluster}"


def _build_permission(link: FederationLink, stack: LinkContext) -> LinkPermission:
    """Lets the link's user declare its own queues and exchanges, and read the linked exchanges.

    RabbitMQ's permissions apply to queues and exchanges alike, so the permission to bind to an exchange also
    allows to consume and purge a queue with its name. So `find_exposed_queues` refuses such a queue. (An
    exchange of our own between the two, bound to the application's, would need no such rule. But nothing
    binds a direct exchange to another without naming its keys, and what passes one more exchange is carried
    once more by every link back.)

    Its own objects contain the downstream cluster's name, so that a region's link can't access those of
    another region; but a primary takes over those of earlier primaries. The internal exchange has the queue's
    name with the suffix A or B (`rabbit_federation_exchange_link.erl`, upstream_exchange_name), and the
    spare exchange with C (`warren_agent_spare_exchanges.erl`).
    """
    clusters = build_name_pattern(stack.cluster_names[region] for region in link.targets)
    own = f"{upstream_queue_name('.+', f'({clusters})')}( [ABC])?"
    return LinkPermission(
        user=stack.link_user(link),
        vhost=link.vhost,
        configure=[own],
        write=[own],
        read=[own, re.escape(heartbeats.EXCHANGE)],
        selected={link.exchanges: _federated_exchanges(link, stack.topology)},
    )


def _define_backlog_policy(link: FederationLink, stack: LinkContext) -> Definition:
    """Limits the messages that wait for an unreachable region, whatever its link declares."""
    limits = build_backlog_limits(link, stack.choose_backlog_bytes(link))
    # A disconnected link returns all its unacknowledged messages, and a quorum queue's default limit is 20.
    limits["delivery-limit"] = -1
    pattern = _queue_name_pattern(_federated_exchanges(link, stack.topology), [link.to], stack)
    return define_queue_policy(
        link.vhost, f"warren.backlog.{link.to}", pattern, limits, BACKLOG_PRIORITY
    )


def _sources_by_exchange(
    incoming: Sequence[FederationLink], topology: Topology
) -> dict[tuple[str, str], tuple[str, ...]]:
    sources: dict[tuple[str, str], tuple[str, ...]] = {}
    for link in sorted(incoming, key=lambda item: item.from_):
        for exchange in _federated_exchanges(link, topology):
            key = (link.vhost, exchange)
            sources[key] = (*sources.get(key, ()), link.from_)
    return sources


def _upstream_set_name(exchange: str, sources: Sequence[str], stack: LinkContext) -> str:
    """A link that is applied alone knows no other source. Its set is the exchange's, which others join."""
    return f"{FEDERATION_POLICY_PREFIX}{exchange}" if stack.owner else "+".join(sources)


def _define_upstream_sets(
    incoming: Sequence[FederationLink], stack: LinkContext
) -> list[Definition]:
    wanted = {
        (vhost, sources, _upstream_set_name(exchange, sources, stack))
        for (vhost, exchange), sources in _sources_by_exchange(incoming, stack.topology).items()
    }
    return [define_upstream_set(vhost, name, sources) for vhost, sources, name in sorted(wanted)]


def select_shared_objects(
    document: Mapping[str, Sequence[Definition]],
) -> dict[str, list[Definition]]:
    """Returns the objects of a link's definitions that other links of the cluster may declare too: those of
    heartbeats, and each exchange's policy and upstream set.
    """

    def is_shared(section: str, item: Definition) -> bool:
        if section == "policies":
            return item["name"] == heartbeats.QUEUE or item["name"].startswith(
                FEDERATION_POLICY_PREFIX
            )
        if section == "parameters":
            return item["component"] == "federation-upstream-set"
        return section in ("exchanges", "queues", "bindings")

    shared = {
        key: [item for item in items if is_shared(key, item)] for key, items in document.items()
    }
    return {key: items for key, items in shared.items() if items}
