"""Links that would drop, skip or repeat messages, or never deliver them. `unsafe.py` lists these rules."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.link_options import OnRestart
from warren.components.settings.models.links.base import LinkBase, enumerate_links
from warren.components.settings.models.links.shovel import ShovelLink
from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.deployed_policies import compute_queue_settings
from warren.components.settings.models.topology.parameters import VhostShovel
from warren.components.settings.models.topology.routing import list_fellow_queues, reachable_nodes
from warren.components.settings.models.topology.topology import Topology, vhost_in_region
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.policy_selection import DEFAULT_DELIVERY_LIMIT
from warren.components.settings.validation.model import Finding, prefix_findings
from warren.components.shared.argument_names import is_stack_shaped


def find_lossy_links(settings: Settings) -> Iterator[Finding]:
    """Reports such links between a stack's regions. Those that follow the primary are reported once."""
    brokers = {name: region.broker for name, region in settings.regions.items()}
    yield from dict.fromkeys(
        (link.key_path(number, *path), text)
        for number, link in enumerate_links(settings.links)
        if link.list_routes(link.find_vhost(settings.topology.vhosts))
        for path, text in prefix_findings((), find_link_losses(link, settings.topology, brokers))
    )


def find_link_losses(
    link: LinkBase, topology: Topology, brokers: Mapping[str, Broker]
) -> Iterator[Finding]:
    """Reports how one link would lose messages, given the settings of the brokers by region."""
    vhost = link.find_vhost(topology.vhosts)
    source = vhost_in_region(vhost, link.from_)
    for queue in link.drained_queues(source):
        yield from _find_dropped_deliveries(source, queue)
    sent, taken = (brokers[name].configuration.max_message_size for name in (link.from_, link.to))
    if taken < sent:
        yield (
            (),
            f"'{link.to}' takes messages of up to {taken} bytes and '{link.from_}' of up to {sent}, so a "
            f"larger one would stop the link; write {_spell('max_message_size', sent)} in the "
            f"configuration of '{link.to}'",
        )
    if isinstance(link, ShovelLink) and link.source.offset is not None:
        yield from _find_lost_place(link.source.offset, link.on_restart)
        if link.on_restart == "repeat":
            end = link.destination
            yield from _find_rejecting_queues(
                vhost_in_region(vhost, link.to), end.queue, end.exchange
            )
    elif getattr(link, "ack_mode", None) == "on-confirm":
        key = link.destination.routing_key if isinstance(link, ShovelLink) else None
        for kind, name in dict.fromkeys(route.target for route in link.list_routes(vhost)):
            if kind == "exchange":
                yield from _find_flooded_queues(vhost_in_region(vhost, link.to), name, key)


def find_lossy_shovels(topology: Topology) -> Iterator[Finding]:
    """Reports the same of the vhosts' own shovels."""
    for name, vhost in topology.vhosts.items():
        for key, shovel in vhost.shovels.items():
            path = ("topology", "vhosts", name, "shovels", key)
            yield from prefix_findings(path, _find_shovel_losses(topology, name, shovel))


def choose_on_restart(topology: Topology, vhost: str, shovel: VhostShovel) -> OnRestart | None:
    """Returns what a restart of a vhost's shovel does; None if the shovel goes on where it has stopped."""
    offset = _find_stream_offset(topology, vhost, shovel)
    if offset is not None:
        return _describe_restart(offset)
    return "skip" if shovel.has_external_source and shovel.source.exchange is not None else None


def has_dropping_delivery_limit(vhost: Vhost, queue: str) -> bool:
    """Returns whether a declared queue drops a message that was delivered too often."""
    if queue not in vhost.queues or vhost.queues[queue].type != "quorum":
        return False
    in_effect = compute_queue_settings(vhost, queue)
    limit = int(in_effect.get("delivery-limit", DEFAULT_DELIVERY_LIMIT))
    return limit >= 0 and "dead-letter-exchange" not in in_effect


