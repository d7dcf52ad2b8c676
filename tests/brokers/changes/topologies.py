"""Draws vhosts with every type of exchange and queue, and with policies and operator policies.

Types and arguments can't change, so the vhosts of one seed share them, and differ in all else.
"""

from __future__ import annotations

from typing import Any, get_args

from pydantic import ValidationError

from tests.brokers.oracle.dice import Dice
from warren.components.settings.models.topology.policies import OPERATOR_POLICY_KEYS
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.arguments import (
    POLICY_KEYS,
    QUEUE_ARGUMENTS,
    QUEUE_TYPES,
    QUEUE_TYPES_BY_APPLY_TO,
)
from warren.components.settings.rabbitmq.exchange_types import DELAYED, ExchangeType
from warren.components.settings.rules.ignored import find_ignored

EXCHANGE_TYPES = [kind for kind in get_args(ExchangeType) if kind != DELAYED]
"""The plugin of delayed messages does not run in RabbitMQ 4.3."""

DEAD_LETTER_EXCHANGES = ("dead.one", "dead.two")
LONGEST_QUEUE = 4
KEYS = ("eu", "eu.new", "us.new")
HEADERS = ({"region": "eu"}, {"region": "us", "kind": "new"})

_HOUR = 3_600_000
_VALUES = {
    "max-length": (2, 3, LONGEST_QUEUE),
    "max-length-bytes": (10**6, 2 * 10**6, 3 * 10**6),
    "overflow": ("drop-head", "reject-publish", "reject-publish-dlx"),
    "message-ttl": (_HOUR, 2 * _HOUR, 3 * _HOUR),
    "expires": (_HOUR, 2 * _HOUR),
    "dead-letter-exchange": DEAD_LETTER_EXCHANGES,
    "dead-letter-strategy": ("at-most-once", "at-least-once"),
    "delivery-limit": (-1, 3, 5),
    "max-age": ("1D", "7D"),
    "queue-mode": ("lazy",),
    "consumer-timeout": (_HOUR,),
    "stream-filter-size-bytes": (32, 64),
    "target-group-size": (1, 3),
}
_SETTINGS = (
    "max-length", "max-length-bytes", "overflow", "message-ttl", "dead-letter-exchange", "delivery-limit",
)  # fmt: skip
_PATTERNS = (".*", ".*", "^q", "[02]$", "[13]$", "^(q1|x0)$")
_BY_CHANCE = ("tie", "second weight")


def draw_objects(dice: Dice) -> dict[str, Any]:
    """Returns the queues and exchanges from which the vhosts of a seed choose."""
    kinds = [*QUEUE_TYPES, dice.choice(QUEUE_TYPES[:2])]
    dice.shuffle(kinds)
    exchanges = ["x-consistent-hash", *dice.sample(EXCHANGE_TYPES, 3)]
    return {
        "queues": {f"q{n}": _draw_queue(dice, kind) for n, kind in enumerate(kinds)},
        "exchanges": {
            f"x{n}": {"type": kind} | dice.pick_items({"alternate_exchange": "amq.fanout"}, 0.2)
            for n, kind in enumerate(exchanges)
        },
    }


def _draw_queue(dice: Dice, kind: str) -> dict[str, Any]:
    keys = [key for key in _VALUES if _is_argument_of(key, kind)]
    arguments = {f"x-{key}": value for key, value in _draw_keys(dice, keys, 0.15).items()}
    if kind == "quorum" and arguments.get("x-overflow") == "reject-publish-dlx":
        del arguments["x-overflow"]
    return {"type": kind, "arguments": arguments}


def _is_argument_of(key: str, kind: str) -> bool:
    return f"x-{key}" in QUEUE_ARGUMENTS and kind in QUEUE_ARGUMENTS[f"x-{key}"].types


def _draw_keys(dice: Dice, keys, probability: float) -> dict[str, Any]:
    return {key: dice.choice(_VALUES[key]) for key in keys if dice.is_hit(probability)}


def draw_vhost(dice: Dice, objects: dict[str, Any]) -> Vhost:
    """Returns a valid vhost. It may have what RabbitMQ ignores, but leaves nothing to chance."""
    while True:
        try:
            vhost = Vhost.model_validate(draw_vhost_values(dice, objects))
        except ValidationError:
            continue
        if not any(finding.cause in _BY_CHANCE for finding in find_ignored(vhost, "")):
            return vhost


def draw_vhost_values(dice: Dice, objects: dict[str, Any]) -> dict[str, Any]:
    """Returns the keys of a vhost, which may be invalid."""
    queues = dice.pick_items(objects["queues"], 0.85)
    exchanges = dice.pick_items(objects["exchanges"], 0.85)
    return {
        "queues": {name: one | _draw_settings(dice, one) for name, one in queues.items()},
        "exchanges": exchanges | {name: {"type": "fanout"} for name in DEAD_LETTER_EXCHANGES},
        "bindings": [
            one for name in exchanges for one in _draw_bindings(dice, name, exchanges, queues)
        ],
        "policies": _draw_policies(dice, list(_VALUES), list(QUEUE_TYPES_BY_APPLY_TO)),
        "operator_policies": _draw_policies(
            dice,
            [key for key in _VALUES if key in OPERATOR_POLICY_KEYS],
            ["queues", "quorum_queues", "streams"],
        ),
    }


def _draw_settings(dice: Dice, queue: dict[str, Any]) -> dict[str, Any]:
    free = [
        key
        for key in _SETTINGS
        if _is_argument_of(key, queue["type"]) and f"x-{key}" not in queue["arguments"]
    ]
    return {
        key.replace("-", "_"): f"{value}ms" if key == "message-ttl" else value
        for key, value in _draw_keys(dice, free, 0.3).items()
        if value != "reject-publish-dlx"
    }


def _draw_policies(dice: Dice, keys: list[str], targets: list[str]) -> dict[str, Any]:
    policies = {}
    for priority, name in enumerate(dice.sample("abcd", dice.randint(0, 3))):
        apply_to = dice.choice(["queues", *targets])
        kinds = {*QUEUE_TYPES_BY_APPLY_TO[apply_to]}
        possible = [key for key in keys if kinds & {*POLICY_KEYS[key].types}]
        definition = _draw_keys(dice, dice.sample(possible, min(3, len(possible))), 0.7)
        if apply_to in ("exchanges", "all"):
            definition["alternate-exchange"] = dice.pick_one("amq.direct", "amq.topic")
        if definition:
            policies[name] = {
                "pattern": dice.choice(_PATTERNS),
                "apply_to": apply_to,
                "priority": priority,
                "definition": definition,
            }
    return policies


def _draw_bindings(dice: Dice, name: str, exchanges: dict, queues: dict) -> list[dict[str, Any]]:
    kind = exchanges[name]["type"]
    ends = [{"queue": queue} for queue in queues]
    ends += [{"to_exchange": other} for other in exchanges if other > name]
    if kind == "x-local-random":
        ends = [{"queue": key} for key, queue in queues.items() if queue["type"] == "classic"]
    keys = {"x-consistent-hash": ("1", "2", "5"), "direct": KEYS, "topic": ("#", "eu.#", "*.new")}
    return [
        {"exchange": name, **end, "routing_key": dice.choice(keys.get(kind, ("",)))}
        | ({"arguments": _draw_headers(dice)} if kind == "headers" else {})
        for end in ends
        if dice.is_hit(0.55)
    ]


def _draw_headers(dice: Dice) -> dict[str, str]:
    return dice.choice(HEADERS) | {"x-match": dice.pick_one("all", "any")}
