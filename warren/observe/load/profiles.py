"""Workloads with the shape of the example stacks' main message flows."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

UNCONFIRMED = 500
UNCONFIRMED_BYTES = 16 * 2**20
"""All publishers together stay below both limits, but each may have one message unconfirmed."""


@dataclass(frozen=True)
class Profile:
    """A workload: persistent messages with confirms, through a topic exchange.

    Attributes:
        name: the name of the example stack.
        queues: the type of each.
        size: bytes of a message.
        rate: messages a second of all publishers; 0 for as many as are confirmed.
        sharded: a message goes to one of the queues, which are of one type; otherwise to all.
        ordered: quorum queues have a single active consumer.
        seconds: how long is published.
    """

    name: str
    queues: tuple[Literal["quorum", "stream"], ...]
    size: int
    rate: int
    sharded: bool = False
    ordered: bool = False
    publishers: int = 3
    consumers: int = 1
    seconds: float = 30

    @property
    def deliveries_per_message(self) -> int:
        """How often each message is delivered: every consumer of a stream gets it."""
        reached = self.queues[:1] if self.sharded else self.queues
        return sum(self.consumers if kind == "stream" else 1 for kind in reached)

    @property
    def routing_keys(self) -> list[str]:
        return [f"load.{number if self.sharded else 'all'}" for number in range(len(self.queues))]

    @property
    def max_unconfirmed(self) -> int:
        """Unconfirmed messages of one publisher, at most."""
        return max(1, min(UNCONFIRMED, UNCONFIRMED_BYTES // self.size) // self.publishers)

    def __str__(self) -> str:
        rate = f"{self.rate:,} messages/s" if self.rate else "unlimited messages"
        return (
            f"{self.name}: {rate} of {self.size:,} bytes for {self.seconds:g} s; publishers "
            f"{self.publishers}, queues {len(self.queues)}, consumers {self.consumers * len(self.queues)}"
        )


PROFILES = {
    profile.name: profile
    for profile in (
        Profile("single-region", ("quorum",), 1024, 500),
        Profile("orders", ("quorum",) * 3, 2048, 200),
        Profile("finance", ("quorum", "stream"), 4096, 200, ordered=True),
        Profile("trading", ("quorum",) * 8, 512, 1000, sharded=True, ordered=True),
        Profile("trading-market", ("stream",) * 2, 200, 2000, sharded=True),
    )
}
