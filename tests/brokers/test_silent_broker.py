"""One of the primary's brokers goes silent, and the other brokers have not given it up yet."""

import contextlib

from tests.brokers.cluster import Cluster
from tests.brokers.regions import run_regions
from tests.brokers.synchronous import is_confirmed
from tests.brokers.waiting import wait_until

_LEAD = """
Queues = [element(1, amqqueue:get_pid(Queue)) || Queue <- rabbit_amqqueue:list(),
                                                 lists:member(element(4, amqqueue:get_name(Queue)), Names)],
true = length(Queues) =:= length(Names),
Members = [{Cluster, node()} || Cluster <- Queues ++ lists:map(fun binary_to_atom/1, Others)],
[ra:transfer_leadership(Member, Member) || Member <- Members],
lists:all(fun(Member) -> element(3, ra:members(Member)) =:= Member end, Members)
"""
_IS_ASKING = """
{current_stacktrace, Calls} =
    process_info(warren_replication_status:read_field({sender, <<"west">>}, process), current_stacktrace),
lists:keymember(warren_replication_logs, 1, Calls) andalso lists:keymember(erpc, 1, Calls)
"""
_ELECT = """
{ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, Name)),
Member = {element(1, amqqueue:get_pid(Queue)), node()},
maps:get(state, ra:key_metrics(Member)) =:= leader orelse ra:trigger_election(Member) =/= ok
"""
_WATCH = """
Watchers = warren_replication_watcher:watch(<<"orders">>, {orders, hd(nodes())}, 0,
                                            warren_replication_watcher:new()),
element(1, warren_replication_watcher:list_changed(Watchers))
"""


def _keep_silent_brokers(region):
    """The test holds the election itself, so that the election comes after the plugin's question."""
    for broker in region.brokers:
        broker.settings |= {
            "net_ticktime": "3600",
            "raft.adaptive_failure_detector.poll_interval": "3600000",
        }


def test_a_confirm_does_not_wait_for_a_silent_broker_that_led_another_queue(tmp_path):
    """The standby reconnects, as it does if its connection led to that broker."""
    with run_regions(tmp_path, prepare=_keep_silent_brokers, east=3, west=1) as pair:
        east, west = pair.primary, pair.standby
        first, _, silent = east.brokers
        east.wait_for_voters()
        pair.synchronize()
        east.declare("sync.payments", "orders")
        stores = ["rabbitmq_metadata", "warren_replicas"]
        # No election would take the queue of west's requests from the silent broker.
        queues = ["sync.payments", "warren.replication.west"]
        wait_until(lambda: first.evaluate(_LEAD, Names=queues, Others=stores))
        wait_until(lambda: silent.evaluate(_LEAD, Names=["orders"], Others=[]))
        east.publish("orders", [b"order"])
        west.catch_up(east)
        pair.cut(west)
        with silent.freeze():
            pair.heal()
            wait_until(lambda: first.evaluate(_IS_ASKING))
            wait_until(lambda: first.evaluate(_ELECT, Name="orders"))
            assert is_confirmed(east, "sync.payments")
            assert "{erpc,timeout}" not in first.read_log()
            west.catch_up(east)
            assert west.replica(east)["messages"] == 2


def test_a_sender_does_not_wait_for_a_silent_broker_to_start_its_watcher(tmp_path):
    with contextlib.closing(Cluster("east", tmp_path, 2)) as east:
        _keep_silent_brokers(east)
        east.start()
        east.wait_until_started()
        first, silent = east.brokers
        with silent.freeze():
            assert first.evaluate(_WATCH) == ["orders"]
