"""Waiting for a state of bare brokers."""

from __future__ import annotations

import os
import time
from collections.abc import Callable
from typing import Any

from tests.support.patience import PATIENCE

SECONDS = float(os.environ.get("WARREN_PATIENCE", PATIENCE))


def wait_until(read: Callable[[], Any], describe: Callable[[], Any] | None = None) -> Any:
    """Returns the first true value."""
    end = time.monotonic() + SECONDS
    while not (value := read()):
        assert time.monotonic() < end, f"gave up; instead: {describe() if describe else value!r}"
        time.sleep(0.05)
    return value


def wait_for_value(read: Callable[[], Any], expected: Any) -> None:
    wait_until(lambda: read() == expected, lambda: f"{read()!r}, and not {expected!r}")
