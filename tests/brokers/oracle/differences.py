"""All that may differ between a pair of regions and a plain broker; each docstring is one difference.

A delivery is a flat dictionary, with keys such as `headers/x-death/0/time`.
"""

from __future__ import annotations

import math
import re
import time
from typing import Any

from tests.brokers.oracle.queue_settings import DAY, QUEUE_TTL

Fields = dict[str, Any]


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
    """A stream's offsets are each region's own, and an appended message names its origin."""
    return _drop_fields(delivery, "headers/x-stream-offset|headers/x-warren-origin(/.*)?")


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


def misses_dead_letters(use: str, *, limited: bool) -> bool:
    """Dead letters that wait in a replica are not purged, outlive a policy, and count towards no limit."""
    return use in ("purge_queue", "change_policy") or (limited and use == "publish_messages")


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
