"""Renders docs/alerts.md from the files that define the alerts."""

from __future__ import annotations

import textwrap
from collections.abc import Iterator

from warren.components.shared.alert_files import Entry, list_entries

_HEAD = """\
# Alerts

<!-- Generated from components/prometheus/alerts/ by `python -m scripts.schema --write`. Do not edit. -->

Each alert has a section with what it means and what to do. Start with `warren status`, and run `kubectl`
against the cluster of the alert's label `region`. The label `peer` names the region at the other end of a
link.

A *critical* alert pages somebody, and a *warning* can wait for the next working day. Thresholds,
severities and receivers are [settings](monitoring.md#configure-alerts). In a program of components, a key
under `dr` is an argument of `Failover`, and one under `tls` is in the argument `tls` of `RabbitMQCluster`."""


def render_alerts_page() -> str:
    """Returns the page. The annotation `runbook_url` of each deployed alert names one of its headings."""
    paragraphs = [text for entry in list_entries() for text in _render_entry(entry) if text]
    return "\n\n".join([_HEAD, *paragraphs]) + "\n"


def _render_entry(entry: Entry) -> Iterator[str]:
    if "section" in entry:
        yield f"## {entry['section']}"
        yield _wrap_paragraph(entry.get("introduction", ""))
    if "alert" in entry:
        after = "at once" if entry["for"] == "0s" else f"after {entry['for']}"
        yield f"### {entry['alert']}"
        yield _wrap_paragraph(f"*{entry['severity']}*, {after}. {entry['description']}")
        yield _wrap_paragraph(f"**What to do:** {entry['remedy']}")
        yield entry.get("runbook", "").rstrip()


def _wrap_paragraph(text: str) -> str:
    return textwrap.fill(text, 120, break_long_words=False, break_on_hyphens=False)
