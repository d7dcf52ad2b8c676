"""Links whose end is `primary` serve the open region, and their backlog survives its region."""

import json
from collections import Counter

import pytest

from tests.brokers.cluster import make_bodies
from tests.brokers.links.following import PARTNER, run_three_regions
from tests.brokers.waiting import wait_for_value, wait_until

COUNT = 50
OUTBOUND = {"orders.work": ("a", "orders"), "audit.kept": ("", "audit"), "inbox": ("outbox", "")}
"""Routing key and exchange in the primary, by the queue in asia that gets the message."""
BACKLOGS = (
    "federation: orders -> warren-links-asia",
    "warren.tee.asia.shovel:audit",
    "outbox",
    "jobs",
)
INBOUND = ("news.read", "invoices", "parcels", "prices.read")

_LIST_CONSUMERS = """
{ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name)),
[#{tag => element(2, One), prefetch => element(4, One)} || One <- rabbit_amqqueue:consumers(Queue)]
"""

_COUNT_DELIVERIES = """
lists:sum([maps:get(messages_delivered_total, Counters, 0)
           || _ := Counters <- rabbit_global_counters:overview()])
"""

_FIND_LINKS_WORKER = """
#{running := Running} = sys:get_state(warren_replication_coordinator),
[list_to_binary(pid_to_list(Process)) || {{links, none}, _} := Process <- Running]
"""


@pytest.fixture(scope="module")
def regions(tmp_path_factory):
    with run_three_regions(tmp_path_factory.mktemp("following")) as started:
        for region in started.all:
            wait_until_bound(region, "/", "orders", "asia")
            wait_until_bound(region, "/", "news", "asia")
        yield started


def list_bound_clusters(upstream, vhost, exchange) -> set[str]:
    bindings = upstream.get("exchanges", vhost, exchange, "bindings", "source")
    names = [item["destination"] for item in bindings if " -> " in item["destination"]]
    return {name.partition(" -> warren-links-")[2][:4] for name in names}


def wait_until_bound(upstream, vhost, exchange, downstream: str) -> None:
    """Waits until that region's federation queue is the only one that gets the exchange's messages."""
    wait_for_value(lambda: list_bound_clusters(upstream, vhost, exchange), {downstream})


def wait_until_fetching(regions) -> None:
    wait_until_bound(regions.asia, "/", "news", regions.primary.name)
    wait_until_bound(regions.asia, PARTNER, "prices", regions.primary.name)


def list_running(region) -> list[str]:
    names = [item["name"] for item in region.get("parameters", "shovel")]
    names += [item["name"] for item in region.get("parameters", "federation-upstream")]
    return [name for name in names if not name.startswith("warren.role.")]


def publish_outbound(region, prefix) -> list[bytes]:
    bodies = make_bodies(prefix, COUNT)
    for key, exchange in (*OUTBOUND.values(), ("jobs", "")):
        region.publish(key, bodies, exchange)
    return bodies


def publish_inbound(asia, prefix) -> list[bytes]:
    bodies = make_bodies(prefix, COUNT)
    for key, exchange in (("a", "news"), ("", "billing"), ("tasks", "")):
        asia.publish(key, bodies, exchange)
    with asia.channel(PARTNER) as channel:
        channel.confirm_delivery()
        for body in bodies:
            channel.basic_publish("", "parcels", body)
            channel.basic_publish("prices", "a", body)
    return bodies


def receive(cluster, queue, bodies) -> Counter:
    """Returns how often a queue has delivered each body, once it has delivered all of these."""
    received = Counter()

    def has_all() -> bool:
        received.update(cluster.consume(queue))
        return set(bodies) <= set(received)

    wait_until(has_all, lambda: (queue, len(received), cluster.broker.read_log()[-3000:]))
    return received


def check_outbound(regions, bodies) -> None:
    for queue in OUTBOUND:
        assert receive(regions.asia, queue, bodies) == Counter(bodies), queue
    assert sorted(regions.asia.consume("jobs", len(bodies))) == sorted(bodies)
    wait_for_value(lambda: [regions.primary.count(name) for name in BACKLOGS], [0] * len(BACKLOGS))


