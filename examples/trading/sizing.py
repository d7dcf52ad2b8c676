"""What the two stacks are made for: `python -m examples.trading.sizing` prints README.md's tables.

Figures of brokers are others' measurements, named beside them; measure your own machines before you
trust any.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

QUORUM_WRITES = 65_000
"""Messages a second that 7 nodes of 16 vCPU each take into quorum queues of three members and deliver, 1 KiB
each ("Cluster Sizing Case Study: Quorum Queues", part 1, RabbitMQ's blog, 2020-06-21, RabbitMQ 3.8)."""

STREAM_WRITES = 112_000
"""Messages a second that one node takes into a stream by AMQP and delivers, 12 bytes each ("AMQP 1.0
Benchmarks", RabbitMQ's blog, 2024-08-21, RabbitMQ 4.0)."""

MEMBERS = 3
"""Of a quorum queue, and of a stream."""


@dataclass(frozen=True)
class Flow:
    """Messages of one kind, of both data centres together.

    Attributes:
        rate: published a second.
        size: bytes of a message.
        quorum: quorum queues that each goes into.
        streams: streams that each goes into.
        both: published in each data centre, and not half of it in either.
    """

    name: str
    rate: int
    size: int
    quorum: int = 0
    streams: int = 0
    both: bool = False

    def here(self, share: float) -> float:
        """Published a second in a data centre that takes a share of all."""
        return self.rate if self.both else self.rate * share

    def quorum_writes(self, share: float) -> float:
        """Messages a second into quorum queues there."""
        return self.here(share) * self.quorum

    def stream_writes(self, share: float) -> float:
        """Messages a second into streams there."""
        return self.here(share) * self.streams

    def disk(self, share: float) -> float:
        """Bytes a second that all of a data centre's volumes take together, with the other's replica."""
        replicated = self.quorum_writes(1 - share)
        return (
            (self.quorum_writes(share) + self.stream_writes(share) + replicated)
            * self.size
            * MEMBERS
        )

    def wan(self, share: float) -> float:
        """Bytes a second on the way to the other data centre."""
        return self.quorum_writes(share) * self.size


ORDERS = [
    Flow("orders", 5_000, 512, quorum=1),
    Flow("executions", 5_000, 512, quorum=2),
]
MARKET = [Flow("ticks", 90_000, 200, streams=1, both=True)]


def rows(flows: Sequence[Flow]) -> Iterator[str]:
    """A table in Markdown: both data centres at work, and one that has all of it."""
    yield "| | quorum queues | streams | volumes, all brokers | to the other |"
    yield "|---|---|---|---|---|"
    for name, share in (("both at work, each", 0.5), ("one alone", 1.0)):
        quorum = sum(flow.quorum_writes(share) for flow in flows)
        streams = sum(flow.stream_writes(share) for flow in flows)
        disk = sum(flow.disk(share) for flow in flows) / 1e6
        wan = sum(flow.wan(share) for flow in flows) / 1e6 if share < 1 else 0
        yield (
            f"| {name} | {quorum:,.0f}/s: {quorum / QUORUM_WRITES:.0%} | "
            f"{streams:,.0f}/s: {streams / STREAM_WRITES:.0%} of one broker | {disk:,.0f} MB/s | "
            f"{wan * 8:,.0f} Mbit/s |"
        )


def text() -> str:
    """README.md's part on it."""
    published = sum(flow.rate for flow in (*ORDERS, *MARKET))
    return "\n".join(
        [
            f"Published: {published:,}/s.",
            "",
            "Orders and executions (`Pulumi.trading.yaml`):",
            "",
            *rows(ORDERS),
            "",
            "Market data (`Pulumi.trading-market.yaml`):",
            "",
            *rows(MARKET),
        ]
    )


if __name__ == "__main__":
    print(text())
