"""Queries a region's Prometheus by a port-forward through its Kubernetes API.

Form: Prometheus, "HTTP API" (`/api/v1/query`, `/api/v1/query_range`).
"""

from __future__ import annotations

import contextlib
import math
from collections.abc import Generator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

lazy import urllib3

from warren.clients.kubernetes import ApiError, Cluster
from warren.clients.reasons import UnansweredError, explain_error, explain_status
from warren.clients.streams import connect_https
from warren.components.shared.names.prometheus import PROMETHEUS, PROMETHEUS_PORT
from warren.project.suggestions import get_wording

SECONDS = 10.0
"""For each step."""

Point = tuple[float, float]
"""A moment (seconds since the epoch) and a figure."""


class PrometheusError(Exception):
    """A region's Prometheus cannot be queried."""


@dataclass(frozen=True)
class Series:
    """A series of an answer.

    Attributes:
        points: times and values in the order of time, without NaN.
    """

    labels: Mapping[str, str]
    points: Sequence[Point]


class Prometheus:
    """A region's Prometheus, on one connection. Made by `open_prometheus`."""

    def __init__(self, pool: urllib3.HTTPConnectionPool) -> None:
        self._pool = pool

    def query_instant(self, expr: str, moment: float) -> list[Series]:
        """Evaluates an expression at one moment.

        Raises:
            PrometheusError: it can't be asked.
        """
        found = self._request("query", {"query": expr, "time": f"{moment:.3f}"})
        return [_parse_series(item, [item["value"]]) for item in found]

    def query_range(self, expr: str, begin: float, end: float, step: int) -> list[Series]:
        """Evaluates an expression every `step` seconds of a range.

        Raises:
            PrometheusError: it can't be asked.
        """
        span = {"start": f"{begin:.3f}", "end": f"{end:.3f}", "step": str(step)}
        found = self._request("query_range", {"query": expr, **span})
        return [_parse_series(item, item["values"]) for item in found]

    def _request(self, what: str, query: Mapping[str, str]) -> list[dict[str, Any]]:
        try:
            answer = self._pool.request("GET", f"/api/v1/{what}", fields=query)
        except urllib3.exceptions.HTTPError as error:
            raise PrometheusError(
                f"its Prometheus {explain_error(error, SECONDS, SECONDS)}"
            ) from None
        if answer.status != 200:
            raise PrometheusError(f"its Prometheus {explain_status(answer.status)}")
        try:
            return list(answer.json()["data"]["result"])
        except ValueError, KeyError, TypeError:
            raise PrometheusError("its Prometheus sent an invalid answer") from None


def _parse_series(item: Mapping[str, Any], values: Sequence[Sequence[Any]]) -> Series:
    points = [(float(moment), float(value)) for moment, value in values]
    return Series(item["metric"], [point for point in points if math.isfinite(point[1])])


@contextmanager
def open_prometheus(cluster: Cluster, namespace: str, ca: str) -> Generator[Prometheus]:
    """Connects to a region's Prometheus.

    Args:
        ca: the stack's CA (PEM), which signed its certificate.

    Raises:
        PrometheusError: there is none, or it can't be asked.
    """
    pod, name = f"{PROMETHEUS}-0", f"{PROMETHEUS}.{namespace}.svc"
    with contextlib.ExitStack() as held:
        try:
            pool = held.enter_context(
                connect_https(
                    cluster, namespace, pod, PROMETHEUS_PORT, SECONDS, ca=ca, server_name=name
                )
            )
        except ApiError as error:
            if error.status == 404:
                remedy = "monitoring.kind: own" if get_wording().is_stack_shaped else "Monitoring"
                raise PrometheusError(f"it has no Prometheus (`{remedy}` creates one)") from None
            raise PrometheusError(f"{cluster.description} {explain_status(error.status)}") from None
        except UnansweredError as error:
            raise PrometheusError(error.summary) from None
        except OSError as error:
            raise PrometheusError(
                f"its Prometheus {explain_error(error, SECONDS, SECONDS)}"
            ) from None
        yield Prometheus(pool)
