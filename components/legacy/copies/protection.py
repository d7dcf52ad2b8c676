"""Judges which declared queues standby copies miss, and why (`CopiesProtectionHooks`)."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence

from warren.components.legacy.copies.link_kind import CopyLink, find_copy_obstacle
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.links.base import LinkBase
from warren.components.settings.models.topology.deployed_policies import compute_queue_settings
from warren.components.settings.models.topology.exchanges import exchanges_in_use
from warren.components.settings.models.topology.routing import (
    dead_letter_targets,
    find_alternate_exchange,
    reachable_queues,
)
from warren.components.settings.models.topology.topology import is_in_region
from warren.components.settings.models.topology.vhost import Vhost, exchange_type
from warren.components.settings.rules.protection import Cause, Gap, find_intrinsic_cause

_LIST = "List {them} in dr.copies, together with all other vhosts and exchanges to copy"

TEXTS: Mapping[Cause, tuple[str, str]] = {
    "stream": (
        "standby copies fill only quorum queues, not streams",
        "Write dr.replicate: queues, or copy each stream with a link of kind shovel and mode: copy",
    ),
    "expires": (
        "RabbitMQ deletes a queue with x-expires, or the policy key expires, in a standby, where it has "
        "no consumers",
        "Remove the expiry; message_ttl removes old messages",
    ),
    "unbound": (
        "no exchange routes messages there, and those sent through the default exchange are in no copy",
        "Add a binding from an exchange, and publish to that exchange",
    ),
    "celery": (
        "by default Celery sends tasks through the default exchange, which can't be copied, even to a "
        "queue that is bound to a direct exchange",
        "Give Celery's queues a topic exchange (task_default_exchange_type)",
    ),
    "dead-letter-exchange": (
        "by default dead-letter exchanges are not copied, nor what applications publish to them: "
        "{exchanges}",
        _LIST,
    ),
    "dead-letter-key": (
        "dead letters arrive through the default exchange, which can't be copied",
        "Dead-letter to a declared exchange, and list it in dr.copies",
    ),
    "exchange-type": (
        "exchanges that distribute or keep messages, or that RabbitMQ may delete, can't be copied: "
        "{exchanges}",
        "Publish to a fanout exchange that is bound to such an exchange, and make that one internal",
    ),
    "alternate-exchange": (
        "a copy lacks the messages that its exchange passes to an alternate exchange: {exchanges}",
        _LIST,
    ),
    "left-out": ("dr.copies leaves out {exchanges}", "Add {them} to dr.copies"),
    "no-copy": (
        "no link of kind copy covers {exchanges}",
        "Write dr.shape: active-passive, or add {them} to a link of kind copy",
    ),
}


def list_sources(links: Sequence[LinkBase]) -> set[str]:
    """Returns the regions whose exchanges are copied."""
    return {link.from_ for link in links if isinstance(link, CopyLink)}


def find_gaps(dr: Dr, name: str, vhost: Vhost, links: Sequence[LinkBase]) -> Iterator[Gap]:
    """Yields a gap for each queue and cause, in a vhost as one region has it."""
    outbound = [link for link in links if isinstance(link, CopyLink)]
    copied = {exchange for link in outbound for exchange in link.copied_exchanges(vhost)}
    filled = {queue for exchange in copied for queue in _copied_queues(vhost, exchange, copied)}
    missed: dict[str, list[tuple[Cause, str]]] = {}
    for exchange, cause in _uncopied_exchanges(dr, vhost, copied):
        for queue in reachable_queues(vhost, exchange, copied):
            missed.setdefault(queue, []).append((cause, exchange))
    dead_letter_queues = set(_default_dead_letter_queues(vhost))
    celery_queues = _celery_queues(vhost)
    for queue, declared in vhost.queues.items():
        if (own := find_intrinsic_cause(vhost, queue)) is not None:
            yield Gap(name, own, (queue,))
            continue
        if outbound and not any(is_in_region(declared, link.to) for link in outbound):
            yield Gap(name, "regional", (queue,))
            continue
        if queue in celery_queues:
            yield Gap(name, "celery", (queue,))
            continue
        for cause, exchange in missed.get(queue, ()):
            yield Gap(name, cause, (queue,), (exchange,), partial=queue in filled)
        if queue in dead_letter_queues:
            yield Gap(name, "dead-letter-key", (queue,), partial=queue in filled)
        elif queue not in filled and queue not in missed:
            yield Gap(name, "unbound", (queue,))


def _celery_queues(vhost: Vhost) -> set[str]:
    """Returns the queues that look as Celery declares them, in a vhost with one of Celery's own exchanges."""
    if not {"celery", "celeryev", "celery.pidbox"} & vhost.exchanges.keys():
        return set()
    return {
        item.routing_key
        for item in vhost.bindings
        if item.queue == item.routing_key and exchange_type(vhost, item.exchange) == "direct"
    }


def _copied_queues(vhost: Vhost, exchange: str, copied: Collection[str]) -> list[str]:
    """Returns the queues that an exchange's copy has messages for. It has none that went to the alternate
    exchange."""
    other = find_alternate_exchange(vhost, exchange)
    return reachable_queues(vhost, exchange, copied if other is None else {*copied, other})


def _uncopied_exchanges(
    dr: Dr, vhost: Vhost, copied: Collection[str]
) -> Iterator[tuple[str, Cause]]:
    """Yields the exchanges at which messages can arrive that are in no copy, each with the cause."""
    dead = dead_letter_targets(vhost)
    alternates = {find_alternate_exchange(vhost, name) for name in copied}
    for name, exchange in exchanges_in_use(vhost).items():
        if name in copied or (exchange.internal and name not in dead and name not in alternates):
            continue
        if find_copy_obstacle(vhost, name) is not None:
            yield name, "exchange-type"
        elif dr.shape == "none":
            yield name, "no-copy"
        elif name in dead:
            yield name, "dead-letter-exchange"
        else:
            yield name, "alternate-exchange" if exchange.internal else "left-out"


def _default_dead_letter_queues(vhost: Vhost) -> Iterator[str]:
    """Yields the names of the queues that get dead letters through the default exchange."""
    if "" not in dead_letter_targets(vhost):
        return
    for name in vhost.queues:
        keys = compute_queue_settings(vhost, name)
        if keys.get("dead-letter-exchange") == "" and "dead-letter-routing-key" in keys:
            yield str(keys["dead-letter-routing-key"])
