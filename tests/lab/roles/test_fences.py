"""Fences: which of two regions takes applications' messages, whatever restarts or is cut off.

The tests build on one another, in their order.
"""

from __future__ import annotations

import json
import re
import time
from concurrent.futures import ThreadPoolExecutor

import pika
import pytest
from pika import exceptions

from tests.lab.fenced import Roles, attempting_publishes
from tests.lab.kube import delete_pod, region_cluster, run_in_broker
from tests.lab.messaging import VHOST, Lost
from tests.lab.waiting import poll_until, seconds_until
from warren.clients.objects import ObjectRef

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]
ALONE_AFTER = 30
"""Seconds that a region waits for others before it opens alone."""
EXCLUDED = [{"vhost": VHOST, "queues": "^local[.]"}]
"""A change that makes the topology Job run."""


def test_up_opens_the_primary_and_closes_the_standby(two: Roles) -> None:
    status = two.status_now()
    assert status["verdict"] == "healthy", status
    east, west = (status["regions"][name]["fence"] for name in ("east", "west"))
    epoch = status["epoch"]
    assert (east["open"], east["why"]) == (True, f"primary at epoch {epoch}")
    assert (west["open"], west["reachable"]) == (False, False)
    assert west["why"] == f"east is primary at epoch {epoch}"
    assert two.takes("east")
    with pytest.raises((exceptions.AMQPConnectionError, exceptions.ConnectionClosedByBroker)):
        two.connect("west", "producer")
    # Who reads in a standby by config gets in, and the replication goes on.
    two.connect("west", "reader").close()
    before = two.wait_until_replicated("west", "east")["messages"]
    assert two.takes("east")
    assert two.wait_until_replicated("west", "east")["messages"] == before + 1
    assert two.page("east", "/primary")[0] == 200
    assert two.page("west", "/primary") == (503, f"closed: east is primary at epoch {epoch}\n")
    # From outside too, and nothing else.
    assert two.asked("east") == (200, f"primary at epoch {epoch}\n")
    assert two.asked("west") == (503, f"closed: east is primary at epoch {epoch}\n")
    for path in ("/metrics", "/state", "/role", "/healthz", "/"):
        assert two.asked("east", path)[0] == 404
    ports = (4369, 5671, 5672, 15671, 15672, 15681, 15682, 15691, 15692, 25672)
    assert two.open_ports("east", ports) == {5671, 15682}
    # What alerts on roles read.
    for region, value in (("east", "1"), ("west", "0")):
        page = two.page(region, "/metrics")[1]
        for name in ("warren_region_open", "warren_region_primary"):
            assert re.search(rf"^{name}(\{{.*\}})? {value}$", page, re.MULTILINE), page
        assert re.search(
            r"^warren_region_application_connections(\{.*\})? \d+$", page, re.MULTILINE
        )


def test_up_with_a_new_primary_closes_the_old_one_first(two: Roles) -> None:
    epoch = two.fence("east")["epoch"] + 1
    with attempting_publishes(two, "east") as east, attempting_publishes(two, "west") as west:
        two.up("west", epoch)
    assert two.takes("west")
    assert not two.takes("east")
    assert east.confirmed
    assert west.confirmed
    # Never both: what east confirmed last it confirmed before west did anything.
    pause = west.confirmed[0] - east.confirmed[-1]
    print(f"{pause:.1f} s without a primary")
    assert pause > 0
    assert two.fence("east")["epoch"] == epoch
    assert two.page("west", "/primary")[0] == 200
    last = two.promotions()[-1]
    assert (last["kind"], last["to"], last["epoch"]) == ("up", "west", epoch)


def test_restarted_primary_without_quorum_stays_closed(two: Roles) -> None:
    two.lab.cut("east")
    try:
        with attempting_publishes(two, "west") as west:
            poll_until(lambda: west.confirmed)
            delete_pod(two, "west", "rabbitmq-0", 0)
            poll_until(lambda: two.fence("west"))
            time.sleep(15)
            fence = two.fence("west")
        assert not fence["open"]
        assert "can't know whether another region is by now: 0 of 1" in fence["why"]
        # Not one in the moment between the start of the broker and its fence either.
        assert west.confirmed
        assert max(west.confirmed) < min(west.refused)
    finally:
        two.lab.heal("east")
    print(f"open {seconds_until(lambda: two.takes('west')):.1f} s after the other was back")


