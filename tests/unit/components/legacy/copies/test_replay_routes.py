"""A replayed message comes to the queue that it is for, and to no other: held against how RabbitMQ routes."""

import re

from hypothesis import given
from hypothesis import strategies as st

from warren.components.legacy.copies.replay_routes import build_replay_routes
from warren.components.settings.models.topology.vhost import Vhost


def _matches(type_: str, pattern: str, key: str) -> bool:
    if type_ == "fanout":
        return True
    if type_ == "direct":
        return pattern == key
    words = re.escape(pattern).replace(r"\*", "[^.]+").replace(r"\#", "#")
    expression = re.sub(r"(^|\\\.)#", r"(\1[^.]+)*?", words)
    return re.fullmatch(expression, key) is not None or pattern == "#"


class Broker:
    """As RabbitMQ routes: all bindings that match, else the alternate exchange."""

    def __init__(self, types, bindings):
        self.types, self.bindings = types, bindings

    def queues(self, exchange, key, seen=()):
        """Those that a message comes to."""
        type_, other = self.types[exchange]
        ways = [
            (item["destination_type"], item["destination"])
            for item in self.bindings
            if item["source"] == exchange and _matches(type_, item["routing_key"], key)
        ]
        if not ways and other is not None:
            ways = [("exchange", other)]
        seen = {*seen, exchange}
        further = [name for kind, name in ways if kind == "exchange" and name not in seen]
        found = {name for kind, name in ways if kind == "queue"}
        return found.union(*(self.queues(name, key, seen) for name in further))


def declared(vhost):
    types = {name: (x.type, x.alternate_exchange) for name, x in vhost.exchanges.items()}
    bindings = [
        {
            "source": item.exchange,
            "destination": item.queue or item.to_exchange,
            "destination_type": "queue" if item.queue else "exchange",
            "routing_key": item.routing_key,
        }
        for item in vhost.bindings
    ]
    return Broker(types, bindings)


def twins(route):
    """The exchanges by which a queue is filled."""
    types = {
        item["name"]: (item["type"], item["arguments"].get("alternate-exchange"))
        for item in route["exchanges"]
    }
    return Broker(types, route["bindings"])


NAMES = ["a", "b", "c", "d"]
QUEUES = ["q", "r", "s"]
KEYS = ["", "x", "x.y", "y", "y.x.z"]
PATTERNS = ["#", "x", "x.*", "*.x.#", "y"]

exchanges = st.fixed_dictionaries(
    {
        name: st.fixed_dictionaries(
            {"type": st.sampled_from(["topic", "fanout", "direct"])},
            optional={"alternate_exchange": st.sampled_from(NAMES)},
        )
        for name in NAMES
    }
)
bindings = st.lists(
    st.builds(
        lambda source, to, key: {
            "exchange": source,
            "routing_key": key,
            ("queue" if to in QUEUES else "to_exchange"): to,
        },
        st.sampled_from(NAMES),
        st.sampled_from([*QUEUES, *NAMES]),
        st.sampled_from(PATTERNS),
    ),
    max_size=12,
)


@given(exchanges, bindings)
def test_replay_routes_deliver_what_the_original_routed(made, bound):
    vhost = Vhost.model_validate(
        {"exchanges": made, "queues": {name: {} for name in QUEUES}, "bindings": bound}
    )
    real = declared(vhost)
    found = {
        route["queues"][0]: route
        for route in build_replay_routes("east", "a", QUEUES, vhost, ["a"])
    }
    for key in KEYS:
        wanted = real.queues("a", key)
        for queue in QUEUES:
            route = found.get(queue)
            got = twins(route).queues(route["entry"], key) if route else set[str]()
            assert got == wanted & {queue}, (queue, key)


VHOST = Vhost.model_validate(
    {
        "exchanges": {
            "orders": {"type": "topic", "alternate_exchange": "rest"},
            "rest": {"type": "fanout"},
            "shards": {"type": "x-consistent-hash"},
            "other": {"type": "topic"},
        },
        "queues": {name: {} for name in ("work", "rest.work", "one", "two", "others")},
        "bindings": [
            {"exchange": "orders", "queue": "work", "routing_key": "a.#"},
            {"exchange": "orders", "to_exchange": "shards", "routing_key": "b.#"},
            {"exchange": "orders", "to_exchange": "other", "routing_key": "c.#"},
            {"exchange": "other", "queue": "others"},
            {"exchange": "rest", "queue": "rest.work"},
            {"exchange": "shards", "queue": "one", "routing_key": "1"},
            {"exchange": "shards", "queue": "two", "routing_key": "1"},
        ],
    }
)
ALL = ("work", "rest.work", "one", "two", "others", "elsewhere")


def by_queues(copied):
    return {
        tuple(item["queues"]): item
        for item in build_replay_routes("east", "orders", ALL, VHOST, copied)
    }


def test_queues_behind_a_distributing_exchange_share_one_route() -> None:
    found = by_queues(["orders"])
    assert set(found) == {("work",), ("rest.work",), ("others",), ("one", "two")}
    together = found["one", "two"]
    (last,) = [item for item in together["bindings"] if item["destination"] == "shards"]
    assert (last["destination_type"], last["routing_key"]) == ("exchange", "b.#")
    assert not any(item["destination"] in ("one", "two") for item in together["bindings"])


def test_replay_skips_exchanges_that_have_their_own_copy() -> None:
    assert ("others",) not in by_queues(["orders", "other"])


def test_routed_messages_do_not_reach_the_alternate_exchange() -> None:
    route = by_queues(["orders"])["rest.work",]
    broker = twins(route)
    for key, wanted in (("a.b", set()), ("c.d", set()), ("z", {"rest.work"})):
        assert broker.queues(route["entry"], key) == wanted


def test_names_are_short_and_no_two_routes_share_one() -> None:
    made = by_queues(["orders"]).values()
    found = [item["name"] for route in made for item in route["exchanges"]]
    assert len(found) == len(set(found))
    assert all(name.startswith("warren.replay.") and len(name) < 60 for name in found)
    others = build_replay_routes("north", "orders", ALL, VHOST, ["orders"])
    assert not set(found) & {item["name"] for route in others for item in route["exchanges"]}


def test_routes_omit_undeclared_exchanges_and_queues() -> None:
    assert build_replay_routes("east", "gone", ["work"], VHOST, ["gone"]) == []
    assert build_replay_routes("east", "orders", ["elsewhere"], VHOST, ["orders"]) == []


def test_routes_grow_with_the_bindings_and_no_faster() -> None:
    """Other queues' bindings are in a queue's route only where an alternate exchange leads to it."""
    names = [f"q{number}" for number in range(50)]
    bindings = [{"exchange": "orders", "queue": name, "routing_key": name} for name in names]
    vhost = Vhost.model_validate(
        {
            "exchanges": {name: vars(VHOST.exchanges[name]) for name in ("orders", "rest")},
            "queues": {name: {} for name in [*names, "unrouted"]},
            "bindings": [*bindings, {"exchange": "rest", "queue": "unrouted"}],
        }
    )
    found = build_replay_routes("east", "orders", [*names, "unrouted"], vhost, ["orders"])
    sizes = {route["queues"][0]: len(route["bindings"]) for route in found}
    assert sizes.pop("unrouted") == len(names) + 1
    assert set(sizes.values()) == {1}
