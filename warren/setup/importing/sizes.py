"""Sizes in rabbitmq.conf."""

from __future__ import annotations

import re

_SIZE = re.compile(r"([0-9]+)\s*([kmgt]?)(i?)b?", re.IGNORECASE)


def to_quantity(text: str) -> str:
    """Converts a size of rabbitmq.conf to a Kubernetes quantity: 1GB is 1G, 512MiB is 512Mi."""
    match = _SIZE.fullmatch(text.strip())
    if match is None:
        return text
    unit = match[2].upper().replace("K", "k") if not match[3] else match[2].upper()
    return f"{match[1]}{unit}{'i' if match[3] and unit else ''}"
