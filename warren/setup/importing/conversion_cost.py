"""Tells a team what its classic queues will cost as converted ones, so that it can size the brokers."""

from __future__ import annotations

from warren.components.settings import Settings

COST = """\
What converted queues cost:
  In warren's benchmark, publishing and consuming took 2.2 times the CPU time and 4.9 times the disk
  writes of an unmirrored classic queue, in a region's three brokers together, and reached 0.53 of its
  rate. Creating and deleting a queue reached 0.09 of the rate. Size the brokers for that:
  docs/benchmarks.md#converted-queues
"""
"""The figures are those of that page."""


def describe_conversion_cost(settings: Settings) -> str:
    """Returns a paragraph of the import's report; nothing if no vhost converts queues."""
    is_converting = settings.dr.replicates_queues and any(
        vhost.converts_classic_queues for vhost in settings.topology.vhosts.values()
    )
    return f"{COST}\n" if is_converting else ""
