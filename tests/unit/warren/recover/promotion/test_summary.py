"""The one sentence at the end of a change of roles: what was lost, what came twice, since when."""

from __future__ import annotations

import json
import re
from dataclasses import replace

import pytest

from tests.unit.warren.recover.fake_stack import Estate, fake_stack
from warren.recover.journal.entry import (
    Entry,
    PromotionKind,
    StepRecord,
    parse_entries,
    serialize_newest_entries,
)
from warren.recover.journal.journal import create_entry
from warren.recover.promotion.summary import describe_temporary_loss, list_incident_entries

__all__ = ["fake_stack"]


def _make_entry(
    to: str, lost: str, kind: PromotionKind = "failover", ended: str = "later"
) -> Entry:
    return replace(create_entry(to, lost, 2, kind), ended=ended)


def test_counts_of_a_stored_entry_without_them_are_read_from_its_steps() -> None:
    steps = (
        StepRecord("tail replayed", 1, "2 messages replayed in west"),
        StepRecord("open", 2, "it is open"),
        StepRecord("tail replayed", 3, "3 messages replayed in west"),
        StepRecord("replayed", 4, "44 messages replayed"),
        StepRecord("replayed", 5, "45 messages replayed"),
    )
    (stored,) = json.loads(
        serialize_newest_entries([replace(_make_entry("west", "east"), steps=steps, replayed=9)])
    )
    assert [(one.replayed, one.recovered) for one in parse_entries(json.dumps([stored]))] == [
        (9, 0)
    ]
    del stored["replayed"], stored["recovered"]
    assert [(one.replayed, one.recovered) for one in parse_entries(json.dumps([stored]))] == [
        (45, 5)
    ]


def test_an_incident_lasts_until_the_lost_region_is_primary_again() -> None:
    over, on = _make_entry("west", "east"), _make_entry("north", "west")
    back, left = (
        _make_entry("east", "north", "failback"),
        _make_entry("east", "north", "failback", ""),
    )
    assert list_incident_entries([over, on], "east") == [over, on]
    assert list_incident_entries([over, on, left], "east") == [over, on, left]
    assert (
        list_incident_entries([over, on, back], "east")
        == list_incident_entries([back], "east")
        == []
    )
    assert list_incident_entries([over, _make_entry("west", "east", "drill")], "east") == [over]


def test_the_summary_omits_unknown_figures() -> None:
    assert (
        describe_temporary_loss("east", None, None)
        == "lost until east is back: messages that the standby had not received"
    )
    told = "lost until east is back: messages that it confirmed after 00:01:38 UTC"
    assert describe_temporary_loss("east", 98_600, None) == told
    assert describe_temporary_loss("east", 98_600, 0.7) == f"{told}, at most its last 2 s"


def test_the_summary_ends_each_command_and_is_in_the_history(fake_stack: Estate) -> None:
    """Each promotion of the fakes restores seven messages."""
    fake_stack.regions["east"].lost = True
    over = fake_stack.type("failover --to west --lost east --yes").stdout.splitlines()[-1]
    assert over.startswith("Lost until east is back: messages that it confirmed after 00:01:40 UTC")
    assert "; 7 unacknowledged messages restored; west is primary since 20" in over
    fake_stack.regions["east"].lost = False
    back = fake_stack.type("failback --to east --yes").stdout.splitlines()[-1]
    assert back.startswith(
        "0 messages lost; 7 unacknowledged messages restored; east is primary since 20"
    )
    again = fake_stack.type("switchover --to west --yes --json").stdout
    summary = json.loads(again)["summary"]
    assert summary.startswith(
        "0 messages lost; 7 unacknowledged messages restored; west is primary since 20"
    )
    shown = fake_stack.type("history").stdout
    for said in (over, back, summary):
        assert said in shown


OVER = "failover --to west --lost east"


@pytest.mark.parametrize(
    "command", [OVER, f"{OVER} --order", "failback --to east", "switchover --to west"]
)
def test_the_plan_and_the_run_number_the_same_steps(fake_stack: Estate, command: str) -> None:
    fake_stack.regions["east"].lost = command.startswith("failover")
    if command.startswith("failback"):
        fake_stack.regions["east"].lost = True
        fake_stack.type(f"{OVER} --yes")
        fake_stack.regions["east"].lost = False
    shown = fake_stack.type(f"{command} --yes")
    planned = re.findall(r"^  (\d+)\. ", shown.stdout, re.MULTILINE)
    done = re.findall(r"\] (\d+)\. (.+)$", shown.stderr, re.MULTILINE)
    assert planned == [number for number, _ in done]
    assert done[-1][1] == "stack file: written"
    assert "Pulumi.prod.yaml was written. Commit it:" in shown.stdout
