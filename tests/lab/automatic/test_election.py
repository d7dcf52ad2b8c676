"""When a standby is promoted without a person, when it is not, and what people are told."""

from __future__ import annotations

import json

import pytest

from tests.lab.automatic.estate import MEMBERS, WITNESS, Voters
from tests.lab.automatic.ledger import check_ledger, publishing_everywhere
from tests.lab.kube import restart_brokers
from tests.lab.waiting import poll_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]


def wait_until_suspected(voters: Voters, region: str) -> None:
    poll_until(lambda: voters.report(region).get("automatic", {}).get("suspects"))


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


def test_a_rolling_restart_of_the_primary_causes_no_promotion(voters):
    if voters.sides()[0] != "east":
        voters.switch_over("east")
    epoch = voters.role(WITNESS)["epoch"]
    restart_brokers(voters, "east")
    voters.settle()
    assert voters.role(WITNESS)["epoch"] == epoch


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


def test_a_primary_with_a_disk_alarm_stays_open_to_consumers_until_it_is_replaced(voters):
    primary, standby = voters.sides()
    voters.run("pause")
    voters.ctl(primary, "set_disk_free_limit", "1000000GB")
    try:
        poll_until(lambda: voters.voter(standby).obstacle == "paused")
        assert voters.accepts(primary)
        voters.run("resume")
        poll_until(lambda: voters.accepts(standby))
        assert not voters.accepts(primary)
    finally:
        voters.ctl(primary, "set_disk_free_limit", "100MB")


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
