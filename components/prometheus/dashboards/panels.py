"""Panels that several dashboards share.

Names with a colon come from recording rules (`components/prometheus/`), whichever agent measured them.
"""

from __future__ import annotations

from warren.components.prometheus.dashboards.model import (
    GOOD_IF_ONE,
    GOOD_IF_ZERO,
    Level,
    Panel,
    Query,
    Unit,
    stat_panel,
)
from warren.components.shared.names.prometheus import AGENT_JOB, BROKER_JOB

NO_FENCE = "fencing is off"
"""Shown for roles in a stack without fencing."""


def broker_metric(metric: str) -> str:
    """Returns the selector of a metric of the brokers."""
    return f'{metric}{{job="{BROKER_JOB}"}}'


def agent_metric(metric: str) -> str:
    """Returns the selector of a metric of the agents."""
    return f'{metric}{{job="{AGENT_JOB}"}}'


def brokers_up_panel() -> Panel:
    return stat_panel(
        "Brokers up",
        Query(f"count({broker_metric('up')} == 1) or vector(0)", "brokers"),
        "Brokers whose metrics Prometheus can scrape.",
        levels=((0, Level.BAD), (1, Level.GOOD)),
    )


def alerts_panel() -> Panel:
    firing = 'ALERTS{service="rabbitmq",alertstate="firing",alertname!="Watchdog"}'
    return stat_panel(
        "Firing alerts",
        Query(f"count({firing}) or vector(0)", "alerts"),
        "In this region, without the alert that always fires.",
        levels=GOOD_IF_ZERO,
    )


def role_panel() -> Panel:
    return stat_panel(
        "Role",
        Query("warren:region_primary", "role"),
        "The role that the region itself knows.",
        value_texts={0: "standby", 1: "primary"},
        no_data_text=NO_FENCE,
    )


def region_open_panel() -> Panel:
    return stat_panel(
        "Applications",
        Query("warren:region_open", "applications"),
        "Whether applications can connect to the region. With fencing, standbys are closed.",
        value_texts={0: "closed", 1: "open"},
        no_data_text=NO_FENCE,
    )


def epoch_panel() -> Panel:
    return stat_panel(
        "Epoch",
        Query(f"max({agent_metric('warren_region_epoch')})", "epoch"),
        "Number of the present role assignment. It should be the same in all regions.",
        no_data_text=NO_FENCE,
    )


def active_agent_panel() -> Panel:
    return stat_panel(
        "Warden",
        Query("warren:measured", "warden"),
        "Whether the region has an active agent. Without one, lag and ages are unknown.",
        value_texts={0: "no active agent", 1: "active"},
        levels=GOOD_IF_ONE,
    )


def peers_panel(width: int = 8) -> Panel:
    return stat_panel(
        "Other regions",
        Query("warren:peer_reachable", "{{peer}}"),
        "Whether this region received a heartbeat from the other one within 10 s.",
        width=width,
        value_texts={0: "unreachable", 1: "reachable"},
        levels=GOOD_IF_ONE,
        no_data_text="no heartbeats",
    )


def link_lag_panel(width: int = 12) -> Panel:
    return Panel(
        "Lag of links",
        [Query("warren:link_lag_seconds", "{{link}} by {{by}}")],
        "By heartbeat: end-to-end lag of incoming links. By backlog: age of the oldest message "
        "that waits for an outgoing link.",
        unit=Unit.SECONDS,
        width=width,
        no_data_text="no links",
    )


def message_rate_panel(width: int = 12) -> Panel:
    return Panel(
        "Messages per second",
        [
            Query(
                f"sum(rate({broker_metric('rabbitmq_global_messages_received_total')}[2m]))",
                "published",
            ),
            Query(
                f"sum(rate({broker_metric('rabbitmq_global_messages_delivered_total')}[2m]))",
                "delivered",
            ),
        ],
        "All brokers of the region, including links.",
        unit=Unit.PER_SECOND,
        width=width,
    )


def certificate_expiry_panel(width: int = 12) -> Panel:
    expiry = agent_metric("warren_certificate_expiry_timestamp_seconds")
    return stat_panel(
        "Certificates expire in",
        Query(f"min by (certificate) ({expiry}) - time()", "{{certificate}}"),
        "The earliest of all brokers. `warren renew` renews them from `tls.renew_before` on.",
        unit=Unit.SECONDS,
        width=width,
        levels=((0, Level.BAD), (7 * 86400, Level.WARNING), (30 * 86400, Level.GOOD)),
    )
