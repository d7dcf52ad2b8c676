"""A primary, a standby and a witness, which get synchronous queues while they run."""

from __future__ import annotations

import contextlib
import json
import re
import shutil

import pytest

from tests.brokers.ledger import Ledger
from tests.lab.automatic.estate import WITNESS, Voters
from tests.lab.fenced import running_stack
from tests.lab.kube import run_in_broker
from tests.lab.messaging import VHOST
from tests.lab.replication.estate import USER, consume_all
from tests.lab.waiting import poll_until, seconds_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

SETTING = {"queues": [{"vhost": VHOST, "queues": "^payments"}], "without_standby": "continue"}


def declare_roles(voters, **dr) -> None:
    role = voters.role(WITNESS)
    voters.up(role["primary"], role["epoch"], **dr)


def wait_for_state(voters, region, state) -> None:
    def read():
        report = voters.report(region).get("replication", {}).get("synchronous")
        return report["state"] if isinstance(report, dict) else report

    poll_until(lambda: read() == state, lambda: voters.report(region).get("replication"))


@pytest.fixture(scope="module")
def regions(tmp_path_factory):
    with running_stack(tmp_path_factory.mktemp("synchronous"), Voters) as voters:
        yield voters


@pytest.fixture
def voters(regions, refusals_are_expected):
    regions.faults.end_all()
    declare_roles(regions, synchronous=SETTING)
    regions.settle()
    wait_for_state(regions, regions.sides()[0], "synchronous")
    return regions


def start_ledger(voters, region, queue, **options) -> Ledger:
    with voters.channel(region) as channel:
        channel.queue_declare(queue, durable=True)
    return Ledger(voters.parameters(region, USER), queue, **options)


def count_missing(voters, region, queue, ledger) -> int:
    with voters.channel(region) as channel:
        return len(ledger.confirmed - {body for _, _, body in consume_all(channel, queue)})


def destroy_region(voters, region) -> None:
    voters.faults.power_off(region)
    entries = list(voters.lab.region(region).paths.volumes.glob("*/*"))
    assert entries
    for entry in entries:
        shutil.rmtree(entry) if entry.is_dir() else entry.unlink()


def test_confirms_go_on_while_the_broker_that_releases_them_is_silent(voters):
    where = "element(2, warren_replication_store:leader())."
    (pod,) = re.findall(
        r"@(rabbitmq-\d)", run_in_broker(voters, "east", "rabbitmqctl", "eval", where)
    )
    with voters.channel("east") as channel:
        channel.queue_declare("payments.silent", durable=True)

    def publish_payment():
        with voters.channel("east") as channel:
            channel.confirm_delivery()
            channel.basic_publish("", "payments.silent", b"", mandatory=True)
        return True

    publish_payment()
    voters.faults.cut_broker("east", pod)
    print(f"confirmed again after {seconds_until(publish_payment):.1f} s")
    wait_for_state(voters, "east", "synchronous")
    assert voters.sides()[0] == "east"


@pytest.mark.parametrize("run", range(2))
def test_no_confirmed_message_is_lost_with_the_primarys_disks(voters, run):
    """The other queue shows that the test can fail."""
    primary, standby = voters.sides()
    assert f"a failover to {standby} loses nothing" in voters.attempt("status").stdout
    payments, other = (
        start_ledger(voters, primary, f"{one}{run}") for one in ("payments", "other")
    )
    payments.wait_for_more(5000)
    voters.faults.cut(primary)
    other.wait_for_more(1000)
    poll_until(lambda: voters.accepts(standby), lambda: voters.report(standby))
    destroy_region(voters, primary)

    def read_promotion():
        last = voters.report(standby).get("promotions", [{}])[-1]
        return last.get("state") == "done" and last

    assert poll_until(read_promotion)["synchronous"] is True
    assert count_missing(voters, standby, f"payments{run}", payments) == 0
    lost = count_missing(voters, standby, f"other{run}", other)
    print(f"0 of {len(payments.confirmed)} lost; asynchronous: {lost} of {len(other.confirmed)}")
    assert lost > 0
    assert "; synchronous queues lost nothing" in json.dumps(voters.promotions())
    wait_for_state(voters, standby, "alone")


def test_a_drill_reports_that_synchronous_queues_lost_nothing(voters):
    arguments = ("--lose", "--duration", "2s", "--rate", "25", "--max-pause", "10m", "--keep-file")
    report = json.loads(
        voters.run("drill", *arguments, "--report", "drill.html", "--yes", "--json")
    )
    assert (report["verdict"], report["synchronous"]) == ("passed", True)
    assert "Synchronous queues lost nothing" in (voters.directory / "drill.html").read_text()


def test_a_standby_that_the_primary_has_given_up_is_not_elected(voters):
    primary, standby = voters.sides()
    voters.faults.separate(primary, standby)
    wait_for_state(voters, primary, "alone")
    with contextlib.closing(start_ledger(voters, primary, "payments.alone", window=1)) as ledger:
        ledger.wait_for_more(10)
    status = voters.status_now()
    assert status["synchronous"]["state"] == "alone"
    assert status["verdict"] != "healthy"
    voters.faults.cut(primary)
    poll_until(
        lambda: (voters.report(standby).get("automatic") or {}).get("obstacle") == "unsynchronized",
        lambda: voters.report(standby),
    )
    assert voters.role(standby)["primary"] == primary
    voters.settle()
    wait_for_state(voters, primary, "synchronous")
    declare_roles(voters)
    wait_for_state(voters, primary, "off")
