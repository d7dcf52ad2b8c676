"""The rules of a monitored estate, and the series that they read."""

import re

from tests.support.monitored_estate import scope
from warren.components.prometheus.dashboards import list_dashboards
from warren.components.prometheus.model import Alert, RecordingRule
from warren.components.prometheus.rules import build_rules

REGIONS = ("east", "west", "lone")


def every(kind: type[Alert] | type[RecordingRule]) -> list[Alert | RecordingRule]:
    """All rules of a kind, of all regions of the test estate."""
    return [
        rule
        for name in REGIONS
        for group in build_rules(scope(name))
        for rule in group.rules
        if isinstance(rule, kind)
    ]


def read(expr: str) -> set[str]:
    """Names of series in an expression."""
    plain = re.sub(r'"(\\.|[^"\\])*"', '""', expr)
    return set(re.findall(r"\b(?:up(?=\{)|(?:rabbitmq|warren)[_:][a-z0-9_:]+)", plain))


def list_scraped_metrics() -> set[str]:
    """Returns the metrics that rules and dashboards read, and that no rule records."""
    panels = [panel for dashboard in list_dashboards() for panel in dashboard.panels()]
    readers = [
        *every(Alert),
        *every(RecordingRule),
        *(x for panel in panels for x in panel.queries),
    ]
    recorded = {rule.name for rule in every(RecordingRule)}
    return {name for reader in readers for name in read(reader.expr)} - recorded
