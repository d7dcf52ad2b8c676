"""What a region's own Prometheus knows, and who is told of alerts: a webhook's receiver on the lab's WAN."""

from __future__ import annotations

import contextlib
import http.client
import http.server
import json
import ssl
import threading
import time
from typing import Any
from urllib.parse import quote

from tests.lab.kube import region_cluster
from tests.lab.messaging import Estate
from warren.clients.streams import forward_port
from warren.components.prometheus import configuration as prometheus
from warren.lab.api import Lab
from warren.lab.monitoring import MONITORING

IMAGE = f"lab.local/{MONITORING}:1"


class Hook:
    """A webhook's receiver on the lab's WAN, outside all regions.

    Attributes:
        heard: alerts that it was told of, each with its moment.
    """

    def __init__(self, lab: Lab) -> None:
        self.heard: list[tuple[float, dict[str, Any]]] = []
        heard = self.heard

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                heard.extend((time.monotonic(), item) for item in body["alerts"])
                self.send_response(200)
                self.end_headers()

            def log_message(self, format: str, *args: object) -> None:
                """Nothing on the terminal."""

        host = lab.state().place("east").gateway
        self.server = http.server.ThreadingHTTPServer((host, 0), Handler)
        self.url = f"http://{host}:{self.server.server_address[1]}/"
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def about(
        self, alert: str, status: str, region: str, since: float = 0.0
    ) -> list[tuple[float, dict[str, Any]]]:
        """What it was told of an alert of a region, in its order."""
        return [
            (moment, item)
            for moment, item in self.heard
            if moment >= since
            and (item["labels"]["alertname"], item["labels"]["region"], item["status"])
            == (alert, region, status)
        ]

    def find_first_notice(
        self, alert: str, status: str, region: str, since: float = 0.0
    ) -> float | None:
        """When it was told first of an alert of a region."""
        found = self.about(alert, status, region, since)
        return found[0][0] if found else None


def monitoring_settings(hook: Hook, **more: Any) -> dict[str, Any]:
    """`warren:monitoring` of a stack on the lab, whose `warren:lab` has `monitoring: true`. What fires and
    what is over is told soon, and not once in five minutes."""
    small = {"cpu_request": "20m", "memory": "256Mi"}
    return {
        "kind": "own",
        "prometheus": {"image": IMAGE, "storage": "1Gi", "resources": small},
        "alertmanager": {"image": IMAGE, "resources": small},
        "image_pull_policy": "Never",
        "receivers": [
            {
                "name": "hook",
                "kind": "webhook",
                "url": hook.url,
                "group_wait": "1s",
                "group_interval": "5s",
            }
        ],
        **more,
    }


def query_prometheus(estate: Estate, region: str, path: str) -> Any:
    """What the region's Prometheus answers."""
    namespace = estate.outputs.namespace
    name = prometheus.service_host(prometheus.PROMETHEUS, namespace)
    context = ssl.create_default_context(cadata=estate.outputs.ca)
    pod = f"{prometheus.PROMETHEUS}-0"
    with forward_port(region_cluster(estate, region), namespace, pod, prometheus.PORT) as raw:
        connection = http.client.HTTPConnection(name, prometheus.PORT, timeout=10)
        connection.sock = context.wrap_socket(raw, server_hostname=name)
        with contextlib.closing(connection):
            connection.request("GET", path)
            return json.loads(connection.getresponse().read())["data"]


def query_series(estate: Estate, region: str, expr: str) -> list[dict[str, Any]]:
    """What an expression gives now."""
    return query_prometheus(estate, region, f"/api/v1/query?query={quote(expr)}")["result"]


def has_recent_series(estate: Estate, region: str, expr: str, minutes: int = 30) -> bool:
    """Whether an expression gave a series at any time of the last minutes."""
    now = time.time()
    span = f"start={now - minutes * 60:.0f}&end={now:.0f}&step=15"
    found = query_prometheus(estate, region, f"/api/v1/query_range?query={quote(expr)}&{span}")
    return bool(found["result"])
