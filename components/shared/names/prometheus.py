"""Names of Prometheus' scrape jobs in a region, for rules and dashboards."""

from __future__ import annotations

BROKER_JOB = "warren-broker"
"""Metrics of each broker and its links."""
QUEUES_JOB = "warren-queues"
"""Metrics of each declared queue, from the broker that has them."""
AGENT_JOB = "warren-warden"
"""Metrics of the agents: lag, acknowledgement watermarks, copies, ages, heartbeats."""

LINK_QUEUE_PATTERN = "warren[.].+|federation: .+"
"""The pattern of links' queues, whose messages the links' lag covers."""

PROMETHEUS, PROMETHEUS_PORT = "warren-prometheus", 9090
"""Name of the Service and other objects of a region's Prometheus; its TLS port."""
