"""The rules as data: what they read is exposed, and each alert has a test case and a section."""

import re
from dataclasses import replace

import yaml

from tests.monitoring.cases import CASES
from tests.support.monitored_estate import scope
from tests.support.paths import ROOT
from tests.support.prometheus_rules import REGIONS, every, list_scraped_metrics, read
from tests.support.registries import register_link_kind_temporarily
from tests.unit.components.link_definitions.made_up_kind import KIND
from warren.components.prometheus.dashboards import list_dashboards
from warren.components.prometheus.model import Alert, RecordingRule, Severity
from warren.components.prometheus.rules import build_rules, render_rule_file, render_rule_groups
from warren.components.prometheus.scope import RegionScope
from warren.components.prometheus.scraping import list_scrape_jobs
from warren.components.settings.models.links.transports import SHOVEL
from warren.components.settings.models.monitoring import (
    AlertChange,
    Thresholds,
    validate_alert_names,
)
from warren.components.shared.alert_files import list_alerts, list_entries
from warren.components.shared.link_monitoring import LinkMonitoring, LinkStateProbe, WatchedLink

AGENT_METRICS = ROOT / "components/erlang/apps/warren_agent/src/warren_agent_metrics.erl"


def alerts() -> dict[str, Alert]:
    return {rule.name: rule for rule in every(Alert) if isinstance(rule, Alert)}


def exprs() -> list[str]:
    return [rule.expr for kind in (Alert, RecordingRule) for rule in every(kind)]


def test_series_are_found_in_an_expression() -> None:
    found = read('max by (vhost) (rabbitmq_a{job="warren_b"}) - up{x="1"} > warren:c')
    assert found == {"rabbitmq_a", "up", "warren:c"}


def test_every_series_of_a_recording_rule_is_both_recorded_and_read() -> None:
    recorded = {rule.name for rule in every(RecordingRule)}
    used = set().union(*(read(expr) for expr in exprs()))
    assert [name for name in list_scraped_metrics() if ":" in name] == []
    # A constant that some regions have none of is left out with the rule that reads it.
    assert recorded <= used


def test_a_series_is_recorded_before_it_is_read() -> None:
    for name in REGIONS:
        known: set[str] = set()
        for group in build_rules(scope(name)):
            for rule in group.rules:
                ours = {series for series in read(rule.expr) if ":" in series}
                assert ours - known <= LATER, f"{name}: {rule.name}"
                if isinstance(rule, RecordingRule):
                    known.add(rule.name)


LATER = {"warren:queue_of_dead_letters", "warren:queue_members_wanted"}
"""Of queues that a region may have none of: nothing is taken away then."""


def test_scrapes_drop_no_series_that_is_queried() -> None:
    for page in list_scrape_jobs(scope("west")):
        dropped = [name for name in list_scraped_metrics() if re.fullmatch(page.drop, name)]
        assert dropped == []
    assert re.fullmatch(list_scrape_jobs(scope("west"))[0].drop, "erlang_vm_allocators")


def test_agent_exposes_every_metric_that_is_queried() -> None:
    page = AGENT_METRICS.read_text("utf-8")
    ours = [name for name in list_scraped_metrics() if name.startswith("warren_")]
    assert len(ours) > 7
    # The brokers expose this one, as `tests/brokers/oracle/test_retained_histories.py` shows.
    of_brokers = ["warren_mqtt_retained_refused_total"]
    assert [name for name in ours if f'<<"{name}">>' not in page] == of_brokers


def test_every_alert_has_a_test_case() -> None:
    assert {case.alert for case in CASES} == set(alerts()) == set(list_alerts())


def test_no_entry_has_a_misspelt_key() -> None:
    known = {"section", "introduction", "insert", "record", "alert", "if", "for_each", "expr"}
    known |= {"for", "severity", "labels", "summary", "description", "remedy", "runbook"}
    assert {key for entry in list_entries() for key in entry} == known


def test_every_selector_has_a_job_label() -> None:
    """Another RabbitMQ of the same Prometheus has series of the same names."""
    shown = [query.expr for item in list_dashboards() for x in item.panels() for query in x.queries]
    for expr in exprs() + shown:
        for name, labels in re.findall(r"\b(up|rabbitmq_\w+|warren_\w+)(\{[^}]*\})?", expr):
            assert "job=" in labels, f"{name} in {expr}"


