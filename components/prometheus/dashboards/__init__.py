"""Dashboards of a region's Prometheus as data, for Grafana and for `warren dashboard`."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache
from types import MappingProxyType

from warren.components.prometheus.dashboards.cluster import CLUSTER
from warren.components.prometheus.dashboards.grafana import (
    SIDECAR_LABEL,
    dashboard_file_name,
    render_dashboard,
)
from warren.components.prometheus.dashboards.links import LINKS
from warren.components.prometheus.dashboards.model import Dashboard
from warren.components.prometheus.dashboards.overview import OVERVIEW
from warren.components.prometheus.dashboards.queues import QUEUES_
from warren.components.prometheus.dashboards.recovery import RECOVERY


def list_dashboards() -> list[Dashboard]:
    """Returns the dashboards in order."""
    return [OVERVIEW, CLUSTER, QUEUES_, LINKS, RECOVERY]


@cache
def render_dashboards() -> Mapping[str, str]:
    """Returns the JSON for Grafana of each of `list_dashboards`, by file name."""
    return MappingProxyType(
        {dashboard_file_name(item): render_dashboard(item) for item in list_dashboards()}
    )


__all__ = ["SIDECAR_LABEL", "list_dashboards", "render_dashboards"]
