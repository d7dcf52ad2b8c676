"""Dashboards as data, and as Grafana reads them: what they show is exposed, what they say fits."""

import json
import re
from itertools import pairwise, product
from pathlib import Path

import pytest
from grafana_foundation_sdk.cog.encoder import JSONEncoder
from grafana_foundation_sdk.models import dashboard as models
from jsonschema import Draft7Validator
from typer.testing import CliRunner

from tests.support.prometheus_rules import read
from tests.unit.components.prometheus.stacks import registered, stack
from warren.cli.app import app
from warren.components.prometheus.dashboards import (
    SIDECAR_LABEL,
    list_dashboards,
    render_dashboards,
)
from warren.components.prometheus.dashboards.model import Level, Panel

SCHEMA = json.loads(Path(__file__).with_name("grafana_schema.json").read_text("utf-8"))
NAMES = sorted(render_dashboards())


PANELS = [panel for item in list_dashboards() for panel in item.panels()]
QUERIES = [query for panel in PANELS for query in panel.queries]


def parsed(name):
    return json.loads(render_dashboards()[name])


def test_every_query_reads_a_known_series() -> None:
    assert all(read(query.expr) or "ALERTS" in query.expr for query in QUERIES)


def test_legends_distinguish_series() -> None:
    """A sum has one series; of others the legend has a label, or all lines have one name."""
    for query in QUERIES:
        whole = re.match(r"(?:sum|max|min|count)\(", query.expr) is not None
        single = whole or query.expr.startswith(("warren:region", "warren:measured"))
        assert single != ("{{" in query.legend), query.expr


def test_the_five_expected_dashboards_exist() -> None:
    names = [item.name.removeprefix("warren-") for item in list_dashboards()]
    assert names == ["estate", "cluster", "queues", "links", "recovery"]
    assert [item.name for item in list_dashboards() if item.every_region] == ["warren-estate"]


def test_panels_have_unique_titles_and_a_description() -> None:
    for item in list_dashboards():
        titles = [(row.title, panel.title) for row in item.rows for panel in row.panels]
        assert len(set(titles)) == len(titles)
    for panel in PANELS:
        assert panel.description.endswith("."), panel.title
        assert 1 <= len(panel.queries) <= 8
        assert all(one[0] < other[0] for one, other in pairwise(panel.levels)), panel.title


def test_panel_level_follows_the_highest_threshold_reached() -> None:
    steps = ((0.0, Level.GOOD), (10.0, Level.WARNING), (20.0, Level.BAD))
    panel = Panel("x", [], "", levels=steps)
    found = [panel.level_of(value) for value in (-1, 0, 9.9, 10, 19, 20, 1e9)]
    assert found == [Level.GOOD] * 3 + [Level.WARNING] * 2 + [Level.BAD] * 2
    assert Panel("x", [], "").level_of(3) is None


def faults(document):
    """What Grafana's own types have to say (`scripts/grafana_schema.py`)."""
    yield from map(_describe_error, Draft7Validator(SCHEMA["dashboard"]).iter_errors(document))
    for panel in _panels(document["panels"]):
        custom = panel.get("fieldConfig", {}).get("defaults", {}).get("custom")
        for key, value in (("options", panel.get("options")), ("custom", custom)):
            # Where a kind of panel has no such part, nothing fits.
            schema = SCHEMA["panels"][panel["type"]].get(key, False)
            if value is not None:
                errors = Draft7Validator(schema).iter_errors(value)
                yield from (f"{panel['title']}: {key}{_describe_error(error)}" for error in errors)


def _describe_error(error):
    deepest = min(error.context, key=lambda item: len(item.context or []), default=error)
    return f"{error.json_path}: {deepest.message}"


def _panels(items):
    for item in items:
        yield from _panels(item.get("panels") or []) if item["type"] == "row" else [item]


@pytest.mark.parametrize("name", NAMES)
def test_dashboards_round_trip_through_grafanas_models(name: str) -> None:
    text = render_dashboards()[name]
    assert list(_panels(parsed(name)["panels"]))
    assert list(faults(parsed(name))) == []
    again = models.Dashboard.from_json(json.loads(text))
    for variable in (again.templating and again.templating.list_val) or []:
        # What only intervals have, and the SDK gives to all.
        variable.auto = variable.auto_min = variable.auto_count = None
    assert JSONEncoder(sort_keys=True, indent=1).encode(again) + "\n" == text


