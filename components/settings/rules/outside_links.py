"""Applies the rules of links to those with a broker outside.

`guards/outside/rules.py` runs them, since only the state tells a new link from one that is running.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from warren.components.settings.models.links.base import LinkBase
from warren.components.settings.models.links.outside import (
    OutsideFederation,
    OutsideLink,
    OutsideShovel,
)
from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.deployed_policies import (
    effective_policy,
    select_safe_policies,
)
from warren.components.settings.models.topology.exchanges import find_exchange, match_exchanges
from warren.components.settings.models.topology.parameters import (
    UPSTREAM_KEY,
    UPSTREAM_PATTERN_KEY,
    VhostShovel,
    VhostUpstream,
)
from warren.components.settings.models.topology.topology import (
    list_parameters_in_region,
    needs_template,
    topology_in_region,
)
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.patterns import matches_pattern
from warren.components.settings.rabbitmq.policy_selection import EXCHANGE
from warren.components.settings.rules.disk_budget import validate_disk_budget
from warren.components.settings.rules.links import find_auto_delete_ends
from warren.components.settings.rules.routing_loops import list_queue_readers, validate_link_routes
from warren.components.settings.rules.topology import (
    find_patterns_matching_link_queues,
    validate_queue_limits,
)
from warren.components.settings.validation.model import Finding, prefix_findings
from warren.components.shared.argument_names import is_stack_shaped


def list_outside_links(settings: Settings) -> list[OutsideLink]:
    """Returns each region's shovels and upstreams that have one end in an external cluster."""
    links: list[OutsideLink] = []
    for region in sorted(settings.regions) if settings.external else ():
        topology = settings.narrow_to_region(region).topology
        for vhost, name, item in list_parameters_in_region(topology, region, settings.dr.primary):
            if item.is_outside_link:
                links.append(_describe_link(settings, region, (vhost, name), item))
    return links


def _describe_link(
    settings: Settings, region: str, parameter: tuple[str, str], item: VhostShovel | VhostUpstream
) -> OutsideLink:
    vhost, name = parameter
    far = item.far_end if isinstance(item, VhostShovel) else item
    broker = far.external or ""
    place = settings.external[broker].locate_vhost(broker, far.vhost or vhost)
    fields: dict[str, Any] = {
        "from_": place if item.has_external_source else region,
        "to": region if item.has_external_source else place,
        "region": region,
        "broker": broker,
        "parameter": parameter,
        "only_while_open": needs_template(item, can_be_primary=region in settings.dr.candidates),
    }
    if isinstance(item, VhostShovel):
        own = item.destination if item.has_external_source else item.source
        return OutsideShovel.model_construct(shovel=item, vhost=own.vhost or vhost, **fields)
    declared = topology_in_region(settings.topology, region).vhosts[vhost]
    return OutsideFederation.model_construct(
        upstream=item,
        vhost=vhost,
        exchanges=list(list_federated_exchanges(declared, name)),
        queues=[
            key
            for key, queue in declared.queues.items()
            if queue.type != "stream" and has_upstream(effective_policy(declared, key), name)
        ],
        **fields,
    )


def list_federated_exchanges(vhost: Vhost, upstream: str) -> Iterator[str]:
    """Yields the declared exchanges that an upstream feeds. RabbitMQ federates no internal exchange."""
    matched = {
        name
        for policy in vhost.policies.values()
        for name in match_exchanges(vhost, policy.pattern)
    }
    for name in sorted(matched):
        definition = select_safe_policies(vhost, EXCHANGE, name)[0].declared
        exchange = find_exchange(vhost, name)
        if exchange is not None and not exchange.internal and has_upstream(definition, upstream):
            yield name


def has_upstream(definition: Mapping[str, Any], name: str) -> bool:
    """Returns whether a policy's definition federates from this upstream."""
    if UPSTREAM_PATTERN_KEY in definition:
        return matches_pattern(str(definition[UPSTREAM_PATTERN_KEY]), name)
    return definition.get(UPSTREAM_KEY) == name


def validate_outside_links(
    settings: Settings, outside: Sequence[OutsideLink], cluster_names: Mapping[str, str]
) -> Iterator[Finding]:
    """Reports what the rules find once these links join those of the settings.

    Args:
        outside: numbered after the links of the settings.
        cluster_names: RabbitMQ's name of each region.
    """

    def add_links(links: Sequence[LinkBase]) -> Settings:
        return settings.model_copy(update={"links": [*settings.links, *links]})

    for link in outside:
        vhost = link.find_vhost(settings.topology.vhosts)
        path = ("links", link.get_number(0))
        yield from prefix_findings(path, link.validate_in_vhost(vhost))
        yield from prefix_findings(
            path, link.validate_name_lengths(vhost, cluster_names[link.region])
        )
    yield from find_auto_delete_ends(add_links(outside))
    # Shovels of different routing keys carry different messages.
    keys = {key for link in outside for key in link.routing_keys}
    for key in sorted(keys) or [""]:
        carrying = [link for link in outside if link.routing_keys <= {key}]
        yield from validate_link_routes(add_links(carrying))
    if copies := list_outbound_copies(outside):
        yield from find_patterns_matching_link_queues(add_links(copies))
        yield from validate_queue_limits(add_links(copies))
        yield from validate_disk_budget(add_links(copies))


def list_outbound_copies(links: Sequence[OutsideLink]) -> list[OutsideShovel]:
    """Returns the shovels that have an outbound queue."""
    return [link for link in links if isinstance(link, OutsideShovel) and link.outbound_queue]


def list_shovel_warnings(settings: Settings, link: OutsideShovel) -> Iterator[str]:
    """Yields how a shovel may miss messages."""
    shovel = link.shovel
    if link.is_inbound:
        return
    vhost = link.find_vhost(settings.topology.vhosts)
    for queue in link.drained_queues(vhost):
        users = list_queue_readers(settings.topology, link.vhost, queue)
        if users and not shovel.shared:
            remedy = "shared: true" if is_stack_shaped() else "shared=True"
            yield (
                f"{', '.join(users)} may also consume queue '{queue}', and {link.broker} would miss those "
                f"messages. Write {remedy} if that is intended, or copy the exchange that fills the queue"
            )
