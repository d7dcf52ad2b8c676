"""The duration of a run and its parts, for the last line of `warren up`."""

from __future__ import annotations

import json
import time
from collections.abc import Generator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from warren.components.shared.durations import describe_elapsed

STARTED = "WARREN_STARTED"
"""Environment variable with the start of the command that runs `warren`, in seconds since 1970, so that
creating a virtual environment counts too."""

SHOWN_FROM = 0.5
"""Shorter parts, in seconds, are not shown."""


class Stopwatch:
    """Times the parts of one run.

    Attributes:
        parts: seconds by part, in the order in which they began.
    """

    parts: dict[str, float]

    def __init__(self, environment: Mapping[str, str], prefix: Path) -> None:
        """Starts now, or when `environment` says that the run began.

        Args:
            prefix: the prefix of the virtual environment, where its installer left a note (`.made`).
        """
        now = time.time()
        self._began = _parse_start_time(environment.get(STARTED), now)
        self.parts = {}
        made = _read_installer_note(prefix)
        if made and float(made.get("at", 0)) >= self._began < now:
            self.parts["virtual environment"] = float(made.get("seconds", 0))

    @contextmanager
    def measure_part(self, name: str) -> Generator[None]:
        """Adds the duration of the block to the part of that name."""
        start = time.monotonic()
        try:
            yield
        finally:
            spent = time.monotonic() - start
            self.parts[name] = self.parts.get(name, 0.0) + spent

    @property
    def seconds(self) -> float:
        """Seconds since the run began."""
        return time.time() - self._began

    def format_summary(self) -> str:
        """Returns a line such as `ready in 71 s: lab 22 s, resources 35 s`, without parts that took no
        time."""
        whole = self.seconds
        parts = {**self.parts, "start": max(0.0, whole - sum(self.parts.values()))}
        described = [
            f"{name} {describe_elapsed(spent)}"
            for name, spent in parts.items()
            if spent >= SHOWN_FROM
        ]
        return f"ready in {describe_elapsed(whole)}" + (
            f": {', '.join(described)}" if described else ""
        )

    def to_json(self) -> dict[str, Any]:
        """Returns the seconds of the whole run and of each part."""
        return {
            "seconds": round(self.seconds, 1),
            "parts": {name: round(spent, 1) for name, spent in self.parts.items()},
        }


def _parse_start_time(text: str | None, default: float) -> float:
    try:
        return min(float(text or default), default)
    except ValueError:
        return default


def _read_installer_note(prefix: Path) -> dict[str, Any]:
    try:
        found = json.loads((prefix / ".made").read_text("utf-8"))
    except OSError, ValueError:
        return {}
    return found if isinstance(found, dict) else {}
