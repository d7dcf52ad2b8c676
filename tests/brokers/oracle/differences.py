"""All that may differ between a pair of regions and a plain broker; each docstring is one difference.

A delivery is a flat dictionary, with keys such as `headers/x-death/0/time`.
"""

from __future__ import annotations

import math
import re
import time
from typing import Any

from tests.brokers.oracle import classic_uses
from tests.brokers.oracle.queue_settings import DAY, QUEUE_TTL

Fields = dict[str, Any]

CONVERTED_QUEUES = {
    "a message for queues of several kinds": [classic_uses.fan_out_to_queues_of_two_kinds],
    "the priority of a dead letter": [classic_uses.reject_into_a_priority_queue],
    "`x-max-priority` above 31": [classic_uses.publish_close_high_priorities],
    "requeued messages": [classic_uses.requeue_in_another_order],
    "a consumer without a prefetch": [classic_uses.consume_without_a_prefetch],
    "a prefetch for a whole channel": [],
    "`basic.get` with a single active consumer": [
        classic_uses.get_from_a_single_active_consumers_queue
    ],
    "consumers' timeouts": [],
    "`reject-publish`": [
        classic_uses.fill_a_queue_that_rejects,
        classic_uses.publish_when_a_full_queue_has_room_again,
    ],
    "`reject-publish-dlx`, or a name that the broker chooses": [],
    "policies": [
        classic_uses.limit_classic_queues_by_a_policy,
        classic_uses.limit_by_a_policy_with_a_classic_key,
    ],
    "a second declaration": [classic_uses.declare_another_maximum],
    "two clients at the same moment": [],
    "a client with an OAuth 2 token": [],
    "many queue names": [classic_uses.declare_and_delete_a_new_name],
    "AMQP 1.0 and the HTTP API": [classic_uses.declare_again_over_http],
}
"""Where a converted queue differs from a classic one: the rows of the table in docs/converted-queues.md, each
with the uses that show it on one broker."""


def _drop_delivery_count(delivery: Fields) -> Fields:
    """The delivery count starts again, and with it `redelivered` and the delay of a retry."""
    amqp091 = "redelivered|headers/x-(delivery|acquired)-count"
    amqp10 = "header/(delivery_count|first_acquirer)|annotations/x-acquired-count"
    return _drop_fields(delivery, f"{amqp091}|{amqp10}")


def _round_ttl(delivery: Fields) -> Fields:
    """What is left of a time to live, the queue's too, shows as the message's `expiration`."""
    others = _drop_fields(delivery, "expiration|.*/original-expiration|.*/ttl")
    ttls = {key: math.ceil(int(delivery[key]) / DAY) * DAY for key in delivery.keys() - others}
    return others | {key: ttl for key, ttl in ttls.items() if ttl != QUEUE_TTL}


def _drop_stream_position(delivery: Fields) -> Fields:
    """A stream's offsets are each region's own."""
    return _drop_fields(delivery, "headers/x-stream-offset")


def _drop_death_times(delivery: Fields) -> Fields:
    """The times in `x-death` are those of the broker in which the message died."""
    return _drop_fields(delivery, r".*/x-(death|opt-deaths)/\d+/(first-|last-)?time")


def _hide_arrival_time(delivery: Fields) -> Fields:
    """Each broker stamps an MQTT message that expires by its own clock. Publishers' stamps are older."""
    units = {"timestamp": 1, "properties/creation_time": 1000}
    recent = [
        key for key, unit in units.items() if delivery.get(key, 0) / unit > time.time() - DAY / 1000
    ]
    return delivery | dict.fromkeys(recent, "today")


def can_reorder(returns: int, *, prioritized: bool) -> bool:
    """Requeued messages get their place by priority and age again, and not by when they came back."""
    return returns > 1 or prioritized


def keeps_order(*, planned: bool, dead_letters: bool = False) -> bool:
    """New messages arrive between restored ones in a failover, and new dead letters in any promotion."""
    return planned and not dead_letters


def misses_dead_letters(use: str, promotions: int, *, limited: bool) -> bool:
    """Dead letters that wait in a replica outlive a policy, and count towards no limit.

    A purge does not reach them once their region is a standby again.
    """
    if use == "purge_queue":
        return promotions > 1
    return promotions > 0 and (use == "change_policy" or (limited and use == "publish_messages"))


def can_replace_stream(*, cut_off: bool) -> bool:
    """A standby keeps a stream that is declared again while it is cut off."""
    return not cut_off


def _is_administrator(kind: str, item: Fields) -> bool:
    """Administrators do not follow."""
    return kind == "users" and "administrator" in item["tags"]


def _is_global_parameter(kind: str, item: Fields) -> bool:
    """Global parameters do not follow."""
    return kind == "global_parameters"


def _is_auto_delete_queue(kind: str, item: Fields) -> bool:
    """Auto-delete queues end with their clients, and do not follow."""
    return kind == "queues" and item["auto_delete"]


def normalize_delivery(delivery: Fields) -> Fields:
    for normalize in (_drop_delivery_count, _round_ttl, _drop_stream_position, _drop_death_times):
        delivery = normalize(delivery)
    return dict(sorted(_hide_arrival_time(delivery).items()))


def is_regional(kind: str, item: Fields) -> bool:
    rules = (_is_administrator, _is_global_parameter, _is_auto_delete_queue)
    return any(rule(kind, item) for rule in rules)


def _drop_fields(delivery: Fields, pattern: str) -> Fields:
    return {key: value for key, value in delivery.items() if not re.fullmatch(pattern, key)}
