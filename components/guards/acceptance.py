"""Says how to accept a loss."""

from __future__ import annotations

import json
from collections.abc import Iterable
from dataclasses import dataclass


@dataclass(frozen=True)
class Acceptance:
    """Where a user writes `accept_loss`.

    Attributes:
        place: a stack file, or a component as the program creates it.
        key: what comes before the list there.
    """

    place: str
    key: str

    def describe(self, names: Iterable[str]) -> str:
        """Returns the end of a refusal, with the line that accepts these losses."""
        listed = json.dumps(list(dict.fromkeys(names)), ensure_ascii=False)
        return f"If you mean it, add this to {self.place} for one update:\n  {self.key}{listed}"


def describe_unneeded(name: str) -> str:
    """Returns the warning about an entry of `accept_loss` that accepts nothing."""
    return (
        f"warren:accept_loss: this update does not need '{name}'; remove it, or it accepts a later loss "
        "unseen"
    )
