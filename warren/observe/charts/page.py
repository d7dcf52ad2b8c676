"""Renders all dashboards as one HTML page that needs no script, font or other file."""

from __future__ import annotations

import datetime
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from html import escape

from warren.clients.prometheus import Series
from warren.components.prometheus.dashboards import list_dashboards
from warren.components.prometheus.dashboards.model import Dashboard, Level, Panel, PanelKind
from warren.observe.charts.chart import render_chart
from warren.observe.charts.formatting import expand_legend, format_with_unit
from warren.observe.charts.style import MAX_LINES, STYLE
from warren.observe.status.metrics import RegionMetrics, choose_step_seconds

SMALL_PANEL_COLUMNS = 6
"""Two panels of up to this many grid columns fit side by side on a small screen."""
_SYMBOLS = {Level.GOOD: "", Level.WARNING: "▲ ", Level.BAD: "✖ "}
"""Symbols show the level to readers who can't tell the colours apart."""


@dataclass(frozen=True)
class TimeSpan:
    """The time that is shown.

    Attributes:
        moment: its end (seconds since the epoch).
        since: its length in seconds.
    """

    moment: float
    since: int


def render_dashboards_page(
    stack: str,
    figures: Sequence[RegionMetrics],
    span: TimeSpan,
) -> str:
    dashboards = list_dashboards()
    end = datetime.datetime.fromtimestamp(span.moment, datetime.UTC)
    begin = end - datetime.timedelta(seconds=span.since)
    links = "".join(f'<a href="#{item.name}">{escape(_title(item))}</a>\n' for item in dashboards)
    return (
        render_page_head(f"{stack}: RabbitMQ across regions")
        + f"<p>From {begin:%d %b %Y %H:%M} to {end:%d %b %Y %H:%M} UTC, as each region's own Prometheus "
        f"knows it.</p>\n<nav>\n{links}</nav>\n"
        + "".join(part for item in dashboards for part in _render_dashboard(item, figures, span))
        + "</body>\n</html>\n"
    )


def render_page_head(heading: str) -> str:
    """Returns the HTML of a page up to and including its heading."""
    title = escape(heading)
    return (
        f'<!doctype html>\n<html lang="en">\n<head>\n<meta charset="utf-8">\n'
        f'<meta name="viewport" content="width=device-width, initial-scale=1">\n'
        f"<title>{title}</title>\n<style>{STYLE}</style>\n</head>\n<body>\n<h1>{title}</h1>\n"
    )


def _title(item: Dashboard) -> str:
    words = item.title.partition(": ")[2]
    return words[:1].upper() + words[1:]


def _render_dashboard(
    item: Dashboard, figures: Sequence[RegionMetrics], span: TimeSpan
) -> Iterator[str]:
    yield f'<section id="{item.name}">\n<h2>{escape(_title(item))}</h2>\n<p>{escape(item.description)}</p>\n'
    for region_figures in figures:
        for row in item.rows:
            row_title = "" if len(item.rows) == 1 else f": {row.title.lower()}"
            yield f"<h3>{escape(region_figures.region + row_title)}</h3>\n"
            if region_figures.silent:
                yield f'<div class="card none">No figures: {escape(region_figures.silent)}.</div>\n'
                break
            yield '<div class="cards">\n'
            for panel in row.panels:
                yield from _render_panel(panel, region_figures, span)
            yield "</div>\n"
    yield "</section>\n"


def _render_panel(panel: Panel, region_figures: RegionMetrics, span: TimeSpan) -> Iterator[str]:
    small = " small" if panel.width <= SMALL_PANEL_COLUMNS else ""
    yield f'<div class="card{small}" style="grid-column: span {panel.width}">\n'
    yield f"<h4>{escape(panel.title)}</h4>\n"
    series = [
        (expand_legend(query.legend, item.labels), item)
        for query in panel.queries
        for item in region_figures.answers.get((panel.kind, query.expr), ())
        if item.points
    ]
    if not series:
        yield f'<div class="none">{escape(panel.no_data_text)}</div>\n'
    elif panel.kind is PanelKind.NUMBERS:
        yield from _render_numbers(panel, series)
    else:
        yield from _render_lines(panel, series, span)
    yield f"<p>{escape(panel.description)}</p>\n</div>\n"


def _render_numbers(panel: Panel, series: Sequence[tuple[str, Series]]) -> Iterator[str]:
    yield '<div class="numbers">\n'
    for name, item in series:
        value = item.points[-1][1]
        level = panel.level_of(value)
        word = panel.value_texts.get(int(value)) if value == int(value) else None
        text = word or format_with_unit(value, panel.unit)
        shown = f"{_SYMBOLS[level] if level else ''}{text}"
        label = f"<span>{escape(name)}</span>" if len(series) > 1 or "{{" in _legend(panel) else ""
        yield f'<div class="{level or "plain"}"><b>{escape(shown)}</b>{label}</div>\n'
    yield "</div>\n"


def _legend(panel: Panel) -> str:
    return panel.queries[0].legend


def _render_lines(
    panel: Panel, series: Sequence[tuple[str, Series]], span: TimeSpan
) -> Iterator[str]:
    """Draws the `MAX_LINES` series with the highest values, and says how many are left out."""
    largest = sorted(series, key=lambda item: -max(value for _, value in item[1].points))[
        :MAX_LINES
    ]
    shown = sorted(largest, key=lambda item: item[0])
    drawn = [item for _, item in shown]
    yield (
        render_chart(
            drawn,
            panel.unit,
            span.moment - span.since,
            span.moment,
            choose_step_seconds(span.since),
        )
        + "\n"
    )
    yield '<ul class="keys">\n'
    for number, (name, item) in enumerate(shown):
        newest = escape(format_with_unit(item.points[-1][1], panel.unit))
        yield f'<li><i class="key-{number}"></i>{escape(name)}<em>{newest}</em></li>\n'
    if len(series) > len(shown):
        yield f"<li>and {len(series) - len(shown)} smaller ones</li>\n"
    yield "</ul>\n"
