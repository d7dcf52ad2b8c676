"""The rules of a monitored estate, and the series that they read."""

import re

from tests.support.monitored_estate import scope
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