def test_roles_survive_a_restart_of_all_regions(two: Roles) -> None:
    """Each learns from the others who was primary; nobody has to say so."""
    regions, epoch = ("east", "west"), two.fence("west")["epoch"]
    with attempting_publishes(two, "east") as east, ThreadPoolExecutor(len(regions)) as pool:
        list(pool.map(lambda region: delete_pod(two, region, "rabbitmq-0", 0), regions))
        print(f"open {seconds_until(lambda: two.takes('west')):.1f} s after the brokers were ready")
    assert east.confirmed == []
    assert two.fence("west")["epoch"] == two.fence("east")["epoch"] == epoch


def test_primary_opens_without_quorum_when_configured(two: Roles) -> None:
    # The topology job sets no limits of users, or an `up` would let applications in for a moment.
    epoch = two.fence("west")["epoch"]
    with attempting_publishes(two, "east") as east, attempting_publishes(two, "west") as west:
        two.up("west", epoch, alone="open", exclude=EXCLUDED)
    assert (east.confirmed, west.refused) == ([], [])
    assert east.refused
    assert west.confirmed
    orders = ObjectRef("v1", "ConfigMap", two.outputs.namespace, "rabbitmq-warden-orders")
    live = region_cluster(two, "west").get(orders)
    assert live is not None
    assert '"alone": "open"' in live["data"]["orders.json"]
    two.lab.cut("east")
    try:
        delete_pod(two, "west", "rabbitmq-0", 0)
        took = seconds_until(lambda: two.fence("west").get("open"))
        print(f"alone, open after {took:.1f} s")
        assert "opened without a quorum as dr.without_quorum says" in two.fence("west")["why"]
        assert two.takes("west")
    finally:
        two.lab.heal("east")


def test_a_higher_epoch_at_a_peer_closes_at_once(two: Roles) -> None:
    poll_until(lambda: two.hears("east", "west"))
    epoch = two.fence("west")["epoch"] + 1
    two.lab.cut("west")
    try:
        poll_until(lambda: not two.hears("east", "west"))
        # As a command does that can't reach west.
        role = json.dumps({"epoch": epoch, "primary": "east"})
        run_in_broker(two, "east", "rabbitmqctl", "set_global_parameter", "warren_role", role)
        print(f"open after {seconds_until(lambda: two.takes('east')):.1f} s")
    finally:
        two.lab.heal("west")
    print(f"closed after {seconds_until(lambda: not two.fence('west')['reachable']):.1f} s")
    assert not two.takes("west")
    status = two.status_now()
    assert (status["primary"], status["epoch"]) == ("east", epoch)
    assert status["verdict"] == "degraded"
    should = f"it should say dr.primary east, dr.epoch {epoch}"
    assert [should in text for text in status["problems"]] == [True], status["problems"]
    # The stack file follows, and finds nothing to change in roles.
    with attempting_publishes(two, "east") as east:
        two.up("east", epoch, exclude=EXCLUDED, alone="open")
    assert east.refused == []
    assert two.status_now()["verdict"] == "healthy"


def test_fencing_closes_a_connection_that_rabbitmq_does_not_track(two: Roles) -> None:
    parameters = two.parameters("east", "producer")
    parameters.heartbeat = 0  # nothing else may end it
    connection = pika.BlockingConnection(parameters)
    tables = "[tracked_connection, tracked_connection_per_user]"
    forget = f"[ets:delete_all_objects(Table) || Table <- {tables}]."
    assert "true" in run_in_broker(two, "east", "rabbitmqctl", "eval", forget)
    two.up("west", two.fence("east")["epoch"] + 1)

    def ended() -> bool:
        try:
            connection.process_data_events()
        except Lost:
            return True
        return False

    poll_until(ended)
