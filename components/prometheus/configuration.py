"""The configuration of a region's own Prometheus.

The format is that of Prometheus, "Configuration" and "HTTPS and authentication".
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from warren.components.prometheus.remote_write import render_remote_write
from warren.components.prometheus.scope import RegionScope
from warren.components.prometheus.scraping import (
    SCRAPE_INTERVAL,
    SCRAPE_TIMEOUT,
    ScrapeJob,
    broker_server_name,
    list_scrape_jobs,
)
from warren.components.prometheus.yaml_files import render_yaml
from warren.components.rabbitmq.broker.names import BrokerNames
from warren.components.settings.models.remote_write import RemoteWrite
from warren.components.shared.names.prometheus import PROMETHEUS as PROMETHEUS_SERVICE
from warren.components.shared.names.prometheus import PROMETHEUS_PORT

CONFIG_DIRECTORY, RULES_DIRECTORY, TLS_DIRECTORY, DATA_DIRECTORY = (
    "/etc/warren-prometheus",
    "/etc/warren-rules",
    "/etc/warren-tls",
    "/var/lib/warren",
)
"""Directories in Prometheus' container; Alertmanager uses the same for TLS and data."""

PORT, ALERTMANAGER_PORT = PROMETHEUS_PORT, 9093
PROMETHEUS, ALERTMANAGER = PROMETHEUS_SERVICE, "warren-alertmanager"
"""The names of the two Services, and of the servers' other objects."""

WEB_CONFIG = {
    "tls_server_config": {
        "cert_file": f"{TLS_DIRECTORY}/tls.crt",
        "key_file": f"{TLS_DIRECTORY}/tls.key",
    }
}
"""Both servers accept only TLS."""


def service_host(service: str, namespace: str) -> str:
    """Returns a Service's DNS name, as in its certificate."""
    return f"{service}.{namespace}.svc"


def render_prometheus_files(
    scope: RegionScope, servers: Sequence[RemoteWrite] = ()
) -> Mapping[str, str]:
    """Returns the configuration files, by name. `servers` are the region's `remote_write`."""
    return {
        "prometheus.yaml": render_yaml(_build_config(scope, servers)),
        "web.yaml": render_yaml(WEB_CONFIG),
    }


def _build_config(scope: RegionScope, servers: Sequence[RemoteWrite]) -> dict[str, Any]:
    alertmanager = service_host(ALERTMANAGER, scope.namespace)
    return {
        "global": {
            "scrape_interval": SCRAPE_INTERVAL,
            "scrape_timeout": SCRAPE_TIMEOUT,
            "evaluation_interval": SCRAPE_INTERVAL,
            "external_labels": {"stack": scope.stack, "region": scope.region}
            | ({"namespace": scope.namespace} if servers else {}),
        },
        "rule_files": [f"{RULES_DIRECTORY}/*.yaml"],
        "alerting": {
            "alertmanagers": [
                {
                    "scheme": "https",
                    "tls_config": {
                        "ca_file": f"{TLS_DIRECTORY}/ca.crt",
                        "server_name": alertmanager,
                    },
                    "static_configs": [{"targets": [f"{alertmanager}:{ALERTMANAGER_PORT}"]}],
                }
            ]
        },
        "scrape_configs": [_build_scrape_job(page, scope) for page in list_scrape_jobs(scope)],
        **({"remote_write": [render_remote_write(item) for item in servers]} if servers else {}),
    }


def _build_scrape_job(page: ScrapeJob, scope: RegionScope) -> dict[str, Any]:
    """Returns a scrape job with every expected or possible broker as a static target. So a missing broker
    is a failing target, and Prometheus needs no Kubernetes API.
    """
    names = BrokerNames(scope.namespace, scope.cluster_domain)
    targets = [
        f"{pod}.{names.nodes_domain}:{page.port}"
        for pod in (*scope.brokers, *scope.autoscaled_brokers)
    ]
    job: dict[str, Any] = {
        "job_name": page.job,
        "scheme": "https",
        "metrics_path": page.path,
        "tls_config": {
            "ca_file": f"{TLS_DIRECTORY}/ca.crt",
            "server_name": broker_server_name(scope.namespace),
        },
        "static_configs": [{"targets": targets, "labels": {"region": scope.region}}],
        "relabel_configs": [
            {"source_labels": ["__address__"], "regex": "([^.]+)[.].*", "target_label": "pod"}
        ],
    }
    if page.params:
        job["params"] = {key: list(values) for key, values in page.params.items()}
    if page.keep:
        job["metric_relabel_configs"] = [
            {"action": "keep", "source_labels": ["vhost", "queue"], "regex": page.keep}
        ]
    if page.drop:
        job["metric_relabel_configs"] = [
            {"action": "drop", "source_labels": ["__name__"], "regex": page.drop}
        ]
    return job
