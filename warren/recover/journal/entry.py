"""Journal entries of promotions: reading, writing and merging. Pure functions.

A journal is a JSON list of entries, oldest first: version 1. Only the newest can be unfinished.
"""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field, fields, replace
from typing import Any, Literal, cast

PromotionKind = Literal["failover", "switchover", "failback", "drill", "up"]
PLANNED_KINDS = ("switchover", "failback")
"""Both have the same steps once the epoch is raised, so that one can finish the other."""

UNRESUMABLE_KINDS = ("drill", "up")
"""Entries that no command resumes: a drill's switchovers have their own, and agents carry out `up`'s."""

_TITLES = {
    "tail carried": "caught up",
    "tail replayed": "recovered",
    "tail settled": "acknowledged",
    "returned set aside": "quarantined",
    "set aside": "quarantined",
}
"""Steps of stored replays that are shown under another name than journals have."""

VERSION = 1
TIME_FORMAT = "%Y-%m-%dT%H:%M:%SZ"
"""How journals write UTC."""
MAX_ENTRIES = 100
"""A journal keeps this many entries; older ones are deleted."""
MAX_CHARACTERS = 512 * 1024
"""Above this size older entries lose their watermarks, since a ConfigMap holds only 1 MiB."""


def step_title(step: str) -> str:
    """Returns the name under which a step is shown."""
    return _TITLES.get(step, step)


@dataclass(frozen=True)
class StepRecord:
    """A finished step, as a journal stores it.

    A reader skips an entry whose steps have other fields, so add none.

    Attributes:
        seconds: The time from the start of the command to the end of the step.
        said: The step's output.
    """

    name: str
    seconds: float
    said: str


@dataclass(frozen=True)
class Entry:
    """A promotion.

    Stored entries of promotions that replayed standby copies have `clock`, `given`, `tail`, `replayed` and
    `recovered`. A journal is written whole, so these are read and written back.

    Attributes:
        identity: A unique ID, which the agents' record shares.
        kind: The command. Agents write `failover`, or `up` for a planned change.
        to: The region that becomes primary.
        lost: The old primary, also of a planned change.
        by: Who runs it: user@host.
        process: Its process ID on that host.
        holder: Identifies the run; differs if another run has taken over the promotion.
        beat: Heartbeat counter of the run.
        began: The time of the start in UTC.
        ended: The time of the end in UTC; "" while it is unfinished.
        outcome: The result in one sentence.
        clock: Time at the end of the replay, by the clock of the region that received the messages, in
            milliseconds since 1970. 0 before it, and if unknown.
        given: Regions whose messages were replayed, each with the watermarks by "vhost/queue", if known.
            They were delivered in `to`; those of `to` itself in `lost`.
        tail: Whether a failover's lost region had its unreplicated messages delivered after it was back.
        agent: The region whose agents journaled it; "" if a command did.
        lacking: Why the agents may have missed messages.
        replayed: The number of messages that were delivered in `to` from its copies.
        recovered: The number of unreplicated messages that a failback delivered before it raised the epoch.
        votes: The regions that elected `to`; empty if a person promoted it.
    """

    identity: str
    kind: PromotionKind
    to: str
    lost: str
    epoch: int
    by: str
    process: int
    holder: str
    beat: int
    began: str
    ended: str = ""
    outcome: str = ""
    steps: Sequence[StepRecord] = field(default_factory=tuple[StepRecord, ...])
    clock: int = 0
    given: Mapping[str, Mapping[str, int]] = field(default_factory=dict[str, Mapping[str, int]])
    tail: bool = False
    agent: str = ""
    lacking: Sequence[str] = ()
    replayed: int = 0
    recovered: int = 0
    votes: Sequence[str] = ()

    @property
    def is_second_hand(self) -> bool:
        """Whether it is from the agents of another region than the promoted one."""
        return self.agent not in ("", self.to)

    @property
    def command_line(self) -> str:
        """The command, as it is typed."""
        if self.kind == "up":
            return f"up, with dr.primary: {self.to}"
        lost = f" --lost {self.lost}" if self.kind == "failover" else ""
        return f"{self.kind} --to {self.to}{lost}"

    def is_same_promotion(self, other: Entry) -> bool:
        """Whether both entries are of the same promotion."""
        alike = self.kind == other.kind or (
            self.kind in PLANNED_KINDS and other.kind in PLANNED_KINDS
        )
        return alike and (self.to, self.lost) == (other.to, other.lost)


