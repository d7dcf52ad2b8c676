"""Renders the report of a load test as a self-contained HTML page."""

from __future__ import annotations

import datetime
import math
import statistics
from collections.abc import Callable, Mapping, Sequence
from html import escape

from warren.clients.prometheus import Series
from warren.components.prometheus.dashboards.model import Unit
from warren.observe.charts.chart import render_chart
from warren.observe.charts.formatting import format_with_unit
from warren.observe.charts.page import render_page_head
from warren.observe.load.results import LatencySummary, LoadReport

MAX_POINTS = 300
"""In a longer run, each point has the mean rate or the worst latency of several seconds."""

Line = Sequence[tuple[float, float]]


def render_load_page(report: LoadReport) -> str:
    began = datetime.datetime.fromtimestamp(report.began, datetime.UTC)
    seconds = {
        "Confirmed": [(item.second, item.confirmed) for item in report.samples],
        "Delivered": [(item.second, item.delivered) for item in report.samples],
    }
    cards = [_render_card("✖ Problem", escape(text), 24) for text in report.problems]
    cards += [
        _render_totals("Confirmed", report.confirmed),
        _render_totals("Delivered", report.delivered),
    ]
    for name, summaries in seconds.items():
        rates = {"messages": [(second, item.rate) for second, item in summaries]}
        cards.append(
            _render_card(
                f"{name}: rate", _render_plot(report, rates, Unit.PER_SECOND, statistics.mean)
            )
        )
    for name, summaries in seconds.items():
        times = {
            key: [(second, item.percentiles()[key]) for second, item in summaries if item.count]
            for key in ("p50", "p95", "p99", "p99.9")
        }
        cards.append(
            _render_card(f"{name}: latency in ms", _render_plot(report, times, Unit.COUNT, max))
        )
    return (
        f"{render_page_head(report.title)}<p>{began:%d %b %Y %H:%M} UTC. Latency counts from when a "
        "message was due."
        f'</p>\n<h3>{escape(str(report.profile))}</h3>\n<div class="cards">\n{"".join(cards)}</div>\n'
        "</body>\n</html>\n"
    )


def _render_card(title: str, body: str, width: int = 12) -> str:
    return (
        f'<div class="card" style="grid-column: span {width}">\n<h4>{title}</h4>\n{body}\n</div>\n'
    )


def _render_totals(title: str, summary: LatencySummary) -> str:
    values = {"a second": summary.rate}
    if summary.count:
        values |= {f"{name}, ms": value for name, value in summary.percentiles().items()}
    numbers = "".join(
        f"<div><b>{format_with_unit(value, Unit.COUNT)}</b><span>{name}</span></div>"
        for name, value in values.items()
    )
    return _render_card(
        f"{title}: {summary.count:,} messages", f'<div class="numbers">{numbers}</div>'
    )


def _render_plot(
    report: LoadReport, lines: Mapping[str, Line], unit: Unit, merge: Callable[[list[float]], float]
) -> str:
    if not any(lines.values()):
        return '<div class="none">Nothing was measured in a whole second.</div>'
    step = math.ceil(len(report.samples) / MAX_POINTS)
    series: list[Series] = []
    for line in lines.values():
        parts = [line[start : start + step] for start in range(0, len(line), step)]
        points = [
            (report.began + part[-1][0], merge([value for _, value in part])) for part in parts
        ]
        series.append(Series({}, points))
    keys = "".join(
        f'<li><i class="key-{number}"></i>{name}</li>' for number, name in enumerate(lines)
    )
    chart = render_chart(series, unit, report.began, report.began + report.samples[-1].second, step)
    return f'{chart}\n<ul class="keys">{keys}</ul>'