def test_every_alert_links_to_one_section_of_the_page() -> None:
    titles = re.findall(r"^### (.+)$", (ROOT / "docs/alerts.md").read_text("utf-8"), re.M)
    rules = [alert.to_data({}, "docs/alerts.md") for alert in alerts().values()]
    links = [rule["annotations"]["runbook_url"] for rule in rules]
    assert sorted(links) == sorted(f"docs/alerts.md#{title.lower()}" for title in titles)


def test_rule_file_round_trips_and_alerts_have_stack_labels() -> None:
    groups = render_rule_groups(scope("west"))
    assert yaml.safe_load(render_rule_file(scope("west"))) == {"groups": groups}
    own = {"stack": "test", "region": "west", "namespace": "rabbitmq", "service": "rabbitmq"}
    for rule in (rule for group in groups for rule in group["rules"] if "alert" in rule):
        assert own.items() <= rule["labels"].items()
        assert rule["labels"]["severity"] in set(Severity)


def names(scope_: RegionScope) -> set[str]:
    return {rule.name for group in build_rules(scope_) for rule in group.rules}


def test_region_has_rules_only_for_its_features() -> None:
    lone, one = names(scope("lone")), names(RegionScope("test", "west", "rabbitmq", ["rabbitmq-0"]))
    # A removed link leaves its backlog, and shovels within a cluster have one too.
    of_backlogs = {f"LinkBacklog{end}" for end in ("Abandoned", "Filling", "Full", "Unlimited")}
    assert {name for name in lone if name.startswith("Link")} == of_backlogs
    assert "WardenDown" in lone
    assert not {"RegionUnreachable", "ReplicaFailing"} & lone
    assert "ReplicaFailing" in names(scope("east"))
    # One broker has no quorum to watch.
    assert not {"QueueMemberMissing", "QueueWithoutMajority"} & one
    assert {"BrokerDown", "BrokersWithoutMajority"} <= one


def test_link_down_rule_is_omitted_without_link_metrics() -> None:
    assert "LinkDown" in names(scope("west"))
    assert "LinkDown" not in names(replace(scope("west"), counts_links=False))  # before 4.1


def test_link_down_rule_uses_the_metric_of_a_new_link_kind() -> None:
    pigeons = replace(
        SHOVEL,
        component="pigeon",
        plugin="pigeons",
        status_path="/api/pigeons",
        metric="rabbitmq_pigeons",
    )
    state = LinkStateProbe("west", pigeons.status_path, {}, "state", "flying", "the pigeon")
    link = WatchedLink("a", "pigeon", "east", "west", LinkMonitoring("pigeons", states=(state,)))
    with register_link_kind_temporarily(replace(KIND, transports=(pigeons,))):
        groups = build_rules(RegionScope("test", "west", "rabbitmq", ["rabbitmq-0"], links=[link]))
    (down,) = [rule for group in groups for rule in group.rules if rule.name == "LinkDown"]
    assert "sum(rabbitmq_pigeons{" in down.expr


def test_thresholds_reach_the_rules() -> None:
    lasting = {"link_lag": "7s", "queue_age": "8s", "clock_difference": "12s"}
    asked = replace(scope("west"), thresholds=Thresholds(queue_ready=9, **lasting))
    found = {rule.name: rule.expr for group in build_rules(asked) for rule in group.rules}
    figures = {"LinkLagging": 7, "QueueOld": 8, "QueueDeep": 9, "ClocksDiffer": 12}
    for name, figure in figures.items():
        assert re.search(rf"> {figure}\b", found[name]), name


def test_alert_overrides_change_duration_and_severity() -> None:
    change = AlertChange.model_validate({"for": "7s", "severity": "critical"})
    changed = replace(
        scope("west"),
        alert_overrides={"QueueDeep": change, "QueueOld": AlertChange(severity="critical")},
    )
    found = {rule.name: rule for group in build_rules(changed) for rule in group.rules}
    before = alerts()
    assert found["QueueDeep"] == replace(
        before["QueueDeep"], duration="7s", severity=Severity.CRITICAL
    )
    assert found["QueueOld"] == replace(before["QueueOld"], severity=Severity.CRITICAL)
    assert found["BrokerDown"] == before["BrokerDown"]


def test_each_alert_but_the_watchdog_may_be_changed() -> None:
    assert [key for key, _ in validate_alert_names(alerts())] == [("alerts", "Watchdog")]


def test_command_in_an_alert_names_the_stack() -> None:
    texts = " ".join(f"{alert.meaning} {alert.remedy}" for alert in alerts().values())
    commands = re.findall(r"`(warren [^`]+)`", texts)
    assert len(commands) > 20
    assert [command for command in commands if not command.endswith(" --stack test")] == []
