"""All rules of a region, and the file that Prometheus reads."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from warren.components.prometheus.brokers import compute_broker_values
from warren.components.prometheus.links import compute_link_values
from warren.components.prometheus.model import Alert, Rule, RuleGroup, Severity
from warren.components.prometheus.queues import compute_queue_values
from warren.components.prometheus.scope import RegionScope
from warren.components.prometheus.selectors import confine_rule
from warren.components.prometheus.templates import expand_entries, list_scope_values
from warren.components.prometheus.yaml_files import render_yaml
from warren.components.shared.alert_files import GROUPS, read_group

EVALUATION_INTERVAL = "15s"
"""The evaluation interval, the same as the scrape interval."""


def build_rules(scope: RegionScope) -> Sequence[RuleGroup]:
    """Returns the rules of `alerts/` that a region has."""
    values = {
        **list_scope_values(scope),
        **compute_broker_values(scope),
        **compute_queue_values(scope),
        **compute_link_values(scope),
    }
    return [
        RuleGroup(
            f"warren-{group}",
            [_apply_overrides(rule, scope) for rule in expand_entries(read_group(group), values)],
        )
        for group in GROUPS
        if group != "roles" or scope.fenced
    ]


def _apply_overrides(rule: Rule, scope: RegionScope) -> Rule:
    """Applies the stack's `monitoring.alerts` to a rule."""
    change = scope.alert_overrides.get(rule.name)
    if change is None or not isinstance(rule, Alert):
        return rule
    return replace(
        rule,
        duration=rule.duration if change.for_ is None else change.for_,
        severity=rule.severity if change.severity is None else Severity(change.severity),
    )


def common_alert_labels(scope: RegionScope) -> dict[str, str]:
    """Returns the labels of all alerts of a region. The Prometheus Operator routes alerts by the
    namespace.
    """
    return {
        "service": "rabbitmq",
        "stack": scope.stack,
        "region": scope.region,
        "namespace": scope.namespace,
    }


def render_rule_groups(scope: RegionScope, *, is_shared: bool = False) -> list[dict[str, Any]]:
    """Returns the value of `groups` in a rule file, and of `spec.groups` in a PrometheusRule.

    Args:
        is_shared: whether the Prometheus may have other stacks too. The rules then select by the labels
            that the PodMonitor gives to the region's series.
    """
    common, groups = common_alert_labels(scope), build_rules(scope)
    if is_shared:
        own = {"namespace": scope.namespace, "region": scope.region}
        groups = [
            replace(group, rules=[confine_rule(rule, own) for rule in group.rules])
            for group in groups
        ]
    return [
        {
            "name": group.name,
            "interval": EVALUATION_INTERVAL,
            "rules": [
                rule.to_data(common, scope.runbooks) if isinstance(rule, Alert) else rule.to_data()
                for rule in group.rules
            ],
        }
        for group in groups
    ]


def render_rule_file(scope: RegionScope) -> str:
    return render_yaml({"groups": render_rule_groups(scope)})
