"""The embedded engine's state of a stack: `.warren/<stack>/state.json` in the project.

It has secrets in plain text; the directory has mode 0700 and the file 0600. After every resource it is
written to a new file, which replaces the old one. The intent is written before a resource is changed, so that
the next run knows about all changes of a run that was killed.

Resources are deployed in parallel: each is serialized once, and one write serves all that wait for one.
"""

from __future__ import annotations

import errno
import json
import os
import threading
from collections.abc import Sequence
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from warren.errors import WarrenError
from warren.project.suggestions import suggest_command
from warren.values import Properties

VERSION = 1


@dataclass
class StateEntry:
    """A resource in the state.

    Attributes:
        intent: "create" or "update" while that is pending, "" when it is done.
        leftovers: inputs of objects with an earlier name, which are deleted once the new object exists.
            They are stored so that the next run deletes them if this one is killed.
    """

    urn: str
    type: str
    name: str
    parent: str
    custom: bool
    id: str
    inputs: Properties
    outputs: Properties
    provider: str = ""
    dependencies: Sequence[str] = field(default_factory=list[str])
    protect: bool = False
    retain_on_delete: bool = False
    intent: str = ""
    leftovers: list[Properties] = field(default_factory=list[Properties])


class StackState:
    """All entries of a stack, by URN, in the order in which they were made."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.file = directory / "state.json"
        self.entries: dict[str, StateEntry] = {}
        self.outputs: Properties | None = None
        self._texts: dict[str, str] = {}
        self._entries_lock = threading.Lock()
        self._write_lock = threading.Lock()
        self._changes = self._written = 0
        self._read()

    def _read(self) -> None:
        try:
            content: dict[str, Any] = json.loads(_read_private(self.file))
        except FileNotFoundError:
            return
        except ValueError as error:
            raise WarrenError(
                f"{self.file} is damaged ({error}).",
                f"Replace it by the backup {self.file.name}.bak in the same directory, and run "
                f"`{suggest_command('warren up')}` "
                "again.",
            ) from None
        if content.get("version") != VERSION:
            raise WarrenError(
                f"{self.file} was written by another version (format {content.get('version')}).",
                "Use that version, or delete the stack with it first.",
            )
        self.outputs = content["outputs"]
        for item in content["resources"]:
            entry = StateEntry(**item)
            self.entries[entry.urn] = entry

    def put(self, entry: StateEntry) -> None:
        """Stores an entry, and returns when it is on disk."""
        text = _serialize_entry(entry)
        with self._entries_lock:
            self.entries[entry.urn] = entry
            self._texts[entry.urn] = text
            self._changes += 1
            change = self._changes
        self._write(change)

    def remove(self, urn: str) -> None:
        """Removes an entry, and returns when the file is written."""
        with self._entries_lock:
            self.entries.pop(urn, None)
            self._texts.pop(urn, None)
            self._changes += 1
            change = self._changes
        self._write(change)

    def save_outputs_or_delete_files(self, outputs: Properties | None) -> None:
        """Stores the stack's outputs, None for a destroyed stack, and updates the backup file."""
        backup = self.file.with_suffix(".json.bak")
        with self._entries_lock:
            as_read = not self._changes and outputs is not None and outputs == self.outputs
            if as_read and _has_same_content(self.file, backup):
                return
            self.outputs = outputs
            self._changes += 1
            change = self._changes
        if outputs is None and not self.entries:
            # The stack is gone, so its secrets need not stay on disk.
            self.file.unlink(missing_ok=True)
            backup.unlink(missing_ok=True)
            return
        self._write(change)
        _write_private(backup, self.file.read_bytes())

    def _write(self, change: int) -> None:
        """Writes the whole state, unless another thread has already written change number `change`."""
        with self._write_lock:
            if self._written >= change:
                return
            with self._entries_lock:
                latest_change, content = self._changes, self._serialize()
            self.directory.mkdir(parents=True, exist_ok=True, mode=0o700)
            new = self.file.with_suffix(".new")
            _write_private(new, content.encode())
            new.replace(self.file)
            self._written = latest_change

    def _serialize(self) -> str:
        for urn, entry in self.entries.items():
            if urn not in self._texts:
                self._texts[urn] = _serialize_entry(entry)
        resources = ", ".join(self._texts[urn] for urn in self.entries)
        outputs = json.dumps(self.outputs)
        return f'{{"version": {VERSION}, "outputs": {outputs}, "resources": [{resources}]}}'


def _serialize_entry(entry: StateEntry) -> str:
    return json.dumps(asdict(entry))


def _read_private(file: Path) -> str:
    """Reads a file that only this user can access.

    Raises:
        WarrenError: other users could have written it, or can read its secrets.
    """
    try:
        descriptor = os.open(file, os.O_RDONLY | os.O_NOFOLLOW)
    except OSError as error:
        if error.errno != errno.ELOOP:
            raise
        raise WarrenError(
            f"{file} is a symbolic link, which could expose the stack's secrets.",
            "Replace the link by the state file itself.",
        ) from None
    with os.fdopen(descriptor, encoding="utf-8") as opened:
        status = os.fstat(opened.fileno())
        if status.st_uid != os.geteuid():
            raise WarrenError(
                f"{file} belongs to another user (UID {status.st_uid}), who may have changed it.",
                f"If its content is right, run: chown {os.geteuid()} {file}. Otherwise remove it.",
            )
        if status.st_mode & 0o077:
            raise WarrenError(
                f"{file} has secrets, and other users can read it (mode {status.st_mode & 0o777:o}).",
                f"Run: chmod 600 {file}. If other people use this machine, rotate the secrets.",
            )
        return opened.read()


def _has_same_content(file: Path, other: Path) -> bool:
    try:
        return _read_private(file) == _read_private(other)
    except OSError, ValueError, WarrenError:
        return False  # to be written anew


def _write_private(file: Path, content: bytes) -> None:
    # A file that somebody put there before would keep its owner and its mode.
    file.unlink(missing_ok=True)
    descriptor = os.open(file, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW, 0o600)
    with os.fdopen(descriptor, "wb") as output:
        output.write(content)
        output.flush()
        os.fsync(output.fileno())
