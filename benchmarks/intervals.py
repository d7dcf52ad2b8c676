"""Confidence intervals for figures that are taken in alternating pairs."""

from __future__ import annotations

import random
import statistics
from collections.abc import Callable, Sequence

RESAMPLES = 10_000


def format_interval(
    values: Sequence[float], average: Callable[[Sequence[float]], float] = statistics.geometric_mean
) -> str:
    """Formats the average of one value for each pair, with its 95 % interval by the bootstrap."""
    draw = random.Random(0)  # noqa: S311 - no secret
    means = [average(draw.choices(values, k=len(values))) for _ in range(RESAMPLES)]
    low, *_, high = statistics.quantiles(means, n=40)
    return f"{average(values):.2f} ({low:.2f} to {high:.2f}, {len(values)} pairs)"


def format_ratio(pairs: Sequence[Sequence[float]], unit: str) -> str:
    """Formats the geometric mean of each side of some pairs, and the ratio of these two means."""
    own, other = (statistics.geometric_mean(side) for side in zip(*pairs, strict=True))
    # That ratio is also the geometric mean of the pairs' ratios.
    ratio = format_interval([one / another for one, another in pairs])
    return f"{ratio}; {own:,.1f} to {other:,.1f} {unit}"
