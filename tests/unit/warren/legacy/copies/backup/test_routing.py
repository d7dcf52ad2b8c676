"""Which messages count for a queue. The cases of topics are those of RabbitMQ's manual and tests."""

import pika
import pytest

from warren.components.legacy.copies.replay_routes import build_replay_routes
from warren.components.settings.models.topology.vhost import Vhost
from warren.legacy.copies.backup.records import CopyRecord
from warren.legacy.copies.backup.routing import Route


def route(exchanges, *bindings):
    vhost = {"exchanges": exchanges, "queues": {"q": {}, "other": {}}, "bindings": list(bindings)}
    (found,) = build_replay_routes("east", "x", ["q"], Vhost.model_validate(vhost), [])
    return Route(found)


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
    found = route({"x": {"type": kind}}, {"exchange": "x", "queue": "q", "routing_key": pattern})
    assert [key for key in (*taken, *others) if found.is_taken_by(message(key))] == taken
    assert found.is_taken_by(message("else.where", CC=taken))


@pytest.mark.parametrize(
    ("mode", "taken"),
    [("all", [0, 1]), ("any", [0, 1, 2]), ("all-with-x", [0]), ("any-with-x", [0, 1, 2, 3])],
)
def test_header_bindings_match_as_in_rabbitmq(mode, taken):
    every = {"a": 1, "b": "two", "x-c": True}
    binding = {"exchange": "x", "queue": "q", "arguments": {"x-match": mode, **every}}
    found = route({"x": {"type": "headers"}}, binding)
    sent = [every, {"a": 1, "b": b"two"}, {"a": 1, "b": "else"}, {"x-c": True}, {}]
    assert [at for at, headers in enumerate(sent) if found.is_taken_by(message(**headers))] == taken


def test_alternate_exchange_gets_unrouted_messages():
    found = route(
        {"x": {"type": "direct", "alternate_exchange": "rest"}, "rest": {"type": "fanout"}},
        {"exchange": "x", "queue": "other", "routing_key": "theirs"},
        {"exchange": "rest", "queue": "q"},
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
