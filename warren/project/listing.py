"""Lists and tables in messages."""

from __future__ import annotations

from collections.abc import Iterable, Sequence


def join_first(items: Iterable[object], limit: int = 5, separator: str = ", ") -> str:
    """Joins the first `limit` items, and says how many more there are."""
    texts = list(map(str, items))
    more = f" and {len(texts) - limit} more" if len(texts) > limit else ""
    return separator.join(texts[:limit]) + more


def format_table(rows: Iterable[Sequence[object]], *, has_figures: bool = False) -> list[str]:
    """Returns a line for each row, in columns as wide as their longest text.

    Args:
        has_figures: all columns but the first are aligned to the right.
    """
    texts = [list(map(str, row)) for row in rows]
    widths = [max(map(len, column)) for column in zip(*texts, strict=True)]
    pad = str.rjust if has_figures else str.ljust
    return [
        "  ".join([first.ljust(widths[0]), *map(pad, others, widths[1:], strict=True)]).rstrip()
        for first, *others in texts
    ]
