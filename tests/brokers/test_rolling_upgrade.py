"""Brokers with the plugin of the last release replicate with this one, and their stores open whole."""

from __future__ import annotations

import pytest

from tests.brokers.cluster import make_bodies
from tests.brokers.regions import Region, run_regions
from tests.brokers.waiting import wait_for_value, wait_until

RELEASE = "14edfc7e"

_MOVE_LEADER = """
{ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"orders">>)),
rabbit_quorum_queue:transfer_leadership(Queue, node()),
ra_leaderboard:lookup_leader('%2F_orders') =:= {'%2F_orders', node()}
"""
_HAS_CHECKPOINT = "warren_replication_store:inspect(get_checkpoint, [Peer]) =/= none"


@pytest.mark.parametrize("sizes", [(3, 1), (1, 3)], ids=["primary first", "standby first"])
def test_replication_goes_on_while_brokers_are_upgraded_one_by_one(tmp_path, sizes):
    with run_regions(tmp_path, RELEASE, east=sizes[0], west=sizes[1]) as regions:
        east, west = regions.all
        east.declare("orders")
        east.declare("events", queue_type="stream")
        published, consumed = [], []

        def run_traffic() -> None:
            wait_until(lambda: None not in (east.count("orders"), east.count("events")))
            published.extend(bodies := make_bodies(f"{len(published):04}", 100, 5000))
            for name in ("orders", "events"):
                east.publish(name, bodies)
            consumed.extend(east.consume("orders", 30))
            west.catch_up(east)
            wait_for_value(lambda: west.replica(east)["messages"], len(published) - len(consumed))

        run_traffic()
        for region in sorted(regions.all, key=lambda region: -len(region.brokers)):
            # The release's brokers join the store in turn, and of two neither may be lost.
            region.wait_for_voters()
            for broker in region.brokers:
                broker.kill()
                broker.release = None
                regions.restart(region)
                wait_until(lambda broker=broker: broker.evaluate(_MOVE_LEADER))
                run_traffic()
        wait_until(lambda: east.evaluate(_HAS_CHECKPOINT, Peer="west"))
        regions.fail_over()
        assert sorted(consumed + west.consume("orders")) == west.read_stream("events") == published
        assert west.replica(east)["notices"] == []


@pytest.mark.parametrize("old", [None, "east", "west"])
def test_new_stores_replicate_once_they_are_upgraded(tmp_path, old):
    """A new store begins in format 1, in which the last release speaks version 1 of the protocol."""

    def choose_release(region: Region) -> None:
        region.broker.release = RELEASE if region.name == old else None

    with run_regions(tmp_path, None, choose_release, east=1, west=1) as regions:
        east, west = regions.all
        east.declare("orders")
        east.publish("orders", bodies := make_bodies("order", 100))
        west.catch_up(east)
        regions.fail_over()
        assert west.consume("orders") == bodies
