"""A drill: what is refused before it, its two changes, its figures and its report."""

from __future__ import annotations

import json
import re
import time
from dataclasses import replace
from html.parser import HTMLParser
from pathlib import Path
from typing import Any, ClassVar

import pytest
from typer.testing import CliRunner

from tests.support.drills import KNOWN, PLACE, WANTED, _ledger, build_failed_drill
from tests.unit.warren.recover.estate import link_regions
from tests.unit.warren.recover.places import Place as Region
from tests.unit.warren.recover.places import answering, journal
from warren.cli.app import app
from warren.components.shared.client_settings import Endpoint
from warren.components.shared.stack_outputs import NamesOutputs
from warren.errors import WarrenError
from warren.recover.drill import drill
from warren.recover.drill.drill import (
    DRILLED_PARAMETER,
    Drill,
    DrillOptions,
    DrillOutcome,
    summarize_drill,
)
from warren.recover.drill.measurements import ProbeLog, compute_figures, count_per_bin
from warren.recover.drill.probe import ProbeRoute
from warren.recover.drill.report import drill_to_json, format_drill_report, render_drill_page
from warren.recover.promotion import handover, switchover


class Probe:
    """Whose messages come at once, or never."""

    works = True
    hosts: ClassVar[list[list[str]]] = []

    def __init__(
        self, _place: object, told: Any, _rate: float, prefix: str, _began: float, **_: bool
    ) -> None:
        self.hosts.append([place["host"] for place in told["places"]])
        assert told["password"] == "secret"
        self.ledger = ProbeLog()
        if self.works:
            name = f"{prefix}.0-1"
            self.ledger = ProbeLog([0.0], [(0.0, name)], [], [(0.0, name)])
        self.stopped = False

    def start(self) -> None: ...
    def stop_publishing(self) -> None: ...
    def stop(self) -> None: ...


@pytest.fixture
def places(monkeypatch: pytest.MonkeyPatch) -> dict[str, Region]:
    found = answering(monkeypatch, "east", "west")
    monkeypatch.setattr(drill, "POLL_SECONDS", 0)
    monkeypatch.setattr(drill, "START_SECONDS", 0)
    monkeypatch.setattr(drill, "Probe", Probe)
    return found


def _run_drill(wanted: DrillOptions = WANTED) -> tuple[DrillOutcome, list[str]]:
    said: list[str] = []
    operation = Drill(KNOWN, wanted, Path())
    return operation.run(operation.run_preflight(), said.append), said


def test_a_drill_switches_over_and_back(places: dict[str, Region]) -> None:
    found, said = _run_drill()
    assert (found.verdict, found.primary, found.epoch) == ("passed", "east", 3)
    for place in places.values():
        assert place.parameters["warren_role"] == {"epoch": 3, "primary": "east"}
        entries = journal(place).read_entries()
        assert [entry.kind for entry in entries] == ["switchover", "switchover", "drill"]
        assert entries[-1].outcome == summarize_drill(found)
        # What an alert on drills that are too long ago goes by.
        assert time.time() - 60 < place.parameters[DRILLED_PARAMETER]["time"] <= time.time()
    assert "rto_s=" in summarize_drill(found)
    assert [step.change for step in found.finished_steps] == ["west"] * 7 + ["east"] * 7
    assert any(line.startswith("to east: 2. epoch: ") for line in said)


