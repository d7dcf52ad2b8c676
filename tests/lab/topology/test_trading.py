"""examples/trading on real brokers: its topology and users, and each way that an order can go.

In a vhost of its own beside what the tests' stack has. `east` stands for the data centre that trades, `west`
for the one that keeps a replica.
"""

from __future__ import annotations

import contextlib
import json
import time
from collections.abc import Collection, Generator, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any

import pika
import pytest
import yaml
from pika import BasicProperties, exceptions
from pika.adapters.blocking_connection import BlockingChannel
from pika.spec import Basic

from tests.lab.conftest import ROOT, warren
from tests.lab.dev_stack import EMBEDDED, write_changed_project
from tests.lab.kube import run_in_broker
from tests.lab.messaging import Estate
from tests.lab.operations import publish_operation
from tests.support.patience import PATIENCE
from warren.components.shared.stack_outputs import parse_stack_outputs

pytestmark = pytest.mark.lab

EXAMPLE: dict[str, Any] = yaml.safe_load(
    (ROOT / "examples" / "trading" / "Pulumi.trading.yaml").read_text("utf-8")
)["config"]
VHOST = "trading"
CONTENT: dict[str, Any] = EXAMPLE["warren:topology"]["vhosts"][VHOST]
SHARDS = [name for name, queue in CONTENT["queues"].items() if "single_active_consumer" in queue]

DESK = "desk"
"""Who looks after what is parked or came for nobody. The example leaves that to its operators."""

INSTRUMENTS = [f"equity.{number}" for number in range(12)]
"""The hash gives them to six of the eight queues."""
EACH = 10
"""Orders of an instrument."""
ROUNDS = "x-rounds"
"""Header in which the matching engine counts how often it tried."""


def declared(config: dict[str, Any]) -> None:
    """Adds the example's vhost and users."""
    topology, wanted = config["warren:topology"], EXAMPLE["warren:topology"]
    shop = {"vhosts": list(topology["vhosts"])}
    topology["vhosts"] |= wanted["vhosts"]
    topology["users"] = {
        "producer": {"role": "producer", **shop},
        "consumer": {"role": "consumer", **shop},
        DESK: {"role": "consumer", "vhosts": [VHOST]},
        **wanted["users"],
    }


@pytest.fixture(scope="module")
def trading(estate: Estate, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Estate]:
    """The estate with the example in it."""
    directory = write_changed_project(tmp_path_factory.mktemp("trading"), declared)
    try:
        done = warren("up", *EMBEDDED, cwd=directory)
        assert done.returncode == 0, done.stderr[-3000:]
        shown = warren("outputs", "--json", "--show-secrets", *EMBEDDED, cwd=directory)
        yield Estate(parse_stack_outputs(json.loads(shown.stdout)))
    finally:
        # `up` keeps queues that hold messages.
        delete = ("rabbitmqctl", "delete_vhost", VHOST)
        with ThreadPoolExecutor() as pool:
            gone = [pool.submit(run_in_broker, estate, name, *delete) for name in ("east", "west")]
        done = warren("up", *EMBEDDED)
        assert done.returncode == 0, done.stderr[-3000:]
        for region in gone:
            region.result()


@contextlib.contextmanager
def connected(
    estate: Estate, user: str, region: str = "east"
) -> Generator[pika.BlockingConnection]:
    """A user's connection to the example's vhost."""
    parameters = estate.parameters(region, user)
    parameters.virtual_host = VHOST
    with contextlib.closing(pika.BlockingConnection(parameters)) as connection:
        yield connection


@contextlib.contextmanager
def working(estate: Estate, user: str, region: str = "east") -> Generator[BlockingChannel]:
    """A user's channel, on which each publish waits for its confirm."""
    with connected(estate, user, region) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        channel.basic_qos(prefetch_count=1000)  # streams want a bound
        yield channel


@dataclass(frozen=True)
class Message:
    """As its consumer gets it."""

    queue: str
    instrument: str
    text: str
    headers: Mapping[str, Any]


def publish(
    channel: BlockingChannel, exchange: str, instrument: str, text: str, rounds: int = 0
) -> None:
    """Publishes as clients should: what no queue takes, or takes for good, is an exception."""
    headers = {ROUNDS: rounds} if rounds else None
    properties = BasicProperties(delivery_mode=2, headers=headers)
    channel.basic_publish(exchange, instrument, text.encode(), properties, mandatory=True)


def taken(
    channel: BlockingChannel,
    queues: Sequence[str],
    wanted: Collection[str],
    *,
    settled: bool = True,
) -> list[Message]:
    """The messages with these texts, in the order in which they came; others are settled and left out.

    Args:
        channel: who consumes.
        queues: one of which each of them is in.
        wanted: texts; it waits until all of them were there.
        settled: False leaves these messages unsettled.
    """
    found: list[Message] = []
    missing, tags = set(wanted), {f"test.{queue}": queue for queue in queues}

    def take(
        _: BlockingChannel, method: Basic.Deliver, properties: BasicProperties, body: bytes
    ) -> None:
        text = body.decode(errors="replace")
        ours = text in wanted
        if ours:
            queue = tags[str(method.consumer_tag)]
            found.append(
                Message(queue, str(method.routing_key), text, dict(properties.headers or {}))
            )
            missing.discard(text)
        if settled or not ours:
            channel.basic_ack(method.delivery_tag or 0)

    for tag, queue in tags.items():
        channel.basic_consume(queue, take, consumer_tag=tag)
    end = time.monotonic() + PATIENCE
    while missing:
        assert time.monotonic() < end, f"{len(missing)} never came, such as {min(missing)}"
        channel.connection.process_data_events(0.2)
    for tag in tags:
        channel.basic_cancel(tag)
    return found


