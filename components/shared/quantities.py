"""Parses Kubernetes quantities, and formats sizes and other amounts for people."""

from __future__ import annotations

import re

_FACTORS = {
    "m": 0.001,
    **{unit: 1000.0**power for power, unit in enumerate("kMGTP", 1)},
    **{f"{unit}i": 1024.0**power for power, unit in enumerate("KMGTP", 1)},
}
_UNIT = f"({'|'.join(_FACTORS)})?"
_SIZES = ((2**40, "TiB"), (2**30, "GiB"), (2**20, "MiB"), (2**10, "KiB"))

QUANTITY = rf"^([0-9]{{1,15}}(?:\.[0-9]{{1,9}})?){_UNIT}$"
"""A quantity in a stack file."""


def parse_quantity(value: str) -> float:
    """Returns the value of a stack file's quantity: bytes of `20Gi`, cores of `500m`."""
    if re.fullmatch(QUANTITY, value) is None:
        raise ValueError(
            f"'{value}' is not a Kubernetes quantity; write for example 20Gi, 512Mi or 500m"
        )
    return parse_quantity_or_zero(value)


def parse_quantity_or_zero(value: object) -> float:
    """Returns the value of a quantity that a cluster or another tool has written; 0 if it is none."""
    match = re.fullmatch(rf"([0-9]+(?:\.[0-9]+)?){_UNIT}", str(value))
    return float(match[1]) * _FACTORS.get(match[2], 1.0) if match else 0.0


def format_size(size: float) -> str:
    """Formats bytes to about three digits, such as `1.5 GiB`."""
    return format_scaled(size, _SIZES, "B")


def format_scaled(value: float, scales: tuple[tuple[int, str], ...], base: str) -> str:
    """Formats a value in the first of these units that it reaches, or else in the base unit."""
    for size, name in scales:
        if abs(value) >= size:
            return f"{format_digits(value / size)} {name}"
    return f"{format_digits(value)} {base}".rstrip()


def format_digits(value: float) -> str:
    """Formats a number to about three digits."""
    digits = 0 if abs(value) >= 100 else 1 if abs(value) >= 10 else 2
    text = f"{value:.{digits}f}"
    return text.rstrip("0").rstrip(".") if "." in text else text
