"""Dashboards of a region's Prometheus as data, for Grafana and for `warren dashboard`."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from functools import cache
from types import MappingProxyType

from warren.components.dashboards.cluster import CLUSTER
from warren.components.dashboards.grafana import (
    SIDECAR_LABEL,
    dashboard_file_name,
    render_dashboard,
)
from warren.components.dashboards.links import LINKS
from warren.components.dashboards.model import Dashboard
from warren.components.dashboards.overview import OVERVIEW
from warren.components.dashboards.queues import QUEUES_
from warren.components.dashboards.recovery import RECOVERY
from warren.components.designs import import_design_modules


def list_dashboards(link_kinds: frozenset[str] | None = None) -> list[Dashboard]:
    """Returns the dashboards in order, for a stack with these kinds of links; by default for any stack.

    A design of `components/designs.py` adds its `ROWS` where there are links of its `LINK_KIND`.
    """
    additions = [
        design.ROWS
        for design in import_design_modules("warren.components.{}.dashboards")
        if link_kinds is None or design.LINK_KIND in link_kinds
    ]
    return [
        replace(
            item, rows=[*item.rows, *(row for rows in additions for row in rows.get(item.name, ()))]
        )
        for item in (OVERVIEW, CLUSTER, QUEUES_, LINKS, RECOVERY)
    ]


@cache
def render_dashboards(link_kinds: frozenset[str] | None = None) -> Mapping[str, str]:
    """Returns the JSON for Grafana of each of `list_dashboards`, by file name."""
    return MappingProxyType(
        {dashboard_file_name(item): render_dashboard(item) for item in list_dashboards(link_kinds)}
    )


__all__ = ["SIDECAR_LABEL", "list_dashboards", "render_dashboards"]
