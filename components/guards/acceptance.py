"""Refuses a loss, and says how to accept it."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable
from dataclasses import dataclass

from warren.components.guards.losses import Loss
from warren.components.state.claims import RefusedError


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


def refuse_unaccepted(
    losses: Iterable[Loss],
    accepted: Collection[str],
    acceptance: Acceptance,
    listed: Iterable[str],
    last_lines: Iterable[str] = (),
) -> None:
    """Raises a `RefusedError` for the losses that have a name, and are not accepted.

    Args:
        listed: what `accept_loss` has now, which the line to write repeats.
    """
    refused = [loss for loss in losses if loss.name is not None and loss.name not in accepted]
    if not refused:
        return
    names = [*listed, *(loss.name for loss in refused if loss.name)]
    lines = [
        "This update would lose data or stop brokers. Nothing was changed.",
        *(f"  - {loss.text}." for loss in refused),
        f"Undo the change. {acceptance.describe(names)}",
        *last_lines,
    ]
    raise RefusedError("\n".join(lines))


def describe_unneeded(name: str) -> str:
    """Returns the warning about an entry of `accept_loss` that accepts nothing."""
    return (
        f"warren:accept_loss: this update does not need '{name}'; remove it, or it accepts a later loss "
        "unseen"
    )
