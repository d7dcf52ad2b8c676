"""Standby copies: how an outbound queue is bound, who reaches it, and what is watched.

What they add to each side stands in `links.yaml`.
"""

import re

import pytest

from tests.unit.components.link_definitions.estate import estate, link
from warren.components.link_definitions import build_link_definitions, describe_link_monitoring
from warren.components.settings.models.links.federation import UNFETCHED_POLICY
from warren.components.settings.models.topology.users import User
from warren.components.settings.rabbitmq.names import MAX_PATTERN_BYTES
from warren.components.shared.link_monitoring import BacklogQueue, HeartbeatRoute, RequiredBinding
from warren.components.topology.definitions import build_definitions

OUTBOUND_QUEUE, HOLES, COPY = (
    "warren.tee.west.orders",
    "warren.holes.west.orders",
    "warren.copy.east.orders",
)
BOTH = [{"exchange": "orders", "queue": f"orders.{name}"} for name in ("work", "log")]


def shop(**vhost):
    queues = {"orders.work": {}, "orders.log": {"type": "stream"}}
    return estate({"exchanges": {"orders": {}}, "queues": queues, "bindings": BOTH, **vhost})


def side(region, where, **values):
    return build_link_definitions(region, [link(kind="copy", **values)], where)


@pytest.mark.parametrize("role", ["producer", "consumer", "monitoring"])
def test_applications_have_no_rights_on_a_copys_queues(role: str) -> None:
    user = User.model_validate({"role": role})
    document = build_definitions(shop().topology, {"u": user}, {"u": "p"}, side("east", shop()))
    (rights,) = [item for item in document["permissions"] if item["user"] == "u"]
    for name in (OUTBOUND_QUEUE, HOLES, COPY):
        assert not any(re.search(rights[key], name) for key in ("configure", "write", "read"))


A = {"exchange": "orders", "queue": "orders.work", "routing_key": "a"}
B = {"exchange": "orders", "to_exchange": "spare", "routing_key": "b"}
ELSEWHERE = {"exchange": "orders", "queue": "orders.log", "routing_key": "b", "regions": ["west"]}
MATCH = {"x-match": "any", "k": 1}
REST = {"alternate_exchange": "spare"}
POLICY = {"pattern": "^ord", "apply_to": "exchanges"}
POLICY |= {"definition": {"alternate-exchange": "amq.fanout"}}


@pytest.mark.parametrize(
    ("exchange", "bindings", "vhost", "bound"),
    [
        # It takes all that the exchange routes,
        ({"type": "topic"}, [A], {}, [("#", {})]),
        ({"type": "fanout"}, [A], {}, [("", {})]),
        ({"type": "headers"}, [], {}, [("", {})]),
        ({"type": "direct"}, [A, B, {**A, "queue": "orders.log"}], {}, [("a", {}), ("b", {})]),
        # leaves to an alternate exchange what is its,
        ({"type": "topic", **REST}, [A], {}, [("a", {})]),
        ({"type": "headers", **REST}, [{**A, "arguments": MATCH}], {}, [("a", MATCH)]),
        ({"type": "topic"}, [A], {"policies": {"p": POLICY}}, [("a", {})]),
        # and is bound as the upstream region is.
        ({"type": "direct"}, [A, ELSEWHERE], {}, [("a", {})]),
    ],
)
def test_outbound_queue_bindings_follow_the_exchange_type(exchange, bindings, vhost, bound):
    settings = shop(exchanges={"orders": exchange, "spare": {}}, bindings=bindings, **vhost)
    found = side("east", settings).bindings
    assert [(item["routing_key"], item["arguments"]) for item in found] == bound


def test_watch_lists_a_copys_backlog_heartbeats_and_state() -> None:
    found = describe_link_monitoring(link(kind="copy"), shop())
    assert found.backlog == (BacklogQueue("east", "shop", OUTBOUND_QUEUE),)
    assert found.feeds == (RequiredBinding("east", "shop", "orders", OUTBOUND_QUEUE),)
    assert found.beats == (
        HeartbeatRoute("east", "shop", "", OUTBOUND_QUEUE, "west", COPY, stream=True),
    )
    (state,) = found.states
    named = {"vhost": "shop", "name": COPY}
    assert (state.region, state.path, state.match) == ("west", "/api/shovels", named)
    (copy,) = found.copies
    assert (copy.tee, copy.stream, copy.holes, copy.max_age) == (
        OUTBOUND_QUEUE,
        COPY,
        HOLES,
        86_400,
    )
    assert copy.queues == ("orders.work",), "no stream: it has no watermark"


def test_each_queue_belongs_to_one_copy() -> None:
    exchanges = {"orders": {"alternate_exchange": "lost"}, "audit": {"type": "fanout"}, "lost": {}}
    ways = [("orders", "queue", "a"), ("orders", "to_exchange", "audit")]
    ways += [("audit", "queue", "b"), ("lost", "queue", "c")]
    settings = shop(
        exchanges=exchanges,
        queues={name: {} for name in ("a", "b", "c", "dead")},
        bindings=[{"exchange": exchange, kind: to} for exchange, kind, to in ways],
    )
    alone = describe_link_monitoring(link(kind="copy"), settings).copies
    assert [item.queues for item in alone] == [("a", "b", "c")]
    both = describe_link_monitoring(
        link(kind="copy", exchanges="^(orders|audit)$"), settings
    ).copies
    assert {item.exchange: item.queues for item in both} == {"audit": ("b",), "orders": ("a", "c")}


def test_no_pattern_is_longer_than_rabbitmq_takes() -> None:
    """However many exchanges are copied; what is the link's own has a prefix that nobody else has."""
    names = [f"{chr(97 + number % 26)}{number}-of-many" for number in range(80)]
    settings = shop(
        exchanges={name: {"type": "topic"} for name in names},
        queues={"work": {}},
        bindings=[{"exchange": name, "queue": "work"} for name in names],
    )
    for region in ("east", "west"):
        found = side(region, settings, exchanges="of-many$")
        patterns = [item["pattern"] for item in found.policies if item["name"] != UNFETCHED_POLICY]
        patterns += [item[key] for item in found.permissions for key in ("configure", "read")]
        assert patterns
        for pattern in patterns:
            assert len(pattern) <= MAX_PATTERN_BYTES
            # A copying shovel's outbound queue has a policy of its own.
            for other in ("work", names[0], "warren.tee.west.shovel:lab"):
                assert not re.search(pattern, other)
    assert any(re.search(pattern, f"warren.copy.east.{names[7]}") for pattern in patterns)
