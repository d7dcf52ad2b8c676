"""Points in time as people type and read them. In code they are milliseconds since 1970."""

from __future__ import annotations

from datetime import UTC, datetime

from warren.errors import WarrenError

LATEST = "latest"


def parse_time(text: str) -> int | None:
    """Returns the time of `--at`; None for that of the latest backup.

    Raises:
        WarrenError: it is not ISO 8601, or has no time zone; exit code 2.
    """
    if text.strip().lower() == LATEST:
        return None
    example = f"Write for example 2026-12-21T03:00Z, 2026-12-21T04:00:30+01:00, or {LATEST}."
    try:
        found = datetime.fromisoformat(text.strip().upper().replace(" UTC", "Z"))
    except ValueError:
        raise WarrenError(f"--at: '{text}' is not a time.", example, 2) from None
    if found.tzinfo is None:
        raise WarrenError(f"--at: '{text}' has no time zone.", example, 2)
    return round(found.timestamp() * 1000)


def format_time(time: int) -> str:
    """Formats a time in UTC, as `--at` takes it."""
    return datetime.fromtimestamp(time // 1000, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
