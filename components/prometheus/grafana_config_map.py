"""The ConfigMap in which Grafana's sidecar finds a region's dashboards."""

from __future__ import annotations

import pulumi
from pulumi_kubernetes import core, meta

from warren.components.prometheus.contract import MonitoringArgs
from warren.components.prometheus.dashboards import SIDECAR_LABEL, render_dashboards
from warren.components.shared.kubernetes import Workload

DASHBOARDS = Workload("rabbitmq", "dashboards")

NAME = "warren-dashboards"


def create_dashboards_config_map(
    name: str, args: MonitoringArgs, opts: pulumi.ResourceOptions
) -> None:
    """Creates a ConfigMap with a file for each dashboard."""
    core.v1.ConfigMap(
        f"{name}-dashboards",
        metadata=meta.v1.ObjectMetaArgs(
            name=NAME,
            namespace=args.scope.namespace,
            labels={**DASHBOARDS.labels(args.context, args.scope.region), **SIDECAR_LABEL},
        ),
        data=dict(render_dashboards()),
        opts=opts,
    )
