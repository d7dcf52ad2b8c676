"""Each alert fires when it should, with its words, and stays quiet when it should; and every query of a
dashboard is PromQL: by promtool (Prometheus, "Unit testing for rules")."""

import re
from functools import cache

import pytest
import yaml

from tests.monitoring.cases import CASES, Case, with_
from tests.monitoring.promtool import alerts, run, select_rules, trial, trials
from tests.support.monitored_estate import CONTEXT, after_a_loss, scope
from warren.components.link_definitions.stack import list_watched_links
from warren.components.prometheus.dashboards import list_dashboards
from warren.components.prometheus.rules import render_rule_file
from warren.components.prometheus.scope import build_region_scope


@cache
def rules_of_west():
    return yaml.safe_load(render_rule_file(scope("west")))["groups"]


def rules_of(alert):
    return {"groups": [{"name": "x", "rules": select_rules(rules_of_west(), alert)}]}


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
    assert {"RegionUnreachable", "LinkSilent", "LinkVanished", "LinkDown"} <= {*alerts(west)}
    # The other region's in the place of east's, which has been silent for five minutes.
    east = {key: x for key, x in with_({}).items() if re.search('(from|source|peer)="', key)}
    north = {re.sub(r"\beast\b", "north", key): value for key, value in east.items()}
    late = dict.fromkeys(("replica in", "notes out"), "300+15x400")
    gone = with_({"heard": 0, "told": None, **late})
    nothing_fires(tools, west, {**gone, **north}, "20m")


def test_an_idle_link_to_a_lost_region_does_not_hide_its_loss(tools):
    east = scope("east")
    (news,) = (link for link in east.backlog_links() if link.kind == "federation")
    (queue,) = news.watch.backlog
    lag = f"warren_link_lag_seconds link={news.name},kind=federation,from=east,to=west,by=backlog"
    consumers = f"rabbitmq_detailed_queue_consumers vhost=news,queue={queue.queue}"
    idle = {"warren_peer_reachable peer=west": 0, lag: 0}
    says = {"Region west is unreachable from east": {"peer": "west"}}
    case = Case("RegionUnreachable", {**idle, consumers: 0}, {**idle, consumers: 1}, says)
    rules = select_rules(yaml.safe_load(render_rule_file(east))["groups"], case.alert)
    done = run(tools, (trials(east, case), {"groups": [{"name": "x", "rules": rules}]}))
    assert done.code == 0, done.output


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
