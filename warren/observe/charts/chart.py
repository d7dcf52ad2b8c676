"""Draws a line chart as SVG with pygal. Colours and fonts come from the page's style sheet.

pygal (LGPL-3.0-or-later, unmodified) makes plain SVG and has 0.3 MB. plotly and bokeh put megabytes of
script into each page, altair and kaleido need a browser or a JavaScript engine, and matplotlib fixes
colours when it draws, which rules out one page for light and dark mode.
"""

from __future__ import annotations

import datetime
import re
from collections.abc import Sequence

from warren.clients.prometheus import Series
from warren.components.prometheus.dashboards.model import Unit
from warren.observe.charts.formatting import format_with_unit

WIDTH, HEIGHT = 480, 190
"""The chart's size in SVG units. Pages show it between 340 and 580 pixels wide."""
FONT_SIZE = 13
_PYGAL_MARKUP = re.compile(
    r"<defs>.*?</defs>|<!--.*?-->|<title>Pygal</title>| id=\"chart-[^\"]*\"", re.S
)
TICKS = 3
"""The number of labels on the time axis: more would overlap on a small screen."""


def render_chart(series: Sequence[Series], unit: Unit, begin: float, end: float, step: int) -> str:
    """Draws each series as a line, with the CSS classes `color-0`, `color-1` and so on.

    Args:
        begin: the start of the time axis, in Unix time.
        step: seconds between two points. The line has a gap where a point is missing.
    """
    import pygal
    from pygal.style import Style

    style = Style(label_font_size=FONT_SIZE, major_label_font_size=FONT_SIZE)
    highest = max((value for item in series for _, value in item.points), default=0.0)
    chart = pygal.XY(
        **{"css": (), "js": (), "style": style, "disable_xml_declaration": True},
        **{"width": WIDTH, "height": HEIGHT, "margin": 4, "margin_right": 32},
        **{"show_legend": False, "show_dots": False, "max_scale": 5, "min_scale": 3},
        xrange=(begin, end),
        range=(min(0.0, *_all_values(series)), 1.05 * highest or 1.0),
        x_value_formatter=lambda moment: _format_time(moment, end - begin),
        value_formatter=lambda value: format_with_unit(value, unit),
    )
    chart.x_labels = [begin + (end - begin) * part / (TICKS - 1) for part in range(TICKS)]
    for item in series:
        chart.add("", list(_points_with_gaps(item, step)), allow_interruptions=True)
    return _strip_pygal_markup(chart.render(is_unicode=True))


def _all_values(series: Sequence[Series]) -> list[float]:
    return [value for item in series for _, value in item.points] or [0.0]


def _points_with_gaps(item: Series, step: int) -> list[tuple[float, float] | tuple[float, None]]:
    """Returns the points with None in each gap. An isolated point becomes a short line, to be visible."""
    runs: list[list[tuple[float, float]]] = []
    for moment, value in item.points:
        if not runs or moment - runs[-1][-1][0] > 1.5 * step:
            runs.append([])
        runs[-1].append((moment, value))
    points: list[tuple[float, float] | tuple[float, None]] = []
    for run in runs:
        begin, first = run[0]
        if points:
            points.append((begin - step * 0.75, None))
        points += run if len(run) > 1 else [(begin - step / 2, first), *run]
    return points


def _strip_pygal_markup(markup: str) -> str:
    """Removes pygal's style, script, comments and chart ID, since the page styles all charts."""
    return _PYGAL_MARKUP.sub("", markup)


def _format_time(moment: float, span: float) -> str:
    """Formats a time in UTC, with the date for spans over a day and with seconds for short ones."""
    when = datetime.datetime.fromtimestamp(moment, datetime.UTC)
    if span < 300:
        return when.strftime("%H:%M:%S")
    return when.strftime("%d %b %H:%M" if span > 86400 else "%H:%M")
