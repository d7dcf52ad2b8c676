"""The number of time series in the regions' Prometheus."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from warren.plan.model import Step

_MONITORING, _SERIES = "warren:monitoring:", "mostSeries"


def describe_series_limits(steps: Iterable[Step]) -> Iterator[str]:
    """Yields one line with the maximum number of time series of each region with monitoring."""
    regions = {
        step.name: count
        for step in steps
        if step.type.startswith(_MONITORING) and step.op != "delete"
        if isinstance(count := step.inputs.get(_SERIES), int | float)
    }
    if regions:
        counts = ", ".join(f"{name} {count:,.0f}" for name, count in sorted(regions.items()))
        yield f"monitoring: maximum time series: {counts}; with clients' queues, without active alerts"
