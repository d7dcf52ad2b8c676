"""Patterns without a vhost select in every vhost, and a new exclusion deletes no lost region's message."""

import pytest

from tests.brokers.cluster import make_bodies
from tests.brokers.regions import run_regions
from tests.brokers.waiting import wait_for_value, wait_until
from tests.releases import BASELINE, COMMITS
from warren.components.settings.models.dr import ALL_VHOSTS, Dr, list_exclusions
from warren.components.settings.models.topology.topology import Topology

TEAM = "team"
_HAS_CONFIGURED_WORKERS = """
#{running := Running} = sys:get_state(warren_replication_coordinator),
Wanted = warren_replication_coordinator:list_workers(warren_replication_config:read(), true),
Wanted -- maps:keys(Running) =:= []
"""


@pytest.fixture
def pair(pair):
    """With another vhost than `/`, which the standby takes from the primary."""
    pair.primary.put("vhosts", TEAM)
    pair.wait_for_definitions()
    yield pair
    for region in (pair.primary, pair.standby):
        for queue in ("cache", "orders", "payments", "reports"):
            region.request("DELETE", "queues", TEAM, queue)


def publish(pair, queue, count, vhost=TEAM):
    with pair.primary.channel(vhost) as channel:
        channel.queue_declare(queue, durable=True, arguments={"x-queue-type": "quorum"})
        channel.confirm_delivery()
        for body in make_bodies(queue, count):
            channel.basic_publish("", queue, body)


def exclude(pair, region, pattern):
    dr = Dr(primary="east", exclude=[{"queues": pattern}])
    pair.configure(region, excluded=list_exclusions(dr, Topology()))


def test_excluded_queue_of_any_vhost_stays_in_its_region(pair):
    for region in pair.all:
        exclude(pair, region, "^cache")
    wait_until(lambda: pair.primary.evaluate(_HAS_CONFIGURED_WORKERS))
    publish(pair, "cache", 7)
    publish(pair, "orders", 3)
    pair.standby.catch_up(pair.primary)
    assert pair.standby.replica(pair.primary)["messages"] == 3


def test_standby_has_a_synchronous_message_of_any_vhost_when_it_is_confirmed(pair):
    pair.synchronize(queues={ALL_VHOSTS: ["^payments"]})
    pair.links[pair.primary, pair.standby].delay = 0.3
    pair.standby.catch_up(pair.primary)
    before = pair.standby.replica(pair.primary)["messages"]
    publish(pair, "payments", 1)
    assert pair.standby.replica(pair.primary)["messages"] == before + 1


def test_replica_of_a_lost_region_is_restored_although_its_queue_is_excluded_by_now(pair):
    publish(pair, "reports", 10)
    pair.standby.catch_up(pair.primary)
    pair.cut(pair.primary)
    exclude(pair, pair.standby, "^reports")
    pair.fail_over()
    assert pair.primary.count("reports", TEAM) >= 10
    exclude(pair, pair.standby, "^reports")
    pair.heal()
    pair.wait_until_handed_over(pair.standby)
    # The new configuration restarts the replication, and an interrupted restore repeats its last batch.
    with pair.primary.channel(TEAM) as channel:
        bodies = set(iter(lambda: channel.basic_get("reports", auto_ack=True)[2], None))
    assert bodies == set(make_bodies("reports", 10))


def test_exclusion_holds_in_the_default_vhost_throughout_an_upgrade_and_then_in_all(tmp_path):
    with run_regions(tmp_path, COMMITS[BASELINE], east=1, west=1) as pair:
        east, west = pair.all
        east.put("vhosts", TEAM)
        for region in pair.all:
            exclude(pair, region, "^cache")
        publish(pair, "cache", 100, "/")
        publish(pair, "cache", 10)
        publish(pair, "orders", 1)
        for region, replicated in ((west, 11), (east, 1)):
            region.broker.kill()
            region.broker.release = None
            pair.restart(region)
            west.catch_up(east)
            wait_for_value(lambda: west.replica(east)["messages"], replicated)
        wait_for_value(lambda: (east.count("cache"), east.count("cache", TEAM)), (100, 10))
