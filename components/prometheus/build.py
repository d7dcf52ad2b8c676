"""Creates a region's monitoring, of the kind that the settings name."""

from __future__ import annotations

from typing import assert_never

import pulumi

from warren.components.prometheus.contract import MonitoringArgs
from warren.components.prometheus.grafana_config_map import create_dashboards_config_map
from warren.components.prometheus.operator import OperatorMonitoring
from warren.components.prometheus.own import OwnMonitoring


def build_monitoring(
    name: str, args: MonitoringArgs, opts: pulumi.ResourceOptions
) -> pulumi.ComponentResource:
    """Creates a region's monitoring and, if the settings ask for them, its dashboards.

    Raises:
        ValueError: `monitoring.kind` is `none`.
    """
    monitoring = _create_by_kind(name, args, opts)
    if args.settings.dashboards:
        create_dashboards_config_map(name, args, pulumi.ResourceOptions(parent=monitoring))
    return monitoring


def _create_by_kind(
    name: str, args: MonitoringArgs, opts: pulumi.ResourceOptions
) -> pulumi.ComponentResource:
    kind = args.settings.kind
    if kind == "operator":
        return OperatorMonitoring(name, args, opts)
    if kind == "own":
        return OwnMonitoring(name, args, opts)
    if kind == "none":
        raise ValueError("nothing is to watch the region")
    assert_never(kind)
