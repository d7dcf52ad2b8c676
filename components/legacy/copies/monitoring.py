"""The Prometheus rules about standby copies (`CopiesMonitoringHooks`)."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.prometheus.dashboards.panels import agent_metric
from warren.components.prometheus.model import RecordingRule, Rule
from warren.components.prometheus.scope import RegionScope
from warren.components.prometheus.templates import expand_alert

_GROWTH = "warren:copies_may_grow_bytes"


def build_link_alerts(scope: RegionScope) -> Iterator[Rule]:
    """Yields the alerts on the copies that a region keeps."""
    if not any(link.watch.copies for link in scope.incoming_links()):
        return
    yield from expand_alert("CopyIncomplete", scope)
    copy = "by (link, source, vhost, exchange)"
    most, now = agent_metric("warren_copy_max_bytes"), agent_metric("warren_copy_bytes")
    yield RecordingRule(_GROWTH, f"sum(clamp_min(max {copy} ({most}) - max {copy} ({now}), 0))")
    yield from expand_alert("CopiesShortOfDisk", scope)
    yield from expand_alert("MarkStale", scope)


def build_standby_alerts(scope: RegionScope) -> Iterator[Rule]:
    """Yields one alert for everything that keeps a standby from being ready for a failover. Each cause
    also has its own alert, which does not name this consequence.
    """
    primary = scope.primary
    if any(copy.source == primary for link in scope.incoming_links() for copy in link.watch.copies):
        yield from expand_alert("StandbyNotReady", scope)
