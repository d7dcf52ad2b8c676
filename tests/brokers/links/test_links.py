"""Each kind of link carries messages as docs/links.md promises, also those of an outage."""

import pytest

from tests.brokers.cluster import make_bodies
from tests.brokers.links.linked import run_linked_regions
from tests.brokers.waiting import wait_for_value, wait_until

COUNT = 200


@pytest.fixture(scope="module")
def shared_regions(tmp_path_factory):
    with run_linked_regions(tmp_path_factory.mktemp("links")) as regions:
        yield regions


@pytest.fixture
def regions(shared_regions):
    yield shared_regions
    shared_regions.network.heal()


def count_consumers(cluster, queue) -> int:
    with cluster.channel() as channel:
        return channel.queue_declare(queue, passive=True).method.consumer_count


def consume_when_complete(cluster, queue) -> list[bytes]:
    """An earlier consumer would put back what it has prefetched, and so change the order."""
    wait_until(
        lambda: (cluster.count(queue) or 0) >= COUNT, lambda: cluster.broker.read_log()[-3000:]
    )
    return cluster.consume(queue)


def consume_until(cluster, queue, bodies) -> list[bytes]:
    """Returns what a queue delivers until it has delivered all these bodies."""
    received = []

    def has_all() -> bool:
        received.extend(cluster.consume(queue))
        return set(bodies) <= set(received)

    wait_until(has_all, lambda: cluster.broker.read_log()[-3000:])
    return received


def wait_until_federated(regions) -> None:
    """Federation carries only what is published after west's binding has reached east."""

    def is_bound() -> bool:
        bindings = regions.east.get("exchanges", "/", "orders", "bindings", "source")
        return any(item["destination"].startswith("federation: ") for item in bindings)

    wait_until(is_bound, lambda: regions.west.broker.read_log()[-3000:])


def test_federation_delivers_each_message_once_in_both_regions(regions):
    wait_until_federated(regions)
    bodies = make_bodies("order", COUNT)
    regions.east.publish("new", bodies, "orders")
    assert consume_when_complete(regions.west, "orders.work") == bodies
    assert regions.east.consume("orders.work") == bodies


def test_queue_federation_moves_messages_only_to_a_waiting_consumer(regions):
    east, west = regions.east, regions.west
    bodies = make_bodies("job", COUNT)
    wait_until(
        lambda: (
            ("jobs", "running")
            in [(link.get("queue"), link["status"]) for link in west.get("federation-links")]
        ),
        lambda: west.get("federation-links"),
    )
    east.publish("jobs", bodies)
    assert (count_consumers(east, "jobs"), east.count("jobs"), west.count("jobs")) == (0, COUNT, 0)
    assert sorted(west.consume("jobs", COUNT)) == bodies
    wait_for_value(lambda: (east.count("jobs"), west.count("jobs")), (0, 0))


def test_a_moving_shovel_empties_its_source_into_its_destination(regions):
    bodies = make_bodies("letter", COUNT)
    regions.east.publish("outbox", bodies)
    assert consume_when_complete(regions.west, "inbox") == bodies
    wait_for_value(lambda: regions.east.count("outbox"), 0)


def test_a_copying_shovel_takes_nothing_from_the_sources_queues(regions):
    bodies = make_bodies("invoice", COUNT)
    regions.east.publish("", bodies, "billing")
    assert consume_when_complete(regions.west, "invoices") == bodies
    assert regions.east.consume("billing.work") == bodies
    assert regions.west.count("billing.work") == 0


def test_no_link_loses_what_is_published_during_an_outage(regions):
    east, west = regions.east, regions.west
    wait_until_federated(regions)
    regions.network.cut()
    bodies = make_bodies("outage", COUNT)
    for key, exchange in (("new", "orders"), ("jobs", ""), ("outbox", ""), ("", "billing")):
        east.publish(key, bodies, exchange)
    assert east.count("outbox") >= COUNT
    regions.network.heal()
    # An acknowledgement of an earlier test may have been cut off, so its message may come again.
    for queue in ("orders.work", "inbox", "invoices"):
        assert set(bodies) <= set(consume_until(west, queue, bodies))
    assert set(bodies) <= set(west.consume("jobs", COUNT))
