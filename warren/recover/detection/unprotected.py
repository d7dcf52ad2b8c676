"""Messages that a failover would not carry, as a region's agents have counted them. Pure functions.

The agents decide what is carried (`warren_agent_coverage.erl`). This module has the
words for their reasons, and the remedies.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, cast

from warren.components.shared.json_types import JsonMapping
from warren.project.printable import escape_controls
from warren.project.suggestions import name_project
from warren.recover.detection.agent_reports import States

LEFT_OUT = "left_out"

CAUSES = {
    "classic": "a classic queue",
    "unreplicated": "the standby keeps no replica",
    LEFT_OUT: "left out by the stack file",
}

PROTECTION_REMEDY = (
    "Drain and delete the classic queues: applications then declare them again as quorum queues, unless "
    "their vhost has convert_classic_queues: false (docs/converted-queues.md)"
)
"""The remedy for messages that a failover would not carry."""

SHOWN = 5
"""Queues that are named in one sentence."""
STALE_SECONDS = 30.0
"""Age above which a count says nothing about the present."""


@dataclass(frozen=True)
class UnprotectedQueue:
    """A queue that a failover would not carry, wholly or in part.

    Attributes:
        name: "vhost/queue", or the number of queues that the agent has summed up.
        reason: a key of `CAUSES`.
        messages: the messages that would not be carried.
        unexamined: further messages, of which that is not known; None if not even their number is.
    """

    name: str
    reason: str
    messages: int
    unexamined: int | None = 0

    @property
    def is_empty(self) -> bool:
        """Whether it is known to hold nothing that would be left behind."""
        return self.messages == 0 and self.unexamined == 0

    def describe(self) -> str:
        """Returns its name, its messages and the reason."""
        if self.unexamined is None and not self.messages:
            return f"{escape_controls(self.name)}: its messages are not counted yet"
        parts = [f"{self.messages} messages ({CAUSES.get(self.reason, self.reason)})"]
        if self.unexamined != 0:
            rest = f"{self.unexamined or 'more'} messages not examined yet"
            parts = [*parts, rest] if self.messages else [rest]
        return f"{escape_controls(self.name)}: {', and '.join(parts)}"


@dataclass(frozen=True)
class Inventory:
    """What a failover from a region to one standby would not carry.

    Attributes:
        at: when it was counted, in milliseconds since 1970 by that region's clock.
        age_seconds: of the count; for a standby's copy of it, at that region's last heartbeat.
        queues: those that are not carried wholly, also empty ones.
    """

    at: int
    age_seconds: float
    queues: Sequence[UnprotectedQueue]

    @property
    def nonempty_queues(self) -> list[UnprotectedQueue]:
        """The queues that hold such messages, or may."""
        return [item for item in self.queues if not item.is_empty]

    @property
    def is_stale(self) -> bool:
        """Whether the agent has not counted for too long."""
        return self.age_seconds > STALE_SECONDS


def find_inventory(source: str, standby: str, states: States) -> Inventory | None:
    """Returns the region's own count, or else the last one that the standby has received; None without
    either."""
    return read_own_inventory(states.get(source), standby) or read_received_inventory(
        states.get(standby), source
    )


def read_own_inventory(state: JsonMapping | None, standby: str) -> Inventory | None:
    """Returns what a region's agent has counted for a standby."""
    if state is None:
        return None
    return _parse_inventory(_get_region_entry(state, "inventory", standby), state.get("now"))


def read_received_inventory(state: JsonMapping | None, source: str) -> Inventory | None:
    """Returns what a standby's agent has last received from another region."""
    if state is None:
        return None
    return _parse_inventory(
        _get_region_entry(state, "inventories", source), _get_region_entry(state, "told", source)
    )


def list_standbys(state: JsonMapping | None) -> list[str]:
    """Returns the standbys for which a region's agent counts."""
    return sorted((state or {}).get("inventory") or ())


def _get_region_entry(state: JsonMapping, key: str, region: str) -> Any:
    return cast("Mapping[str, Any]", state.get(key) or {}).get(region)


def _parse_inventory(summary: JsonMapping | None, now: int | None) -> Inventory | None:
    if summary is None:
        return None
    rows = [
        *((f"{row['vhost']}/{row['queue']}", row) for row in summary["queues"]),
        *((f"{row['queues']} more queues", row) for row in summary["more"]),
    ]
    return Inventory(
        summary["at"],
        0.0 if now is None else max(0.0, (now - summary["at"]) / 1000),
        [
            UnprotectedQueue(name, row["reason"], row["messages"], row["unexamined"])
            for name, row in rows
        ],
    )


def describe_total(queues: Sequence[UnprotectedQueue]) -> str:
    """Returns the messages of some queues, with the first names."""
    messages = sum(item.messages for item in queues)
    if all(item.unexamined == 0 for item in queues):
        number = f"{messages} messages"
    else:
        number = f"at least {messages} messages" if messages else "an unknown number of messages"
    return f"{number} of {_join_names(queues)}"


def _join_names(queues: Sequence[UnprotectedQueue]) -> str:
    more = " and others" if len(queues) > SHOWN else ""
    return ", ".join(escape_controls(item.name) for item in queues[:SHOWN]) + more


def list_notes(inventory: Inventory, source: str, standby: str) -> Iterator[str]:
    """Yields notes that do not keep a standby from being ready: empty queues, and what is left out on
    purpose."""
    if left_out := [item for item in inventory.nonempty_queues if item.reason == LEFT_OUT]:
        yield (
            f"a failover from {source} to {standby} would not carry {describe_total(left_out)}, which "
            f"the {name_project()} leaves out"
        )
    if empty := [item for item in inventory.queues if item.is_empty and item.reason != LEFT_OUT]:
        yield (
            f"{standby} does not protect these queues of {source}, which are empty now: {_join_names(empty)}"
        )
