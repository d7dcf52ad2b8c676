"""One walk through the product on real brokers, for `make test-all`: from `up` to `down`, by the commands
that the README tells.

The tests build on one another, in their order. What each step has besides is tried by `make test-lab`.
"""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pika
import pytest

from tests.lab.automatic.ledger import check_ledger, publishing_everywhere
from tests.lab.conftest import ROOT, warren
from tests.lab.consuming import drain_deliveries
from tests.lab.fenced import ARGUMENTS, running_stack
from tests.lab.kube import run_in_broker
from tests.lab.lost_broker.checks import check_service_without, expecting_no_event
from tests.lab.messaging import QUEUE, VHOST
from tests.lab.replication.estate import EVERYTHING, QUORUM, USER, Replicated, consume_all
from tests.lab.waiting import poll_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

ADDED = "orders.late"
POLICY = f"warren.queue.{QUEUE}"


class Walk(Replicated):
    """Three brokers in east, one in west."""

    declared_later = False

    def adapt(self, config: dict[str, Any]) -> None:
        config["warren:regions"]["east"]["broker"] = {"replicas": 3}
        config["warren:dr"]["replicate"] = "queues"
        application = {"role": "application", "permissions": {VHOST: EVERYTHING}}
        config["warren:topology"]["users"][USER] = application
        if self.declared_later:
            config["warren:topology"]["vhosts"][VHOST]["queues"][ADDED] = {"max_length": 10}

    def warren(self, *arguments: str, code: int = 0) -> str:
        """What a command prints, which has to end with an exit code."""
        done = warren(*arguments, *ARGUMENTS, cwd=self.directory)
        assert done.returncode == code, done.stderr[-3000:] + done.stdout[-1000:]
        return done.stdout

    def wait_until_healthy(self) -> None:
        """Links that were cut off take some time to run again."""
        poll_until(lambda: self.status_now()["verdict"] == "healthy", self.status_now)

    def wait_until_possible(self, *change: str) -> None:
        """Until nothing is in the way of a change of roles."""
        poll_until(lambda: not self.in_the_way(*change), lambda: self.in_the_way(*change))


@pytest.fixture(scope="module")
def walk(tmp_path_factory: pytest.TempPathFactory, refusals_are_expected: None) -> Iterator[Walk]:
    with running_stack(tmp_path_factory.mktemp("walk"), Walk) as found:
        yield found


def settings(walk: Walk, user: str) -> Path:
    """What `warren client` tells an application."""
    file = walk.directory / f"{user}.json"
    file.write_text(walk.warren("client", "--user", user, "--json", "--show-secrets"))
    return file


def client(walk: Walk, what: str, user: str, count: int, *more: str) -> subprocess.Popen[str]:
    """The example client, started."""
    arguments = ("--settings", str(settings(walk, user)), "--count", str(count), *more)
    return subprocess.Popen(
        [sys.executable, "-m", "examples.client", what, *arguments],
        cwd=ROOT,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    )


def said(process: subprocess.Popen[str]) -> str:
    """What a client says until it ends, which has to be well."""
    text, _ = process.communicate(timeout=600)
    assert process.returncode == 0, text
    return text


def test_up_ends_healthy_and_a_second_one_changes_nothing(walk: Walk) -> None:
    walk.wait_until_healthy()
    assert "No changes" in walk.warren("up")
    assert walk.sides() == ("east", "west")


def test_an_application_publishes_and_another_consumes(walk: Walk) -> None:
    assert "50 confirmed" in said(client(walk, "publish", "producer", 50))
    assert "message 50" in said(client(walk, "consume", "consumer", 50))


def test_a_change_of_the_stack_file_reaches_the_brokers(walk: Walk) -> None:
    """And what is in a queue stays there."""
    said(client(walk, "publish", "producer", 5))
    walk.declared_later = True
    walk.up("east", 1)
    for region in walk.outputs.regions:
        listed = run_in_broker(
            walk, region, "rabbitmqctl", "-q", "list_queues", "-p", VHOST, "name", "policy"
        )
        assert f"{ADDED}\twarren.queue.{ADDED}" in listed.splitlines()
    assert "message 5" in said(client(walk, "consume", "consumer", 5))


def test_status_reports_drift_and_up_repairs_it(walk: Walk) -> None:
    run_in_broker(walk, "east", "rabbitmqctl", "clear_policy", "-p", VHOST, POLICY)
    found = json.loads(walk.warren("status", "--json", code=1))
    drift = [(item["name"], item["state"]) for item in found["regions"]["east"]["drift"]]
    assert drift == [(f"policy {POLICY} in vhost {VHOST}", "missing")]
    assert POLICY in walk.warren("up")
    walk.wait_until_healthy()


