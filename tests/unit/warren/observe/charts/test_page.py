"""The page of figures: it has every panel of every region, needs nothing else, and says what is not known."""

from __future__ import annotations

import re
from html.parser import HTMLParser
from xml.etree import ElementTree

import pytest

from tests.unit.warren.observe.charts.pages import build_region_metrics, render_page
from warren.clients.prometheus import Series
from warren.components.prometheus.dashboards import list_dashboards
from warren.components.prometheus.dashboards.model import PanelKind, Unit
from warren.observe.charts.chart import render_chart
from warren.observe.charts.formatting import expand_legend, format_with_unit
from warren.observe.status.metrics import RegionMetrics


class Tags(HTMLParser):
    """Which elements are open, in what order."""

    def __init__(self) -> None:
        super().__init__()
        self.open: list[str] = []
        self.wrong: list[str] = []
        self.links: list[str] = []

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        if tag not in ("meta",):
            self.open.append(tag)
        self.links += [value or "" for key, value in attrs if key in ("href", "src")]

    def handle_endtag(self, tag: str) -> None:
        if not self.open or self.open.pop() != tag:
            self.wrong.append(tag)


def test_every_panel_is_there_for_every_region() -> None:
    text = render_page(build_region_metrics("east"), build_region_metrics("west"))
    panels = [panel for item in list_dashboards() for panel in item.panels()]
    assert text.count("<h4>") == 2 * len(panels)
    assert text.count("<svg") == 2 * sum(panel.kind is PanelKind.LINES for panel in panels)
    assert "no data" not in text


def test_page_is_well_formed_and_self_contained() -> None:
    text = render_page(build_region_metrics("east"), RegionMetrics("west", silent="x"))
    tags = Tags()
    tags.feed(text)
    assert tags.wrong == []
    assert tags.open == []
    assert tags.links
    assert [link for link in tags.links if not link.startswith("#")] == []
    assert "<script" not in text
    assert "url(" not in text
    assert "prefers-color-scheme: dark" in text


def test_silent_region_is_named_once_per_dashboard() -> None:
    text = render_page(
        build_region_metrics("east"), RegionMetrics("west", silent="its API <did> not answer")
    )
    assert text.count("No figures: its API &lt;did&gt; not answer.") == len(list_dashboards())


def test_label_values_are_html_escaped() -> None:
    text = render_page(build_region_metrics("east"))
    assert "<shop>" not in text
    assert "east.west:&lt;shop&gt;" in text


def test_panel_without_series_shows_a_placeholder() -> None:
    text = render_page(RegionMetrics("east"))
    for words in ("no data", "fencing is off", "no shovels"):
        assert f'<div class="none">{words}</div>' in text


def test_bad_value_has_a_symbol_besides_its_colour() -> None:
    good, bad = (
        render_page(build_region_metrics("east", 1.0)),
        render_page(build_region_metrics("east", 0.0)),
    )
    assert '<div class="good"><b>reachable</b><span>west</span></div>' in good
    assert '<div class="bad"><b>✖ unreachable</b><span>west</span></div>' in bad


def test_series_beyond_the_palette_are_counted() -> None:
    text = render_page(build_region_metrics("east", 1.0, 11))
    assert "<li>and 3 smaller ones</li>" in text
    assert "key-8" not in text


@pytest.mark.parametrize(
    ("value", "unit", "text"),
    [
        (0.0, Unit.COUNT, "0"),
        (3.0, Unit.COUNT, "3"),
        (1234, Unit.COUNT, "1234"),
        (123456, Unit.COUNT, "123 k"),
        (0.345, Unit.SECONDS, "0.34 s"),
        (90, Unit.SECONDS, "1.5 min"),
        (3 * 86400, Unit.SECONDS, "3 d"),
        (-7200, Unit.SECONDS, "-2 h"),
        (5 * 2**30, Unit.BYTES, "5 GiB"),
        (0.512, Unit.SHARE, "51.2 %"),
        (12.34, Unit.PER_SECOND, "12.3/s"),
        (100000, Unit.PER_SECOND, "100 k/s"),
    ],
)
def test_values_are_abbreviated_with_their_units(value: float, unit: Unit, text: str) -> None:
    assert format_with_unit(value, unit) == text


def test_missing_label_renders_as_empty() -> None:
    assert expand_legend("{{link}} by {{ by }}{{x}}", {"link": "a", "by": "b"}) == "a by b"


def lines(points: list[tuple[float, float]]) -> ElementTree.Element:
    text = render_chart([Series({}, points)], Unit.SECONDS, 0, 600, 15)
    return ElementTree.fromstring(text)  # noqa: S314 - made here


def test_chart_is_svg_with_time_and_value_axes() -> None:
    root = lines([(15.0 * n, n / 10) for n in range(41)])
    assert root.get("viewBox") == "0 0 480 190"
    texts = {item.text for item in root.iter("{http://www.w3.org/2000/svg}text")}
    assert {"00:00", "00:05", "00:10", "0 s"} <= texts
    assert "pygal" not in ElementTree.tostring(root, "unicode").replace("pygal-chart", "")


def strokes(points: list[tuple[float, float]], what: str = "M") -> int:
    """How often the pen is put down, or with "L" how often it draws; axes are among it."""
    text = ElementTree.tostring(lines(points), "unicode")
    return sum(path.count(what) for path in re.findall(r'd="(M[^"]*)" class="line', text))


def test_single_sample_is_drawn() -> None:
    """As of a Prometheus that has just begun."""
    assert strokes([(600.0, 1.0)], "L") == strokes([(585.0, 1.0), (600.0, 1.0)], "L")
    assert strokes([(0.0, 1.0), (600.0, 1.0)]) == strokes([(600.0, 1.0)]) + 1


def test_line_is_broken_at_missing_samples() -> None:
    whole = [(15.0 * n, 1.0) for n in range(41)]
    assert strokes([*whole[:10], *whole[20:]]) == strokes(whole) + 1


def test_page_is_deterministic() -> None:
    assert render_page(build_region_metrics("east")) == render_page(build_region_metrics("east"))
