"""A converted queue beside a classic one on a plain broker."""

import contextlib
import re
import time

import pytest

from tests.brokers.oracle.classic_client import Client, sign_token
from tests.brokers.oracle.classic_histories import QUICK_SEEDS, SOAK_SEEDS, run_history
from tests.brokers.oracle.classic_uses import EQUAL, SLOW, retry_through_a_delay_queue
from tests.brokers.oracle.differences import CONVERTED_QUEUES
from tests.brokers.regions import CONVERTING
from tests.brokers.waiting import wait_until
from tests.support.pages import read_section

_READ_QUEUE = """
{ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, <<"work">>)),
Ask = fun(State) -> lists:keymember(spawn_deleter, 3, rabbit_fifo:tick(Time, State)) end,
{ok, {{Index, _}, IsExpired}, _} = ra:local_query(amqqueue:get_pid(Queue), Ask),
#{commands => Index, is_expired => IsExpired}
"""


def add_soak(quick, slow) -> list:
    return [*quick, *(pytest.param(one, marks=pytest.mark.soak) for one in slow)]


def read_queue(client, seconds=0.0) -> dict:
    """Returns how many Raft commands the queue has applied, and whether it will have expired at a time."""
    return client.cluster.evaluate(_READ_QUEUE, Vhost=client.vhost, Time=int(seconds * 1000))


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


@pytest.mark.parametrize("use", add_soak(EQUAL, SLOW))
def test_a_converted_queue_keeps_a_classic_queues_promise(client, plain, connect, use):
    seen = use(client)
    assert client.read_type() == "quorum"
    assert seen == use(connect(plain, "classic"))


@pytest.mark.parametrize("seed", add_soak(QUICK_SEEDS, SOAK_SEEDS))
def test_frameworks_see_the_same_as_with_classic_queues(client, plain, connect, seed):
    assert run_history(client, seed) == run_history(connect(plain, "classic"), seed)


def test_the_page_has_each_difference_with_a_remedy():
    table = read_section("docs/converted-queues.md", "Differences from a classic queue")
    rows = re.findall(r"^\| (.+) \| .+ \| .+ \|$", table, re.MULTILINE)
    assert rows[1:] == [*CONVERTED_QUEUES]


@pytest.mark.soak
@pytest.mark.parametrize("use", [use for uses in CONVERTED_QUEUES.values() for use in uses])
def test_a_documented_difference_still_exists(client, plain, connect, use):
    assert use(client) != use(connect(plain, "classic"))


def test_a_policys_consumer_timeout_applies_to_a_converted_queue(client):
    client.declare()
    client.channel.basic_get("work")
    timeout = {"consumer-timeout": 100}
    client.cluster.put("policies", client.vhost, "p", pattern="work", definition=timeout)
    client.publish(1)
    client.wait_for_count(1)
    with client.connect_again() as worker:
        worker.channel.basic_get("work")
        worker.wait_until_timed_out()
    assert client.drain() == [(b"1", None)]


def test_many_declarations_share_renewals_and_the_last_one_counts(client):
    client.declare(expires=600_000)
    before = read_queue(client)["commands"]
    for _ in range(200):
        last = time.time()
        client.channel.queue_declare("work", durable=True, arguments={"x-expires": 600_000})
    assert read_queue(client)["commands"] - before < 200
    wait_until(lambda: not read_queue(client, last + 600)["is_expired"])


def test_a_token_without_permissions_renews_no_queue(client):
    client.declare(expires=600_000)
    before = read_queue(client)
    with client.connect_again(sign_token(int(time.time()) + 3600, "other")) as stranger:
        assert stranger.declare(expires=600_000) == 403
    assert read_queue(client) == before


def test_a_priority_survives_a_delay_queue_in_front_of_a_quorum_queue(client):
    delivered = retry_through_a_delay_queue(client, (5, 1, 6, 9), queue_type="quorum")
    assert [priority for _, priority in delivered] == [9, 6, 5, 1]


def test_a_stream_beside_a_converted_queue_gets_the_published_priority(client):
    client.declare()
    client.declare("events", queue_type="stream")
    for name in ("work", "events"):
        client.channel.queue_bind(name, "amq.fanout")
    for priority in (0, 9):
        client.publish("", exchange="amq.fanout", priority=priority)
    client.channel.basic_qos(prefetch_count=2)
    events = client.channel.consume("events", arguments={"x-stream-offset": "first"})
    assert [next(events)[1].priority for _ in range(2)] == [0, 9]
    assert client.drain() == [(b"", 0), (b"", 9)]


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
    # From RabbitMQ 4.3.9 on, that change closes the first connection.
    with client.connect_again() as stranger:
        assert stranger.attempt("queue_delete", "work", if_empty=True) == 403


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
