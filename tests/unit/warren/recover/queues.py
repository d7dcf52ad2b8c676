"""What `leftovers` finds in two regions' queues, for tests of planned changes."""

from __future__ import annotations

import time
from collections.abc import Sequence
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from warren.legacy.copies import blocking, closed_region


class Queues:
    """What `leftovers` finds in each region's queues, and what it moved."""

    def __init__(self) -> None:
        self.held = {"east": 3, "west": 0}
        self.quarantined = {"east": 0, "west": 0}
        self.told = 0.0
        """Since when the numbers are those of now, by `time.monotonic`."""

    def __call__(self, _known: object, region: str, _directory: Path) -> Any:
        def look() -> Any:
            held = self.held[region] if time.monotonic() >= self.told else 0
            queue = {"name": "shop/work", "type": "quorum", "messages": held}
            return SimpleNamespace(
                queues=[SimpleNamespace(**queue, aside=self.quarantined[region] or None)]
            )

        def quarantine_messages(chosen: Sequence[Any], _say: object, *, unfenced: bool) -> None:
            assert not unfenced
            assert [item.name for item in chosen] in (["shop/work"], [])
            if not chosen or not chosen[0].messages:
                return
            self.quarantined[region] += self.held[region]
            self.held[region] = 0

        return SimpleNamespace(count_messages=look, quarantine_messages=quarantine_messages)


def faked(monkeypatch: pytest.MonkeyPatch, **held: int) -> Queues:
    """In the place of what quarantines messages; `held`: how many each region's queue has."""
    found = Queues()
    found.held |= held
    for module in (closed_region, blocking):
        monkeypatch.setattr(module, "Quarantine", found)
    return found