def by_instrument(messages: Sequence[Message]) -> dict[str, list[str]]:
    """Their texts, in their order."""
    found: dict[str, list[str]] = {name: [] for name in INSTRUMENTS}
    for message in messages:
        found[message.instrument].append(message.text)
    return found


def test_orders_keep_their_order_and_executions_reach_all_consumers(trading: Estate) -> None:
    sent = {name: [f"{name} order {number}" for number in range(EACH)] for name in INSTRUMENTS}
    texts = {text for orders in sent.values() for text in orders}
    done = {f"{text} done" for text in texts}
    with working(trading, "gateway") as gateway:
        for number in range(EACH):
            for name in INSTRUMENTS:
                publish(gateway, "orders", name, sent[name][number])
    with working(trading, "matching") as engine:
        orders = taken(engine, SHARDS, texts)
        for order in orders:
            publish(engine, "executions", order.instrument, f"{order.text} done")
    assert by_instrument(orders) == sent, "in order, each once"
    places = {name: {item.queue for item in orders if item.instrument == name} for name in sent}
    assert {len(queues) for queues in places.values()} == {1}, "one queue an instrument"
    assert len(set().union(*places.values())) > len(SHARDS) / 2, "and the hash spreads them"
    for user in ("risk", "settlement"):
        with working(trading, user) as reader:
            assert len(taken(reader, [f"executions.{user}"], done)) == len(done)


def test_retried_order_returns_to_its_queue_after_5_s(trading: Estate) -> None:
    with working(trading, "gateway") as gateway:
        publish(gateway, "orders", "equity.0", "again")
    with working(trading, "matching") as engine:
        (first,) = taken(engine, SHARDS, {"again"})
        began = time.monotonic()
        publish(engine, "orders.retry", first.instrument, "again", rounds=1)
        (second,) = taken(engine, SHARDS, {"again"})
        waited = time.monotonic() - began
        assert (second.queue, second.instrument) == (first.queue, "equity.0")
        assert second.headers[ROUNDS] == 1
        assert waited > 4.9
        publish(engine, "orders.parked", second.instrument, "again", rounds=2)  # given up
    with working(trading, DESK) as desk:
        assert [item.headers[ROUNDS] for item in taken(desk, ["orders.parked"], {"again"})] == [2]


def test_poison_order_is_parked_after_its_delivery_limit(
    trading: Estate,
) -> None:
    with working(trading, "gateway") as gateway:
        publish(gateway, "orders", "equity.1", "poison")
    delivered: list[Message] = []
    # The limit is one of redeliveries, which come after the first delivery.
    for _ in range(1 + CONTENT["queues"][SHARDS[0]]["delivery_limit"]):
        with working(trading, "matching") as engine:
            delivered += taken(engine, SHARDS, {"poison"}, settled=False)
    with working(trading, DESK) as desk:
        (parked,) = taken(desk, ["orders.parked"], {"poison"})
    death = parked.headers["x-death"][0]
    assert (death["reason"], death["queue"]) == ("delivery_limit", delivered[0].queue)


def test_unroutable_order_is_confirmed_and_kept(trading: Estate) -> None:
    with working(trading, "gateway") as gateway:
        publish(gateway, "orders", "bond.1", "for nobody")
    with working(trading, DESK) as desk:
        (kept,) = taken(desk, ["unroutable"], {"for nobody"})
    assert kept.instrument == "bond.1"


def consumed(queue: str) -> Any:
    """Consumes, and gives back what came."""
    return lambda channel: channel.basic_cancel(channel.basic_consume(queue, lambda *_: None))


OPERATIONS = {
    **{f"publish to {name}": publish_operation(name, "equity.0") for name in CONTENT["exchanges"]},
    **{f"consume {name}": consumed(name) for name in CONTENT["queues"]},
}
MAY = {
    "gateway": {"publish to orders"},
    "matching": {
        *(f"consume {name}" for name in SHARDS),
        *(f"publish to {name}" for name in ("executions", "orders.retry", "orders.parked")),
    },
    "risk": {"consume executions.risk"},
    "settlement": {"consume executions.settlement"},
}


@pytest.mark.parametrize("user", MAY)
def test_each_user_has_its_own_rights(trading: Estate, user: str) -> None:
    found: set[str] = set()
    with connected(trading, user) as connection:
        for name, attempt in OPERATIONS.items():
            try:
                attempt(connection.channel())
            except exceptions.ChannelClosedByBroker as error:
                assert error.reply_code == 403, f"{name}: {error}"
            else:
                found.add(name)
    assert found == MAY[user]
