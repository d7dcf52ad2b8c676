"""A broker that is about to stop waits for another one that runs, and has not caught up."""

import contextlib
from concurrent.futures import ThreadPoolExecutor

import pika
import pytest

from tests.brokers.broker import RELEASE
from tests.brokers.preloading import add_preload
from tests.brokers.regions import Region, Regions
from tests.brokers.waiting import SECONDS, wait_until

QUEUE = "orders"
_AWAIT = "warren_broker_stop:await_peers(Seconds)"
_WRITES = {
    "%2F_orders": "{ok, _, _} = ra:process_command({'%2F_orders', node()}, rabbit_fifo:make_purge())",
    "warren_replicas": 'warren_replication_store:command({open, <<"test">>, 1})',
}
_LEAD = """
Member = {binary_to_atom(Name), node()},
ra:transfer_leadership(Member, Member),
maps:get(state, ra:key_metrics(Member)) =:= leader
"""
_OTHERS = "Node <- rabbit_nodes:list_members() -- [node()]"
_CUT = f"[{{erlang:set_cookie(Node, other), disconnect_node(Node)}} || {_OTHERS}], ok"
_HEAL = f"[erlang:set_cookie(Node, erlang:get_cookie()) || {_OTHERS}], ok"
_WRITE_METADATA = 'ok =:= (catch rabbit_runtime_parameters:set_global(test, 1, <<"test">>))'


@pytest.fixture(scope="module")
def region(tmp_path_factory):
    directory = tmp_path_factory.mktemp("stopping")
    with contextlib.closing(Region("east", directory, 3, release=RELEASE)) as found:
        found.start()
        found.wait_until_started()
        Regions([found], {}).configure(found)
        found.wait_for_voters()
        with found.channel() as channel:
            channel.queue_declare(QUEUE, durable=True, arguments={"x-queue-type": "quorum"})
        for broker in found.brokers:
            add_preload(broker)
            broker.evaluate('file:eval("/mnt/preload.eval")')
        yield found


@pytest.mark.parametrize("name", _WRITES, ids=["queue", "store"])
def test_a_stopping_broker_waits_for_a_member_that_is_behind(region, name):
    stopping, _, behind = region.brokers
    assert stopping.evaluate(_AWAIT, Seconds=int(SECONDS)) == "ok"
    wait_until(lambda: stopping.evaluate(_LEAD, Name=name))
    behind.evaluate("sys:suspend(binary_to_atom(Name))", Name=name)
    try:
        stopping.evaluate(f"{_WRITES[name]}, ok")
        assert stopping.evaluate("rabbit_upgrade_preparation:await_online_quorum_plus_one(1000)")
        assert stopping.evaluate(_AWAIT, Seconds=3) == "timeout"
    finally:
        behind.evaluate("sys:resume(binary_to_atom(Name))", Name=name)
    assert stopping.evaluate(_AWAIT, Seconds=int(SECONDS)) == "ok"


def test_a_stopping_broker_hands_the_store_over(region):
    stopping = region.brokers[0]
    wait_until(lambda: stopping.evaluate(_LEAD, Name="warren_replicas"))
    assert stopping.evaluate(_AWAIT, Seconds=int(SECONDS)) == "ok"
    wait_until(
        lambda: stopping.evaluate("element(2, warren_replication_store:leader()) =/= node()")
    )


def test_queues_that_come_and_go_while_a_broker_is_cut_off_hold_up_no_stop(region):
    first, _, away = region.brokers
    quorum = {"x-queue-type": "quorum"}
    with pika.BlockingConnection(first.describe_client()) as connection:
        channel = connection.channel()
        channel.queue_declare("deleted", durable=True, arguments=quorum)
        away.evaluate(_CUT)
        wait_until(lambda: first.evaluate(_WRITE_METADATA))
        channel.queue_delete("deleted")
        channel.queue_declare("added", durable=True, arguments=quorum)
    away.evaluate(_HEAL)
    wait_until(lambda: away.evaluate("is_pid(whereis('%2F_added'))"))
    for broker in region.brokers:
        assert broker.evaluate(_AWAIT, Seconds=int(SECONDS)) == "ok"


def test_brokers_that_all_stop_wait_for_no_quorum(region):
    first, second, away = region.brokers

    def stop_broker(broker):
        result = broker.evaluate(_AWAIT, Seconds=int(SECONDS))
        broker.evaluate("rabbit_maintenance:drain()")
        return result

    away.evaluate(_CUT)
    try:
        wait_until(lambda: first.evaluate(_WRITE_METADATA))
        assert first.evaluate(_AWAIT, Seconds=3) == "timeout"
        with ThreadPoolExecutor() as pool:
            assert list(pool.map(stop_broker, (first, second))) == ["ok", "ok"]
        assert away.evaluate(_AWAIT, Seconds=int(SECONDS)) == "ok"
    finally:
        away.evaluate(_HEAL)
        for broker in (first, second):
            broker.evaluate("rabbit_maintenance:revive()")
