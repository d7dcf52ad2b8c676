"""Each alert fires when it should, with its words, and stays quiet when it should; and every query of a
dashboard is PromQL: by promtool (Prometheus, "Unit testing for rules")."""

import copy
import json
import re
from functools import cache

import pytest
import yaml

from tests.monitoring.cases import CASES, with_
from tests.support.monitored_estate import CONTEXT, after_a_loss, scope
from warren.components.cross_region import list_watched_links
from warren.components.dashboards import list_dashboards
from warren.components.monitoring import build_region_scope, build_rules, render_rule_file
from warren.components.monitoring.model import Alert
from warren.components.monitoring.rules import EVALUATION_INTERVAL, common_alert_labels


def alerts(scope):
    every = [rule for group in build_rules(scope) for rule in group.rules]
    return {rule.name: rule for rule in every if isinstance(rule, Alert)}


def trial(name, given, expected):
    """A test: series, and what fires of some alerts, by the time."""
    return {
        "name": name,
        "interval": EVALUATION_INTERVAL,
        "input_series": [{"series": key, "values": value} for key, value in given.items()],
        "alert_rule_test": [
            {"eval_time": time, "alertname": alert, "exp_alerts": found}
            for time, by_alert in expected.items()
            for alert, found in by_alert.items()
        ],
    }


def trials(scope, case):
    """One that fires, with all labels and annotations, and one that does not."""
    alert = alerts(scope)[case.alert]
    written = alert.to_data(common_alert_labels(scope), scope.runbooks)["annotations"]
    fires = [
        {
            "exp_labels": {**common_alert_labels(scope), **told, "severity": alert.severity.value},
            "exp_annotations": {**written, "summary": summary},
        }
        for summary, told in case.says.items()
    ]
    early = {case.not_yet: {case.alert: []}} if case.not_yet else {}
    yield trial("it fires", with_(case.fires), {**early, case.at: {case.alert: fires}})
    if case.not_yet or case.quiet:
        yield trial("it stays quiet", with_(case.quiet), {case.at: {case.alert: []}})


@cache
def rules_of_west():
    return yaml.safe_load(render_rule_file(scope("west")))["groups"]


def rules_of(alert):
    """West's rule file with one alert and the recorded series that it is made of: promtool evaluates
    each rule that it is given, all the time."""
    groups = copy.deepcopy(rules_of_west())
    named = [(x.get("record", x.get("alert")), x) for group in groups for x in group["rules"]]
    recorded = {name for name, rule in named if "record" in rule}
    wanted, found = {alert}, set()
    while wanted - found:
        found |= wanted
        exprs = " ".join(rule["expr"] for name, rule in named if name in wanted)
        wanted |= recorded & set(re.findall(r"[\w:]+", exprs))
    return {"groups": [{"name": "x", "rules": [rule for name, rule in named if name in wanted]}]}


def only_read(test, document):
    """A test without the series that no rule names: promtool stores each sample that it is given."""
    exprs = " ".join(rule["expr"] for group in document["groups"] for rule in group["rules"])
    if "__name__" in exprs or re.search(r"(?<!\w)\{", exprs):
        return test
    read = [item for item in test["input_series"] if item["series"].partition("{")[0] in exprs]
    return {**test, "input_series": read}


def run(tools, *suites):
    """Runs pairs of tests and their rule file in one promtool, which takes longer to start than to test."""
    files = {}
    for number, (tests, document) in enumerate(suites):
        files[f"rules-{number}.yaml"] = document
        files[f"tests-{number}.yaml"] = {
            "rule_files": [f"rules-{number}.yaml"],
            "evaluation_interval": EVALUATION_INTERVAL,
            "tests": [only_read(test, document) for test in tests],
        }
    with tools.workspace({name: json.dumps(content) for name, content in files.items()}) as space:
        return space.run("promtool test rules tests-*.yaml")


@pytest.mark.parametrize("region", ["east", "west", "lone"])
def test_rule_file_passes_promtool_lint(tools, region):
    with tools.workspace({"rules.yaml": render_rule_file(scope(region))}) as space:
        done = space.run("promtool check rules --lint=all --lint-fatal rules.yaml")
    assert done.code == 0, done.output
    assert "SUCCESS" in done.output


