"""Two stacks with `kind: operator` whose rules and series are in one Prometheus."""

from dataclasses import replace

from tests.monitoring.cases import CASES, with_
from tests.monitoring.promtool import run, select_rules, trials
from tests.support.monitored_estate import scope
from warren.components.prometheus.model import RecordingRule
from warren.components.prometheus.operator import PrometheusRuleSpec
from warren.components.prometheus.selectors import confine_rule

OURS = scope("west")
THEIRS = replace(OURS, stack="billing", namespace="billing-mq")
GROUPS = [PrometheusRuleSpec(stack).to_spec()["groups"] for stack in (OURS, THEIRS)]


def label_series(series: str, namespace: str) -> str:
    """Adds the labels that the operator and the PodMonitor give to all series."""
    return series.replace("{", f'{{namespace="{namespace}",region="west",', 1)


def build_suite(case):
    """Returns an alert's tests beside a healthy stack, which records its series and has no alerts."""
    ours, theirs = (select_rules(groups, case.alert) for groups in GROUPS)
    healthy = [
        {"series": label_series(name, THEIRS.namespace), "values": values}
        for name, values in with_({}).items()
    ]
    tests = list(trials(OURS, case))
    for test in tests:
        own = [
            item | {"series": label_series(item["series"], OURS.namespace)}
            for item in test["input_series"]
        ]
        test["input_series"] = own + healthy
    recorded = [rule for rule in theirs if "record" in rule]
    return tests, {
        "groups": [{"name": "theirs", "rules": recorded}] * bool(recorded)
        + [{"name": "ours", "rules": ours}]
    }


def test_broker_down_fires_for_one_stack_while_the_others_brokers_are_up(tools):
    case = next(case for case in CASES if case.alert == "BrokerDown")
    tests, document = build_suite(case)
    document["groups"][0]["rules"] = select_rules(GROUPS[1], "BrokerDown")
    done = run(tools, (tests, document))
    assert done.code == 0, done.output


def test_no_alert_is_hidden_or_raised_by_another_stack(tools):
    done = run(tools, *map(build_suite, CASES))
    assert (done.code, done.output.count("SUCCESS")) == (0, len(CASES)), done.output


def test_a_name_in_quotes_is_not_taken_for_a_metric():
    rule = confine_rule(RecordingRule("x", 'warren:depth{queue="warren_up"} or up'), {"a": "b"})
    assert rule.expr == 'warren:depth{a="b",queue="warren_up"} or up{a="b"}'
