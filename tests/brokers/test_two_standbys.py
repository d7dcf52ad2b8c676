"""What the standbys of one primary tell each other."""

from __future__ import annotations

import pytest

from tests.brokers.cluster import make_bodies
from tests.brokers.regions import run_regions
from tests.brokers.waiting import wait_for_value


@pytest.fixture
def three_regions(tmp_path):
    with run_regions(tmp_path, east=1, west=1, north=1) as regions:
        yield regions


def test_what_only_the_other_standby_has_is_delivered_once(three_regions):
    east, west, north = three_regions.all
    both, one, neither = (make_bodies(name, 20) for name in ("a", "b", "c"))
    east.declare("orders")
    east.publish("orders", both)
    west.catch_up(east)
    three_regions.links[east, west].cut()
    east.declare("young")
    for name in ("orders", "young"):
        east.publish(name, one)
    north.catch_up(east)
    three_regions.cut(east)
    east.publish("orders", neither)
    three_regions.fail_over(west)
    wait_for_value(lambda: (west.count("orders"), west.count("young")), (40, 20))
    three_regions.wait_until_handed_over(north)
    assert north.read_notice(east, "forwarded")["count"] == 40
    three_regions.heal()
    three_regions.wait_until_handed_over(east)
    three_regions.switch_over(north)
    assert (north.consume("orders"), north.consume("young")) == (both + one + neither, one)


def test_other_standby_does_not_hand_over_what_the_new_primary_has_purged(three_regions):
    east, west, north = three_regions.all
    east.declare("purged", "kept")
    wait_for_value(lambda: (west.count("purged"), west.count("kept")), (0, 0))
    three_regions.links[east, west].cut()
    for name in ("purged", "kept"):
        east.publish(name, make_bodies("m", 20))
    north.catch_up(east)
    three_regions.begin_promotion(west, planned=False)
    with west.channel() as channel:
        channel.queue_purge("purged")
    north.catch_up(west)
    three_regions.tell_role(west)
    north.wait_for_replica(east, lambda replica: replica["messages"] == 0)
    three_regions.wait_until_handed_over(north)
    assert (west.count("purged"), west.count("kept")) == (0, 20)


def test_standby_that_restores_by_mistake_does_not_empty_the_others_replica(three_regions):
    east, west, north = three_regions.all
    east.direct(restore=[])
    east.declare("orders")
    east.publish("orders", make_bodies("m", 20))
    north.direct(restore=["east"])
    north.wait_for_replica(east, lambda replica: replica["restored"] == 20)
    for source in (east, north, east):
        west.catch_up(source)
    assert west.replica(east)["messages"] == 20
