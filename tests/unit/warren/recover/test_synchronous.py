"""Commands say that synchronous queues lose nothing only where that is proven."""

import json
from contextlib import nullcontext
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest
from typer.testing import CliRunner

from tests.support.drills import KNOWN, WANTED
from tests.unit.warren.recover.places import Place, answering, quiet
from warren.cli.app import app
from warren.observe.status.status_model import RegionStatus, StackStatus
from warren.observe.status.synchronous import add_synchronous_queues
from warren.observe.status.text import format_status
from warren.recover.decision.readiness import Readiness
from warren.recover.detection import synchronous
from warren.recover.detection.roles import parse_role
from warren.recover.drill import loss
from warren.recover.drill.drill import DrillOutcome
from warren.recover.drill.measurements import ProbeLog
from warren.recover.drill.report import drill_to_json, format_drill_report, render_drill_page
from warren.recover.journal.records import read_records
from warren.recover.promotion.failover import Failover
from warren.recover.promotion.text import format_failover_plan

REPORT = {
    **{"state": "synchronous", "standby": "west", "proven": True, "without_standby": "refuse"},
    **{"wait_ms": 70, "queues": 2, "uncovered": [], "proposal": "none"},
}


class Synchronizing(Place):
    def __init__(self, name, **changes):
        super().__init__(name)
        self.report = REPORT | changes
        self.replica["inherited"] = False
        self.record["synchronous"] = True

    @property
    def state(self):
        state = super().state
        return state | {"replication": state["replication"] | {"synchronous": self.report}}


@pytest.fixture
def west(monkeypatch):
    return answering(monkeypatch, "east", "west", "north", make=Synchronizing)["west"]


def fail_over(choice="refuse", outputs=KNOWN):
    """Returns the dry run and the summary."""
    failover = Failover(outputs, "west", "east", Path())
    procedure = failover.plan(failover.run_preflight(choice), order=False)
    return format_failover_plan(procedure), procedure.run(quiet).summary


@pytest.mark.usefixtures("west")
def test_a_proven_failover_keeps_the_loss_of_other_queues_and_warns_of_nacks():
    plan, summary = fail_over()
    assert "synchronous queues: nothing.\nLost of other queues until east is back" in plan
    assert summary.startswith("Synchronous queues lost nothing; of other queues, lost until east")
    for text in (plan, summary):
        assert "west nacks publishes" in text
        assert "without_standby: continue" in text


@pytest.mark.parametrize(("choice", "proof"), [("continue", True), (None, True), ("refuse", False)])
def test_a_failover_without_voters_needs_both_the_proof_and_refuse(west, choice, proof):
    west.report["proven"] = west.record["synchronous"] = proof
    assert all("It is not proven" in text for text in fail_over(choice))


def test_the_summary_goes_by_the_restore_and_not_by_the_dry_run(west):
    west.record["synchronous"] = False
    assert fail_over()[1].startswith("It is not proven")


@pytest.mark.usefixtures("west")
@pytest.mark.parametrize(
    "setting", ["{without_standby: refuse}", "{without_standby: continue}", "[]"]
)
def test_the_command_reads_the_choice_from_the_stack_file(monkeypatch, tmp_path, setting):
    monkeypatch.setattr("warren.cli.failover.load_outputs", lambda *_: KNOWN)
    monkeypatch.setattr(Failover, "wait_for_source_heartbeats", lambda _: False)
    (tmp_path / "Pulumi.yaml").write_text("name: warren\nruntime: python\n")
    (tmp_path / "__main__.py").touch()
    (tmp_path / "Pulumi.dev.yaml").write_text(
        f"config:\n  warren:dr: {{primary: east, synchronous: {setting}}}\n"
    )
    options = ["--to=west", "--lost=east", "--dry-run", "--json", f"--cwd={tmp_path}"]
    document = json.loads(CliRunner().invoke(app, ["failover", *options]).stdout)
    assert document["synchronous"]["proven"] is ("refuse" in setting)


@pytest.mark.parametrize("is_heard", [True, False])
def test_continue_is_proven_only_with_a_majority_of_voters(west, monkeypatch, is_heard):
    voter = Mock(armed=True, hears={"east": False, "west": True, "north": is_heard})
    monkeypatch.setattr(synchronous, "parse_voter", lambda _: voter)
    west.report["without_standby"] = "continue"
    for text in fail_over("continue"):
        assert ("not proven" in text) is not is_heard
        assert "nacks" not in text


