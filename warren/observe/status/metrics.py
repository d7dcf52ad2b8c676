"""Runs the dashboards' queries in every region's Prometheus, in parallel."""

from __future__ import annotations

import concurrent.futures
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from warren.clients.prometheus import PrometheusError, Series, open_prometheus
from warren.clients.stack.region import open_cluster
from warren.components.prometheus.dashboards import list_dashboards
from warren.components.prometheus.dashboards.model import PanelKind
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.project.suggestions import name_setting

MIN_STEP_SECONDS = 15
"""Smallest step in seconds: Prometheus' scrape interval."""
MAX_POINTS = 240
"""Most points of a line: more cannot be distinguished on a page."""


@dataclass(frozen=True)
class RegionMetrics:
    """The metrics of one region.

    Attributes:
        answers: series by kind of panel and query.
        silent: why its Prometheus did not answer; "" if it did.
    """

    region: str
    answers: Mapping[tuple[PanelKind, str], Sequence[Series]] = field(
        default_factory=dict[tuple[PanelKind, str], "Sequence[Series]"]
    )
    silent: str = ""


def choose_step_seconds(since: int) -> int:
    """Returns the step in seconds for a time range."""
    return max(MIN_STEP_SECONDS, -(-since // MAX_POINTS))


def fetch_metrics(
    outputs: StackOutputs[str], directory: Path, moment: float, since: int
) -> Sequence[RegionMetrics]:
    """Returns the metrics of all regions, sorted by name.

    Args:
        directory: the project's directory, against which relative kubeconfigs are resolved.
        moment: end of the time range, in seconds since 1970.
        since: its length in seconds.
    """
    names = sorted(outputs.regions)
    with concurrent.futures.ThreadPoolExecutor(len(names)) as pool:
        return list(
            pool.map(
                lambda name: _fetch_region_metrics(name, outputs, directory, moment, since), names
            )
        )


def _fetch_region_metrics(
    name: str, outputs: StackOutputs[str], directory: Path, moment: float, since: int
) -> RegionMetrics:
    if name in outputs.lost:
        return RegionMetrics(name, silent=f"skipped, since it is in {name_setting('dr.lost')}")
    answers: dict[tuple[PanelKind, str], Sequence[Series]] = {}
    try:
        with open_prometheus(
            open_cluster(outputs, name, directory), outputs.namespace, outputs.ca
        ) as prometheus:
            for panel in (panel for item in list_dashboards() for panel in item.panels()):
                for query in panel.queries:
                    answers[panel.kind, query.expr] = (
                        prometheus.query_instant(query.expr, moment)
                        if panel.kind is PanelKind.NUMBERS
                        else prometheus.query_range(
                            query.expr, moment - since, moment, choose_step_seconds(since)
                        )
                    )
    except (PrometheusError, WarrenError) as error:
        return RegionMetrics(name, silent=str(error))
    return RegionMetrics(name, answers)
