"""A confirm of a synchronous queue means that a standby has the message."""

import contextlib
import shutil

import pytest

from tests.brokers.cluster import make_bodies
from tests.brokers.commands import reach_broker
from tests.brokers.ledger import Ledger
from tests.brokers.oracle.amqp10 import consume_amqp10
from tests.brokers.regions import run_regions
from tests.brokers.synchronous import (
    BRIEF,
    PROTOCOLS,
    declare_subscriber,
    is_accepted,
    is_confirmed,
)
from tests.brokers.waiting import wait_for_value, wait_until
from warren.maintain.queues.calls import call_in_broker

# A gate that has closed would refuse a message before any confirm waits.
_KEEP_GATE_OPEN = """
register(holder, spawn(fun() ->
    erlang:suspend_process(whereis(warren_replication_refusal)),
    receive release -> ok end
end))
"""


def test_the_standby_has_a_new_queues_first_message_when_any_protocol_confirms_it(pair):
    pair.synchronize()
    pair.links[pair.primary, pair.standby].delay = 0.3
    pair.standby.catch_up(pair.primary)
    before = pair.standby.replica(pair.primary)["messages"]
    for count, protocol in enumerate(PROTOCOLS, before + 1):
        declare_subscriber(pair.primary, protocol)
        assert is_accepted(pair.primary, protocol)
        assert (protocol, pair.standby.replica(pair.primary)["messages"]) == (protocol, count)


@pytest.mark.parametrize("strategy", ["at-most-once", "at-least-once"])
def test_a_message_that_dies_at_once_is_confirmed_only_when_the_standby_has_it(pair, strategy):
    """The dead letter waits behind a backlog on a slow link."""
    pair.synchronize()
    pair.primary.declare("dead")
    dying = {"dead_letter_exchange": "", "dead_letter_routing_key": "dead", "message_ttl": 0}
    pair.primary.declare(
        "sync.dying", dead_letter_strategy=strategy, overflow="reject-publish", **dying
    )
    pair.links[pair.primary, pair.standby].rate = 2 * 2**20
    pair.primary.publish("dead", make_bodies("backlog", 100, 2**17))
    pair.primary.publish("sync.dying", [b"payment"])
    pair.fail_over()
    wait_until(lambda: b"payment" in pair.primary.consume("dead"))
    pair.heal()
    pair.wait_until_handed_over(pair.standby)


def test_a_redriven_message_of_amqp_1_0_stays_until_the_standby_has_it(pair, monkeypatch):
    pair.synchronize(seconds=BRIEF)
    pair.primary.declare("sync.work")
    declare_subscriber(pair.primary, "amqp10")
    assert is_accepted(pair.primary, "amqp10")
    region = reach_broker(pair.primary, monkeypatch)

    def redrive():
        arguments = ("/", "sync.amqp10", "sync.work", None)
        return call_in_broker(region, "redrive", "run", *arguments)["fates"]

    pair.primary.evaluate(_KEEP_GATE_OPEN)
    try:
        pair.cut(pair.standby)
        assert redrive() == [["unconfirmed", "sync.work", 1]]
    finally:
        pair.primary.evaluate("holder ! release")
    pair.primary.wait_for_gate("all")
    assert redrive() == [["refused", "sync.work", 1]]
    pair.heal()
    wait_until(lambda: redrive() == [["sent", "sync.work", 1]])


def test_a_refused_redrive_keeps_a_dead_letter_that_is_beyond_its_delivery_limit(pair, monkeypatch):
    pair.synchronize(seconds=BRIEF)
    pair.primary.declare("sync.dead", delivery_limit=1)
    dying = {"dead_letter_exchange": "", "dead_letter_routing_key": "sync.dead"}
    pair.primary.declare("sync.crashing", delivery_limit=2, **dying)
    assert is_confirmed(pair.primary, "sync.crashing")
    with pair.primary.channel() as channel:
        for _ in range(3):
            method = wait_until(lambda: channel.basic_get("sync.crashing")[0])
            channel.basic_reject(method.delivery_tag)
    wait_for_value(lambda: pair.primary.count("sync.dead"), 1)
    pair.cut(pair.standby)
    pair.primary.wait_for_gate("all")
    region = reach_broker(pair.primary, monkeypatch)
    for _ in range(2):
        result = call_in_broker(region, "redrive", "run", "/", "sync.dead", None, None)
        assert result["ending"] == ["refused", "sync.crashing"]


