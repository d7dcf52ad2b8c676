"""Monitoring of a region: metrics, alert rules and receivers."""

from warren.components.monitoring.build import build_monitoring
from warren.components.monitoring.contract import MonitoringArgs, build_monitoring_args
from warren.components.monitoring.rules import build_rules, render_rule_file, render_rule_groups
from warren.components.monitoring.scope import RegionScope, WatchedQueue, build_region_scope

__all__ = [
    "MonitoringArgs",
    "RegionScope",
    "WatchedQueue",
    "build_monitoring",
    "build_monitoring_args",
    "build_region_scope",
    "build_rules",
    "render_rule_file",
    "render_rule_groups",
]
