"""No command opens a region that lacks changes of the stack."""

from dataclasses import replace
from pathlib import Path

import pytest
from typer.testing import CliRunner

from tests.unit.warren.recover.estate import KNOWN
from tests.unit.warren.recover.places import Place, answering
from warren.cli import failover as command
from warren.cli.app import app
from warren.recover.detection.revisions import is_outdated
from warren.recover.promotion.failback import Failback
from warren.recover.promotion.switchover import Switchover

OLD = {"digest": "old", "time": 1, "regions": {"east": "e", "west": "w"}, "applied": "w"}
NEW = OLD | {"digest": "new", "time": 2}
LACKS = "west lacks changes of the stack"


def report_revisions(monkeypatch, **revisions) -> None:
    state = Place.state.fget
    with_revision = property(lambda place: state(place) | {"revision": revisions.get(place.name)})
    monkeypatch.setattr(Place, "state", with_revision)


@pytest.mark.parametrize(
    ("west", "east", "expected"),
    [
        (OLD, NEW, True),
        (NEW, OLD, False),
        (OLD, OLD | {"time": 2}, False),
        (NEW | {"applied": "before a link"}, None, True),
        (None, NEW, True),
        (NEW, None, False),
        (None, None, False),
        (OLD | {"time": 3}, NEW | {"serial": 1}, True),
        (NEW | {"serial": 1}, OLD | {"time": 3}, False),
    ],
    ids=[
        "behind",
        "ahead",
        "alike",
        "a link",
        "no record yet",
        "the only record",
        "no records",
        "behind, with a fast clock",
        "ahead, with a slow clock",
    ],
)
def test_a_region_is_outdated_only_if_it_lacks_a_later_change(west, east, expected):
    states = {"west": {"revision": west}, "east": {"revision": east}}
    assert is_outdated("west", "east", states) is expected


def test_an_outdated_standby_blocks_a_switchover(monkeypatch):
    answering(monkeypatch, "east", "west")
    report_revisions(monkeypatch, west=OLD, east=NEW)
    reasons = Switchover(KNOWN, "west", Path()).run_preflight().reasons
    assert [reason for reason in reasons if LACKS in reason and "run warren up" in reason]


def test_a_failback_to_an_outdated_region_names_dr_lost(monkeypatch):
    answering(monkeypatch, "east", "west")
    report_revisions(monkeypatch, west=OLD, east=NEW)
    outputs = replace(KNOWN, lost=["west"])
    (reason,) = Failback(outputs, "west", Path()).run_preflight().reasons
    assert "take west out of dr.lost, and run warren up" in reason


def test_an_outdated_region_does_not_get_its_traffic_back(monkeypatch):
    for place in answering(monkeypatch, "east", "west").values():
        place.parameters["warren_role"] = {"epoch": 2, "taken": {"west": "east"}}
    report_revisions(monkeypatch, west=OLD, east=NEW)
    assert LACKS in Failback(KNOWN, "west", Path()).run_preflight().reasons[0]


def test_a_failover_to_an_outdated_standby_needs_force(monkeypatch, tmp_path):
    west = answering(monkeypatch, "west")["west"]
    west.replica["outdated"] = True
    monkeypatch.setattr(command, "load_outputs", lambda *_: KNOWN)
    arguments = ["failover", "--to", "west", "--lost", "east", "--yes", "--break-glass", "west"]
    refused = CliRunner().invoke(app, [*arguments, "--cwd", str(tmp_path)])
    assert LACKS in str(refused.exception)
    assert "--file-only" in str(refused.exception)
    assert west.puts == []
    forced = CliRunner().invoke(app, [*arguments, "--cwd", str(tmp_path), "--force"])
    assert forced.exit_code == 0, forced.output
    assert "west lacks these changes" in forced.output


def test_a_restarted_primary_that_is_outdated_is_reopened_only_by_force(monkeypatch, tmp_path):
    west = answering(monkeypatch, "west")["west"]
    west.replica["outdated"], west.settled = True, False
    west.parameters["warren_role"] = {"epoch": 3, "primary": "west"}
    monkeypatch.setattr(command, "load_outputs", lambda *_: KNOWN)
    arguments = ["failover", "--to", "west", "--lost", "east", "--yes", "--break-glass", "west"]
    refused = CliRunner().invoke(app, [*arguments, "--cwd", str(tmp_path)])
    assert (LACKS in str(refused.exception), west.puts) == (True, [])
    forced = CliRunner().invoke(app, [*arguments, "--cwd", str(tmp_path), "--force"])
    assert "west is open again at epoch 3" in forced.output
