"""Formats numbers and legends for charts."""

from __future__ import annotations

import re
from collections.abc import Mapping

from warren.components.prometheus.dashboards.model import Unit
from warren.components.shared.durations import LARGE_UNITS
from warren.components.shared.quantities import format_digits, format_scaled, format_size

_COUNTS = ((10**9, "G"), (10**6, "M"), (10**3, "k"))


def format_with_unit(value: float, unit: Unit) -> str:
    """Formats a value with its unit, to about three digits."""
    if unit is Unit.SECONDS:
        return format_scaled(value, LARGE_UNITS, "s")
    if unit is Unit.BYTES:
        return format_size(value)
    if unit is Unit.SHARE:
        return f"{format_digits(100 * value)} %"
    text = format_scaled(value, _COUNTS, "") if abs(value) >= 10**4 else format_digits(value)
    return f"{text}/s" if unit is Unit.PER_SECOND else text


def expand_legend(legend: str, labels: Mapping[str, str]) -> str:
    """Replaces each `{{label}}` in a legend by the label's value."""
    return re.sub(r"{{\s*(\w+)\s*}}", lambda found: labels.get(found[1], ""), legend)
