"""An update ends the standby copies that 14edfc7e has deployed, and keeps each message that they hold."""

import pytest

from tests.brokers.changes.lone_broker import apply_document, render_document, use_job_of
from tests.brokers.waiting import wait_for_value
from tests.golden.documents import read
from tests.support.vhost_programs import define_policy

STREAM, BEHIND, LEFTOVERS = (
    "warren.copy.west.orders",
    "warren.tee.west.orders",
    "warren.leftovers.work",
)
FETCHED = "warren.tee.east.orders"
"""Stands for the other region's outbound queue, which the copy's shovel empties."""
HELD = {STREAM: 50, BEHIND: 50, LEFTOVERS: 50}

VHOST = {
    "exchanges": {"orders": {"type": "topic"}},
    "queues": {"work": {}},
    "bindings": [{"exchange": "orders", "queue": "work", "routing_key": "#"}],
}

# The queue's record keeps the retention of its declaration. The writer has the one in effect.
_READ_RETENTION = """
{ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"shop">>, queue, Name)),
State = io_lib:format("~w", [sys:get_state(amqqueue:get_pid(Queue))]),
[Kind || Kind <- [max_age, max_bytes], string:find(State, "{" ++ atom_to_list(Kind) ++ ",") =/= nomatch]
"""


def add_copies(document):
    """Returns the document with the copies' objects, as that release declared them."""
    stored = read("definitions-with-copies")
    prefixes = ("warren.copy.", "warren.tee.", "warren.holes.")
    added = {
        section: [
            item
            for item in stored[section]
            if item.get("name", item.get("destination")).startswith(prefixes)
        ]
        for section in ("exchanges", "queues", "bindings", "policies", "parameters")
    }
    added["parameters"][0]["value"]["src-uri"] = "amqp:///shop"
    added["queues"].append(added["queues"][0] | {"name": FETCHED})
    added["bindings"].append(added["bindings"][0] | {"destination": FETCHED})
    return document | {section: document[section] + items for section, items in added.items()}


def publish(broker, exchange, key):
    with broker.channel("shop") as channel:
        channel.confirm_delivery()
        for _ in range(50):
            channel.basic_publish(exchange, key, b"order", mandatory=True)


def count_messages(broker):
    """Of the queues that are not empty, by the statistics, as the Job counts."""
    counts = {queue["name"]: queue.get("messages") for queue in broker.get("queues", "shop")}
    return {name: count for name, count in counts.items() if count != 0}


def read_limits(broker):
    queues = [broker.get("queues", "shop", name) for name in (STREAM, BEHIND)]
    if not all("effective_policy_definition" in queue for queue in queues):
        return None  # The statistics of a new queue come later.
    keys = {key for queue in queues for key in queue["effective_policy_definition"]}
    retention = broker.evaluate(_READ_RETENTION, Name=STREAM)
    return sorted(keys & {"max-age", "max-length-bytes", "message-ttl"}), sorted(retention)


@pytest.fixture
def document(broker):
    """Today's document. The broker has it with copies that hold messages, and with a quarantine."""
    catch_all = {"all": define_policy({"max-age": "1h", "max-length-bytes": 10**6}, ".*")}
    document = render_document("stack file", VHOST | {"policies": catch_all})
    with use_job_of(broker, "14edfc7e"):
        apply_document(broker, add_copies(document))
    with broker.channel("shop") as channel:
        channel.queue_declare(LEFTOVERS, durable=True, arguments={"x-queue-type": "quorum"})
    publish(broker, "orders", "order.1")
    publish(broker, "", LEFTOVERS)
    wait_for_value(lambda: count_messages(broker), HELD | {"work": 50})
    limits = (["max-age", "max-length-bytes", "message-ttl"], ["max_age", "max_bytes"])
    wait_for_value(lambda: read_limits(broker), limits)
    return document


def test_copies_keep_their_messages_and_get_no_more(broker, document):
    apply_document(broker, document)
    assert broker.get("parameters", "shovel") == []
    assert [item["destination"] for item in broker.get("bindings", "shop") if item["source"]] == [
        "work"
    ]
    publish(broker, "orders", "order.2")
    apply_document(broker, document)
    wait_for_value(lambda: count_messages(broker), HELD | {"work": 100})
    wait_for_value(lambda: read_limits(broker), ([], []))
    assert len(broker.read_stream(STREAM, "shop")) == 50


def test_copies_keep_their_messages_in_a_vhost_that_is_removed(broker, document):
    with broker.channel("shop") as channel:
        channel.queue_purge("work")
    wait_for_value(lambda: count_messages(broker), HELD)
    without = {"users": document["users"], "vhosts": []}
    for _ in range(2):
        apply_document(broker, without)
        assert count_messages(broker) == HELD
    wait_for_value(lambda: read_limits(broker), ([], []))
