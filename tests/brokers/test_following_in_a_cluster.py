"""Links follow a primary of three brokers, and run only while that region is open."""

from tests.brokers.cluster import make_bodies
from tests.brokers.links.following import run_three_regions
from tests.brokers.links.minority import count_own_links, wait_until_links_stop
from tests.brokers.preloading import add_preload
from tests.brokers.waiting import wait_for_value, wait_until

_LIST_SHOVELS = """
[proplists:get_value(name, One) || One <- rabbit_runtime_parameters:list_component(<<"shovel">>)]
"""

_TAKE_THE_LEAD = """
warren_replication_store:is_leader() orelse
    begin catch ra:transfer_leadership(warren_replication_store:leader(), warren_replication_store:member()),
          false
    end
"""

_LIST_RUNNING = """
[Name || {{_, <<"warren.shovel.", _/binary>> = Name}, _, {running, _}, _, _} <- rabbit_shovel_status:status()]
++ [proplists:get_value(upstream, Link) || Link <- rabbit_federation_status:status(),
                                           proplists:get_value(status, Link) =:= running]
"""

_PAUSE_WORKER = """
#{running := Running} = sys:get_state(warren_replication_coordinator),
[Worker] = [Process || {{_, {warren_replication_primary_links, _, _}}, Process} <- maps:to_list(Running)],
Caller = self(),
register(pause, spawn(fun() -> Caller ! erlang:suspend_process(Worker), receive resume -> ok end end)),
receive true -> ok end
"""

_DELETE_UNNOTICED = """
[warren_replication_metadata:delete_parameter(<<"/">>, Component, Name)
 || Component <- [<<"shovel">>, <<"federation-upstream">>],
    Template <- rabbit_runtime_parameters:list_component(<<"warren-primary-", Component/binary>>),
    {name, Name} <- Template],
ok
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


def test_a_closed_region_that_lost_two_brokers_runs_no_link_when_one_returns(tmp_path):
    """The broker that returns deletes the links' parameters before its plugins could stop the links."""
    with run_three_regions(tmp_path, west=3) as regions:
        east, west = regions.primary, regions.standby
        west.wait_for_voters()
        regions.switch_over()

        def list_links() -> set[str]:
            brokers = [broker for broker in west.brokers if broker.is_running]
            return {name for broker in brokers for name in broker.evaluate(_LIST_RUNNING)}

        wait_until(lambda: "warren.shovel.asia.billing" in list_links(), list_links)
        survivor = max(west.brokers, key=count_own_links)
        returning, lost = (broker for broker in west.brokers if broker is not survivor)
        # The store's leader runs the worker, which would stop the links even without a majority.
        wait_until(lambda: lost.evaluate(_TAKE_THE_LEAD))
        returning.kill()
        lost.kill()
        # As when its lease ends.
        survivor.evaluate("application:set_env(rabbit, warren_memory, {whereis(rabbit_sup), #{}})")
        regions.cut(west)
        regions.primary, regions.epoch = east, regions.epoch + 1
        regions.tell_role(east)
        wait_until_links_stop(survivor)

        add_preload(returning)
        returning.start()
        returning.wait_until_started()
        assert count_own_links(survivor)
        regions.heal()
        wait_for_value(list_links, set())
        bodies = make_bodies("east", 20)
        regions.asia.publish("", bodies, "billing")
        receive(east, "invoices", bodies)


def test_a_closed_region_stops_the_links_whose_parameters_went_unnoticed(tmp_path):
    with run_three_regions(tmp_path) as regions:
        east, west = regions.primary, regions.standby
        links = {"warren.shovel.asia.billing": "shovel", "asia": "federation-upstream"}
        wait_until(lambda: links.keys() <= set(east.evaluate(_LIST_RUNNING)))
        east.evaluate(_PAUSE_WORKER)
        east.evaluate(_DELETE_UNNOTICED)
        regions.primary, regions.epoch = west, regions.epoch + 1
        regions.tell_role(east)
        wait_until(lambda: east.evaluate("warren_replication_role:read_openness()") == "closed")
        assert links.keys() <= set(east.evaluate(_LIST_RUNNING))

        east.evaluate("pause ! resume")
        wait_for_value(lambda: east.evaluate(_LIST_RUNNING), [])
        lines = [f"stopped the {kind} {name} in vhost /, which ran" for name, kind in links.items()]
        wait_until(lambda: all(line in east.broker.read_log() for line in lines))
