"""Unit tests of rules in the format of promtool."""

import copy
import json
import re

from tests.monitoring.cases import with_
from warren.components.prometheus.model import Alert
from warren.components.prometheus.rules import EVALUATION_INTERVAL, build_rules, common_alert_labels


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


def select_rules(groups, alert):
    """Returns one alert and the recorded series that it is made of: promtool evaluates each rule that it is
    given, all the time."""
    named = [(x.get("record", x.get("alert")), x) for group in groups for x in group["rules"]]
    recorded = {name for name, rule in named if "record" in rule}
    wanted, found = {alert}, set()
    while wanted - found:
        found |= wanted
        exprs = " ".join(rule["expr"] for name, rule in named if name in wanted)
        wanted |= recorded & set(re.findall(r"[\w:]+", exprs))
    return [copy.deepcopy(rule) for name, rule in named if name in wanted]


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
