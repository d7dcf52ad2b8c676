"""Shortens long lists in messages."""

from __future__ import annotations

from collections.abc import Iterable


def join_first(items: Iterable[object], limit: int = 5, separator: str = ", ") -> str:
    """Joins the first `limit` items, and says how many more there are."""
    texts = list(map(str, items))
    more = f" and {len(texts) - limit} more" if len(texts) > limit else ""
    return separator.join(texts[:limit]) + more
