"""A client in a region's own network, where it reaches its brokers however the region is cut off."""

from __future__ import annotations

from collections.abc import Callable

from warren.lab import network
from warren.lab.api import Lab


def call_in_region[Found](lab: Lab, region: str, work: Callable[[], Found]) -> Found:
    """What `work` gives in the region's network namespace."""
    return network.call_in_namespace(lab.state().place(region).namespace_name, work)
