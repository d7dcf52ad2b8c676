"""Which messages count for a queue. The cases of topics are those of RabbitMQ's manual and tests."""

import pika
import pytest

from warren.maintain.backup.copies.records import CopyRecord
from warren.maintain.backup.copies.routing import Route


def route(exchanges, *bindings):
    """From the exchange `x` to the queue `q`."""
    return Route({"queues": ["q"], "entry": "x", "exchanges": exchanges, "bindings": bindings})


def exchange(name, kind, arguments=None):
    return {"name": name, "type": kind, "arguments": arguments or {}}


def binding(source, destination, key, arguments=None):
    return {
        "source": source,
        "destination": destination,
        "destination_type": "queue" if destination == "q" else "exchange",
        "routing_key": key,
        "arguments": arguments or {},
    }


def message(key="", **headers):
    return CopyRecord(
        False, 0, key.encode(), b"".join(pika.BasicProperties(headers=headers).encode()), b""
    )


@pytest.mark.parametrize(
    ("kind", "pattern", "taken", "others"),
    [
        ("topic", "a.*.c", ["a.b.c", "a..c"], ["a.c", "a.b.b.c"]),
        ("topic", "a.#.b", ["a.b", "a.b.b", "a.x.y.b"], ["a", "a.b.c", "x.b"]),
        ("topic", "#.#", ["", "a", "a.b.c"], []),
        ("topic", "*", ["a"], ["", "a.b"]),
        ("topic", "", [""], ["a"]),
        ("direct", "é.*", ["é.*"], ["é.a"]),
        ("fanout", "", ["", "a"], []),
    ],
)
def test_routing_keys_match_as_in_rabbitmq(kind, pattern, taken, others):
    found = route([exchange("x", kind)], binding("x", "q", pattern))
    assert [key for key in (*taken, *others) if found.is_taken_by(message(key))] == taken
    assert found.is_taken_by(message("else.where", CC=taken))


@pytest.mark.parametrize(
    ("mode", "taken"),
    [("all", [0, 1]), ("any", [0, 1, 2]), ("all-with-x", [0]), ("any-with-x", [0, 1, 2, 3])],
)
def test_header_bindings_match_as_in_rabbitmq(mode, taken):
    every = {"a": 1, "b": "two", "x-c": True}
    found = route([exchange("x", "headers")], binding("x", "q", "", {"x-match": mode, **every}))
    sent = [every, {"a": 1, "b": b"two"}, {"a": 1, "b": "else"}, {"x-c": True}, {}]
    assert [at for at, headers in enumerate(sent) if found.is_taken_by(message(**headers))] == taken


def test_alternate_exchange_gets_unrouted_messages():
    found = route(
        [
            exchange("sink", "fanout"),
            exchange("rest", "fanout"),
            exchange("x", "direct", {"alternate-exchange": "rest"}),
        ],
        binding("x", "sink", "theirs"),
        binding("rest", "q", "#"),
    )
    assert (found.is_taken_by(message("theirs")), found.is_taken_by(message("else"))) == (
        False,
        True,
    )
    document = found.build_definitions("entry", "shop", "beside")
    (entry,) = (item for item in document["exchanges"] if item["name"] == "entry")
    (end,) = (item for item in document["bindings"] if item["destination_type"] == "queue")
    assert (end["source"], end["destination"]) == (
        entry["arguments"]["alternate-exchange"],
        "beside",
    )
