"""Computes the values of `alerts/brokers.yaml`."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.prometheus.model import RecordingRule, Rule
from warren.components.prometheus.scope import RegionScope
from warren.components.prometheus.templates import Values
from warren.components.shared.names.prometheus import BROKER_JOB

EXPECTED = "warren:broker_expected"
"""A series for each broker that should exist, since a missing broker has none of its own."""

_EXPECTED_FOR = "1d"
"""How long an autoscaled broker is expected after it was last up. Whoever removes one silences its alerts."""


def compute_broker_values(scope: RegionScope) -> Values:
    """Returns what the rules need to know about a region's brokers."""
    return {
        "expected_brokers": list(_record_expected_brokers(scope)),
        "brokers_without_majority": _no_majority_expression(scope),
        "connections_near_limit": f"{scope.thresholds.connections * scope.max_connections:g}",
    }


def _record_expected_brokers(scope: RegionScope) -> Iterator[Rule]:
    for pod in scope.brokers:
        yield RecordingRule(EXPECTED, "vector(1)", {"pod": pod})
    for pod in scope.autoscaled_brokers:
        # A broker that was up is expected from then on, since the autoscaler never removes one.
        seen = f'max_over_time(up{{job="{BROKER_JOB}",pod="{pod}"}}[{_EXPECTED_FOR}])'
        yield RecordingRule(EXPECTED, f"max({seen}) == 1", {"pod": pod})


def _no_majority_expression(scope: RegionScope) -> str:
    """Returns a PromQL expression, in parentheses, for the number of brokers that are up. It has a value
    only while they are no majority.
    """
    answering = f'(count(up{{job="{BROKER_JOB}"}} == 1) or vector(0))'
    if scope.autoscaled_brokers:
        return f"({answering} <= scalar(count({EXPECTED})) / 2)"
    return f"({answering} < {scope.majority})"
