"""Draws messages of each protocol."""

from __future__ import annotations

from datetime import UTC, datetime
from decimal import Decimal
from typing import Any, NamedTuple

from tests.brokers.oracle.dice import Dice
from tests.brokers.oracle.queue_settings import DAY

MAX_MESSAGE_SIZE = 16 * 2**20

_SCALARS = {"text": "größe", "empty": "", "flag": True, "int": -7, "long": 2**40}
_HEADERS = _SCALARS | {
    "bytes": b"\x00\xff",
    "time": datetime(2020, 2, 29, tzinfo=UTC),
    "void": None,
    "array": [1, "two", [False]],
    "table": {"inner": {"deep": 1}},
    "x-custom": "annotation",
    "x-stream-filter-value": "red",
    "CC": ["copy"],
    "BCC": ["blind copy"],
}


class Message(NamedTuple):
    protocol: str
    word: str
    size: int
    fields: dict[str, Any]

    @property
    def body(self) -> bytes:
        return (self.word.encode() + Dice(self.word).randbytes(self.size))[: self.size]


def draw_message(dice: Dice, protocol: str, *, prioritized: bool, decimals: bool) -> Message:
    word, size = dice.draw_word(), dice.pick_one(0, 1, 20, 20, 20, 300, 5000, 70_000)
    if protocol == "amqp091" and dice.is_hit(0.02):
        size = dice.pick_one(2**20, 5 * 2**20, MAX_MESSAGE_SIZE)
    priority = {"priority": dice.pick_one(0, 4, 5, 31, 255)} if prioritized else {}
    fields = _FIELDS[protocol](dice, word, priority)
    if decimals and "headers" in fields:
        fields["headers"]["decimal"] = Decimal("3.14")
    return Message(protocol, word, size, fields)


def _draw_amqp091_properties(dice: Dice, word: str, priority: dict[str, int]) -> dict[str, Any]:
    properties = {
        "content_type": "application/json",
        "content_encoding": "gzip",
        "headers": dice.pick_items(_HEADERS),
        "delivery_mode": dice.pick_one(1, 2),
        "correlation_id": dice.draw_name("correlation"),
        "reply_to": "replies",
        "expiration": str(dice.pick_one(DAY, 2 * DAY)),
        "message_id": word,
        "timestamp": 1_600_000_000,
        "type": "order.placed",
        "user_id": "guest",
        "app_id": "shop",
        "cluster_id": "cluster",
    }
    return dice.pick_items(properties) | priority


def _draw_amqp10_sections(dice: Dice, word: str, priority: dict[str, int]) -> dict[str, Any]:
    properties = {
        "message_id": word,
        "subject": "größe",
        "reply_to": "/queues/replies",
        "correlation_id": dice.pick_one("text", b"\x00\xff"),
        "content_type": "text/plain",
        "creation_time": 1_600_000_000_123,
        "group_id": "group",
        "group_sequence": 7,
        "reply_to_group_id": "other group",
    }
    optional = {
        "application_properties": dice.pick_items(_SCALARS) | {"double": 0.25},
        "message_annotations": {"x-opt-word": word, "x-opt-list": [1, "two"]},
        "footer": {"x-opt-checksum": word},
    }
    return {
        "header": {"durable": True} | dice.pick_items({"ttl": DAY}) | priority,
        "properties": dice.pick_items(properties),
        "body": dice.pick_one("data", "value"),
        **dice.pick_items(optional),
    }


def draw_mqtt5_properties(dice: Dice, word: str, _priority: dict[str, int]) -> dict[str, Any]:
    properties = {
        "ContentType": "text/plain",
        "CorrelationData": b"\x00\xff",
        "ResponseTopic": "replies/here",
        "MessageExpiryInterval": DAY // 1000,
        "UserProperty": [("word", word), ("word", "again"), ("x-size", "größe")],
    }
    return dice.pick_items(properties)


def _draw_stomp_headers(dice: Dice, word: str, priority: dict[str, int]) -> dict[str, Any]:
    headers = {"persistent": "true", "content-type": "text/plain", "expiration": DAY, "word": word}
    return dice.pick_items(headers) | priority


_FIELDS = {
    "amqp091": _draw_amqp091_properties,
    "amqp10": _draw_amqp10_sections,
    "stream": _draw_amqp10_sections,
    "mqtt3": lambda *_: {},
    "mqtt5": draw_mqtt5_properties,
    "stomp": _draw_stomp_headers,
}
