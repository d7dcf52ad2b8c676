"""Settings of the brokers' CPU and memory."""

from __future__ import annotations

from collections.abc import Iterator

from pydantic import Field

from warren.components.settings.models.broker.pods import Pods
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import Bytes, Cores, parse_quantity

MAX_MEMORY_HEADROOM = 2 * 2**30


class Resources(Model):
    """CPU and memory of one broker pod (Kubernetes quantities).

    RabbitMQ's production checklist asks for at least 4 cores and 4 GiB a node.
    """

    cpu_request: Cores = Field(
        default="2", description="CPU that the scheduler reserves for one broker."
    )
    cpu_limit: Cores | None = Field(
        default=None,
        description="CPU limit; none by default, since a throttled broker misses heartbeats.",
    )
    memory: Bytes = Field(
        default="4Gi",
        description="Memory request and limit. They are equal, so that the broker knows how much it has.",
    )


def memory_for_rabbitmq(memory: str) -> int:
    """Returns the bytes that RabbitMQ may use: the pod's memory less a fifth, but less 2 GiB at most.

    The Erlang VM releases memory late, and the page cache counts too, so without this headroom a broker would
    be killed before its memory alarm triggers (the RabbitMQ Cluster Operator keeps the same headroom).
    """
    total = int(parse_quantity(memory))
    return total - min(total // 5, MAX_MEMORY_HEADROOM)


def validate_resources(resources: Resources, pods: Pods) -> Iterator[Finding]:
    """Reports sizes that a broker can't run with, and limits that do not fit each other."""
    if parse_quantity(resources.memory) < 256 * 2**20:
        yield (
            ("resources", "memory"),
            f"{resources.memory} is too little for a broker to start; write 256Mi or more (4Gi in "
            "production)",
        )
    if resources.cpu_limit is not None and parse_quantity(resources.cpu_limit) < parse_quantity(
        resources.cpu_request
    ):
        yield (
            ("resources", "cpu_limit"),
            f"{resources.cpu_limit} is less than cpu_request ({resources.cpu_request}); raise it, "
            "or leave it out",
        )
    if pods.cpu_limit is not None and resources.cpu_limit is None:
        yield (
            ("resources", "cpu_limit"),
            "missing, since pods.cpu_limit does not apply to RabbitMQ's container; write both",
        )
