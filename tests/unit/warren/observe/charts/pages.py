"""Report pages that are made of chosen metrics."""

from __future__ import annotations

from warren.clients.prometheus import Series
from warren.components.prometheus.dashboards import list_dashboards
from warren.components.prometheus.dashboards.model import PanelKind
from warren.observe.charts.page import TimeSpan, render_dashboards_page
from warren.observe.status.metrics import RegionMetrics

END, SINCE = 1795900000.0, 3600
LABELS = {
    "link": "east.west:<shop>",
    "queue": "work",
    "vhost": "shop",
    "peer": "west",
    "by": "heartbeat",
}


def answers(kind: PanelKind, value: float, count: int) -> list[Series]:
    moments = [END] if kind is PanelKind.NUMBERS else [END - SINCE + 15 * n for n in range(241)]
    return [
        Series({**LABELS, "pod": f"rabbitmq-{n}"}, [(moment, value + n) for moment in moments])
        for n in range(count)
    ]


def build_region_metrics(region: str, value: float = 1.0, count: int = 1) -> RegionMetrics:
    return RegionMetrics(
        region,
        {
            (panel.kind, query.expr): answers(panel.kind, value, count)
            for item in list_dashboards()
            for panel in item.panels()
            for query in panel.queries
        },
    )


def render_page(*figures: RegionMetrics) -> str:
    return render_dashboards_page("prod", figures, TimeSpan(END, SINCE))
