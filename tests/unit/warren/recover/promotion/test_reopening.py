"""`warren failover` opens a primary that is closed because too few other regions answer."""

from __future__ import annotations

import json

import pytest

from tests.unit.warren.recover.fake_stack import Estate, FakeRegion, fake_stack
from warren.recover.detection.voters import Voter

__all__ = ["fake_stack"]

COMMAND = "failover --to east --lost west"


@pytest.fixture
def east(fake_stack: Estate) -> FakeRegion:
    """The primary, whose brokers have all restarted while the standby is lost."""
    fake_stack.regions["west"].lost = True
    fake_stack.regions["east"].settled = False
    return fake_stack.regions["east"]


def test_status_names_the_command_that_opens_the_primary_at_its_epoch(fake_stack, east):
    assert f"warren {COMMAND} --stack prod" in fake_stack.type("status").output
    done = fake_stack.type(f"{COMMAND} --yes")
    assert done.exit_code == 0, done.output
    assert (east.state["role"]["open"], east.role) == (True, (1, "east"))
    assert fake_stack.declared == ("east", 1, ["west"])
    request = json.loads(east.parameters["warren_promotion_request"])
    assert (request["kind"], request["epoch"], request["from"]) == ("failover", 1, "west")
    assert "nothing to do" in fake_stack.type(COMMAND).output


def test_break_glass_reopens_a_promoted_region(fake_stack, monkeypatch):
    fake_stack.regions["east"].lost = True
    west = fake_stack.regions["west"]
    monkeypatch.setattr("warren.cli.failover.load_outputs", lambda *_: fake_stack.outputs)
    command = "failover --to west --lost east --break-glass west --yes --json"
    assert fake_stack.type(command).exit_code == 0
    west.boot, west.settled = "second", False
    assert not west.state["role"]["open"]
    result = json.loads(fake_stack.type(command).stdout)
    assert (result["done"], result["reopens"], result["epoch"]) == (True, True, 2)
    assert west.state["role"]["open"]


def test_the_primary_stays_closed_without_a_confirmation(fake_stack, east):
    assert (
        "CAUTION: if another region was promoted" in fake_stack.type(f"{COMMAND} --dry-run").output
    )
    refused = fake_stack.type(COMMAND)
    assert (refused.exit_code, east.puts, fake_stack.declared) == (2, [], ("east", 1, []))


@pytest.mark.parametrize(("hears_north", "epoch"), [(False, 2), (True, 1)])
def test_a_primary_that_lacks_a_majority_of_voters_reopens_at_a_new_epoch(
    fake_stack, east, monkeypatch, hears_north, epoch
):
    hears = {"east": True, "west": False, "north": hears_north}
    voter = Voter(True, None, 0, hears, None, 15, 60, 0, {})
    monkeypatch.setattr("warren.recover.promotion.failover.parse_voter", lambda _: voter)
    assert fake_stack.type(f"{COMMAND} --yes").exit_code == 0
    assert (east.state["role"]["open"], east.role) == (True, (epoch, "east"))
    assert json.loads(east.parameters["warren_promotion_request"])["epoch"] == epoch
    assert fake_stack.declared == ("east", epoch, ["west"])