def _find_shovel_losses(topology: Topology, vhost: str, shovel: VhostShovel) -> Iterator[Finding]:
    source, end = shovel.source, shovel.destination
    if source.external is None:
        yield from _find_dropped_deliveries(
            topology.vhosts[source.vhost or vhost], source.queue or ""
        )
    if (offset := _find_stream_offset(topology, vhost, shovel)) is not None:
        yield from _find_lost_place(offset, shovel.on_restart)
        if shovel.on_restart == "repeat" and end.external is None:
            target = topology.vhosts[end.vhost or vhost]
            yield from _find_rejecting_queues(target, end.queue, end.exchange)
    elif choose_on_restart(topology, vhost, shovel) not in (None, shovel.on_restart):
        yield (
            "on_restart",
            "the shovel misses what is published to the external exchange while it is disconnected. Move a "
            f"queue that is bound there, or federate the exchange, or write {_spell('on_restart', 'skip')}",
        )


def _find_stream_offset(topology: Topology, vhost: str, shovel: VhostShovel) -> object:
    """Returns None unless the source is a stream. Only an offset reveals that of an external cluster."""
    source, offset = shovel.source, shovel.consumer_arguments.get("x-stream-offset")
    if source.external is not None:
        return offset
    queue = topology.vhosts[source.vhost or vhost].queues.get(source.queue or "")
    if queue is None or queue.type != "stream":
        return None
    return "next" if offset is None else offset


def _describe_restart(offset: object) -> OnRestart:
    return "repeat" if offset == "first" or isinstance(offset, int) else "skip"


def _find_lost_place(offset: object, accepted: OnRestart | None) -> Iterator[Finding]:
    """A shovel stores no offset: it subscribes with the declared one each time (`rabbit_amqp091_shovel`)."""
    outcome = _describe_restart(offset)
    if accepted != outcome:
        effect = {"repeat": "copies all messages from there again", "skip": "may skip messages"}[
            outcome
        ]
        yield (
            "on_restart",
            f"after each disconnection the shovel starts at the stream's offset '{offset}', and so {effect}. "
            f"Copy the exchange that fills the stream instead, or write {_spell('on_restart', outcome)}",
        )


def _find_rejecting_queues(
    vhost: Vhost, queue: str | None, exchange: str | None
) -> Iterator[Finding]:
    """A stream does not deliver a message again that its consumer has rejected."""
    for name in _list_rejecting_queues(vhost, queue, exchange):
        yield (
            (),
            f"a shovel from a stream skips the messages that the full queue '{name}' rejects. Copy the "
            "exchange that fills the stream instead, or remove that queue's length limit",
        )


def _find_flooded_queues(vhost: Vhost, exchange: str, key: str | None) -> Iterator[Finding]:
    """A link publishes a rejected message again at once, and the other queues take it each time."""
    for name in _list_rejecting_queues(vhost, None, exchange):
        if fellows := list_fellow_queues(vhost, exchange, name, key):
            yield (
                (),
                f"while the queue '{name}' is full, the link repeats what it rejects without a pause, and "
                f"'{fellows[0]}' gets a duplicate each time. Remove the length limit of '{name}', or write "
                f"{_spell('overflow', 'drop-head')} there to drop its oldest messages",
            )


def _list_rejecting_queues(vhost: Vhost, queue: str | None, exchange: str | None) -> Iterator[str]:
    nodes = reachable_nodes(vhost, ("exchange", exchange)) if exchange else {("queue", queue or "")}
    for name in sorted(name for kind, name in nodes if kind == "queue" and name in vhost.queues):
        in_effect = compute_queue_settings(vhost, name)
        is_limited = {"max-length", "max-length-bytes"} & in_effect.keys()
        if is_limited and str(in_effect.get("overflow")).startswith("reject-publish"):
            yield name


def _find_dropped_deliveries(vhost: Vhost, queue: str) -> Iterator[Finding]:
    if has_dropping_delivery_limit(vhost, queue):
        limit = compute_queue_settings(vhost, queue).get("delivery-limit", DEFAULT_DELIVERY_LIMIT)
        yield (
            (),
            f"the delivery limit in effect on '{queue}' is {limit}, and each reconnect of the link counts "
            "as a delivery, so messages would be dropped. Give the queue a dead_letter_exchange, or "
            "delivery_limit: -1 and no operator policy with another limit",
        )


def _spell(key: str, value: object) -> str:
    return f"{key}: {value}" if is_stack_shaped() else f"{key}={value!r}"
