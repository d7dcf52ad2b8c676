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


def test_up_opens_the_primary_and_closes_the_standby(stack: Roles) -> None:
    status = stack.status_now()
    assert status["verdict"] == "healthy", status
    east, west = (status["regions"][name]["fence"] for name in ("east", "west"))
    epoch = status["epoch"]
    assert (east["open"], east["why"]) == (True, f"primary at epoch {epoch}")
    assert (west["open"], west["reachable"]) == (False, False)
    assert west["why"] == f"east is primary at epoch {epoch}"
    assert stack.takes("east")
    with pytest.raises((exceptions.AMQPConnectionError, exceptions.ConnectionClosedByBroker)):
        stack.connect("west", "producer")
    # Who reads in a standby by config gets in, and the replication goes on.
    stack.connect("west", "reader").close()
    before = stack.wait_until_replicated("west", "east")["messages"]
    assert stack.takes("east")
    assert stack.wait_until_replicated("west", "east")["messages"] == before + 1
    assert stack.page("east", "/primary")[0] == 200
    assert stack.page("west", "/primary") == (503, f"closed: east is primary at epoch {epoch}\n")
    # From outside too, and nothing else.
    assert stack.asked("east") == (200, f"primary at epoch {epoch}\n")
    assert stack.asked("west") == (503, f"closed: east is primary at epoch {epoch}\n")
    for path in ("/metrics", "/state", "/role", "/healthz", "/"):
        assert stack.asked("east", path)[0] == 404
    ports = (4369, 5671, 5672, 15671, 15672, 15681, 15682, 15691, 15692, 25672)
    assert stack.open_ports("east", ports) == {5671, 15682}
    # What alerts on roles read.
    for region, value in (("east", "1"), ("west", "0")):
        page = stack.page(region, "/metrics")[1]
        for name in ("warren_region_open", "warren_region_primary"):
            assert re.search(rf"^{name}(\{{.*\}})? {value}$", page, re.MULTILINE), page
        assert re.search(
            r"^warren_region_application_connections(\{.*\})? \d+$", page, re.MULTILINE
        )


def test_up_with_a_new_primary_closes_the_old_one_first(stack: Roles) -> None:
    epoch = stack.fence("east")["epoch"] + 1
    with attempting_publishes(stack, "east") as east, attempting_publishes(stack, "west") as west:
        stack.up("west", epoch)
    assert stack.takes("west")
    assert not stack.takes("east")
    assert east.confirmed
    assert west.confirmed
    # Never both: what east confirmed last it confirmed before west did anything.
    pause = west.confirmed[0] - east.confirmed[-1]
    print(f"{pause:.1f} s without a primary")
    assert pause > 0
    assert stack.fence("east")["epoch"] == epoch
    assert stack.page("west", "/primary")[0] == 200
    last = stack.promotions()[-1]
    assert (last["kind"], last["to"], last["epoch"]) == ("up", "west", epoch)


def test_restarted_primary_without_quorum_stays_closed(stack: Roles) -> None:
    stack.lab.cut("east")
    try:
        with attempting_publishes(stack, "west") as west:
            poll_until(lambda: west.confirmed)
            delete_pod(stack, "west", "rabbitmq-0", 0)
            poll_until(lambda: stack.fence("west"))
            time.sleep(15)
            fence = stack.fence("west")
        assert not fence["open"]
        assert "can't know whether another region is by now: 0 of 1" in fence["why"]
        # Not one in the moment between the start of the broker and its fence either.
        assert west.confirmed
        assert max(west.confirmed) < min(west.refused)
    finally:
        stack.lab.heal("east")
    print(f"open {seconds_until(lambda: stack.takes('west')):.1f} s after the other was back")


def test_roles_survive_a_restart_of_all_regions(stack: Roles) -> None:
    """Each learns from the others who was primary; nobody has to say so."""
    regions, epoch = ("east", "west"), stack.fence("west")["epoch"]
    with attempting_publishes(stack, "east") as east, ThreadPoolExecutor(len(regions)) as pool:
        list(pool.map(lambda region: delete_pod(stack, region, "rabbitmq-0", 0), regions))
        print(
            f"open {seconds_until(lambda: stack.takes('west')):.1f} s after the brokers were ready"
        )
    assert east.confirmed == []
    assert stack.fence("west")["epoch"] == stack.fence("east")["epoch"] == epoch


def test_primary_opens_without_quorum_when_configured(stack: Roles) -> None:
    # The topology job sets no limits of users, or an `up` would let applications in for a moment.
    epoch = stack.fence("west")["epoch"]
    with attempting_publishes(stack, "east") as east, attempting_publishes(stack, "west") as west:
        stack.up("west", epoch, alone="open", exclude=EXCLUDED)
    assert (east.confirmed, west.refused) == ([], [])
    assert east.refused
    assert west.confirmed
    configuration = ObjectRef("v1", "ConfigMap", stack.outputs.namespace, "rabbitmq-warden-orders")
    live = region_cluster(stack, "west").get(configuration)
    assert live is not None
    assert '"alone": "open"' in live["data"]["orders.json"]
    stack.lab.cut("east")
    try:
        delete_pod(stack, "west", "rabbitmq-0", 0)
        took = seconds_until(lambda: stack.fence("west").get("open"))
        print(f"alone, open after {took:.1f} s")
        assert "opened without a quorum as dr.without_quorum says" in stack.fence("west")["why"]
        assert stack.takes("west")
    finally:
        stack.lab.heal("east")


def test_a_higher_epoch_at_a_peer_closes_at_once(stack: Roles) -> None:
    poll_until(lambda: stack.hears("east", "west"))
    epoch = stack.fence("west")["epoch"] + 1
    stack.lab.cut("west")
    try:
        poll_until(lambda: not stack.hears("east", "west"))
        # As a command does that can't reach west.
        role = json.dumps({"epoch": epoch, "primary": "east"})
        run_in_broker(stack, "east", "rabbitmqctl", "set_global_parameter", "warren_role", role)
        print(f"open after {seconds_until(lambda: stack.takes('east')):.1f} s")
    finally:
        stack.lab.heal("west")
    print(f"closed after {seconds_until(lambda: not stack.fence('west')['reachable']):.1f} s")
    assert not stack.takes("west")
    status = stack.status_now()
    assert (status["primary"], status["epoch"]) == ("east", epoch)
    assert status["verdict"] == "degraded"
    should = f"it should say dr.primary east, dr.epoch {epoch}"
    assert [should in text for text in status["problems"]] == [True], status["problems"]
    # The stack file follows, and finds nothing to change in roles.
    with attempting_publishes(stack, "east") as east:
        stack.up("east", epoch, exclude=EXCLUDED, alone="open")
    assert east.refused == []
    assert stack.status_now()["verdict"] == "healthy"


def test_fencing_closes_a_connection_that_rabbitmq_does_not_track(stack: Roles) -> None:
    parameters = stack.parameters("east", "producer")
    parameters.heartbeat = 0  # nothing else may end it
    connection = pika.BlockingConnection(parameters)
    tables = "[tracked_connection, tracked_connection_per_user]"
    forget = f"[ets:delete_all_objects(Table) || Table <- {tables}]."
    assert "true" in run_in_broker(stack, "east", "rabbitmqctl", "eval", forget)
    stack.up("west", stack.fence("east")["epoch"] + 1)

    def ended() -> bool:
        try:
            connection.process_data_events()
        except Lost:
            return True
        return False

    poll_until(ended)
