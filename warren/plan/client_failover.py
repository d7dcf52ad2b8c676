"""What a plan says of the time that clients need to reach a new primary."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.settings.rules.client_failover import ClientFailover, compute_client_failover
from warren.errors import WarrenError
from warren.project.project import Project
from warren.project.settings import parse_settings


def read_client_failover(project: Project) -> ClientFailover | None:
    """Returns the times of a project's clients; None without a standby, or without warren's settings."""
    try:
        settings = parse_settings(project)
    except WarrenError:  # A program of one's own needs no settings of warren's.
        return None
    return None if settings is None else compute_client_failover(settings)


def describe_client_failover(times: ClientFailover) -> Iterator[str]:
    """Yields a line for each way to connect, the fastest first."""
    since = "the old one's loss" if times.since == "loss" else "its promotion"
    yield f"failover: computed time until clients can reach a new primary, from {since}:"
    if times.host_list_seconds is not None:
        time = f"about {times.host_list_seconds} s" if times.host_list_seconds else "at once"
        yield f"  with a list of all regions' hosts (recommended): {time}"
    ttl = f"its TTL of {times.ttl_seconds} s"
    if times.global_name_seconds is not None:
        yield f"  by the global name: up to {times.global_name_seconds} s, including {ttl}"
    elif times.ttl_seconds is not None:
        yield f"  by the global name: reliably only after an `up` with the new dr.primary, and {ttl}"
    elif times.host_list_seconds is None:
        yield "  when you give them its address: the stack has neither fencing nor naming"
    yield (
        "  a connected client first has to notice a silent region: the brokers offer a heartbeat timeout of "
        f"{times.heartbeat_seconds} s"
    )
