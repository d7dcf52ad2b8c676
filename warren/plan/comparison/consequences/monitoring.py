"""Consequences of changes to Prometheus and Alertmanager, which do not affect brokers."""

from __future__ import annotations

from collections.abc import Iterator

from warren.plan.comparison.consequences.model import Consequence, ResourceChange


def is_monitoring_server(change: ResourceChange) -> bool:
    """Returns whether it is an existing Prometheus or Alertmanager."""
    labels = (change.old.get("metadata") or {}).get("labels") or {}
    return labels.get("app.kubernetes.io/component") == "monitoring"


def describe_monitoring_change(change: ResourceChange) -> Iterator[Consequence]:
    """Yields what a change to Prometheus or Alertmanager means for metrics and alerts."""
    if change.kind == "removed":
        yield Consequence(
            "It no longer monitors the region. Its PersistentVolumeClaim, with all metrics, stays "
            "until the namespace is deleted.",
            is_dangerous=not change.is_region_removed,
        )
    elif change.kind == "replaced":
        claim = (
            " Its PersistentVolumeClaim keeps its size and class."
            if change.changes_matching(r"spec\.volumeClaimTemplates")
            else ""
        )
        yield Consequence(
            f"It is deleted and created again, and sends no alerts meanwhile.{claim}",
            is_dangerous=True,
        )
    elif change.changes_matching(r"spec\.template"):
        yield Consequence("It restarts, and sends no alerts meanwhile. Brokers are not affected.")
