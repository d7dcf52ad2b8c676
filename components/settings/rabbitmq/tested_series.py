"""The release series of RabbitMQ with which the plugin that replicates queues is tested."""

from __future__ import annotations

TESTED_SERIES = ("4.3", "4.4")
"""components/erlang/apps/warren_replication/README.md says how to add one."""


def name_acceptance(series: str) -> str:
    """Returns the entry of `accept_loss` that lets the plugin run in an untested series."""
    return f"untested/{series}"


def describe_untested(series: str) -> str:
    """Returns what an untested series risks, without a full stop."""
    return (
        f"warren's plugin was tested with RabbitMQ {' and '.join(TESTED_SERIES)}, and never with {series}. "
        "The plugin depends on RabbitMQ's internals, so the replication, converted queues "
        "and synchronous confirms may fail. Use a release of warren that supports this series"
    )
