"""Which queue arguments and policy keys RabbitMQ accepts, by queue type and release series.

Sources: `capabilities/0` of `rabbit_classic_queue`, `rabbit_quorum_queue` and `rabbit_stream_queue`
(`queue_arguments`, `unsupported_policies`), the validators of `rabbit_policies` and the checks of
`rabbit_amqqueue` (deps/rabbit/src), as RabbitMQ 4.4.2 answers them. What a broker refuses would fail the
topology Job in the middle of an `up`; what it silently ignores is an error here too, except for arguments
that may be a plugin's.
"""

from __future__ import annotations

import difflib
import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from functools import cache

from warren.components.settings.validation.model import Finding
from warren.components.settings.validation.suggestions import suggest_similar

Check = Callable[[object], str | None]
"""Returns what the value should be, or None if it is valid."""

QUEUE_TYPES = ("classic", "quorum", "stream")

MAX_TTL_MS = 315_360_000_000
"""RabbitMQ's longest TTL in milliseconds, ten years (`rabbit_misc:check_expiry`)."""

MIN_SEGMENT_BYTES = 4096
"""The smallest segment of a stream since RabbitMQ 4.3.8 (`MIN_STREAM_MAX_SEGMENT_SIZE`)."""

_LARGEST = 2**63 - 1
"""The largest integer in a table of AMQP."""


def _expect_integer(least: int, most: int = _LARGEST) -> Check:
    def check(value: object) -> str | None:
        if isinstance(value, int) and not isinstance(value, bool) and least <= value <= most:
            return None
        if most == _LARGEST:
            return f"an integer of {least} or more"
        return f"an integer from {least} to {most}"

    return check


def _expect_one_of(*words: str) -> Check:
    return lambda value: None if value in words else f"one of {', '.join(words)}"


def _check_short_string(value: object) -> str | None:
    return (
        None
        if isinstance(value, str) and len(value.encode()) <= 255
        else "a string of up to 255 bytes"
    )


def _check_tag(value: object) -> str | None:
    return None if isinstance(value, str) and value else "the name of a tag in node_tags"


def _check_boolean(value: object) -> str | None:
    return None if isinstance(value, bool) else "true or false"


def _check_age(value: object) -> str | None:
    expected = isinstance(value, str) and re.fullmatch(r"0*[1-9][0-9]*[YMDhms]", value)
    return None if expected else "a number above 0 with the unit Y, M, D, h, m or s, for example 7D"


@dataclass(frozen=True)
class KeySpec:
    """An argument or a policy's key.

    Attributes:
        types: the queue types that it applies to; empty for a key of exchanges.
        since: the first series that supports it.
    """

    check: Check
    types: tuple[str, ...] = QUEUE_TYPES
    since: tuple[int, int] = (4, 0)


_CLASSIC_AND_QUORUM = ("classic", "quorum")

