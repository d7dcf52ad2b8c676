"""Keeps a cloud's answers in the stack's state, so that a failover need not ask a cloud that may be lost.

A `Cluster` is created before the `Failover` that says so. Its lookups therefore wait for the program's end.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

import pulumi

from warren.components.state.claims import get_declarations
from warren.components.state.deployed import read_state_once
from warren.components.state.later_lines import compute_at_end
from warren.components.state.resources import Urn

ANSWERS = "answers"
"""The component's output with the answers, by their keys."""

Lookup = Callable[[], pulumi.Output[Any]]
"""Asks the provider, and returns plain data."""

Ask = Callable[[str, Lookup], pulumi.Output[Any]]
"""Returns the answer of a lookup, which has a key of its own within its component."""


def ask_cloud(key: str, lookup: Lookup) -> pulumi.Output[Any]:
    """Keeps nothing. The regions of an estate know whether they are lost."""
    del key
    return lookup()


class Lookups:
    """The lookups of the component with this type and name.

    Attributes:
        answers: for its output `ANSWERS`.
    """

    def __init__(self, type_: str, name: str) -> None:
        state = read_state_once()
        self._earlier: Mapping[str, Any] = {}
        for text, outputs in (state.outputs if state else {}).items():
            if ANSWERS in outputs and ((urn := Urn.parse(text)).types[-1], urn.name) == (
                type_,
                name,
            ):
                self._earlier = outputs[ANSWERS]
        self.answers: dict[str, pulumi.Output[Any]] = {}

    def ask(self, key: str, lookup: Lookup) -> pulumi.Output[Any]:
        """Returns the cloud's answer; while any region is lost, its last one."""
        earlier, declared = self._earlier.get(key), get_declarations()
        self.answers[key] = (
            lookup()
            if earlier is None
            else compute_at_end(lambda: earlier if declared.has_lost_region else lookup())
        )
        return self.answers[key]
