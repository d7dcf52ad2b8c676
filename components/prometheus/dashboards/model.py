"""The model of a dashboard: rows of panels with Prometheus queries."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum


class Unit(StrEnum):
    """Units, by Grafana's names."""

    COUNT = "short"
    SECONDS = "s"
    BYTES = "bytes"
    SHARE = "percentunit"
    PER_SECOND = "cps"


class PanelKind(StrEnum):
    """How a panel shows its values."""

    LINES = "lines"
    """Each series over time."""
    NUMBERS = "numbers"
    """The latest value of each series."""


class Level(StrEnum):
    """How healthy a value is, which decides its colour."""

    GOOD = "good"
    WARNING = "odd"
    BAD = "bad"


@dataclass(frozen=True)
class Query:
    """A query.

    Attributes:
        expr: the PromQL expression.
        legend: name of each series it gives; `{{label}}` is the label's value.
    """

    expr: str
    legend: str


@dataclass(frozen=True)
class Panel:
    """A panel.

    Attributes:
        queries: Prometheus queries.
        kind: whether to show time series or the latest values.
        width: the width in Grafana's columns, of which a row has 24.
        value_texts: texts to show for certain values.
        levels: thresholds in ascending order, with their meaning.
        no_data_text: text to show if there are no series.
    """

    title: str
    queries: Sequence[Query]
    description: str
    kind: PanelKind = PanelKind.LINES
    unit: Unit = Unit.COUNT
    width: int = 12
    value_texts: Mapping[int, str] = field(default_factory=dict[int, str])
    levels: Sequence[tuple[float, Level]] = ()
    no_data_text: str = "no data"

    def level_of(self, value: float) -> Level | None:
        """Returns the level of the highest threshold that a value reaches; None without thresholds."""
        reached = None
        for begin, level in self.levels:
            if reached is None or value >= begin:
                reached = level
        return reached


@dataclass(frozen=True)
class Row:
    """Panels beside one another, under a title."""

    title: str
    panels: Sequence[Panel]


@dataclass(frozen=True)
class Dashboard:
    """A dashboard of one region, since each region's Prometheus only has its own metrics.

    Attributes:
        name: name of its file, and UID in Grafana.
        every_region: whether all regions are on one page, one below the other.
    """

    name: str
    title: str
    description: str
    rows: Sequence[Row]
    every_region: bool = False

    def panels(self) -> Iterator[Panel]:
        for row in self.rows:
            yield from row.panels


def stat_panel(
    title: str,
    query: Query,
    description: str,
    *,
    unit: Unit = Unit.COUNT,
    width: int = 4,
    value_texts: Mapping[int, str] | None = None,
    levels: Sequence[tuple[float, Level]] = (),
    no_data_text: str = "no data",
) -> Panel:
    """Returns a panel with the latest values."""
    return Panel(
        title,
        [query],
        description,
        PanelKind.NUMBERS,
        unit,
        width,
        value_texts or {},
        levels,
        no_data_text,
    )


GOOD_IF_ONE = ((0, Level.BAD), (1, Level.GOOD))
"""Thresholds for a value that should be 1."""
GOOD_IF_ZERO = ((0, Level.GOOD), (1, Level.BAD))
"""Thresholds for a value that should be 0."""
