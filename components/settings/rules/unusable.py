"""Settings that can't work with warren's brokers. `unsafe.py` lists these rules."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.broker.service import OWN_PORTS
from warren.components.settings.models.stack import Settings
from warren.components.settings.rabbitmq.images import BITNAMI_IMAGE_ADVICE, is_bitnami_image
from warren.components.settings.validation.model import Finding, prefix_findings

PLAINTEXT_PORTS = ("5672", "9419", "15672", "15692")
"""The ports of AMQP, Bitnami's metrics, the management API and RabbitMQ's metrics, without TLS."""

POD_ADDRESS = re.compile(r"(?:%%host%%|\$\{data\.host\}|localhost|127\.0\.0\.1|^):(\d{1,5})\b")
"""How the annotations of Datadog, Elastic and others name a port of the pod."""

METRICS_ACCESS = (
    f"Metrics are on port {OWN_PORTS['metrics']}, by TLS with the stack's CA, for namespaces with the "
    'label warren/metrics: "true"'
)

_PROMETHEUS = "prometheus.io/"


def find_unusable_settings(settings: Settings) -> Iterator[Finding]:
    """Reports each setting where it is written: among the common ones, or in a region."""
    common = list(find_unusable_in_broker(settings.broker))
    yield from prefix_findings(("broker",), common)
    for name, region in settings.regions.items():
        own = (one for one in find_unusable_in_broker(region.broker) if one not in common)
        yield from prefix_findings(("regions", name, "broker"), own)


def find_unusable_in_broker(broker: Broker) -> Iterator[Finding]:
    """Reports an image that does not start, and annotations by which no metrics would arrive."""
    if is_bitnami_image(broker.image):
        yield "image", BITNAMI_IMAGE_ADVICE
    for key, given in (
        ("pods", broker.pods.annotations),
        ("service", broker.service.annotations),
    ):
        yield from prefix_findings((key, "annotations"), _find_failing_scrapes(given))


def _find_failing_scrapes(given: Mapping[str, str]) -> Iterator[Finding]:
    for key, value in given.items():
        if not key.startswith(_PROMETHEUS):
            for port in sorted({*POD_ADDRESS.findall(str(value))}.intersection(PLAINTEXT_PORTS)):
                yield key, f"brokers do not serve port {port}. {METRICS_ACCESS}: docs/monitoring.md"
    scrape, port, scheme = (given.get(_PROMETHEUS + key) for key in ("scrape", "port", "scheme"))
    lacks_tls = scheme != "https" and port in (None, *map(str, OWN_PORTS.values()))
    # Any other port may be that of a sidecar.
    if scrape == "true" and (port in PLAINTEXT_PORTS or lacks_tls):
        fault = "without TLS" if lacks_tls else f"on port {port}"
        yield (
            f"{_PROMETHEUS}scrape",
            f"brokers serve nothing {fault}. {METRICS_ACCESS}. Write {_PROMETHEUS}port: "
            f'"{OWN_PORTS["metrics"]}" and {_PROMETHEUS}scheme: https, and give your Prometheus the CA and '
            "its namespace the label: docs/monitoring.md",
        )
