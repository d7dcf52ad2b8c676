"""Dashboards of a region's Prometheus as data, for Grafana and for `warren dashboard`."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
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
from warren.components.shared.standby_copies import COPIES_COMPONENTS, import_copies_hooks


def list_dashboards(link_kinds: frozenset[str] | None = None) -> list[Dashboard]:
    """Returns the dashboards in order, for a stack with these kinds of links; by default for any stack.

    Standby copies add their `PANELS` to the first rows.
    """
    copies = import_copies_hooks(COPIES_COMPONENTS, "dashboards")
    has_copies = link_kinds is None or copies.LINK_KIND in link_kinds
    dashboards: list[Dashboard] = []
    for item in (OVERVIEW, CLUSTER, QUEUES_, LINKS, RECOVERY):
        first, *others = item.rows
        added = copies.PANELS.get(item.name, ()) if has_copies else ()
        dashboards.append(
            replace(item, rows=[replace(first, panels=[*first.panels, *added]), *others])
        )
    return dashboards


@cache
def render_dashboards(link_kinds: frozenset[str] | None = None) -> Mapping[str, str]:
    """Returns the JSON for Grafana of each of `list_dashboards`, by file name."""
    return MappingProxyType(
        {dashboard_file_name(item): render_dashboard(item) for item in list_dashboards(link_kinds)}
    )


__all__ = ["SIDECAR_LABEL", "list_dashboards", "render_dashboards"]
