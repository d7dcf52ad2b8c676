"""One panel of lines as SVG, by pygal: its scales and its labels; colours and letters are the page's.

pygal (LGPL-3.0-or-later, used as it is) makes SVG alone, in 0.3 MB: plotly and bokeh put megabytes of
script into each page, altair and kaleido bring a browser or a JavaScript engine, matplotlib's colours are
fixed when it draws, so that a page could not be light and dark.
"""

from __future__ import annotations

import datetime
import re
from collections.abc import Sequence

from components.dashboards.model import Unit
from warren.clients.prometheus import Series
from warren.pictures.figures import figure

WIDTH, HEIGHT = 480, 190
"""Units of the picture: its letters are of 13, and it is shown between 340 and 580 pixels wide."""
LETTERS = 13
_OWN = re.compile(r"<defs>.*?</defs>|<!--.*?-->|<title>Pygal</title>| id=\"chart-[^\"]*\"", re.S)
TICKS = 3
"""Times below it, at most: more would touch on a small screen."""


def svg(series: Sequence[Series], unit: Unit, begin: float, end: float, step: int) -> str:
    """The lines, one colour each, numbered from 0 (`color-0`).

    Args:
        series: what is drawn.
        unit: of all figures.
        begin: left end (seconds since the epoch).
        end: right end.
        step: seconds between two points: where one is missing the line is broken.
    """
    import pygal
    from pygal.style import Style

    style = Style(label_font_size=LETTERS, major_label_font_size=LETTERS)
    highest = max((value for item in series for _, value in item.points), default=0.0)
    chart = pygal.XY(
        **{"css": (), "js": (), "style": style, "disable_xml_declaration": True},
        **{"width": WIDTH, "height": HEIGHT, "margin": 4, "margin_right": 32},
        **{"show_legend": False, "show_dots": False, "max_scale": 5, "min_scale": 3},
        xrange=(begin, end),
        range=(min(0.0, *_lowest(series)), 1.05 * highest or 1.0),
        x_value_formatter=lambda moment: _time(moment, end - begin),
        value_formatter=lambda value: figure(value, unit),
    )
    chart.x_labels = [begin + (end - begin) * part / (TICKS - 1) for part in range(TICKS)]
    for item in series:
        chart.add("", list(_broken(item, step)), allow_interruptions=True)
    return _plain(chart.render(is_unicode=True))


def _lowest(series: Sequence[Series]) -> list[float]:
    return [value for item in series for _, value in item.points] or [0.0]


def _broken(item: Series, step: int) -> list[tuple[float, float] | tuple[float, None]]:
    """Its points, with nothing between two that are too far from one another. One that is alone would be
    no line: it is drawn as long as a step."""
    runs: list[list[tuple[float, float]]] = []
    for moment, value in item.points:
        if not runs or moment - runs[-1][-1][0] > 1.5 * step:
            runs.append([])
        runs[-1].append((moment, value))
    found: list[tuple[float, float] | tuple[float, None]] = []
    for run in runs:
        begin, first = run[0]
        if found:
            found.append((begin - step * 0.75, None))
        found += run if len(run) > 1 else [(begin - step / 2, first), *run]
    return found


def _plain(made: str) -> str:
    """Without pygal's own style, script, remarks and identity: the page has one style for all."""
    return _OWN.sub("", made)


def _time(moment: float, span: float) -> str:
    """Of day, UTC; with the day where there are several, and seconds where there are few minutes."""
    when = datetime.datetime.fromtimestamp(moment, datetime.UTC)
    if span < 300:
        return when.strftime("%H:%M:%S")
    return when.strftime("%d %b %H:%M" if span > 86400 else "%H:%M")
