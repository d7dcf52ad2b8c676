"""Warnings about messages that a link can't deliver, for a limit of its source queue or of its target."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.links.base import LinkBase, enumerate_links
from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.topology import Topology, vhost_in_region
from warren.components.settings.models.topology.vhost import Vhost, compute_queue_settings
from warren.components.settings.rabbitmq.policy_selection import DEFAULT_DELIVERY_LIMIT
from warren.components.settings.validation.model import format_key_path
from warren.components.shared.argument_names import name_key


def list_link_loss_warnings(settings: Settings) -> Iterator[str]:
    """Yields the warnings about a stack's links, as messages that begin with the key's path."""
    brokers = {name: region.broker for name, region in settings.regions.items()}
    for number, link in enumerate_links(settings.links):
        if link.list_routes(link.find_vhost(settings.topology.vhosts)):
            for text in describe_link_losses(link, settings.topology, brokers):
                yield f"{name_key(format_key_path(link.key_path(number)))}: {text}"


def describe_link_losses(
    link: LinkBase, topology: Topology, brokers: Mapping[str, Broker]
) -> Iterator[str]:
    """Yields the warnings about one link, given the settings of the brokers by region."""
    vhost = vhost_in_region(link.find_vhost(topology.vhosts), link.from_)
    for queue in link.drained_queues(vhost):
        yield from describe_dropped_deliveries(vhost, queue)
    sent, taken = (brokers[name].configuration.max_message_size for name in (link.from_, link.to))
    if taken < sent:
        yield (
            f"'{link.to}' takes messages of up to {taken} bytes and '{link.from_}' of up to {sent}, so the "
            "link can't deliver the larger ones; write the same max_message_size in both"
        )


def list_local_shovel_warnings(topology: Topology) -> Iterator[str]:
    """Yields the warnings about shovels within a cluster, as messages that begin with the key's path."""
    for name, vhost in topology.vhosts.items():
        for key, shovel in vhost.shovels.items():
            source = topology.vhosts.get(shovel.source.vhost or name)
            if source is None or shovel.has_external_source or shovel.is_outside_link:
                continue
            for text in describe_dropped_deliveries(source, shovel.source.queue or ""):
                yield f"{name_key('topology.vhosts', name, 'shovels', key)}: {text}"


def describe_dropped_deliveries(vhost: Vhost, queue: str) -> Iterator[str]:
    """Yields a warning if a queue that a link consumes drops messages at its delivery limit."""
    if queue not in vhost.queues or vhost.queues[queue].type != "quorum":
        return
    in_effect = compute_queue_settings(vhost, queue)
    limit = in_effect.get("delivery-limit", DEFAULT_DELIVERY_LIMIT)
    if int(limit) >= 0 and "dead-letter-exchange" not in in_effect:
        yield (
            f"the delivery limit in effect on '{queue}' is {limit}, and each reconnect of the link counts "
            "as a delivery, so messages may be dropped. Give the queue a dead_letter_exchange, or "
            "delivery_limit: -1 and no operator policy with another limit"
        )
