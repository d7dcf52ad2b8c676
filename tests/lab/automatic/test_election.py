"""When a standby is promoted without a person, when it is not, and what people are told."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Generator

import pytest

from tests.lab.automatic.estate import MEMBERS, WITNESS, Voters, is_confirmed
from tests.lab.automatic.ledger import check_ledger, publishing_everywhere
from tests.lab.waiting import poll_until
from warren.components.link_definitions.roles import PROBE_QUEUE
from warren.components.settings.models.links.replication import VHOST

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]


def wait_until_suspected(voters: Voters, region: str) -> None:
    poll_until(lambda: voters.report(region).get("automatic", {}).get("suspects"))


@contextlib.contextmanager
def raising_alarm(voters: Voters, region: str, resource: str) -> Generator[None]:
    """Lowers a limit of the region's first broker until the block ends."""
    module, limit, low = {
        "memory": ("vm_memory_monitor", "vm_memory_high_watermark", "{absolute, 1000000}"),
        "disk": ("rabbit_disk_monitor", "disk_free_limit", "1 bsl 60"),
    }[resource]
    before = voters.ctl(region, "eval", f"{module}:get_{limit}().").strip()
    voters.ctl(region, "eval", f"{module}:set_{limit}({low}).")
    try:
        yield
    finally:
        voters.ctl(region, "eval", f"{module}:set_{limit}({before}).")


def test_the_loss_of_one_link_or_one_voter_interrupts_no_connection(voters):
    primary, standby = voters.sides()
    with publishing_everywhere(voters) as ledger:
        ledger.wait_for_confirms(primary)
        voters.faults.separate(primary, standby)
        wait_until_suspected(voters, standby)
        ledger.wait_for_confirms(primary)
        voters.settle()
        voters.faults.cut(WITNESS)
        wait_until_suspected(voters, WITNESS)
        ledger.wait_for_confirms(primary)
    assert [session.region for session in ledger.sessions] == [primary]


def test_a_pause_holds_the_promotion_back_and_an_old_stack_file_does_not_undo_it(voters):
    primary, standby = voters.sides()
    epoch = voters.role(WITNESS)["epoch"]
    assert json.loads(voters.run("pause", "--json"))["unconfirmed"] == []
    with publishing_everywhere(voters) as ledger:
        ledger.wait_for_confirms(primary)
        voters.faults.cut(primary)
        poll_until(lambda: voters.voter(standby).obstacle == "paused")
        assert not any(map(voters.accepts, MEMBERS))
        assert "automatic failover: PAUSED by" in voters.run("status", code=3)
        voters.run("resume")
        ledger.wait_for_confirms(standby)
        voters.settle()
    check_ledger(voters, ledger)

    last = voters.promotions()[-1]
    assert (last["lost"], last["to"], last["votes"]) == (
        primary,
        standby,
        sorted([standby, WITNESS]),
    )
    assert f"automatic failover from {primary} to {standby}" in voters.run("history")
    assert (
        f'warren_automatic_promotion_lag_seconds{{from="{primary}"'
        in voters.page(standby, "/metrics")[1]
    )
    assert f"it should say dr.primary {standby}" in voters.status_now()["problems"][0]
    assert voters.declared()[2] <= epoch
    voters.run("up")
    assert voters.sides()[0] == standby
    assert voters.accepts(standby)


@pytest.mark.parametrize("resource", ["memory", pytest.param("disk", marks=pytest.mark.soak)])
def test_an_alarm_on_one_broker_promotes_nobody_however_long_it_lasts(voters, resource):
    primary, standby = voters.sides()
    epoch = voters.role(WITNESS)["epoch"]
    with raising_alarm(voters, primary, resource):
        # The voters name this obstacle after dr.automatic.max_stall, which is eight leases here.
        poll_until(
            lambda: voters.voter(standby).stalled_seconds > 60, lambda: voters.voter(standby)
        )
        poll_until(lambda: voters.voter(standby).obstacle == "alarm", lambda: voters.voter(standby))
        assert f"{primary} has confirmed nothing for" in json.dumps(voters.status_now())
        assert voters.accepts(primary)
    voters.settle()
    assert voters.role(WITNESS)["epoch"] == epoch
    with voters.channel(primary) as channel:
        assert is_confirmed(channel)


@pytest.mark.soak
def test_a_primary_that_confirms_nothing_without_an_alarm_is_replaced_in_the_end(voters):
    primary, standby = voters.sides()
    # The agents' probe stands for all queues.
    queue = f'rabbit_amqqueue:lookup({{resource, <<"{VHOST}">>, queue, <<"{PROBE_QUEUE}">>}})'
    members = f"{{ok, Queue}} = {queue}, {{Name, _}} = amqqueue:get_pid(Queue), rpc:multicall(sys"
    assert "[ok" in voters.ctl(primary, "eval", f"{members}, suspend, [Name]).")
    try:
        poll_until(
            lambda: voters.voter(standby).stalled_seconds > 60, lambda: voters.voter(standby)
        )
        assert voters.sides()[0] == primary
        poll_until(lambda: voters.accepts(standby), lambda: voters.voter(standby))
    finally:
        voters.ctl(primary, "eval", f"{members}, resume, [Name]).")


def test_a_primary_that_is_lost_during_the_hold_down_is_replaced(voters):
    for _ in range(2):
        primary, standby = voters.sides()
        voters.faults.cut(primary)
        poll_until(lambda region=standby: voters.accepts(region), lambda: voters.voter(WITNESS))
        voters.settle()
        assert voters.voter(WITNESS).held_down_seconds > 0
    assert [entry["to"] for entry in voters.promotions()[-2:]] == [primary, standby]


def test_a_person_promotes_the_last_region_without_a_majority(voters):
    primary, standby = voters.sides()
    voters.faults.separate(primary, WITNESS)
    voters.faults.cut(standby)
    poll_until(lambda: voters.voter(standby).obstacle == "no_majority")
    assert not any(map(voters.accepts, MEMBERS))
    voters.failover(standby, primary, "--without", WITNESS, "--keep-file")
    assert voters.accepts(standby)
    voters.settle()
    assert voters.sides()[0] == standby


def test_a_drill_loses_the_primary_and_switches_back(voters):
    primary, standby = voters.sides()
    arguments = ("--lose", "--duration", "2s", "--rate", "25", "--max-pause", "10m", "--keep-file")
    report = json.loads(voters.run("drill", *arguments, "--yes", "--json"))
    assert (report["verdict"], report["to"], report["primary"]) == ("passed", standby, primary)
    assert report["rpo_messages"] == 0
