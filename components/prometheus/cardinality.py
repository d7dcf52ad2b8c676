"""An upper bound of the series in a region's Prometheus, but for those of active alerts.

Clients can't raise it. A lab test of the alerts compares it with the series of a running region.
"""

from __future__ import annotations

from warren.components.prometheus.rules import build_rules
from warren.components.prometheus.scope import RegionScope
from warren.components.prometheus.scraping import list_scrape_jobs

MAX_SERIES_INPUT = "mostSeries"
"""The input of a monitoring component that shows the bound in a plan."""

MAX_CLIENT_QUEUES = 500
"""The agent measures this many of the queues that are not declared (`warren_agent_client_queues.erl`)."""

_CLIENT_QUEUE = 7
"""Series of one such queue, the recorded ones included."""
_BROKER = 550
"""Series on a broker's /metrics, which has totals only, however many objects there are."""
_QUEUE = 6
"""Series of one queue on one broker's /metrics/detailed."""
_AGENT = 60
"""Series of an agent about itself and its broker's certificates."""
_MEASURED = 5
"""Series that the active agent has for each queue or link: age, members, watermark, lag."""
_UNPROTECTED = 8
"""Series that the active agent has for each standby: messages without a replica, by reason."""
_SCRAPED = 6
"""Series that Prometheus adds for each target."""


def estimate_max_series(scope: RegionScope) -> int:
    """Returns the highest number of series that a region's Prometheus can have at a time."""
    pages = list_scrape_jobs(scope)
    queues = sum(page.queues for page in pages)
    brokers = len(scope.brokers) + len(scope.autoscaled_brokers)
    each = _BROKER + _QUEUE * queues + _AGENT + _SCRAPED * len(pages)
    measured = _MEASURED * (queues + len(scope.links))
    measured += _UNPROTECTED * len({link.target for link in scope.links} - {scope.region})
    recorded = sum(len(group.rules) for group in build_rules(scope)) + 3 * measured
    return brokers * each + measured + recorded + _CLIENT_QUEUE * MAX_CLIENT_QUEUES