def test_probe_uses_the_global_name_if_there_is_one(
    places: dict[str, Region], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(Probe, "hosts", [])
    name, client = Endpoint("amqp.rabbit.lab", 5671, "amqp.rabbit.lab", 10), KNOWN.client
    assert client is not None
    served = replace(
        KNOWN,
        names=NamesOutputs(name.host, ["10.0.0.53"]),
        client=replace(client, global_=name),
    )
    for known, to, epoch in ((replace(KNOWN, names=None), "west", 2), (served, "east", 3)):
        operation = Drill(known, replace(WANTED, to=to, stay=True), Path())
        found = operation.run(operation.run_preflight(), lambda _text: None)
        assert (found.primary, found.epoch) == (to, epoch), "it can stay"
        assert places["east"].parameters["warren_role"]["epoch"] == epoch
    by_region, by_name = Probe.hosts
    assert len(by_region) == 2
    assert by_name == ["amqp.rabbit.lab"]


def test_a_stopped_drill_names_the_primary_and_can_be_resumed(
    places: dict[str, Region], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(handover, "STALLED_SECONDS", 0)
    places["west"].record = {"state": "replaying"}
    found, _ = _run_drill()
    assert (found.verdict, found.unfinished_target, found.primary, found.epoch) == (
        "stopped",
        "west",
        "west",
        2,
    )
    assert "7 messages of east are still to restore" in found.stopped
    assert found.journal_errors == ["the drill, since the switchover to west is unfinished"]
    (entry,) = journal(places["west"]).read_entries()
    assert (entry.kind, entry.ended) == ("switchover", "")
    again = switchover.Switchover(KNOWN, "west", Path())
    assert again.has_unfinished_run(again.run_preflight()), "warren switchover goes on with it"


@pytest.mark.parametrize(
    ("times", "verdict", "primary"), [(2, "passed", "east"), (9, "stopped", "west")]
)
def test_the_drill_switches_back_once_nothing_blocks(
    places: dict[str, Region],
    monkeypatch: pytest.MonkeyPatch,
    times: int,
    verdict: str,
    primary: str,
) -> None:
    del places
    monkeypatch.setattr(drill, "SETTLE_SECONDS", 60 if times == 2 else 0)
    left = [[], *[["west is restoring"]] * times]

    def reasons(*_: object) -> list[str]:
        return left.pop(0) if left else []

    monkeypatch.setattr(switchover, "describe_running", reasons)
    found, said = _run_drill()
    assert (found.verdict, found.primary) == (verdict, primary)
    told = [line for line in said if "waiting to switch back: west is restoring" in line]
    assert len(told) == 1
    if verdict == "stopped":
        assert "The switchover back is blocked" in found.stopped


def test_an_interruption_after_the_first_switchover_is_reported(
    places: dict[str, Region], monkeypatch: pytest.MonkeyPatch
) -> None:
    def interrupted(*_: object) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr(Drill, "_wait_until_switch_back_is_possible", interrupted)
    found, _ = _run_drill()
    assert (found.stopped, found.unfinished_target, found.primary) == ("interrupted", "", "west")
    assert [entry.kind for entry in journal(places["west"]).read_entries()] == [
        "switchover",
        "drill",
    ]
    monkeypatch.setattr(Drill, "_wait_for_first_message", interrupted)
    for place in places.values():
        place.parameters["warren_role"] = {"epoch": 3, "primary": "east"}
    with pytest.raises(KeyboardInterrupt):
        _run_drill()


def test_failing_probe_changes_nothing(
    places: dict[str, Region], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(Probe, "works", False)
    with pytest.raises(WarrenError, match="Nothing was changed"):
        _run_drill()
    assert places["east"].puts == places["west"].puts == []


@pytest.mark.parametrize(
    ("queue", "place", "reason"),
    [
        ({"messages": 0, "consumers": 2}, PLACE, "has 2 consumers"),
        ({"messages": 5, "consumers": 0}, PLACE, "holds 5 messages"),
        (None, PLACE, "has no queue work"),
        ({}, replace(PLACE, user="nobody"), "There is no user 'nobody'"),
    ],
)
def test_queues_of_applications_are_refused(
    places: dict[str, Region],
    monkeypatch: pytest.MonkeyPatch,
    queue: dict[str, Any] | None,
    place: ProbeRoute,
    reason: str,
) -> None:
    monkeypatch.setattr(Region, "queue", queue)
    with pytest.raises(WarrenError, match=reason):
        Drill(KNOWN, replace(WANTED, place=place), Path()).run_preflight()
    assert places["east"].puts == []


@pytest.mark.parametrize("name", ["east", "west"])
def test_a_drill_through_standby_copies_is_refused(places: dict[str, Region], name: str) -> None:
    places[name].replica["complete_until"] = None
    both = replace(KNOWN, links=[*KNOWN.links, *link_regions("east", "west", kind="copy")])
    with pytest.raises(WarrenError, match=f"{name} keeps standby copies"):
        Drill(both, WANTED, Path()).run_preflight()


def test_user_with_a_hashed_password_is_refused() -> None:
    with pytest.raises(WarrenError, match="only has the hash of its password"):
        Drill(replace(KNOWN, users={}), WANTED, Path())


def test_figures_are_computed_from_the_probes_log() -> None:
    told = compute_figures(_ledger(), [("west", 0.5, 1.5)], 2.5)
    assert (told.published, told.confirmed, told.consumed, told.refused) == (5, 4, 3, 1)
    assert (told.lost, told.twice, told.sent_again, told.order) == (1, 1, 0, 1)
    assert told.rto == pytest.approx(1.6)
    assert len(told.list_failures(1.0, 0)) == 2
    assert told.list_failures(2.0, 1) == []
    assert count_per_bin([0.05, 0.12, 0.14, 9.0], 0.35) == [1, 2, 0, 1]


def test_unended_pause_counts_until_the_drill_ends() -> None:
    told = compute_figures(ProbeLog([], [(0.1, "d.0-0")]), [("west", 0.5, 1.5)], 9.1)
    assert told.rto == pytest.approx(9.0)


class Tags(HTMLParser):
    def __init__(self) -> None:
        super().__init__()
        self.open: list[str] = []
        self.links: list[str] = []

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.links += [key for key, _ in attrs if key in ("src", "href")]
        if tag not in ("meta", "line", "path", "rect"):
            self.open.append(tag)

    def handle_endtag(self, tag: str) -> None:
        if tag not in ("line", "path", "rect"):
            assert self.open.pop() == tag


def test_the_report_is_one_self_contained_file() -> None:
    written = render_drill_page(build_failed_drill())
    tags = Tags()
    tags.feed(written)
    assert (tags.open, tags.links) == ([], []), "nothing is fetched"
    assert "prefers-color-scheme: dark" in written
    assert "&lt;b&gt;" in written
    assert "<b>" not in written
    assert re.search(r'class="failed">failed<', written)
    for name in ("published", "confirmed", "refused", "consumed"):
        assert f"{name}, at most" in written
    shown = drill_to_json(build_failed_drill())
    assert json.loads(json.dumps(shown))["timeline"]["confirmed"][1:3] == [1, 1]
    assert format_drill_report(build_failed_drill()).endswith(
        "rto_s=1.60 rpo_messages=1 lost=1 duplicates=1"
    )


@pytest.mark.parametrize(("limit", "code"), [("3s", 0), ("0s", 4)])
def test_the_verdict_is_the_exit_code(
    places: dict[str, Region],
    monkeypatch: pytest.MonkeyPatch,
    tmp_path: Path,
    limit: str,
    code: int,
) -> None:
    del places
    import importlib

    monkeypatch.setattr(
        importlib.import_module("warren.cli.drill"), "load_outputs", lambda *_: KNOWN
    )
    where = ["drill", "--to", "west", "--exchange", "orders", "--queue", "work"]
    how = ["--duration", "0", "--max-pause", limit, "--cwd", str(tmp_path), "--yes", "--json"]
    done = CliRunner().invoke(app, [*where, *how])
    assert done.exit_code == code, done.output
    assert json.loads(done.stdout)["verdict"] == ("failed" if code else "passed")
    assert (tmp_path / "drill.html").exists()