def test_the_primary_goes_on_alone_only_after_that_is_recorded_and_comes_back_by_itself(pair):
    pair.synchronize("continue", BRIEF)
    pair.primary.declare("sync.alone")
    pair.primary.direct(recording=False)
    pair.cut(pair.standby)
    pair.primary.wait_for_confirms("refusing", standby="")
    assert not is_confirmed(pair.primary, "sync.alone")
    pair.primary.direct(recording=True)
    pair.primary.wait_for_confirms("alone", standby="")
    pair.primary.wait_for_gate("open")
    assert is_confirmed(pair.primary, "sync.alone")
    held = pair.primary.count("sync.alone")
    pair.heal()
    pair.primary.wait_for_confirms("synchronous", standby=pair.standby.name)
    pair.fail_over()
    assert pair.primary.count("sync.alone") == held
    pair.primary.wait_for_confirms("alone", primary=pair.primary.name)


def test_a_standby_with_a_full_disk_confirms_nothing(pair):
    pair.synchronize(seconds=BRIEF)
    pair.primary.declare("sync.full")
    pair.standby.evaluate("rabbit_disk_monitor:set_disk_free_limit(1 bsl 60)")
    try:
        pair.primary.wait_for_confirms("refusing")
        assert not is_confirmed(pair.primary, "sync.full")
    finally:
        pair.standby.evaluate("rabbit_disk_monitor:set_disk_free_limit(50000000)")


@pytest.mark.parametrize(
    "fault",
    [
        'rabbit_runtime_parameters:clear_global(warren_replication, <<"test">>)',
        "exit(whereis(warren_replication_synchronizer), kill)",
        "Process = whereis(warren_replication_synchronizer), "
        "spawn(fun() -> erlang:suspend_process(Process), timer:sleep(infinity) end)",
        "application:stop(warren_replication)",
    ],
    ids=["configuration deleted", "synchronizer killed", "synchronizer frozen", "plugin stopped"],
)
def test_no_fault_of_the_plugin_makes_a_queue_asynchronous(pair, fault):
    pair.synchronize(seconds=BRIEF)
    pair.primary.declare("sync.fault")
    pair.cut(pair.standby)
    pair.primary.evaluate(fault)
    try:
        assert not is_confirmed(pair.primary, "sync.fault")
    finally:
        pair.primary.evaluate("application:start(warren_replication)")
        pair.configure(pair.primary)


def test_a_primary_that_restarts_without_its_standby_confirms_nothing(pair):
    pair.synchronize(seconds=BRIEF)
    pair.primary.declare("sync.restarted")
    pair.cut(pair.standby)
    pair.primary.kill()
    pair.restart(pair.primary)
    wait_for_value(lambda: pair.primary.count("sync.restarted"), 0)
    assert not is_confirmed(pair.primary, "sync.restarted")


def test_a_restart_after_the_configuration_was_deleted_confirms_nothing(pair):
    pair.synchronize(seconds=BRIEF)
    pair.primary.declare("sync.forgotten")
    pair.primary.request("DELETE", "global-parameters", "warren_replication")
    pair.primary.kill()
    pair.primary.start()
    pair.primary.wait_until_started()
    try:
        wait_for_value(lambda: pair.primary.count("sync.forgotten"), 0)
        assert not is_confirmed(pair.primary, "sync.forgotten")
    finally:
        pair.configure(pair.primary)


def test_a_new_broker_confirms_nothing_after_the_configuration_was_deleted(tmp_path):
    with run_regions(tmp_path, east=3, west=1) as regions:
        regions.synchronize(seconds=BRIEF)
        east, new = regions.primary, regions.primary.brokers[-1]
        east.declare("sync.replaced")
        east.request("DELETE", "global-parameters", "warren_replication")
        new.kill()
        shutil.rmtree(new.directory / "data")
        east.evaluate(
            "ok = rabbit_db_cluster:forget_member(binary_to_atom(Node), false)", Node=new.node
        )
        east.start()
        east.wait_until_started()
        with contextlib.closing(Ledger(new.describe_client(), "sync.replaced", window=1)) as ledger:
            wait_until(lambda: ledger.confirmed or ledger.rejected)
        assert not ledger.confirmed
        assert east.count("sync.replaced") > 0


