"""Confines rules to one region's series, in a Prometheus that other stacks use too."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import replace

from warren.components.prometheus.model import RecordingRule, Rule

_STRING = r'"(?:\\.|[^"\\])*"'
_STRING_OR_METRIC = re.compile(
    rf"{_STRING}|\b(?P<metric>up\b|(?:rabbitmq|erlang|warren)[_:][\w:]+)(?P<brace>\{{?)"
)
"""Strings are matched so that a queue's name in one is not taken for a metric."""


def confine_rule(rule: Rule, labels: Mapping[str, str]) -> Rule:
    """Returns a rule that reads only series with these labels, and gives them to what it records."""
    matchers = ",".join(f'{key}="{value}"' for key, value in labels.items())

    def add_matchers(match: re.Match[str]) -> str:
        if match["metric"] is None:
            return match[0]
        return f"{match['metric']}{{{matchers}{',' if match['brace'] else '}'}"

    confined = replace(rule, expr=_STRING_OR_METRIC.sub(add_matchers, rule.expr))
    if isinstance(rule, RecordingRule):
        return replace(confined, labels={**rule.labels, **labels})
    return confined
