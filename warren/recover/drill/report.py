"""The report of a drill: a self-contained HTML file, JSON and text."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import asdict
from html import escape
from typing import Any

from warren.project.listing import format_table
from warren.recover.detection.synchronous import describe_synchronous_loss
from warren.recover.drill.drill import DrillOutcome
from warren.recover.drill.measurements import BIN_SECONDS, count_per_bin

WIDTH, HEIGHT = 1000, 60
"""The size of a chart, in SVG units."""
_TICK_INTERVALS = (1, 2, 5, 10, 20, 30, 60, 120, 300, 600)
"""Possible seconds between two ticks of the time axis."""
_STYLE = """
:root { color-scheme: light dark; --ink: #1d2430; --paper: #fff; --soft: #5b6675; --line: #d5dae1;
  --good: #12734a; --bad: #b3261e; --bar: #2f6fb3; --step: #8a5a00; --wash: #8a5a0022; }
@media (prefers-color-scheme: dark) { :root { --ink: #e7ebf0; --paper: #14181e; --soft: #a3adba;
  --line: #39414c; --good: #58c996; --bad: #ff8a80; --bar: #7ab2ee; --step: #e0b054; --wash: #e0b05422; } }
* { box-sizing: border-box; }
body { margin: 0 auto; max-width: 72rem; padding: 1rem; background: var(--paper); color: var(--ink);
  font: 1rem/1.5 system-ui, sans-serif; overflow-wrap: break-word; }
h1 { font-size: 1.4rem; margin: 0 0 .25rem; } h2 { font-size: 1.1rem; margin: 1.75rem 0 .5rem; }
.passed { color: var(--good); } .failed, .stopped { color: var(--bad); }
.note { color: var(--soft); }
dl { display: grid; grid-template-columns: repeat(4, 1fr); gap: .75rem; margin: 1rem 0; }
@media (max-width: 40rem) { dl { grid-template-columns: repeat(2, 1fr); } }
dl div { border: 1px solid var(--line); border-radius: .4rem; padding: .5rem .75rem; }
dt { color: var(--soft); font-size: .85rem; } dd { margin: 0; font-size: 1.25rem; font-weight: 600; }
figure { margin: 0 0 .5rem; } figcaption, .ticks { color: var(--soft); font-size: .85rem; }
svg { display: block; width: 100%; height: 3.75rem; border-bottom: 1px solid var(--line); }
.ticks { position: relative; height: 1.5em; white-space: nowrap; } .ticks span { position: absolute; }
.seconds span + span { transform: translateX(-50%); }
table { border-collapse: collapse; width: 100%; } td, th { text-align: left; vertical-align: top;
  padding: .3rem .75rem .3rem 0; border-bottom: 1px solid var(--line); }
td:first-child { white-space: nowrap; font-variant-numeric: tabular-nums; }
"""


def drill_to_json(outcome: DrillOutcome) -> dict[str, Any]:
    """Returns the document of the schema `warren.drill/1`."""
    measured = outcome.figures
    return {
        "from": outcome.source,
        "to": outcome.options.to,
        "stay": outcome.options.stay,
        "began": outcome.began,
        "seconds": round(outcome.seconds, 2),
        "verdict": outcome.verdict,
        "failures": list(outcome.failures),
        "stopped": outcome.stopped,
        "primary": outcome.primary,
        "epoch": outcome.epoch,
        "limits": {"max_pause": outcome.options.max_pause, "max_lost": outcome.options.max_lost},
        "rto_seconds": round(measured.rto, 3),
        "rpo_messages": measured.lost,
        "synchronous": outcome.synchronous,
        "figures": asdict(measured),
        "steps": [asdict(step) for step in outcome.finished_steps],
        "bin_seconds": BIN_SECONDS,
        "timeline": dict(_count_timeline_rows(outcome)),
        "unwritten": list(outcome.journal_errors),
    }


def render_drill_page(outcome: DrillOutcome) -> str:
    measured, place = outcome.figures, outcome.options.place
    way = f"{outcome.source} to {outcome.options.to}" + (
        "" if outcome.options.stay else " and back"
    )
    cards = [
        ("RTO: longest pause", f"{measured.rto:.2f} s"),
        ("RPO: lost", str(measured.lost)),
        ("duplicates", str(measured.twice)),
        ("published twice by the probe", str(measured.sent_again)),
        ("out of order", str(measured.order)),
        ("confirmed", str(measured.confirmed)),
        ("consumed", str(measured.consumed)),
        ("failed attempts", str(measured.refused)),
    ]
    steps = "".join(
        f"<tr><td>{step.at:.1f} s</td><td>{escape(step.change)}</td><td>{escape(step.said)}</td></tr>"
        for step in outcome.finished_steps
    )
    changes = "".join(
        f"<tr><td>{one.began:.1f} s</td><td>{escape(one.to)}</td><td>{one.ended - one.began:.1f} s</td>"
        f"<td>{one.pause:.2f} s</td></tr>"
        for one in measured.changes
    )
    return f"""<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>Drill: {escape(way)}: {outcome.verdict}</title><style>{_STYLE}</style></head><body>
<h1>Drill: {escape(way)}: <span class="{outcome.verdict}">{outcome.verdict}</span></h1>
<p class="note">{escape(outcome.began)}, {outcome.seconds:.0f} s, {outcome.options.rate:g} messages a \
second through
exchange {escape(place.exchange)} and queue {escape(place.queue)} of vhost {escape(place.vhost)}. Limits: a
pause of {outcome.options.max_pause:g} s, {outcome.options.max_lost} lost. \
{escape(outcome.primary)} is primary.</p>
{"".join(f'<p class="failed">{escape(text)}</p>' for text in outcome.reasons)}
{"".join(f"<p>{text.capitalize()}.</p>" for text in _describe_proof(outcome))}
<dl>{"".join(f"<div><dt>{name}</dt><dd>{value}</dd></div>" for name, value in cards)}</dl>
<h2>Time line</h2>
<p class="note">Messages per {BIN_SECONDS * 1000:.0f} ms. Shaded: a change of primary. Lines: its steps.</p>
{_render_charts(outcome)}
<h2>Changes of primary</h2><table><tr><th>at</th><th>to</th><th>took</th><th>pause</th></tr>{changes}</table>
<h2>Steps</h2><table><tr><th>at</th><th>to</th><th>step</th></tr>{steps}</table>
</body></html>
"""


def format_drill_report(outcome: DrillOutcome) -> str:
    measured = outcome.figures
    rows = [(x.to, f"{x.ended - x.began:.1f} s", f"{x.pause:.2f} s") for x in measured.changes]
    lines = [
        *format_table([("switched to", "took", "pause"), *rows], has_figures=True),
        "",
        f"{measured.confirmed} confirmed, {measured.consumed} consumed, {measured.refused} failed attempts; "
        f"{measured.lost} lost, {measured.twice} duplicates ({measured.sent_again} of them published twice), "
        f"{measured.order} out of order",
        *_describe_proof(outcome),
        *(f"not written: {one}" for one in outcome.journal_errors),
        *(f"!! {one}" for one in outcome.failures),
        f"drill {outcome.verdict}; {outcome.primary} is primary",
        f"rto_s={measured.rto:.2f} rpo_messages={measured.lost} lost={measured.lost} "
        f"duplicates={measured.twice}",
    ]
    return "\n".join(lines)


def _describe_proof(outcome: DrillOutcome) -> list[str]:
    is_proven = outcome.synchronous
    return [] if is_proven is None else [describe_synchronous_loss(is_proven=is_proven)]


def _count_timeline_rows(outcome: DrillOutcome) -> Sequence[tuple[str, list[int]]]:
    ledger = outcome.ledger
    return [
        ("published", count_per_bin(ledger.published, outcome.seconds)),
        ("confirmed", count_per_bin([at for at, _ in ledger.confirmed], outcome.seconds)),
        ("refused", count_per_bin(ledger.refused, outcome.seconds)),
        ("consumed", count_per_bin([at for at, _ in ledger.consumed], outcome.seconds)),
    ]


def _render_charts(outcome: DrillOutcome) -> str:
    """Renders a chart for each row. Labels are outside the SVG, which is stretched to the page."""
    scale = WIDTH / max(outcome.seconds, BIN_SECONDS)
    shading = "".join(
        f'<rect x="{begin * scale:.1f}" y="0" width="{(over - begin) * scale:.1f}" height="{HEIGHT}" '
        'fill="var(--wash)"/>'
        for _, begin, over in outcome.switchovers
    )
    steps = "".join(
        f'<line x1="{step.at * scale:.1f}" x2="{step.at * scale:.1f}" y1="0" y2="{HEIGHT}" '
        f'stroke="var(--step)" vector-effect="non-scaling-stroke"><title>{step.at:.1f} s: '
        f"{escape(step.said)}</title></line>"
        for step in outcome.finished_steps
    )
    parts: list[str] = []
    for name, counts in _count_timeline_rows(outcome):
        most = max(counts, default=0)
        colour = "var(--bad)" if name == "refused" else "var(--bar)"
        bars = "".join(
            f"M{index * BIN_SECONDS * scale:.1f} {HEIGHT}v-{count / most * HEIGHT:.1f}"
            f"h{BIN_SECONDS * scale:.2f}V{HEIGHT}z"
            for index, count in enumerate(counts)
            if count
        )
        parts.append(
            f"<figure><figcaption>{name}, at most {most}</figcaption>"
            f'<svg viewBox="0 0 {WIDTH} {HEIGHT}" preserveAspectRatio="none" role="img" '
            f'aria-label="{name}">{shading}<path d="{bars}" fill="{colour}" shape-rendering="crispEdges"/>'
            f"{steps}</svg></figure>"
        )
    names = [(begin, f"to {to}") for to, begin, _ in outcome.switchovers]
    return (
        _render_labels("changes", names, outcome.seconds)
        + "".join(parts)
        + _render_labels("seconds", _list_ticks(outcome.seconds), outcome.seconds)
    )


def _list_ticks(seconds: float) -> Sequence[tuple[float, str]]:
    """Returns as many ticks of the time axis as fit on a small screen."""
    step = next((size for size in _TICK_INTERVALS if seconds <= 6 * size), _TICK_INTERVALS[-1])
    return [(at, f"{at} s") for at in range(0, int(seconds) + 1, step)]


def _render_labels(name: str, texts: Sequence[tuple[float, str]], seconds: float) -> str:
    """Renders the labels above or below the charts, each at its time."""
    spans = "".join(
        f'<span style="left: {100 * at / max(seconds, BIN_SECONDS):.1f}%">{escape(text)}</span>'
        for at, text in texts
    )
    return f'<div class="ticks {name}">{spans}</div>'