def test_a_failover_names_the_other_standby_if_that_is_synchronous(west):
    west.report |= {"standby": "north", "proven": False}
    regions = {**KNOWN.regions, "north": KNOWN.regions["west"]}
    links = [*KNOWN.links, replace(KNOWN.links[1], to="north")]
    plan, _ = fail_over(outputs=replace(KNOWN, regions=regions, links=links))
    assert "warren failover --to north --lost east" in plan
    assert "nacks" not in plan


@pytest.mark.parametrize(
    ("record", "text"),
    [
        (
            {"votes": ["west"], "lag_ms": 1},
            "; synchronous queues lost nothing. May be missing of other",
        ),
        ({}, "lost nothing, unless dr.synchronous was changed while west was cut off"),
        (
            {"synchronous": False},
            "not proven that synchronous queues lost nothing. May be missing:",
        ),
    ],
)
def test_history_says_what_the_agents_have_proven(west, record, text):
    west.record |= record
    fail_over()
    assert text in read_records("west", west.state)[0].outcome


@pytest.mark.parametrize("proof", [True, False])
def test_the_report_of_a_drill_has_the_proof_of_its_failover(west, monkeypatch, proof):
    west.record["synchronous"] = proof
    monkeypatch.setattr(loss.LossDrill, "_wait_until_switch_back_is_possible", Mock())
    drill = loss.LossDrill(KNOWN, WANTED, Path(), Mock(lease_seconds=1), lambda _: nullcontext())
    assert "are nacked until the cut ends" in drill.list_cautions()[0]
    fail_over()
    outcome = DrillOutcome("east", WANTED, "", "east", ProbeLog())
    drill._replace_primary(Mock(source="east"), outcome, 0, quiet)
    assert drill_to_json(outcome)["synchronous"] is proof
    for text in (format_drill_report(outcome), render_drill_page(outcome)):
        assert "queues lost nothing" in text
        assert ("not proven" in text) is not proof


def build_status(east, choice="refuse", standbys=("west",)):
    region = RegionStatus(True, "primary", 1, 1, "", "", "", "", fence=parse_role(east))
    ready = dict.fromkeys(standbys, Readiness(ready=True))
    states = {"east": east, "west": Synchronizing("west").state}
    return add_synchronous_queues(
        StackStatus("dev", "east", 1, {"east": region}, [], ready), states, choice
    )


def test_status_shows_the_synchronous_standby():
    status = build_status(Synchronizing("east").state)
    assert status.verdict == "healthy"
    assert "(2): confirms wait for west, lately up to 70 ms" in format_status(status)
    assert "a failover to west loses nothing of them" in format_status(status)
    assert status.to_json()["synchronous"]["standby"] == "west"


@pytest.mark.parametrize(
    ("east", "text", "is_proven"),
    [
        (Synchronizing("east", state="alone", standby=None), "without a standby", False),
        (Synchronizing("east", state="joining", standby=None), "synchronous yet", False),
        (Synchronizing("east", state="refusing"), "without_standby: continue", True),
        (Synchronizing("east", uncovered=["shop/log"]), "shop/log", True),
        (Place("east"), "the stack file has dr.synchronous, but", False),
    ],
)
def test_status_is_degraded_unless_all_selected_queues_are_synchronous(east, text, is_proven):
    status = build_status(east.state)
    assert (status.verdict, status.failover["west"].synchronous) == ("degraded", is_proven)
    assert text in status.problems[0]


@pytest.mark.parametrize("state", ["alone", "refusing"])
def test_up_waits_for_a_standby_unless_all_are_lost(state):
    east = Synchronizing("east", state=state).state
    assert build_status(east).transient_problems
    status = build_status(east, standbys=())
    assert (status.verdict, status.transient_problems) == ("degraded", [])


@pytest.mark.parametrize("choice", ["refuse", "continue", None])
def test_status_of_a_lost_primary_proves_nothing_without_refuse(choice):
    assert ("loses nothing" in format_status(build_status(None, choice))) is (choice == "refuse")