QUEUE_ARGUMENTS: Mapping[str, KeySpec] = {
    "x-expires": KeySpec(_expect_integer(1, MAX_TTL_MS), _CLASSIC_AND_QUORUM),
    "x-message-ttl": KeySpec(_expect_integer(0, MAX_TTL_MS), _CLASSIC_AND_QUORUM),
    "x-dead-letter-exchange": KeySpec(_check_short_string, _CLASSIC_AND_QUORUM),
    "x-dead-letter-routing-key": KeySpec(_check_short_string, _CLASSIC_AND_QUORUM),
    "x-dead-letter-strategy": KeySpec(_expect_one_of("at-most-once", "at-least-once"), ("quorum",)),
    "x-max-length": KeySpec(_expect_integer(0), _CLASSIC_AND_QUORUM),
    "x-max-length-bytes": KeySpec(_expect_integer(0)),
    "x-max-in-memory-length": KeySpec(_expect_integer(0), ("quorum",)),
    "x-max-in-memory-bytes": KeySpec(_expect_integer(0), ("quorum",)),
    "x-max-priority": KeySpec(_expect_integer(0, 255), ("classic",)),
    "x-overflow": KeySpec(
        _expect_one_of("drop-head", "reject-publish", "reject-publish-dlx"), _CLASSIC_AND_QUORUM
    ),
    "x-single-active-consumer": KeySpec(_check_boolean, _CLASSIC_AND_QUORUM),
    "x-queue-mode": KeySpec(_expect_one_of("default", "lazy"), ("classic",)),
    # RabbitMQ 4 has no other version, although it accepts 1 in a policy.
    "x-queue-version": KeySpec(_expect_integer(2, 2), ("classic",)),
    "x-queue-leader-locator": KeySpec(_expect_one_of("client-local", "balanced")),
    "x-quorum-initial-group-size": KeySpec(_expect_integer(1), ("quorum",)),
    "x-quorum-target-group-size": KeySpec(_expect_integer(1), ("quorum",)),
    # RabbitMQ reads each negative number as -1, so that one spelling is enough.
    "x-delivery-limit": KeySpec(_expect_integer(-1), ("quorum",)),
    "x-consumer-timeout": KeySpec(_expect_integer(0), ("quorum",), (4, 3)),
    "x-consumer-disconnected-timeout": KeySpec(_expect_integer(0), ("quorum",), (4, 3)),
    "x-delayed-retry-type": KeySpec(
        _expect_one_of("disabled", "all", "failed", "returned"), ("quorum",), (4, 3)
    ),
    "x-delayed-retry-min": KeySpec(_expect_integer(1), ("quorum",), (4, 3)),
    "x-delayed-retry-max": KeySpec(_expect_integer(1), ("quorum",), (4, 3)),
    "x-member-placement-tag": KeySpec(_check_tag, ("quorum",), (4, 4)),
    "x-max-age": KeySpec(_check_age, ("stream",)),
    "x-stream-max-segment-size-bytes": KeySpec(_expect_integer(0, 3_000_000_000), ("stream",)),
    "x-stream-filter-size-bytes": KeySpec(_expect_integer(16, 255), ("stream",)),
    "x-stream-initial-offset": KeySpec(_expect_integer(0, 2**62 - 1), ("stream",), (4, 4)),
    "x-initial-cluster-size": KeySpec(_expect_integer(1), ("stream",)),
}
"""Arguments of queues, but for x-queue-type, which is `type`."""


_KEYS_LIKE_ARGUMENTS = (
    "dead-letter-exchange", "dead-letter-routing-key", "dead-letter-strategy", "max-length",
    "max-length-bytes", "max-in-memory-length", "max-in-memory-bytes", "queue-mode",
    "queue-version", "overflow", "delivery-limit", "consumer-disconnected-timeout", "max-age",
    "stream-max-segment-size-bytes", "stream-filter-size-bytes", "queue-leader-locator",
    "delayed-retry-type", "delayed-retry-min", "delayed-retry-max", "member-placement-tag",
)  # fmt: skip
"""Keys of policies that have the values, queue types and series of the argument with `x-`."""

POLICY_KEYS: Mapping[str, KeySpec] = {
    **{name: QUEUE_ARGUMENTS[f"x-{name}"] for name in _KEYS_LIKE_ARGUMENTS},
    "alternate-exchange": KeySpec(_check_short_string, ()),
    "message-ttl": KeySpec(_expect_integer(0), _CLASSIC_AND_QUORUM),
    "expires": KeySpec(_expect_integer(1), _CLASSIC_AND_QUORUM),
    "consumer-timeout": KeySpec(_expect_integer(0), _CLASSIC_AND_QUORUM),
    "initial-cluster-size": KeySpec(_expect_integer(0), ("stream",)),
    "target-group-size": KeySpec(_expect_integer(1), ("quorum",)),
}
"""Keys of policies. Each has a validator in RabbitMQ, which refuses keys without one."""

