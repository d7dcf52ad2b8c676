"""Refuses an operation before it changes anything."""

from __future__ import annotations

from collections.abc import Iterable

from warren.brokers.cluster_state import join_first_reasons
from warren.errors import WarrenError


def refuse_if_any(operation: str, reasons: Iterable[str], remedy: str = "Fix this first.") -> None:
    """Raises a `WarrenError` if there are reasons; `operation` follows "Cannot"."""
    if listed := join_first_reasons(list(reasons)):
        raise WarrenError(
            f"Cannot {operation}: {listed}.", f"{remedy} Nothing was changed.".strip()
        )
