"""The panels that the dashboards of a stack with standby copies have besides."""

from __future__ import annotations

from warren.components.prometheus.dashboards.model import (
    GOOD_IF_ONE,
    Panel,
    Query,
    Unit,
    stat_panel,
)

LINK_KIND = "copy"

NO_COPY = "no copies"


def copies_panel(width: int) -> Panel:
    return stat_panel(
        "Copies",
        Query("warren:copy_complete", "{{exchange}} of {{source}}, {{vhost}}"),
        "Whether the standby copy in this region has all messages that a failover needs.",
        width=width,
        value_texts={0: "incomplete", 1: "complete"},
        levels=GOOD_IF_ONE,
        no_data_text=NO_COPY,
    )


def watermark_age_panel(width: int) -> Panel:
    return Panel(
        "Age of watermarks",
        [Query("warren:mark_age_seconds", "{{queue}} of {{source}}, {{vhost}}")],
        "Time since this region received another region's acknowledgement watermark: a failover "
        "delivers messages again that were acknowledged since.",
        unit=Unit.SECONDS,
        width=width,
        no_data_text=NO_COPY,
    )


PANELS = {
    "warren-estate": [copies_panel(24)],
    "warren-recovery": [
        stat_panel(
            "Would deliver again the last",
            Query("max(warren:mark_age_seconds)", "twice"),
            "Messages acknowledged since then would be delivered again.",
            unit=Unit.SECONDS,
            no_data_text=NO_COPY,
        ),
        copies_panel(16),
        watermark_age_panel(24),
    ],
}
"""By the name of the dashboard."""