QUEUE_TYPES_BY_APPLY_TO: Mapping[str, tuple[str, ...]] = {
    "queues": QUEUE_TYPES,
    "quorum_queues": ("quorum",),
    "classic_queues": ("classic",),
    "streams": ("stream",),
    "exchanges": (),
    "all": QUEUE_TYPES,
}
"""Queue types that each `apply_to` matches."""

APPLY_TO_EXCHANGES = ("exchanges", "all")
"""Values of `apply_to` that match exchanges."""


def validate_queue_arguments(kind: str, arguments: Mapping[str, object]) -> Iterator[Finding]:
    """Reports what is wrong with the arguments of a queue of this type."""
    for name, value in arguments.items():
        spec, loc = QUEUE_ARGUMENTS.get(name), ("arguments", name)
        if name == "x-queue-type":
            yield loc, f"remove it and write type: {value}"
        elif spec is None:
            if _is_misspelt(name):
                yield (
                    loc,
                    f"RabbitMQ ignores this argument{suggest_similar(name, list(QUEUE_ARGUMENTS))}",
                )
        elif kind not in spec.types:
            yield loc, f"not supported by {_NAMES[kind]}, only by {_describe_queue_types(spec)}"
        elif (expected := spec.check(value)) is not None:
            yield loc, f"should be {expected}"
        elif name == "x-overflow" and value == "reject-publish-dlx" and kind == "quorum":
            yield loc, "quorum queues do not support reject-publish-dlx; write reject-publish"


@cache
def _is_misspelt(name: str) -> bool:
    """Returns whether an argument is a letter or so away from one of RabbitMQ's; others may be a plugin's."""
    return name.startswith("x-") and bool(
        difflib.get_close_matches(name.lower(), QUEUE_ARGUMENTS, cutoff=0.9)
    )


def validate_policy_definition(
    apply_to: str, definition: Mapping[str, object]
) -> Iterator[Finding]:
    """Reports what is wrong with a policy's definition."""
    for name, value in definition.items():
        spec, loc = POLICY_KEYS.get(name), ("definition", name)
        if name.startswith("ha-"):
            yield loc, "RabbitMQ 4 has no mirrored queues; use quorum queues"
        elif name in ("federation-upstream", "federation-upstream-pattern") and isinstance(
            value, str
        ):
            continue  # the vhost knows its upstreams
        elif name.startswith("federation-"):
            yield (
                loc,
                "declare federation under warren:links, or name one of the vhost's upstreams by "
                "federation-upstream",
            )
        elif spec is None:
            yield loc, f"unknown policy key{suggest_similar(name, list(POLICY_KEYS))}"
        elif not spec.types and apply_to not in APPLY_TO_EXCHANGES:
            yield loc, "a key for exchanges; write apply_to: exchanges"
        elif spec.types and not set(spec.types) & set(QUEUE_TYPES_BY_APPLY_TO[apply_to]):
            yield (
                loc,
                f"has no effect on {apply_to.replace('_', ' ')}, only on {_describe_queue_types(spec)}",
            )
        elif (expected := spec.check(value)) is not None:
            yield loc, f"should be {expected}"
    # `rabbit_quorum_queue`, validate_delayed_retry_constraints.
    kind = definition.get("delayed-retry-type", "disabled")
    least, most = (definition.get(f"delayed-retry-{key}") for key in ("min", "max"))
    if kind != "disabled" and least is None:
        yield (
            ("definition", "delayed-retry-min"),
            "missing; RabbitMQ requires it with delayed-retry-type",
        )
    if isinstance(least, int) and isinstance(most, int) and most < least:
        yield (
            ("definition", "delayed-retry-max"),
            f"{most} is less than delayed-retry-min ({least}); raise it",
        )


_NAMES = {"classic": "classic queues", "quorum": "quorum queues", "stream": "streams"}


def _describe_queue_types(key: KeySpec) -> str:
    return " and ".join(_NAMES[item] for item in key.types)
