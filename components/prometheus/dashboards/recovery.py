"""Dashboard of failover readiness."""

from __future__ import annotations

from warren.components.prometheus.dashboards import panels
from warren.components.prometheus.dashboards.model import (
    GOOD_IF_ZERO,
    Dashboard,
    Panel,
    Query,
    Row,
    Unit,
    stat_panel,
)
from warren.components.prometheus.dashboards.panels import broker_metric
from warren.components.shared.names.prometheus import AGENT_JOB, LINK_QUEUE_PATTERN

RECOVERY = Dashboard(
    "warren-recovery",
    "RabbitMQ: readiness for a failover",
    "Messages that a failover to this region would lose. `warren status` shows the reasons.",
    [
        Row(
            "Failover to this region",
            [
                stat_panel(
                    "Would lose the last",
                    Query(
                        'max(warren:link_lag_seconds{kind="replication",by="heartbeat"})',
                        "lost",
                    ),
                    "Messages published since then have not arrived here.",
                    unit=Unit.SECONDS,
                    no_data_text="no standby",
                ),
            ],
        ),
        Row(
            "Roles",
            [
                panels.role_panel(),
                panels.region_open_panel(),
                panels.epoch_panel(),
                stat_panel(
                    "Published while closed",
                    Query(
                        "sum(increase(warren_region_published_while_closed_total"
                        f'{{job="{AGENT_JOB}"}}[1h]))',
                        "messages",
                    ),
                    "Messages published to applications' exchanges in the last hour while the "
                    "region was closed. No region delivers them.",
                    levels=GOOD_IF_ZERO,
                    no_data_text=panels.NO_FENCE,
                ),
                panels.peers_panel(8),
            ],
        ),
        Row(
            "Over time",
            [
                Panel(
                    "Lag of standbys",
                    [
                        Query(
                            'warren:link_lag_seconds{kind="replication"}',
                            "{{link}} by {{by}}",
                        )
                    ],
                    "By heartbeat: the lag of this region. By backlog: that of its standbys.",
                    unit=Unit.SECONDS,
                    no_data_text="no standby",
                ),
                Panel(
                    "Wait of synchronous confirms",
                    [
                        Query(
                            f'max(warren_synchronous_wait_seconds{{job="{AGENT_JOB}"}})', "longest"
                        )
                    ],
                    "In the primary: the longest that a confirm of the last 30 s has waited for a standby.",
                    unit=Unit.SECONDS,
                    no_data_text="no synchronous queues",
                ),
                Panel(
                    "Age of the oldest message",
                    [
                        Query(
                            "topk(20, "
                            f'warren:queue_oldest_message_age_seconds{{queue!~"{LINK_QUEUE_PATTERN}"}})',
                            "{{queue}} of {{vhost}}",
                        )
                    ],
                    "In the primary's queues.",
                    unit=Unit.SECONDS,
                ),
                Panel(
                    "Free disk space",
                    [Query(broker_metric("rabbitmq_disk_space_available_bytes"), "{{pod}}")],
                    "Other regions' messages are on the brokers' volumes.",
                    unit=Unit.BYTES,
                ),
            ],
        ),
    ],
)
