"""What uses up a year's 0.01 %: `python -m examples.finance.budget` prints README.md's table.

How often things happen is assumed, and so is how long they take where nothing else is said: put your own in.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

AIM = 0.9999
YEAR = 365.25 * 86400
"""Seconds."""

BROKERS = 5
"""Of a region, as Pulumi.finance.yaml has them."""

FIRST_CONFIRM = 6.0
"""Seconds from `warren failover` to the first confirm (docs/benchmarks.md, "Failover")."""


@dataclass(frozen=True)
class Cause:
    """Something for which nobody, or not everybody, can pay for a while.

    Attributes:
        what: happens.
        often: how often, in words.
        times: a year.
        seconds: each time.
        source: where the seconds are from, or who is hit.
        hit: share of the clients that it is felt by.
    """

    what: str
    often: str
    times: int
    seconds: float
    source: str = ""
    hit: float = 1.0

    @property
    def away(self) -> float:
        """Seconds a year, as if all clients had been hit for so long."""
        return self.times * self.seconds * self.hit


DECISION = Cause("the primary region is lost: until somebody decides", "once", 1, 600)
CAUSES = [
    DECISION,
    Cause(
        "then `warren failover`: until the first confirm",
        "once",
        1,
        FIRST_CONFIRM,
        "more than the [benchmark](../../docs/benchmarks.md#failover) measures",
    ),
    Cause(
        "planned changes of the region: drills and maintenance",
        "monthly, there and back",
        24,
        6,
        "the slower switchover of that benchmark, rounded up",
    ),
    Cause(
        "a broker is lost, or restarted by an upgrade: its clients connect to another",
        f"{BROKERS} brokers, monthly, one after the other",
        12 * BROKERS,
        10,
        f"for the clients of that broker, {1 / BROKERS:.0%} of all",
        1 / BROKERS,
    ),
    Cause("a zone is lost: two of five brokers in it at most, and three go on", "once", 1, 10),
]


def away() -> float:
    """Seconds a year, all causes together."""
    return sum(cause.away for cause in CAUSES)


def budget() -> float:
    """Seconds a year that the aim leaves."""
    return (1 - AIM) * YEAR


def rows() -> Iterator[str]:
    """The table in Markdown."""
    yield "| what | how often, assumed | away each time (assumed where nothing else is said) | a year |"
    yield "|---|---|---|---|"
    for cause in CAUSES:
        often = cause.often if cause.times == 1 else f"{cause.often}: {cause.times}"
        each = _time(cause.seconds) + (f": {cause.source}" if cause.source else "")
        yield f"| {cause.what} | {often} | {each} | {_minutes(cause.away)} |"
    share = 100 * (1 - away() / YEAR)
    yield f"| | | **together** | **{_minutes(away())}: {share:.3f} %** |"


def text() -> str:
    """README.md's part on it."""
    left = budget() - away() + DECISION.away
    return "\n".join(
        [
            f"{100 * AIM:g} % of a year leaves {budget() / 60:.1f} minutes in which nobody can pay. "
            "What uses them up, with this stack:",
            "",
            *rows(),
            "",
            "The first row is the one that matters: it is a person. Beside the others there is room for "
            f"{left // DECISION.seconds:.0f} such",
            f"decisions a year, or for one that takes {left // 60:.0f} minutes.",
        ]
    )


def _time(seconds: float) -> str:
    return f"{seconds / 60:g} min" if seconds >= 60 else f"{seconds:g} s"


def _minutes(seconds: float) -> str:
    return f"{seconds / 60:.1f} min"


if __name__ == "__main__":
    print(text())
