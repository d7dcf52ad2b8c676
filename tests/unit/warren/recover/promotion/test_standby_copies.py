"""No command promotes a region of a deployed stack that would have to replay standby copies."""

from __future__ import annotations

from dataclasses import replace

import pytest

from tests.unit.warren.recover.estate import KNOWN, link_regions
from tests.unit.warren.recover.fake_stack import Estate, FakeRegion, fake_stack
from warren.deploy.losses import check_losses
from warren.errors import WarrenError
from warren.project.project import read_project

__all__ = ["fake_stack"]

COPIES = link_regions("east", "west", kind="copy")
BOTH = [*COPIES, *KNOWN.links]
FAILOVER = "failover --to west --lost east --yes --force"
COMMANDS = [FAILOVER, "switchover --to west --yes --force", "failback --to west --yes --force"]


def assert_refused(stack: Estate, command: str) -> None:
    declared = stack.declared
    refusal = stack.type(command).exception
    assert isinstance(refusal, WarrenError)
    assert "keeps standby copies" in refusal.message
    assert "warren 0.11.0 (commit 14edfc7e)" in refusal.remedy
    assert stack.declared == declared
    assert [(region.puts, region.maps.found) for region in stack.regions.values()] == [([], {})] * 2


@pytest.mark.parametrize("command", [*COMMANDS, "failover --to west --lost east --file-only"])
@pytest.mark.parametrize("links", [COPIES, BOTH], ids=["exchanges", "both"])
def test_copies_without_a_complete_replica_are_refused(fake_stack, links, command):
    fake_stack.outputs = replace(fake_stack.outputs, links=links)
    fake_stack.regions["west"].replica["complete_until"] = None
    assert_refused(fake_stack, command)


@pytest.mark.parametrize("command", COMMANDS)
def test_copies_without_fencing_are_refused_with_the_release_that_replays(fake_stack, command):
    fake_stack.outputs = replace(fake_stack.outputs, links=COPIES)
    fake_stack.regions["west"].replica["complete_until"] = None
    state = FakeRegion.state.fget
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(FakeRegion, "state", property(lambda one: state(one) | {"role": None}))
        assert_refused(fake_stack, command)


@pytest.mark.parametrize("command", COMMANDS)
def test_copies_that_only_the_agents_report_are_refused(fake_stack, monkeypatch, command):
    state, copies = FakeRegion.state.fget, {"copies": [{"source": "east", "exchange": "orders"}]}
    monkeypatch.setattr(FakeRegion, "state", property(lambda one: state(one) | copies))
    fake_stack.regions["west"].replica["complete_until"] = None
    assert_refused(fake_stack, command)


def test_traffic_is_not_returned_from_a_region_with_copies(fake_stack, monkeypatch):
    fake_stack.outputs = replace(fake_stack.outputs, links=BOTH)
    monkeypatch.setattr(FakeRegion, "state", FakeRegion.__base__.state)
    for region in fake_stack.regions.values():
        region.parameters["warren_role"] = {"epoch": 2, "taken": {"east": "west"}}
        region.replica["complete_until"] = None
    assert_refused(fake_stack, "failback --to east --yes")


def test_copies_beside_a_complete_replica_stop_no_promotion(fake_stack):
    fake_stack.outputs = replace(fake_stack.outputs, links=BOTH)
    for command in (FAILOVER, "failback --to east --yes", "switchover --to west --yes"):
        done = fake_stack.type(command)
        assert "7 unacknowledged messages restored" in done.output, done.exception
    assert fake_stack.declared == ("west", 4, [])


def test_an_incomplete_replica_without_copies_stops_no_failover(fake_stack):
    fake_stack.regions["west"].replica["complete_until"] = None
    assert fake_stack.type(FAILOVER).exit_code == 0
    assert fake_stack.declared[:2] == ("west", 2)


def test_a_restarted_primary_with_copies_is_opened_again(fake_stack):
    fake_stack.outputs = replace(fake_stack.outputs, links=COPIES)
    east = fake_stack.regions["east"]
    fake_stack.regions["west"].lost, east.settled = True, False
    east.replica["complete_until"] = None
    assert fake_stack.type("failover --to east --lost west --yes").exit_code == 0
    assert east.state["role"]["open"]


def test_up_ends_no_copies_while_the_replica_is_incomplete(fake_stack):
    outputs = replace(fake_stack.outputs, links=BOTH)
    project = read_project(fake_stack.directory, "prod")
    assert check_losses(outputs, project, None, ()) == []
    fake_stack.regions["west"].replica["complete_until"] = None
    with pytest.raises(WarrenError, match="copies of east in west, whose replica is not complete"):
        check_losses(outputs, project, None, ())


def test_up_ends_no_copies_while_they_are_replayed(fake_stack, monkeypatch):
    replay = {"state": "replaying", "marks": {"shop/work": 1}}
    state = FakeRegion.state.fget
    monkeypatch.setattr(
        FakeRegion, "state", property(lambda one: state(one) | {"promotions": [replay]})
    )
    outputs = replace(fake_stack.outputs, links=BOTH)
    with pytest.raises(WarrenError, match="west is still replaying standby copies"):
        check_losses(outputs, read_project(fake_stack.directory, "prod"), None, ())
