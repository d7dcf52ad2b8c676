"""How much of its pod's memory a broker may use."""

from __future__ import annotations

from warren.components.settings.values import parse_quantity


def memory_for_rabbitmq(memory: str) -> int:
    """Returns the bytes that RabbitMQ may use: the pod's memory less a fifth, but less 2 GiB at most.

    The Erlang VM releases memory late, and the page cache counts too, so without this headroom a broker would
    be killed before its memory alarm triggers (the RabbitMQ Cluster Operator keeps the same headroom).
    """
    total = int(parse_quantity(memory))
    return total - min(total // 5, 2 * 2**30)
