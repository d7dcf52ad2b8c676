"""What a load test measured, as data and as text."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import asdict, dataclass
from typing import Any

from warren.observe.load.profiles import Profile
from warren.project.listing import format_table
from warren.project.suggestions import suggest_command

REACHED = 0.95
"""Share of the requested rate from which it counts as reached."""


@dataclass(frozen=True)
class LatencySummary:
    """Latencies in milliseconds, how many there were, and how many a second."""

    count: int
    rate: float
    p50_ms: float
    p95_ms: float
    p99_ms: float
    max_ms: float
    p999_ms: float = 0.0

    def percentiles(self) -> dict[str, float]:
        """Returns the latencies by their usual names."""
        values = (self.p50_ms, self.p95_ms, self.p99_ms, self.p999_ms, self.max_ms)
        return dict(zip(("p50", "p95", "p99", "p99.9", "max"), values, strict=True))

    def format_latencies(self) -> str:
        return ", ".join(f"{name} {value:.1f} ms" for name, value in self.percentiles().items())


@dataclass(frozen=True)
class Sample:
    """One second of a run, which ended `second` seconds after its start."""

    second: float
    confirmed: LatencySummary
    delivered: LatencySummary

    def __str__(self) -> str:
        parts = (
            f"{name} {found.rate:,.0f}/s" + (f", p99 {found.p99_ms:.1f} ms" if found.count else "")
            for name, found in (("confirmed", self.confirmed), ("delivered", self.delivered))
        )
        return f"second {self.second:.0f}: {'; '.join(parts)}"


@dataclass(frozen=True)
class LoadReport:
    """The result of a load test.

    Attributes:
        client: where it ran: "region" or "outside".
        began: seconds since the epoch.
        confirmed: the latencies from when a message was due to its confirm.
        delivered: the latencies from when it was due to its arrival at a consumer.
        refused: messages with a negative confirm.
        failure: why the run ended early or incomplete; empty if it did not.
        interrupted: whether Ctrl-C ended it.
    """

    region: str
    client: str
    profile: Profile
    began: float
    confirmed: LatencySummary
    delivered: LatencySummary
    refused: int
    failure: str
    interrupted: bool
    samples: Sequence[Sample]

    @property
    def problems(self) -> list[str]:
        """Why the region did not carry the load, with remedies."""
        found: list[str] = []
        if self.failure:
            found.append(
                f"The run failed: {self.failure}. Check the region with `{suggest_command('warren health')}`."
            )
        if self.refused:
            found.append(
                f"The brokers refused {self.refused:,} messages, as when a queue is full. "
                "Lower --rate, or add --consumers."
            )
        slow = self.confirmed.rate < REACHED * self.profile.rate
        if slow and not (self.interrupted or found):
            found.append(
                f"Only {self.confirmed.rate:,.0f} of {self.profile.rate:,} messages/s were confirmed. "
                "Lower --rate, or check the brokers' CPU and disks, and the network."
            )
        return found

    @property
    def title(self) -> str:
        """Region, and the client's place."""
        place = "a pod in the region" if self.client == "region" else "outside"
        return f"Load on {self.region}, from {place}{' (interrupted)' if self.interrupted else ''}"

    def to_json(self) -> dict[str, Any]:
        return {**asdict(self), "problems": self.problems}

    def __str__(self) -> str:
        rows = [("", "messages", "a second", *(f"{x} ms" for x in self.confirmed.percentiles()))]
        for name, found in (("confirmed", self.confirmed), ("delivered", self.delivered)):
            times = [f"{x:.1f}" if found.count else "" for x in found.percentiles().values()]
            rows.append((name, f"{found.count:,}", f"{found.rate:,.0f}", *times))
        lines = [self.title, str(self.profile), "", *format_table(rows, has_figures=True)]
        return "\n".join([*lines, "", *self.problems]).rstrip()