def check_inbound(regions, bodies) -> None:
    for queue in INBOUND:
        assert receive(regions.primary, queue, bodies) == Counter(bodies), queue
    assert sorted(regions.primary.consume("tasks", len(bodies))) == sorted(bodies)


def test_a_standby_runs_no_link_to_the_primary(regions):
    wait_until_fetching(regions)
    check_outbound(regions, publish_outbound(regions.primary, "calm"))
    check_inbound(regions, publish_inbound(regions.asia, "calm"))
    assert list_running(regions.standby) == []
    assert [regions.standby.count(queue) for queue in INBOUND] == [0] * len(INBOUND)


def test_a_backlog_arrives_once_although_its_region_is_lost_and_returns(regions):
    old, asia = regions.primary, regions.asia
    wait_until_fetching(regions)
    regions.cut_asia()
    waiting = publish_outbound(old, "waiting")
    regions.standby.catch_up(old)
    regions.cut(old)
    unreplicated = publish_outbound(old, "unreplicated")
    old.kill()
    asia.consume("news.read")
    incoming = publish_inbound(asia, "incoming")
    regions.heal_asia()
    regions.fail_over()
    check_outbound(regions, waiting + publish_outbound(regions.primary, "promoted"))
    check_inbound(regions, incoming)
    wait_until_fetching(regions)

    # Its links connect before it hears of its successor, and then before it can hand anything over.
    old.start()
    old.wait_until_started()
    assert list_running(old) == []
    parked = "length(rabbit_amqqueue:consumers(element(2, rabbit_amqqueue:lookup(Name))))"
    name = 'Name = rabbit_misc:r(<<"/">>, queue, <<"warren.parked">>), '
    wait_until(lambda: old.count("warren.parked") == 0 and old.evaluate(name + parked) >= 4)
    assert [old.count(queue) for queue in BACKLOGS] == [2 * COUNT] * len(BACKLOGS)
    regions.heal()
    regions.wait_until_handed_over(old)
    check_outbound(regions, unreplicated)
    assert [old.count(queue) for queue in BACKLOGS] == [0] * len(BACKLOGS)
    # What asia has published does not come back to it, though news are federated both ways.
    assert Counter(asia.consume("news.read")) == Counter(incoming)


def test_a_switchover_moves_the_links_and_repeats_no_earlier_message(regions):
    wait_until_fetching(regions)
    regions.cut_asia()
    waiting = publish_outbound(regions.primary, "planned")
    regions.switch_over()
    wait_for_value(lambda: list_running(regions.standby), [])
    incoming = publish_inbound(regions.asia, "planned")
    regions.heal_asia()
    check_outbound(regions, waiting)
    for queue in ("news.read", "invoices", "parcels"):
        assert receive(regions.primary, queue, incoming) == Counter(incoming), queue
    # The external cluster was not cut off, so both regions' queues may have been bound for a moment.
    assert set(receive(regions.primary, "prices.read", incoming)) == set(incoming)
    assert sorted(regions.primary.consume("tasks", COUNT)) == incoming


def test_the_next_primary_sends_the_backlog_of_a_copy_to_an_external_cluster(regions):
    """The shovel does not start without its destination."""
    queue = "warren.tee.external-partner.shovel:exports"
    bodies = make_bodies("export", COUNT)
    regions.asia.request("DELETE", "queues", "/", "exported")
    regions.switch_over()
    regions.primary.publish("", bodies, "exports")
    regions.switch_over()
    wait_for_value(lambda: list_running(regions.standby), [])
    wait_for_value(lambda: regions.primary.count(queue), COUNT)
    regions.asia.declare("exported")
    assert receive(regions.asia, "exported", bodies) == Counter(bodies)


def test_a_restored_backlog_does_not_pass_its_queues_time_to_live_on(regions):
    regions.cut_asia()
    regions.primary.publish("a", [b"lasting"], "orders")
    regions.switch_over()
    regions.heal_asia()
    wait_for_value(lambda: regions.asia.count("orders.work"), 1)
    with regions.asia.channel() as channel:
        method, properties, body = channel.basic_get("orders.work", auto_ack=True)
    assert (method.routing_key, body, properties.expiration) == ("a", b"lasting", None)


