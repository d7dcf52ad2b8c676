"""Whether an update removes brokers, for the guards and for plans."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any


def count_most_brokers(stateful_set: object, autoscaler: object, read: Callable[..., Any]) -> int:
    """Returns how many brokers may be running. An update that lowers this number removes brokers.

    Args:
        autoscaler: that of the StatefulSet, which may have added brokers; None or empty without one.
        read: returns the value at a path of the two resources, or None.
    """
    return int(
        read(autoscaler, "spec", "maxReplicas") or read(stateful_set, "spec", "replicas") or 0
    )
