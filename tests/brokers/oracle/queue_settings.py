"""The values that histories give to queue arguments and policy keys.

A duration is either so long that no test sees its end, or so short that each step waits for it.
"""

from __future__ import annotations

from typing import Any

from warren.lab.images import DEFAULT_RABBITMQ

HOUR = 3_600_000
DAY = 24 * HOUR
EXPIRY = HOUR
QUEUE_TTL = 30 * DAY
OWN_EXCHANGE = "the queue's own dead-letter exchange"

Cases = dict[str, tuple[Any, ...]]

_HAS_NEWER_KEYS = DEFAULT_RABBITMQ != "4.3"
_PLACEMENT: Cases = {"member-placement-tag": ("zone",)} if _HAS_NEWER_KEYS else {}
_START: Cases = {"stream-initial-offset": (0, 1000)} if _HAS_NEWER_KEYS else {}

_LOCATOR: Cases = {"queue-leader-locator": ("client-local", "balanced")}
_CONSUMERS: Cases = {
    "consumer-timeout": (DAY,),
    "consumer-disconnected-timeout": (HOUR,),
    "delayed-retry-type": ("all", "failed", "returned", "disabled"),
    # With unequal delays the order of retries would depend on the machine's speed.
    "delayed-retry-min": (20,),
    "delayed-retry-max": (20,),
}
_QUORUM: Cases = {
    **_LOCATOR,
    **_CONSUMERS,
    **_PLACEMENT,
    "dead-letter-exchange": (OWN_EXCHANGE,),
    "dead-letter-routing-key": ("dead", "größe/%"),
    "dead-letter-strategy": ("at-least-once", "at-least-once", "at-least-once", "at-most-once"),
    "overflow": ("reject-publish", "reject-publish", "reject-publish", "drop-head"),
    "delivery-limit": (0, 1, 20, -1),
    "expires": (EXPIRY,),
    "message-ttl": (QUEUE_TTL,),
    "max-length": (1, 3, 6),
    "max-length-bytes": (500, 100_000),
    "max-in-memory-length": (0, 2),
    "max-in-memory-bytes": (0, 100),
}
_FILTER: Cases = {"stream-filter-size-bytes": (16, 255)}
_STREAM: Cases = {
    **_LOCATOR,
    **_FILTER,
    "max-age": ("7D", "1Y"),
    "max-length-bytes": (2**30, 2**40),
    "stream-max-segment-size-bytes": (4096, 2**20),
    "initial-cluster-size": (1, 3),
}
_WITHOUT_EFFECT: Cases = {"alternate-exchange": ("amq.fanout",), "queue-version": (2,)}

ARGUMENTS: dict[str, Cases] = {
    "quorum": {
        **_QUORUM,
        "queue-type": ("quorum",),
        "message-ttl": (QUEUE_TTL, QUEUE_TTL, 0),
        "single-active-consumer": (True, True, False),
        "quorum-initial-group-size": (1, 3),
    },
    "stream": _STREAM | _START | {"queue-type": ("stream",)},
}
"""The keys lack their prefix `x-`."""

POLICIES: dict[str, Cases] = {
    "quorum": _QUORUM | _WITHOUT_EFFECT | _FILTER | {"target-group-size": (1, 3)},
    "stream": _STREAM | _WITHOUT_EFFECT | _CONSUMERS | _PLACEMENT,
}

_OPERATOR_KEYS = {
    "expires", "message-ttl", "overflow", "delivery-limit", "queue-version", "target-group-size",
    "max-length", "max-length-bytes", "max-in-memory-length", "max-in-memory-bytes",
    "delayed-retry-type", "delayed-retry-min", "delayed-retry-max", "member-placement-tag",
}  # fmt: skip
OPERATOR_POLICIES: dict[str, Cases] = {
    kind: {key: values for key, values in cases.items() if key in _OPERATOR_KEYS}
    for kind, cases in POLICIES.items()
}

LIMITS = ("max-length", "max-length-bytes")
DEAD_LETTERING = ("dead-letter-exchange", "dead-letter-strategy", "overflow")
"""These are drawn more often, since `at-least-once` needs all of them."""
