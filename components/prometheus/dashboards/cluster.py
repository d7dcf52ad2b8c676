"""Dashboard of a region's cluster: brokers and their resources."""

from __future__ import annotations

from warren.components.prometheus.dashboards import panels
from warren.components.prometheus.dashboards.model import (
    GOOD_IF_ZERO,
    Dashboard,
    Level,
    Panel,
    Query,
    Row,
    Unit,
    stat_panel,
)
from warren.components.prometheus.dashboards.panels import broker_metric

_ALARM_DESCRIPTION = "An active alarm blocks all publishers of the region."
_USAGE_LEVELS = ((0, Level.GOOD), (0.8, Level.WARNING), (0.9, Level.BAD))


def _alarm_panel(title: str, metric: str) -> Panel:
    return stat_panel(
        title,
        Query(f"sum({broker_metric(metric)})", "brokers"),
        _ALARM_DESCRIPTION,
        value_texts={0: "off"},
        levels=GOOD_IF_ZERO,
    )


def _usage_panel(title: str, used: str, limit: str, description: str) -> Panel:
    return Panel(
        title,
        [Query(f"{broker_metric(used)} / {broker_metric(limit)}", "{{pod}}")],
        description,
        unit=Unit.SHARE,
        levels=_USAGE_LEVELS,
    )


CLUSTER = Dashboard(
    "warren-cluster",
    "RabbitMQ: cluster",
    "The brokers of a region, and their resources.",
    [
        Row(
            "Now",
            [
                panels.brokers_up_panel(),
                panels.alerts_panel(),
                _alarm_panel("Memory alarm", "rabbitmq_alarms_memory_used_watermark"),
                _alarm_panel("Disk alarm", "rabbitmq_alarms_free_disk_space_watermark"),
                stat_panel(
                    "Unreachable peers",
                    Query(
                        f"max({broker_metric('rabbitmq_unreachable_cluster_peers_count')})", "peers"
                    ),
                    "Highest number of peers that a broker can't reach.",
                    levels=GOOD_IF_ZERO,
                ),
                stat_panel(
                    "Connections",
                    Query(f"sum({broker_metric('rabbitmq_connections')})", "connections"),
                    "Clients and links, all brokers.",
                ),
            ],
        ),
        Row(
            "Messages and connections",
            [
                panels.message_rate_panel(),
                Panel(
                    "Connections",
                    [Query(broker_metric("rabbitmq_connections"), "{{pod}}")],
                    "Clients and links, by broker.",
                ),
                Panel(
                    "Channels",
                    [Query(broker_metric("rabbitmq_channels"), "{{pod}}")],
                    "Clients should not open a channel for each message.",
                ),
                Panel(
                    "Connections opened per second",
                    [
                        Query(
                            f"rate({broker_metric('rabbitmq_connections_opened_total')}[5m])",
                            "{{pod}}",
                        )
                    ],
                    "Clients should keep their connections open.",
                    unit=Unit.PER_SECOND,
                ),
            ],
        ),
        Row(
            "Resources",
            [
                _usage_panel(
                    "Memory, fraction of the limit",
                    "rabbitmq_process_resident_memory_bytes",
                    "rabbitmq_resident_memory_limit_bytes",
                    "At 1 the memory alarm blocks publishers.",
                ),
                Panel(
                    "Free disk space",
                    [Query(broker_metric("rabbitmq_disk_space_available_bytes"), "{{pod}}")],
                    "Below `disk_free_limit` the disk alarm blocks publishers.",
                    unit=Unit.BYTES,
                ),
                _usage_panel(
                    "File descriptors, fraction of the limit",
                    "rabbitmq_process_open_fds",
                    "rabbitmq_process_max_fds",
                    "At 1 a broker refuses connections.",
                ),
                _usage_panel(
                    "Erlang processes, fraction of the limit",
                    "rabbitmq_erlang_processes_used",
                    "rabbitmq_erlang_processes_limit",
                    "At 1 a broker stops.",
                ),
                panels.certificate_expiry_panel(24),
            ],
        ),
    ],
)
