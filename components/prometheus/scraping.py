"""What Prometheus scrapes in a region, as data.

RabbitMQ's /metrics has totals only. Single queues are on /metrics/detailed, by vhost and family
(RabbitMQ, "Monitoring with Prometheus and Grafana"). Only declared queues and those of links are kept, so
that clients can't add series without a limit. The agent measures other queues.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from warren.components.prometheus.scope import RegionScope
from warren.components.rabbitmq.broker.names import AGENT_PORT, METRICS_PORT, BrokerNames
from warren.components.shared.names.prometheus import AGENT_JOB, BROKER_JOB, QUEUES_JOB
from warren.components.shared.utf8 import UTF8_PATTERN

SCRAPE_INTERVAL = "15s"
"""The scrape interval. RabbitMQ updates its metrics every 10 seconds."""
SCRAPE_TIMEOUT = "10s"

FAMILIES = ("queue_coarse_metrics", "queue_consumer_count")
"""The metric families with a queue's length, consumers and members."""


_BY_PROCESSOR = "erlang_vm_(allocators|msacc_.+)"
"""Metrics of Erlang's allocators and threads, which are half of a broker's series, and more with each
core."""


@dataclass(frozen=True)
class ScrapeJob:
    """A metrics endpoint that Prometheus scrapes on each broker's pod.

    Attributes:
        job: the value of the label `job`.
        keep: a pattern of the "vhost;queue" pairs to keep; empty keeps all.
        queues: the number of queues that `keep` matches.
        drop: a pattern of the metric names to drop; empty drops none.
    """

    job: str
    port_name: str
    port: int
    path: str = "/metrics"
    params: Mapping[str, Sequence[str]] = field(default_factory=dict[str, Sequence[str]])
    keep: str = ""
    queues: int = 0
    drop: str = ""


def list_scrape_jobs(scope: RegionScope) -> tuple[ScrapeJob, ...]:
    """Returns all endpoints to scrape on a broker's pod."""
    queues = sorted({*_list_scraped_queues(scope)})
    detailed = ScrapeJob(
        QUEUES_JOB,
        "metrics",
        METRICS_PORT,
        "/metrics/detailed",
        # Prometheus drops a page with one label that is not UTF-8. RabbitMQ before 4.3 ignores `queue`.
        {
            "vhost": sorted({vhost for vhost, _ in queues}),
            "family": FAMILIES,
            "queue": [UTF8_PATTERN],
        },
        "|".join(re.escape(f"{vhost};{queue}") for vhost, queue in queues),
        len(queues),
    )
    return (
        ScrapeJob(BROKER_JOB, "metrics", METRICS_PORT, drop=_BY_PROCESSOR),
        *((detailed,) if queues else ()),
        ScrapeJob(AGENT_JOB, "warden", AGENT_PORT),
    )


def broker_server_name(namespace: str) -> str:
    """Returns the name to verify in a broker's certificate, since pods are scraped by their IP address."""
    return f"{BrokerNames(namespace).client_service}.{namespace}.svc"


def _list_scraped_queues(scope: RegionScope) -> Iterator[tuple[str, str]]:
    """Yields vhost and name of each queue whose metrics are kept."""
    yield from ((queue.vhost, queue.name) for queue in scope.queues)
    for link in scope.links:
        for item in link.watch.backlog:
            if item.region == scope.region:
                yield item.vhost, item.queue