def test_messages_larger_than_the_credit_are_confirmed_once_the_standby_has_them(pair):
    pair.synchronize()
    pair.primary.declare("sync.large")
    pair.standby.catch_up(pair.primary)
    before = pair.standby.replica(pair.primary)["messages"]
    pair.primary.publish("sync.large", make_bodies("large", 3, 2**24))
    assert pair.standby.replica(pair.primary)["messages"] == before + 3


def test_it_is_turned_on_and_off_under_a_running_publisher(pair):
    pair.primary.declare("sync.running")
    with contextlib.closing(
        Ledger(pair.primary.broker.describe_client(), "sync.running", window=1)
    ) as ledger:
        ledger.wait_for_more(10)
        pair.synchronize(seconds=BRIEF)
        ledger.wait_for_more(10)
        pair.cut(pair.standby)
        wait_until(lambda: ledger.rejected)
        pair.configure(pair.primary)
        ledger.wait_for_more(10)


def test_a_channel_consumes_deletes_and_declares_the_queue_that_it_publishes_to(pair):
    pair.synchronize()
    with pair.primary.channel() as channel:
        channel.confirm_delivery()
        for _ in range(2):
            pair.primary.declare("sync.both")
            for body in (b"1", b"2", b"3"):
                channel.basic_publish("", "sync.both", body)
            assert len(consume_amqp10(pair.primary, "/", "sync.both", 1)) == 1
            assert channel.basic_get("sync.both", auto_ack=True)[2] == b"2"
            method, _, body = next(channel.consume("sync.both"))
            channel.basic_ack(method.delivery_tag)
            channel.cancel()
            wait_for_value(lambda: pair.primary.count("sync.both"), 0)
            channel.queue_delete("sync.both")


def test_selected_queues_that_cannot_be_synchronous_are_named(pair):
    for kind in ("classic", "stream", "quorum"):
        pair.primary.declare(f"sync.{kind}", queue_type=kind)
    pair.primary.declare("local.sync")
    pair.synchronize(queues={"/": ["sync"]})
    expected = ["//local.sync", "//sync.classic", "//sync.stream"]
    wait_for_value(lambda: pair.primary.direct()["synchronous"]["uncovered"], expected)


def test_one_of_two_standbys_suffices_and_the_other_takes_its_place(tmp_path):
    with run_regions(tmp_path, east=1, west=1, north=1) as regions:
        regions.synchronize(seconds=BRIEF)
        east = regions.primary
        named = east.wait_for_confirms("synchronous")["proposal"]["standby"]
        second, first = sorted(regions.list_others(east), key=lambda region: region.name == named)
        east.declare("sync.two")
        with contextlib.closing(
            Ledger(east.broker.describe_client(), "sync.two", window=5)
        ) as ledger:
            regions.cut(second)
            ledger.wait_for_more(100)
            regions.heal()
            regions.cut(first)
            east.wait_for_confirms("synchronous", standby=second.name)
            ledger.wait_for_more(100)
            regions.fail_over(second)
        assert ledger.confirmed <= set(second.consume("sync.two"))


@pytest.mark.parametrize(
    "run", [0, *(pytest.param(run, marks=pytest.mark.soak) for run in range(1, 10))]
)
def test_no_confirmed_message_is_lost_with_the_primarys_disks(tmp_path, run):
    """The other queue shows that the test can fail."""
    with run_regions(tmp_path, east=1, west=1) as regions:
        regions.synchronize()
        east, west = regions.all
        regions.links[east, west].delay = 0.03
        east.declare("sync.payments", "other")
        payments, other = (
            Ledger(east.broker.describe_client(), name) for name in ("sync.payments", "other")
        )
        payments.wait_for_more(2000 + 500 * run)
        regions.cut(east)
        other.wait_for_more(2000)
        east.kill()
        shutil.rmtree(east.broker.directory / "data")
        payments.close()
        other.close()
        regions.fail_over()
        assert payments.confirmed - set(west.consume("sync.payments")) == set()
        assert other.confirmed - set(west.consume("other"))
