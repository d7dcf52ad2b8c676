"""Links follow a primary of three brokers, and the loss of one of them stops none."""

from tests.brokers.cluster import make_bodies
from tests.brokers.links.following import run_three_regions
from tests.brokers.waiting import wait_until

_LIST_SHOVELS = """
[proplists:get_value(name, One) || One <- rabbit_runtime_parameters:list_component(<<"shovel">>)]
"""


def receive(cluster, queue, bodies) -> None:
    missing = set(bodies)
    wait_until(
        lambda: missing.difference_update(cluster.consume(queue)) or not missing, missing.copy
    )


def test_a_broker_that_restarts_in_the_open_region_stops_no_link(tmp_path):
    with run_three_regions(tmp_path, west=3) as regions:
        east, west, asia = regions.primary, regions.standby, regions.asia
        west.wait_for_voters()

        def carry(prefix: str) -> None:
            bodies = make_bodies(prefix, 20)
            asia.publish("a", bodies, "news")
            asia.publish("", bodies, "billing")
            regions.primary.publish("a", bodies, "orders")
            for queue in ("news.read", "invoices"):
                receive(regions.primary, queue, bodies)
            receive(asia, "orders.work", bodies)

        def count_bound(upstream, exchange) -> int:
            bindings = upstream.get("exchanges", "/", exchange, "bindings", "source")
            return sum(" -> " in item["destination"] for item in bindings)

        for upstream, exchange in ((asia, "news"), (east, "orders"), (west, "orders")):
            wait_until(lambda upstream=upstream, name=exchange: count_bound(upstream, name))
        carry("east")
        regions.switch_over()
        carry("west")

        restarted = west.brokers[0]
        restarted.kill()
        carry("without")
        restarted.start()
        restarted.wait_until_started()
        assert "warren.shovel.asia.billing" in restarted.evaluate(_LIST_SHOVELS)
        regions.tell_role(west)
        carry("again")
        started = "warren_replication: started the shovel warren.shovel.asia.billing"
        assert sum(broker.read_log().count(started) for broker in west.brokers) == 1