def test_a_lost_broker_changes_no_role_and_loses_nothing(walk: Walk) -> None:
    """It is the active agent's, and the leader of the metadata, of the queue and of the replica's store."""

    def run_lab(*arguments: str) -> str:
        command = [sys.executable, "-m", "lab", *arguments, "--state-dir", str(walk.lab.directory)]
        return subprocess.run(command, cwd=ROOT, check=True, capture_output=True, text=True).stdout

    with publishing_everywhere(walk) as ledger, expecting_no_event(walk, "east", "rabbitmq-0"):
        ledger.wait_for_confirms("east")
        run_lab("cut", "east", "--broker", "0")
        check_service_without(walk, "east", "rabbitmq-0")
        assert "east: rabbitmq-0 is CUT OFF" in run_lab("status")
        run_lab("heal", "east")
        walk.wait_until_healthy()
    check_ledger(walk, ledger)


def test_a_region_that_is_cut_off_is_replaced_and_nothing_confirmed_is_lost(walk: Walk) -> None:
    """While an application publishes, and follows the global name to the other region."""
    tasks = [f"task {number}".encode() for number in range(100)]
    with walk.channel("east") as channel:
        # As RabbitMQ's tutorial "work queues" does it. The stack file knows nothing of this queue.
        channel.queue_declare("task_queue", durable=True, arguments=QUORUM)
        for body in tasks:
            channel.basic_publish("", "task_queue", body, pika.BasicProperties(delivery_mode=2))
    walk.publish_to("east", 20)
    walk.wait_until_replicated("west", "east")
    publisher = client(walk, "publish", "producer", 300, "--interval", "0.1")
    walk.lab.cut("east")
    poll_until(lambda: not walk.status_now()["regions"]["east"]["reachable"])
    walk.warren("failover", "--to", "west", "--lost", "east", "--yes")
    assert walk.declared() == ("west", ["east"], 2, ["east"])
    assert "300 confirmed" in said(publisher)
    read = set(drain_deliveries(walk, "west"))
    assert {f"east-{number}" for number in range(20)} <= read, "unacknowledged in the lost region"
    with walk.channel("west") as channel:
        assert [body for _, _, body in consume_all(channel, "task_queue")] == tasks

    # What east confirmed in its last moment comes by itself.
    walk.lab.heal("east")
    walk.wait_until_empty("east")
    read.update(drain_deliveries(walk, "west"))
    assert {f"message {number}" for number in range(1, 301)} <= read


def test_returned_region_stays_closed_until_failback(walk: Walk) -> None:
    poll_until(lambda: walk.fence("east").get("open") is False)
    walk.wait_until_possible("failback", "--to", "east")
    walk.warren("failback", "--to", "east", "--yes")
    assert walk.declared() == ("east", ["west"], 3, [])
    assert (walk.takes("east"), walk.takes("west")) == (True, False)


def test_a_failover_by_the_stack_file_delivers_every_confirmed_message(walk: Walk) -> None:
    """`up` only declares the roles: the region does the rest."""
    walk.publish_to("east", 200)
    walk.wait_until_replicated("west", "east")
    walk.lab.cut("east")
    summary = walk.up("west", 4, lost=["east"])["summary"]
    assert "west replaced east, and delivered" in summary
    assert "from its replica" in summary
    assert {f"east-{number}" for number in range(200)} <= set(drain_deliveries(walk, "west"))
    last = walk.promotions("--without", "east")[-1]
    assert (last["kind"], last["lost"], last["agent"]) == ("failover", "east", "west")


def test_status_and_failback_recognise_a_failover_by_the_stack_file(walk: Walk) -> None:
    walk.lab.heal("east")
    poll_until(lambda: walk.fence("east").get("reachable") is False)
    poll_until(lambda: "it is back" in str(walk.status_now()["regions"]["east"]["problems"]))
    walk.wait_until_possible("failback", "--to", "east")
    walk.warren("failback", "--to", "east", "--yes")
    assert walk.declared() == ("east", ["west"], 5, [])
    assert drain_deliveries(walk, "east") == {}, "west has delivered what east held"


def test_down_deletes_the_lab(walk: Walk) -> None:
    walk.warren("down", "--yes", "--lab")
    assert walk.lab.status()["regions"] == {}
