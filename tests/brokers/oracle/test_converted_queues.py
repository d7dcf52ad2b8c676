"""A converted queue beside a classic one on a plain broker."""

import contextlib

import pytest

from tests.brokers.oracle.classic_uses import DIFFERENT, EQUAL, Client
from tests.brokers.regions import CONVERTING


@pytest.fixture
def connect():
    """Returns a client of a new vhost."""
    with contextlib.ExitStack() as stack:

        def connect_to(cluster, default, vhost="untyped"):
            cluster.put("vhosts", vhost, default_queue_type=default)
            stack.callback(cluster.request, "DELETE", "vhosts", vhost)
            return stack.enter_context(contextlib.closing(Client(cluster, vhost)))

        yield connect_to


@pytest.fixture
def client(shared_pair, connect):
    return connect(shared_pair.primary, "quorum")


@pytest.mark.parametrize("use", EQUAL)
def test_a_converted_queue_keeps_a_classic_queues_promise(client, plain, connect, use):
    seen = use(client)
    assert client.read_type() == "quorum"
    assert seen == use(connect(plain, "classic"))


@pytest.mark.soak
@pytest.mark.parametrize("use", DIFFERENT)
def test_a_documented_difference_still_exists(client, plain, connect, use):
    assert use(client) != use(connect(plain, "classic"))


def test_every_argument_of_classic_queues_is_accepted(client):
    offered = client.cluster.evaluate("rabbit_classic_queue:capabilities()")["queue_arguments"]
    numbers = ("expires", "message_ttl", "max_length", "max_length_bytes")
    arguments = dict.fromkeys(numbers, 10**7) | {
        "dead_letter_exchange": "",
        "dead_letter_routing_key": "dead",
        "max_priority": 9,
        "overflow": "drop-head",
        "queue_mode": "lazy",
        "queue_version": 2,
        "single_active_consumer": True,
        "queue_master_locator": "min-masters",
        "queue_leader_locator": "balanced",
    }
    assert {name[2:].replace("-", "_") for name in offered} == {*arguments, "queue_type"}
    assert [client.declare(**arguments), client.declare(**arguments)] == [200, 200]
    assert client.read_type() == "quorum"


def test_what_a_quorum_queue_cannot_be_stays_classic(client):
    rejecting = {"overflow": "reject-publish-dlx"}
    client.cluster.put("policies", client.vhost, "p", pattern="policy", definition=rejecting)
    for _ in range(2):
        assert [client.declare(**rejecting), client.declare("policy")] == [200, 200]
    named = client.channel.queue_declare("", durable=True).method.queue
    assert {client.read_type(name) for name in ("work", "policy", named)} == {"classic"}


def test_classic_is_converted_only_in_a_vhost_that_says_so(client, connect):
    for one, kind in (
        (client, "classic"),
        (connect(client.cluster, "quorum", CONVERTING), "quorum"),
    ):
        assert [one.declare(queue_type="classic") for _ in range(2)] == [200, 200]
        assert (one.declare(), one.read_type()) == (200, kind)


@pytest.mark.parametrize("kind", ["classic", "quorum"])
def test_a_queue_that_exists_stays_as_it_is(shared_pair, connect, kind):
    client, arguments = connect(shared_pair.primary, "quorum", CONVERTING), {"x-queue-type": kind}
    client.cluster.put("queues", CONVERTING, "work", durable=True, arguments=arguments)
    assert [client.declare(), client.declare(queue_type=kind)] == [200, 200]
    assert client.cluster.get("queues", CONVERTING, "work")["arguments"] == arguments


def test_a_converted_queue_can_be_declared_as_a_quorum_queue(client):
    assert [client.declare(), client.declare(queue_type="quorum")] == [200, 200]


def test_a_quorum_queue_beside_a_converted_one_keeps_its_order(client):
    client.declare(max_priority=5)
    client.declare("typed", queue_type="quorum")
    for name in ("work", "typed"):
        client.channel.queue_bind(name, "amq.fanout")
    for priority in (1, None):
        client.publish("", exchange="amq.fanout", priority=priority)
    assert client.drain("typed") == [(b"", None), (b"", 1)]


def test_a_user_without_permissions_learns_nothing_of_a_queue(client):
    client.declare()
    client.publish(1)
    client.cluster.put("permissions", client.vhost, "guest", configure="", write="", read="")
    assert client.attempt("queue_delete", "work", if_empty=True) == 403


def test_a_converted_queue_is_the_same_after_a_switchover(pair, connect):
    before = connect(pair.primary, "quorum", "moving")
    before.declare(max_priority=5)
    for priority in (None, 2):
        before.publish("", priority=priority)
    pair.switch_over()
    after = connect(pair.primary, "quorum", "moving")
    assert after.declare(max_priority=5) == 200
    assert after.drain() == [(b"", 2), (b"", None)]


@pytest.mark.soak
def test_channels_work_beside_the_sharding_plugins_interceptor(pair, connect):
    broker = pair.primary.broker
    broker.plugins.append("rabbitmq_sharding")
    broker.kill()
    pair.restart(pair.primary)
    broker.plugins.pop()
    assert len(broker.evaluate("rabbit_registry:lookup_all(channel_interceptor)")) == 2
    assert connect(pair.primary, "quorum").declare(queue_mode="lazy") == 200
