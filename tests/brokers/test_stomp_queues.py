"""A STOMP client's durable queues are converted, and it can use those of AMQP's clients."""

import contextlib
import queue

import pytest
import stomp

from tests.brokers.broker import HOST
from tests.brokers.regions import CONVERTING
from tests.brokers.waiting import SECONDS, wait_for_value

_READ_TIMEOUT = """
{ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name)),
rabbit_queue_type_util:args_policy_lookup(<<"consumer-timeout">>, fun min/2, Queue)
"""


@contextlib.contextmanager
def connect_by_stomp(region, vhost):
    """Yields the connection, and a function that returns its next frame."""
    frames = queue.Queue()
    listener = stomp.ConnectionListener()
    listener.on_message = listener.on_receipt = listener.on_error = frames.put
    connection = stomp.Connection12([(HOST, region.broker.ports["stomp"])], vhost=vhost)
    connection.set_listener("frames", listener)
    connection.connect("guest", "guest", wait=True)
    try:
        yield connection, lambda: frames.get(timeout=SECONDS)
    finally:
        connection.transport.disconnect_socket()


@pytest.fixture
def vhost(pair):
    pair.primary.put("vhosts", CONVERTING, default_queue_type="classic")
    pair.primary.put("permissions", CONVERTING, "guest", configure=".*", write=".*", read=".*")
    return CONVERTING


@pytest.mark.parametrize("first", ["stomp", "amqp"])
def test_a_queue_of_a_stomp_client_follows_a_switchover(pair, vhost, first):
    name = f"jobs-of-{first}"
    if first == "amqp":
        with pair.primary.channel(vhost) as channel:
            channel.queue_declare(name, durable=True)
    with connect_by_stomp(pair.primary, vhost) as (client, next_frame):
        client.send(f"/queue/{name}", "job", receipt="sent")
        assert next_frame().cmd == "RECEIPT"
    pair.wait_for_definitions()
    pair.switch_over()
    assert pair.primary.get("queues", vhost, name)["arguments"]["x-warren-converted"]
    with connect_by_stomp(pair.primary, vhost) as (client, next_frame):
        client.subscribe(f"/queue/{name}", "worker", ack="client")
        frame = next_frame()
        assert frame.body == "job"
        assert pair.primary.evaluate(_READ_TIMEOUT, Vhost=vhost, Name=name) > 10**11
        client.ack(frame.headers["ack"])
        wait_for_value(lambda: pair.primary.count(name, vhost), 0)


def test_a_message_without_a_receipt_reaches_a_synchronous_queue_that_refuses(pair):
    primary = pair.primary
    primary.declare("sync.unasked")
    pair.synchronize(seconds=6)
    with connect_by_stomp(primary, "/") as (client, next_frame):
        client.subscribe("/amq/queue/sync.unasked", "reader")
        pair.cut(pair.standby)
        primary.wait_for_gate("all")
        client.send("/amq/queue/sync.unasked", "first")
        client.send("/amq/queue/sync.unasked", "second")
        assert [next_frame().body, next_frame().body] == ["first", "second"]
