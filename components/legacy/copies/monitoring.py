"""The Prometheus rules about standby copies (`DesignRules`)."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.prometheus.alerts import build_alert
from warren.components.prometheus.dashboards.panels import agent_metric
from warren.components.prometheus.model import Alert, RecordingRule, Rule
from warren.components.prometheus.scope import RegionScope
from warren.components.settings.values import duration_seconds

_GROWTH = "warren:copies_may_grow_bytes"


def build_link_alerts(scope: RegionScope) -> Iterator[Rule]:
    """Yields the alerts on the copies that a region keeps."""
    if not any(link.watch.copies for link in scope.incoming_links()):
        return
    yield build_alert("CopyIncomplete")
    copy = "by (link, source, vhost, exchange)"
    most, now = agent_metric("warren_copy_max_bytes"), agent_metric("warren_copy_bytes")
    yield RecordingRule(_GROWTH, f"sum(clamp_min(max {copy} ({most}) - max {copy} ({now}), 0))")
    yield build_alert("CopiesShortOfDisk")
    yield build_alert("MarkStale", MARK_AGE=duration_seconds(scope.thresholds.mark_age))


def build_standby_alerts(scope: RegionScope) -> Iterator[Alert]:
    """Yields one alert for everything that keeps a standby from being ready for a failover. Each cause
    also has its own alert, which does not name this consequence.
    """
    primary, limits = scope.primary, scope.thresholds
    if any(copy.source == primary for link in scope.incoming_links() for copy in link.watch.copies):
        yield build_alert(
            "StandbyNotReady",
            PRIMARY=primary,
            THIS_REGION=scope.region,
            LINK_LAG=duration_seconds(limits.link_lag),
            MARK_AGE=duration_seconds(limits.mark_age),
        )
