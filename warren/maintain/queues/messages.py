"""Reads the first messages of a queue, and leaves them there (`warren_queues_reader.erl`)."""

from __future__ import annotations

import base64
import codecs
from dataclasses import dataclass, replace
from typing import Literal

from warren.clients.stack.region import LiveRegion
from warren.components.shared.json_types import JsonMapping
from warren.maintain.queues.calls import call_in_broker


@dataclass(frozen=True)
class Message:
    """A message, as a consumer of AMQP 0-9-1 would get it.

    Attributes:
        properties: those that are set, without the headers.
        size: bytes of the whole body.
        is_truncated: `body` is only the beginning. The bodies of one answer share 1 MiB.
    """

    exchange: str
    routing_key: str
    redelivered: bool
    properties: JsonMapping
    headers: JsonMapping
    size: int
    body: str
    body_encoding: Literal["utf-8", "base64"]
    is_truncated: bool


def read_first_messages(region: LiveRegion, vhost: str, queue: str, count: int) -> list[Message]:
    """Returns the messages that a new consumer would get first.

    Raises:
        WarrenError: there is no such queue, or it does not answer.
    """
    found = call_in_broker(region, "reader", "read_first", vhost, queue, count)
    return [_parse_message(item) for item in found]


def _parse_message(item: JsonMapping) -> Message:
    body = base64.b64decode(item["body"])
    message = Message(**item, body_encoding="base64", is_truncated=len(body) < item["size"])
    try:
        # The cut may have split a character.
        text = codecs.getincrementaldecoder("utf-8")().decode(body, final=not message.is_truncated)
    except UnicodeDecodeError:
        return message
    return replace(message, body=text, body_encoding="utf-8")