def test_a_region_that_reopens_knows_through_which_exchange_its_link_is_bound(regions):
    """Otherwise the link might delete the bound exchange before it has made the other one."""
    primary = regions.primary

    def list_exchanges() -> list[str]:
        bindings = regions.asia.get("exchanges", "/", "news", "bindings", "source")
        return [item["destination"] for item in bindings if " -> " in item["destination"]]

    for _ in range(2):
        wait_until_fetching(regions)
        wait_until(lambda: len(list_exchanges()) == 1)
        [before] = list_exchanges()
        primary.direct(open=False)
        wait_for_value(lambda: list_running(primary), [])
        primary.direct(open=True)
        wait_for_value(list_exchanges, [before[:-1] + "AB".replace(before[-1], "")])


def test_a_new_link_starts_although_the_same_update_changes_the_plugins_configuration(regions):
    """A new configuration stops the worker that has stored the shovel, but has yet to start it."""
    primary, bodies = regions.primary, make_bodies("late", COUNT)
    shovel = {"src-uri": "amqp://", "src-queue": "late.out"}
    shovel |= {"dest-uri": "amqp://", "dest-queue": "late.in"}
    for queue in ("late.out", "late.in"):
        primary.put("queues", "/", queue, durable=True, arguments={"x-queue-type": "quorum"})
    primary.publish("late.out", bodies)
    configuration = json.loads(primary.get("global-parameters", "warren_replication")["value"])
    changed = configuration | {"ordered": {"/": ["^late[.]"]}}
    worker = wait_until(lambda: primary.evaluate(_FIND_LINKS_WORKER))

    primary.evaluate("sys:suspend(rabbit_shovel_dyn_worker_sup_sup)")
    try:
        primary.put("parameters", "warren-primary-shovel", "/", "late", value=shovel)
        wait_until(lambda: "late" in list_running(primary))
        primary.set_parameter("warren_replication", json.dumps(changed))
        wait_until(lambda: primary.evaluate(_FIND_LINKS_WORKER) not in ([], worker))
    finally:
        primary.evaluate("sys:resume(rabbit_shovel_dyn_worker_sup_sup)")

    assert receive(primary, "late.in", bodies) == Counter(bodies)
    for component in ("warren-primary-shovel", "shovel"):
        primary.request("DELETE", "parameters", component, "/", "late")
    primary.set_parameter("warren_replication", json.dumps(configuration))


def test_a_takeover_into_a_full_queue_keeps_its_connection_and_loses_nothing(regions):
    """A consumer that disconnects has failed its deliveries, of which a quorum queue allows 20."""
    old, new, asia = regions.primary, regions.standby, regions.asia
    queue = f"federation: prices -> warren-links-{old.name}:/:prices"

    def list_consumers() -> list:
        return asia.evaluate(_LIST_CONSUMERS, Vhost=PARTNER, Name=queue)

    wait_until_fetching(regions)
    old.consume("prices.read")
    old.direct(open=False)
    wait_for_value(list_consumers, [])
    # A quorum queue overshoots its limit by the messages that are in flight.
    bodies = make_bodies("full", 600)
    with asia.channel(PARTNER) as channel:
        channel.tx_select()
        for body in bodies:
            channel.basic_publish("prices", "a", body)
        channel.tx_commit()
    limit = {"max-length": 1, "overflow": "reject-publish"}
    new.put("operator-policies", "/", "full", pattern="^prices[.]read$", definition=limit)
    regions.switch_over()

    [first] = wait_until(list_consumers)
    delivered = asia.evaluate(_COUNT_DELIVERIES)
    wait_until(
        lambda: (
            asia.evaluate(_COUNT_DELIVERIES) > delivered + 2 * len(bodies)
            or list_consumers() != [first]
        )
    )
    assert list_consumers() == [first]
    assert first["prefetch"] == 30
    new.request("DELETE", "operator-policies", "/", "full")
    assert set(receive(new, "prices.read", bodies)) == set(bodies)
    wait_for_value(lambda: asia.count(queue, PARTNER), 0)
