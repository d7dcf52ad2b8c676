"""Pages as a browser draws them, on a small screen and on a large one: nothing is cut off or written over
something else."""

from __future__ import annotations

import html
import json
import re
import shutil
from collections.abc import Callable
from pathlib import Path

import pytest

from scripts.pictures import BROWSERS, render_terminal, run_browser
from tests.support.drills import build_failed_drill
from tests.unit.warren.observe.charts.pages import build_region_metrics, render_page
from warren.recover.drill.report import render_drill_page as report

needs_browser = pytest.mark.skipif(
    not any(map(shutil.which, BROWSERS)),
    reason=f"skipped: none of {', '.join(BROWSERS)} is on PATH, so that no page was drawn",
)
WIDTHS = (360, 1200)
TEXTS = "svg text, .ticks span, figcaption"
"""What is placed by figures, and not by the browser."""

# A frame's size is a page's window. What touches is no fault, so a pixel is taken off each side.
_FINDS = """
const found = [];
for (const frame of document.querySelectorAll("iframe")) {
  const page = frame.contentDocument, width = frame.width;
  if (page.documentElement.scrollWidth > width)
    found.push(`${width}: it is ${page.documentElement.scrollWidth} wide`);
  const boxes = [...page.querySelectorAll(TEXTS)]
    .map(item => [item.textContent, item.getBoundingClientRect()]).filter(item => item[1].width > 0);
  boxes.sort((a, b) => a[1].top - b[1].top);
  boxes.forEach(([text, a], index) => {
    if (a.left < 0 || a.right > width) found.push(`${width}: "${text}" is cut off`);
    for (const [other, b] of boxes.slice(index + 1)) {
      if (b.top + 1 > a.bottom - 1) break;
      if (a.left + 1 < b.right - 1 && b.left + 1 < a.right - 1)
        found.push(`${width}: "${text}" is on "${other}"`);
    }
  });
}
document.body.textContent = "found" + JSON.stringify(found) + "end";
"""


def faults(page: str, folder: Path) -> list[str]:
    """What a reader would see of a page that should not be."""
    frames = "".join(
        f'<iframe width="{width}" height="800" srcdoc="{html.escape(page)}"></iframe>'
        for width in WIDTHS
    )
    script = _FINDS.replace("TEXTS", json.dumps(TEXTS))
    file = folder / "frames.html"
    file.write_text(
        f'<!doctype html><meta charset="utf-8"><body>{frames}'
        f"<script>onload = () => {{{script}}}</script></body>",
        "utf-8",
    )
    said = run_browser(file, "--dump-dom", "--window-size=1400,900")
    match = re.search(r"found(\[.*\])end", said, re.S)
    assert match, said[-500:]
    return json.loads(html.unescape(match[1]))


@needs_browser
@pytest.mark.parametrize(
    "page",
    [
        lambda: render_page(build_region_metrics("east"), build_region_metrics("west", 12345.6, 3)),
        lambda: report(build_failed_drill()),
    ],
    ids=["dashboards", "drill"],
)
def test_rendered_page_has_no_clipped_or_overlapping_text(
    page: Callable[[], str], tmp_path: Path
) -> None:
    assert faults(page(), tmp_path) == []


@needs_browser
def test_layout_check_detects_overflow_and_overlap(tmp_path: Path) -> None:
    text = '<text y="20">{}</text>'
    wrong = f'<svg width="500">{text.format("one")}{text.format("two")}</svg>'
    assert faults(f"<!doctype html>{wrong}", tmp_path) == [
        "360: it is 508 wide",
        '360: "one" is on "two"',
        '1200: "one" is on "two"',
    ]


def test_a_terminal_is_drawn_without_anybody_elses_server() -> None:
    drawn = render_terminal("dev: HEALTHY   primary east\n\nregion <1>", "warren status")
    assert "HEALTHY" in drawn
    assert "&lt;1&gt;" in drawn
    assert re.findall(r"https?://[^\"]+", drawn) == ["http://www.w3.org/2000/svg"]
