"""Dashboard of all regions: state, heartbeats from other regions, lag of links."""

from __future__ import annotations

from warren.components.prometheus.dashboards import panels
from warren.components.prometheus.dashboards.model import Dashboard, Row

OVERVIEW = Dashboard(
    "warren-estate",
    "RabbitMQ: all regions",
    "All regions, each with data from its own Prometheus.",
    [
        Row(
            "Region",
            [
                panels.brokers_up_panel(),
                panels.alerts_panel(),
                panels.role_panel(),
                panels.region_open_panel(),
                panels.epoch_panel(),
                panels.active_agent_panel(),
                panels.peers_panel(24),
                panels.link_lag_panel(),
                panels.message_rate_panel(),
            ],
        )
    ],
    every_region=True,
)
