"""Dashboard of a region's links: lag, waiting messages, state."""

from __future__ import annotations

from warren.components.prometheus.dashboards import panels
from warren.components.prometheus.dashboards.model import Dashboard, Panel, Query, Row, Unit
from warren.components.prometheus.dashboards.panels import agent_metric, broker_metric
from warren.components.shared.names.prometheus import LINK_QUEUE_PATTERN

_LAG = "warren:link_lag_seconds"


def _heartbeat_rate_query(direction: str) -> Query:
    metric = agent_metric(f"warren_warden_heartbeats_{direction}_total")
    return Query(f"sum(rate({metric}[2m]))", direction)


LINKS = Dashboard(
    "warren-links",
    "RabbitMQ: links",
    "Incoming and outgoing links of a region.",
    [
        Row("Now", [panels.active_agent_panel(), panels.peers_panel(20)]),
        Row(
            "Lag",
            [
                Panel(
                    "Incoming links",
                    [Query(f'{_LAG}{{by="heartbeat"}}', "{{link}}")],
                    "End-to-end lag, measured by heartbeats. It also grows if a link reports "
                    "`running` but carries no messages.",
                    unit=Unit.SECONDS,
                    no_data_text="no incoming links",
                ),
                Panel(
                    "Outgoing links",
                    [Query(f'{_LAG}{{by="backlog"}}', "{{link}}")],
                    "Age of the oldest message that waits for the link.",
                    unit=Unit.SECONDS,
                    no_data_text="no outgoing links",
                ),
            ],
        ),
        Row(
            "Transport",
            [
                Panel(
                    "Messages waiting for links",
                    [
                        Query(
                            f'warren:queue_messages_ready{{queue=~"{LINK_QUEUE_PATTERN}"}}',
                            "{{queue}} of {{vhost}}",
                        )
                    ],
                    "In the links' queues in this region.",
                    no_data_text="no waiting messages",
                ),
                Panel(
                    "Heartbeats per second",
                    [_heartbeat_rate_query("sent"), _heartbeat_rate_query("received")],
                    "One per second for each route of a link.",
                    unit=Unit.PER_SECOND,
                ),
                Panel(
                    "Federation links",
                    [
                        Query(
                            f"sum by (status) ({broker_metric('rabbitmq_federation_links')})",
                            "{{status}}",
                        ),
                        Query('sum(warren:links_wanted{carrier="federation"})', "declared"),
                    ],
                    "By the state in RabbitMQ, and the declared number.",
                    no_data_text="no federation links",
                ),
                Panel(
                    "Shovels",
                    [
                        Query(
                            f"sum by (status) ({broker_metric('rabbitmq_shovel_dynamic')})",
                            "{{status}}",
                        ),
                        Query('sum(warren:links_wanted{carrier="shovel"})', "declared"),
                    ],
                    "By the state in RabbitMQ, and the declared number.",
                    no_data_text="no shovels",
                ),
            ],
        ),
    ],
)
