"""Patterns without a vhost select in every vhost, and a new exclusion deletes no lost region's message."""

import pytest

from tests.brokers.cluster import make_bodies
from tests.brokers.waiting import wait_for_value
from warren.components.settings.models.dr import ALL_VHOSTS

TEAM = "team"


@pytest.fixture
def publish(pair):
    """Returns a function that declares a queue in another vhost than `/`, and gets its messages confirmed."""
    for region in pair.all:
        region.put("vhosts", TEAM)

    def publish(queue, count):
        with pair.primary.channel(TEAM) as channel:
            channel.queue_declare(queue, durable=True, arguments={"x-queue-type": "quorum"})
            channel.confirm_delivery()
            for body in make_bodies(queue, count):
                channel.basic_publish("", queue, body)

    yield publish
    pair.heal()
    pair.wait_until_handed_over(pair.standby)
    for region in pair.all:
        region.request("DELETE", "vhosts", TEAM)


def exclude(pair, region, pattern):
    pair.configure(region, excluded={ALL_VHOSTS: [pattern]})


def test_excluded_queue_of_any_vhost_stays_in_its_region(pair, publish):
    for region in pair.all:
        exclude(pair, region, "^cache")
    publish("cache", 7)
    publish("orders", 3)
    pair.standby.catch_up(pair.primary)
    assert pair.standby.replica(pair.primary)["messages"] == 3


def test_standby_has_a_synchronous_message_of_any_vhost_when_it_is_confirmed(pair, publish):
    pair.synchronize(queues={ALL_VHOSTS: ["^payments"]})
    pair.links[pair.primary, pair.standby].delay = 0.3
    pair.standby.catch_up(pair.primary)
    before = pair.standby.replica(pair.primary)["messages"]
    publish("payments", 1)
    assert pair.standby.replica(pair.primary)["messages"] == before + 1


def test_replica_of_a_lost_region_is_restored_although_its_queue_is_excluded_by_now(pair, publish):
    publish("reports", 10)
    pair.standby.catch_up(pair.primary)
    pair.cut(pair.primary)
    exclude(pair, pair.standby, "^reports")
    pair.fail_over()
    wait_for_value(lambda: pair.primary.count("reports", TEAM), 10)
    exclude(pair, pair.standby, "^reports")
    pair.heal()
    pair.wait_until_handed_over(pair.standby)
    assert pair.primary.count("reports", TEAM) == 10
