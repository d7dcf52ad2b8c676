"""Queues that an earlier release has converted keep their arguments and their backlog, and get the mends."""

from __future__ import annotations

import contextlib
import copy

from tests.brokers.cluster import Cluster
from tests.brokers.oracle.classic_client import Client
from tests.brokers.regions import run_regions
from tests.brokers.waiting import wait_until

RELEASE = "6043c941"
VHOST = "shop"
QUEUES = {"work": {"expires": 3_600_000}, "urgent": {"max_priority": 5}, "held": {}}

_READ_ARGUMENTS = """
lists:sort([{amqqueue:get_name(One), amqqueue:get_arguments(One)} || One <- rabbit_amqqueue:list(Vhost)])
"""
_RETURNS_AT_ONCE = """
{ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, <<"held">>)),
rabbit_quorum_queue:transfer_leadership(Queue, node()),
{ok, {_, #{config := Config}}, _} = ra:local_query({shop_held, node()}, fun rabbit_fifo:overview/1),
ra_leaderboard:lookup_leader(shop_held) =:= {shop_held, node()}
    andalso maps:get(consumer_disconnected_timeout, Config) =:= 0
"""


def connect_through(cluster: Cluster, number: int) -> contextlib.closing[Client]:
    one = copy.copy(cluster)
    one.brokers = [cluster.brokers[number]]
    return contextlib.closing(Client(one, VHOST))


def declare_all(client: Client) -> None:
    codes = [client.declare(name, **arguments) for name, arguments in QUEUES.items()]
    assert codes == [200] * len(QUEUES)


def publish_all(client: Client, label: str, priorities) -> None:
    for name in ("work", "urgent"):
        for priority in priorities:
            assert client.publish(f"{label} {priority}", key=name, priority=priority) == 1


def test_old_converted_queues_are_upgraded_and_failed_over(tmp_path):
    with run_regions(tmp_path, RELEASE, east=3, west=1) as regions:
        east, west = regions.all

        def upgrade(number: int) -> None:
            east.wait_for_voters()
            east.brokers[number].kill()
            east.brokers[number].release = None
            regions.restart(east)
            wait_until(lambda: None not in [east.count(name, VHOST) for name in QUEUES])

        east.put("vhosts", VHOST, default_queue_type="quorum")
        with connect_through(east, 0) as client:
            declare_all(client)
            publish_all(client, "old", (None, 2))
            client.publish("job", key="held")
            client.publish("task", key="held")
        stored = east.evaluate(_READ_ARGUMENTS, Vhost=VHOST)

        upgrade(0)
        with connect_through(east, 0) as new, connect_through(east, 1) as old:
            declare_all(new)
            with new.shorten_consumer_timeout():
                new.channel.basic_get("held")
                new.outlast_consumer_timeout()
            assert new.count_ready("held") == 1
            declare_all(old)
        upgrade(1)
        upgrade(2)

        with connect_through(east, 0) as client, connect_through(east, 2) as worker:
            client.wait_for_count(2, "held")
            worker.receive(2, "held")
            wait_until(lambda: east.evaluate(_RETURNS_AT_ONCE, Vhost=VHOST))
            east.brokers[2].kill()
            client.wait_for_count(2, "held")
            publish_all(client, "new", (0, None, 9))
        assert east.evaluate(_READ_ARGUMENTS, Vhost=VHOST) == stored

        # The standby still has the old plugin.
        west.catch_up(east)
        regions.fail_over()
        with connect_through(west, 0) as client:
            declare_all(client)
            # The old plugin has left the priority 2, which a quorum queue ranks below none.
            assert [body.decode() for body, _ in client.drain()] == [
                "old None",
                "new 0",
                "new None",
                "new 9",
                "old 2",
            ]
            assert client.drain("urgent") == [
                (b"new 9", 9),
                (b"old 2", 2),
                (b"old None", None),
                (b"new 0", 0),
                (b"new None", None),
            ]
            assert sorted(client.drain("held")) == [(b"job", None), (b"task", None)]