def parse_entries(text: str | None) -> list[Entry]:
    """Parses a journal, and skips entries of other versions."""
    try:
        document: object = json.loads(text or "[]")
    except ValueError:
        return []
    items = cast("list[object]", document) if isinstance(document, list) else []
    return [entry for item in items if (entry := _parse_entry(item)) is not None]


def serialize_newest_entries(entries: Sequence[Entry]) -> str:
    """Serializes a journal's newest entries."""
    newest = entries[-MAX_ENTRIES:]
    for whole in (MAX_ENTRIES, 10, 2, 0):
        older = len(newest) - whole
        text = json.dumps(
            [
                {"v": VERSION, **asdict(replace(entry, given={}) if number < older else entry)}
                for number, entry in enumerate(newest)
            ],
            indent=1,
        )
        if len(text) <= MAX_CHARACTERS:
            break
    return text


def take_over_entry(abandoned: Entry, new_entry: Entry) -> Entry:
    """Returns the unfinished entry of a dead run or of the agents, with the new run as its holder."""
    runner = {"by": new_entry.by, "process": new_entry.process, "holder": new_entry.holder}
    return replace(abandoned, **runner, beat=abandoned.beat + 1, agent="")


def find_open_entry(entries: Sequence[Entry]) -> Entry | None:
    """Returns the unfinished promotion, if there is one."""
    return entries[-1] if entries and not entries[-1].ended else None


def put_entry_and_cancel_others(entries: Sequence[Entry], entry: Entry, now: str) -> list[Entry]:
    """Adds or updates an entry, and cancels any other unfinished one."""
    updated = [
        replace(other, ended=now, outcome=f"cancelled, replaced by {entry.command_line}")
        if not other.ended and other.identity != entry.identity
        else other
        for other in entries
    ]
    if any(other.identity == entry.identity for other in updated):
        return [entry if other.identity == entry.identity else other for other in updated]
    return [*updated, entry]


def insert_ended_entry(entries: Sequence[Entry], entry: Entry) -> list[Entry]:
    """Adds a finished entry. An unfinished one stays open, and last."""
    last = find_open_entry(entries)
    return [*entries, entry] if last is None else [*entries[:-1], entry, last]


def merge_journals(journals: Sequence[Sequence[Entry]]) -> list[Entry]:
    """Merges several regions' journals, keeping the most complete entry of each promotion."""
    by_identity: dict[str, Entry] = {}
    for entry in (entry for journal in journals for entry in journal):
        best = by_identity.get(entry.identity)
        if best is None or _rank_completeness(entry) > _rank_completeness(best):
            by_identity[entry.identity] = entry
    first_hand = {
        (entry.epoch, entry.to) for entry in by_identity.values() if not entry.is_second_hand
    }
    return sorted(
        (
            one
            for one in by_identity.values()
            if not (one.is_second_hand and (one.epoch, one.to) in first_hand)
        ),
        key=lambda entry: (entry.began, entry.identity),
    )


def _rank_completeness(entry: Entry) -> tuple[int, ...]:
    """Ranks the entries of one promotion. A command's has more steps than the agents', and ends later."""
    writer = (not entry.agent, not entry.is_second_hand)
    return *writer, bool(entry.ended), entry.tail, len(entry.steps), entry.beat


def _parse_entry(item: object) -> Entry | None:
    if not isinstance(item, dict):
        return None
    stored = cast("Mapping[str, Any]", item)
    if stored.get("v") != VERSION:
        return None
    values: dict[str, Any] = {
        item.name: stored[item.name] for item in fields(Entry) if item.name in stored
    }
    try:
        values["steps"] = tuple(StepRecord(**step) for step in stored.get("steps") or ())
        values["lacking"] = tuple(stored.get("lacking") or ())
        values["votes"] = tuple(stored.get("votes") or ())
        if "replayed" not in values:
            values |= _read_counts_from_steps(values["steps"])
        return Entry(**values)
    except TypeError:
        return None  # of another version


def _read_counts_from_steps(steps: Sequence[StepRecord]) -> dict[str, int]:
    """Reads the counts of a stored entry that has them only in its steps' output."""
    counts = {"replayed": 0, "recovered": 0}
    for step in steps:
        if match := re.match(r"(\d+) messages replayed", step.said):
            if step.name == "tail replayed":
                counts["recovered"] += int(match[1])
            else:
                counts["replayed"] = int(match[1])
    return counts
