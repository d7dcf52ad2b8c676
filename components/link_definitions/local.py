"""The queues in which messages wait for a shovel or an upstream within one cluster."""

from __future__ import annotations

import re
from collections.abc import Iterator

from warren.components.link_definitions.contract import DefinitionAdditions, LinkContext
from warren.components.link_definitions.objects import build_backlog_limits, define_queue_policy
from warren.components.link_definitions.outbound_queues import (
    define_outbound_bindings,
    define_outbound_policy,
    define_outbound_queue,
    define_queue_binding,
)
from warren.components.settings.models.topology.parameters import VhostShovel, VhostUpstream
from warren.components.settings.models.topology.topology import (
    list_local_backlogs,
    topology_in_region,
)
from warren.components.settings.models.topology.vhost import Vhost, exchange_type
from warren.components.settings.rabbitmq.arguments import APPLY_TO_EXCHANGES
from warren.components.settings.rabbitmq.names import build_name_pattern, build_names_pattern
from warren.components.settings.rules.outside_links import has_upstream, list_federated_exchanges
from warren.components.shared.json_types import Definition
from warren.components.topology.definitions import BACKLOG_PRIORITY

_MAX_EXCLUDED_BYTES = 10_000
"""Keeps a pattern below the size that Erlang compiles."""


def build_additions(region: str, stack: LinkContext) -> list[DefinitionAdditions]:
    """Returns the outbound queue of each copied exchange, and the limits of each upstream's queues."""
    return [
        _define_outbound_objects(region, vhost, name, item, stack)
        if isinstance(item, VhostShovel)
        else DefinitionAdditions(
            policies=[*_define_upstream_policies(region, vhost, name, item, stack)]
        )
        for vhost, name, item in list_local_backlogs(stack.topology, region)
    ]


def list_replicated_backlogs(region: str, stack: LinkContext) -> Iterator[tuple[str, str]]:
    """Yields the vhost and the pattern of each outbound queue whose shovel follows the primary."""
    for vhost, name, item in list_local_backlogs(stack.topology, region):
        if isinstance(item, VhostShovel) and item.follows_primary:
            queue = item.name_outbound_queue(vhost, name) or ""
            yield item.source.vhost or vhost, build_names_pattern([queue])


def _define_outbound_objects(
    region: str, vhost: str, name: str, shovel: VhostShovel, stack: LinkContext
) -> DefinitionAdditions:
    queue = shovel.name_outbound_queue(vhost, name) or ""
    source, exchange = shovel.source.vhost or vhost, shovel.source.exchange or ""
    declared = topology_in_region(stack.topology, region).vhosts[source]
    key = shovel.source.routing_key
    if key is None and exchange_type(declared, exchange) == "direct":
        bindings = define_outbound_bindings(source, exchange, queue, declared)
    else:
        bindings = [define_queue_binding(source, exchange, queue, "#" if key is None else key, {})]
    return DefinitionAdditions(
        queues=[define_outbound_queue(source, queue)],
        bindings=bindings,
        policies=[define_outbound_policy(source, queue, shovel, stack.max_backlog_bytes[region])],
    )


def _define_upstream_policies(
    region: str, vhost: str, name: str, upstream: VhostUpstream, stack: LinkContext
) -> Iterator[Definition]:
    """Without such a policy, the topology Job takes the queues for those of a removed link.

    A deployed upstream keeps its queue type, and RabbitMQ skips a policy with a key of another type. So each
    type has a policy. The upstream's `message_ttl` is an argument of its queues.
    """
    declared = topology_in_region(stack.topology, region).vhosts[vhost]
    if not any(
        policy.apply_to in APPLY_TO_EXCHANGES and has_upstream(policy.definition, name)
        for policy in declared.policies.values()
    ):
        return
    source = upstream.vhost or vhost
    # As `upstream_queue_name` in `rabbit_federation_exchange_link.erl` has it.
    downstream = stack.cluster_names[region] + ("" if source == vhost else f":{vhost}")
    exchange = ".+" if upstream.exchange is None else re.escape(upstream.exchange)
    pattern = (
        f"federation: {exchange} -> {re.escape(downstream)}:{_match_federated(declared, name)}"
    )
    limits = build_backlog_limits(upstream, stack.max_backlog_bytes[region])
    limits.pop("message-ttl", None)
    for kind, keys in (("quorum", {"delivery-limit": -1}), ("classic", {})):
        policy = define_queue_policy(
            source,
            f"warren.backlog.{kind}:{vhost}:{name}",
            pattern,
            limits | keys,
            BACKLOG_PRIORITY,
        )
        yield {**policy, "apply-to": f"{kind}_queues"}


def _match_federated(vhost: Vhost, upstream: str) -> str:
    """Returns a pattern of the exchanges that may be federated, which applications can declare too."""
    others = sorted(vhost.exchanges.keys() - set(list_federated_exchanges(vhost, upstream)))
    excluded = build_name_pattern(others)
    return (
        f"(?!({excluded})$).+" if others and len(excluded.encode()) < _MAX_EXCLUDED_BYTES else ".+"
    )