def test_alerts_fire_and_stay_quiet_as_their_cases_expect(tools):
    west = scope("west")
    done = run(tools, *((trials(west, case), rules_of(case.alert)) for case in CASES))
    assert (done.code, done.output.count("SUCCESS")) == (0, len(CASES)), done.output


def nothing_fires(tools, west, given, *times):
    quiet = {name: [] for name in alerts(west) if name != "Watchdog"}
    assert len(quiet) > 25
    test = trial("all is well", given, dict.fromkeys(times, quiet))
    done = run(tools, ([test], yaml.safe_load(render_rule_file(west))))
    assert done.code == 0, done.output


def test_no_alert_fires_on_a_healthy_stack(tools):
    nothing_fires(tools, scope("west"), with_({}), "1m", "90m")


def test_region_in_dr_lost_fires_no_alert(tools):
    known = after_a_loss()
    west = build_region_scope("west", CONTEXT, known, list_watched_links(CONTEXT, known))
    assert {"RegionUnreachable", "LinkSilent", "MarkStale", "LinkVanished", "LinkDown"} <= {
        *alerts(west)
    }
    # The other region's in the place of east's, which has been silent for five minutes.
    east = {key: x for key, x in with_({}).items() if re.search('(from|source|peer)="', key)}
    north = {re.sub(r"\beast\b", "north", key): value for key, value in east.items()}
    late = dict.fromkeys(("copy in", "copy out", "mark"), "300+15x400")
    gone = with_({"heard": 0, "complete": 0, "told": None, **late})
    nothing_fires(tools, west, {**gone, **north}, "20m")


@pytest.mark.soak
@pytest.mark.parametrize(
    ("alert", "right", "wrong"),
    [
        ("BrokerDown", "== 1)", "== 0)"),
        ("QueueDeep", "> 100000", "> 1000000"),
        ("QueueDeep", " unless on (vhost, queue) warren:queue_of_dead_letters", ""),
        ("RegionUnreachable", "== 1", "== 2"),
        ("LinkSilent", ' and deriv(warren:link_lag_seconds{by="heartbeat"}[1m]) > 0.9', ""),
        ("LinkVanished", "(warren:measured == 1)", "(warren:measured == 0)"),
        ("LinkDown", " unless on (peer) warren:peer_unreachable", ""),
        ("EpochsDiffer", "!=", ">"),
        ("ClocksDiffer", "> 1", "> 0"),
        (
            "CopiesShortOfDisk",
            ' - rabbitmq_disk_space_available_limit_bytes{job="warren-broker"}',
            "",
        ),
    ],
)
def test_alert_cases_detect_a_broken_rule(tools, alert, right, wrong):
    west = scope("west")
    document = rules_of(alert)
    for rule in (x for x in document["groups"][0]["rules"] if x.get("alert") == alert):
        assert right in rule["expr"]
        rule["expr"] = rule["expr"].replace(right, wrong)
    tests = [item for case in CASES if case.alert == alert for item in trials(west, case)]
    done = run(tools, (tests, document))
    assert done.code == 1, done.output
    assert alert in done.output


EXPRS = sorted(
    {x.expr for item in list_dashboards() for panel in item.panels() for x in panel.queries}
)


@pytest.mark.parametrize("wrong", [None, 0, len(EXPRS) // 2, len(EXPRS) - 1])
def test_promtool_accepts_dashboard_queries_and_rejects_a_broken_one(tools, wrong):
    """`tests/lab/monitoring` has their answers."""
    exprs = [f"{expr} +" if number == wrong else expr for number, expr in enumerate(EXPRS)]
    recorded = [{"record": f"tried:{number}", "expr": expr} for number, expr in enumerate(exprs)]
    text = yaml.safe_dump({"groups": [{"name": "tried", "rules": recorded}]}, width=1000)
    with tools.workspace({"rules.yaml": text}) as space:
        done = space.run("promtool check rules rules.yaml")
    assert done.code == (wrong is not None), done.output
    assert (f"SUCCESS: {len(EXPRS)} rules" if wrong is None else f"tried:{wrong}") in done.output
