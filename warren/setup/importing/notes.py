"""What an import changed or left out, and why."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Literal

from warren.components.settings.errors import escape_control_characters
from warren.components.settings.validation.model import Loc, format_key_path

_SHOWN = {"changed": 5, "left out": 100}
"""How many names a report lists for one note. Changes also have a comment in the stack file."""


@dataclass(frozen=True)
class Note:
    """One thing that the import changed or left out.

    Attributes:
        kind: `changed` is in the stack file in another form, `left out` is not.
        what: the setting's path, or the place in the file that was read.
        text: why, and what to do.
        loc: the setting's path, for a comment there; empty without one.
    """

    kind: Literal["changed", "left out"]
    what: str
    text: str
    loc: Loc = ()


@dataclass
class Notes:
    """The notes of one import, in the order in which they were added."""

    entries: list[Note] = field(default_factory=list[Note])

    def add_change(self, loc: Loc, text: str) -> None:
        """Notes that a setting differs from what was read."""
        self.entries.append(
            Note(
                "changed",
                escape_control_characters(format_key_path(loc)),
                escape_control_characters(text),
                loc,
            )
        )

    def add_omission(self, what: str, text: str) -> None:
        self.entries.append(
            Note("left out", escape_control_characters(what), escape_control_characters(text))
        )

    def drop_changes_of_omitted(self) -> None:
        """Removes the notes on changes of settings that were left out afterwards."""
        omitted = {note.what for note in self.entries if note.kind == "left out"}
        self.entries = [x for x in self.entries if x.kind == "left out" or x.what not in omitted]

    def comments_by_path(self) -> dict[Loc, list[str]]:
        """Returns the distinct texts by the path of their setting, for comments in the stack file."""
        result: dict[Loc, list[str]] = {}
        for note in self.entries:
            if note.loc and note.text not in result.setdefault(note.loc, []):
                result[note.loc].append(note.text)
        return result

    def group_by_text(self) -> Iterator[tuple[str, str, list[str]]]:
        """Yields each kind and text with the names that it applies to, changes first."""
        groups: dict[tuple[str, str], dict[str, None]] = {}
        for note in sorted(self.entries, key=lambda note: note.kind):
            groups.setdefault((note.kind, note.text), {})[note.what] = None
        for (kind, text), names in groups.items():
            yield kind, text, list(names)

    def format_report(self, counts: Mapping[str, int]) -> str:
        """Returns the report: how many vhosts, queues and so on were imported, then the notes."""
        totals = [
            f"{count} {what if count > 1 else what.replace('ies', 'y').removesuffix('s')}"
            for what, count in counts.items()
            if count
        ]
        lines, title = [f"Imported: {', '.join(totals) or 'settings of the brokers'}"], ""
        for kind, text, names in self.group_by_text():
            if kind != title:
                lines += ["", f"{kind.capitalize()}:"]
                title = kind
            more = len(names) - _SHOWN[kind]
            rest = f" and {more} more (--json lists all)" if more > 0 else ""
            lines.append(f"  {', '.join(names[: _SHOWN[kind]])}{rest}: {text}")
        return "\n".join([*lines, ""])