@pytest.mark.parametrize(
    ("fault", "told"),
    [
        (lambda document, _: document.update(titel="x"), "titel"),
        (lambda document, _: document.update(schemaVersion="41"), "schemaVersion"),
        (lambda _, panel: panel["gridPos"].pop("w"), "panels"),
        (lambda _, panel: panel["options"].update(colour="red"), "options$: Additional"),
        (lambda _, panel: panel["fieldConfig"]["defaults"].update(custom={"x": 1}), "custom"),
    ],
)
def test_grafana_validation_detects_invalid_documents(fault, told):
    document = parsed(NAMES[0])
    fault(document, next(_panels(document["panels"])))
    assert any(told in text for text in faults(document)), [*faults(document)]


@pytest.mark.parametrize("name", NAMES)
def test_panels_do_not_overlap_in_the_grid(name: str) -> None:
    taken = []
    for place in (panel["gridPos"] for panel in parsed(name)["panels"]):
        (x, y), (width, height) = (place["x"], place["y"]), (place["w"], place["h"])
        assert x + width <= 24
        taken += product(range(x, x + width), range(y, y + height))
    assert len(set(taken)) == len(taken)


@pytest.mark.parametrize("item", list_dashboards(), ids=lambda item: item.name)
def test_every_query_is_in_its_file(item):
    shown = [panel for panel in parsed(f"{item.name}.json")["panels"] if panel["type"] != "row"]
    asked = [target["expr"] for panel in shown for target in panel["targets"]]
    assert asked == [query.expr for panel in item.panels() for query in panel.queries]
    assert {panel["datasource"]["uid"] for panel in shown} == {"${datasource}"}


def test_each_region_is_below_the_other_on_the_estates() -> None:
    made = parsed("warren-estate.json")
    assert [item["repeat"] for item in made["panels"] if item["type"] == "row"] == ["datasource"]
    (source,) = made["templating"]["list"]
    assert source["multi"]
    assert source["includeAll"]


def test_dashboard_uids_are_unique_and_at_most_40_characters() -> None:
    found = [parsed(name)["uid"] for name in NAMES]
    assert len(set(found)) == len(found)
    # Grafana: "The unique identifier ... maximum length of a uid is 40 characters".
    assert all(len(uid) <= 40 for uid in found)


def find_dashboard_maps(recording):
    found = [item for item in recording.find("ConfigMap") if item.name.endswith("-dashboards")]
    return {item.provider: item.inputs for item in found}


@pytest.mark.parametrize("kind", ["own", "operator"])
def test_each_monitored_region_has_the_dashboards(kind: str) -> None:
    found = find_dashboard_maps(registered(stack(kind=kind)))
    assert found.keys() == {"east", "west"}
    assert SIDECAR_LABEL == {"grafana_dashboard": "1"}
    for made in found.values():
        assert made["metadata"]["labels"].items() >= SIDECAR_LABEL.items()
        assert made["data"] == render_dashboards()


def test_no_dashboards_are_deployed_when_monitoring_or_dashboards_are_off() -> None:
    assert find_dashboard_maps(registered(stack())) == {}
    assert find_dashboard_maps(registered(stack(kind="own", dashboards=False))) == {}


def test_dashboard_command_writes_the_json_files(tmp_path: Path) -> None:
    out = tmp_path / "a" / "b"
    done = CliRunner().invoke(app, ["dashboard", "--out", str(out)])
    assert done.exit_code == 0, done.output
    assert {file.name: file.read_text("utf-8") for file in out.iterdir()} == render_dashboards()
    assert done.stdout.splitlines() == [str(out / name) for name in render_dashboards()]


def test_output_path_that_is_a_file_is_reported(tmp_path: Path) -> None:
    (tmp_path / "file").touch()
    done = CliRunner().invoke(app, ["dashboard", "--out", str(tmp_path / "file")])
    assert (done.exit_code, "Cannot write" in str(done.exception)) == (1, True)


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        ([], "Nothing to write"),
        (["--report", "x.html", "--since", "soon"], "'soon' is not a duration"),
        (["--report", "x.html", "--since", "5s"], "'5s'. Use 1m or more"),
    ],
)
def test_invalid_arguments_exit_with_2(arguments: list[str], words: str) -> None:
    done = CliRunner().invoke(app, ["dashboard", *arguments])
    assert done.exit_code == 2
    assert words in done.output
