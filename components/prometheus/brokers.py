"""Prometheus rules about brokers.

Metrics: rabbitmq_prometheus of RabbitMQ 4.3, its page /metrics (`tests/unit/components/prometheus/metrics.py`
says where each one comes from).
"""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.prometheus.alerts import build_alert
from warren.components.prometheus.model import RecordingRule, Rule, RuleGroup
from warren.components.prometheus.scope import RegionScope
from warren.components.settings.values import duration_ms
from warren.components.shared.names.prometheus import BROKER_JOB

EXPECTED = "warren:broker_expected"
"""A series for each broker that should exist, since a missing broker has none of its own."""

_EXPECTED_FOR = "1d"
"""How long an autoscaled broker is expected after it was last up. Whoever removes one silences its alerts."""


def build_broker_rules(scope: RegionScope) -> RuleGroup:
    """Returns the rules about brokers that are down, or short of resources."""
    return RuleGroup("warren-brokers", [*_record_expected_brokers(scope), *_build_alerts(scope)])


def _record_expected_brokers(scope: RegionScope) -> Iterator[Rule]:
    for pod in scope.brokers:
        yield RecordingRule(EXPECTED, "vector(1)", {"pod": pod})
    for pod in scope.autoscaled_brokers:
        # A broker that was up is expected from then on, since the autoscaler never removes one.
        seen = f'max_over_time(up{{job="{BROKER_JOB}",pod="{pod}"}}[{_EXPECTED_FOR}])'
        yield RecordingRule(EXPECTED, f"max({seen}) == 1", {"pod": pod})


def no_majority_expression(scope: RegionScope) -> str:
    """Returns a PromQL expression, in parentheses, for the number of brokers that are up. It has a value
    only while they are no majority.
    """
    answering = f'(count(up{{job="{BROKER_JOB}"}} == 1) or vector(0))'
    if scope.autoscaled_brokers:
        return f"({answering} <= scalar(count({EXPECTED})) / 2)"
    return f"({answering} < {scope.majority})"


def _build_alerts(scope: RegionScope) -> Iterator[Rule]:
    limits, max_connections = scope.thresholds, scope.max_connections
    yield build_alert("BrokerDown")
    yield build_alert("BrokersWithoutMajority", WITHOUT_MAJORITY=no_majority_expression(scope))
    for name in (
        *("BrokersApart", "MetricsMissing", "Watchdog"),
        *("MemoryAlarm", "DiskAlarm", "MemoryHigh", "DiskFilling"),
    ):
        yield build_alert(name)
    if max_connections:
        near = f"{limits.connections * max_connections:g}"
        yield build_alert(
            "ConnectionsNearLimit", CONNECTIONS_NEAR_LIMIT=near, MAX_CONNECTIONS=max_connections
        )
    yield build_alert("ConnectionChurn", CONNECTION_CHURN=limits.connection_churn)
    yield build_alert("LoginsRefused")
    if scope.backed_up:
        age = limits.backup_age
        yield build_alert("BackupOld", BACKUP_AGE=age, BACKUP_SECONDS=duration_ms(age) // 1000)
        yield build_alert("BackupGap")
    yield build_alert("FileDescriptorsNearLimit", CONNECTIONS=limits.connections)
    yield build_alert("ErlangProcessesNearLimit", CONNECTIONS=limits.connections)
    # The certificate that expires first counts, since one pod may have an older file than the others.
    yield build_alert("CertificateExpiring", CERTIFICATE=duration_ms(limits.certificate) // 1000)
    critical = duration_ms(limits.certificate_critical) // 1000
    yield build_alert("CertificateExpiringSoon", CERTIFICATE_CRITICAL=critical)
