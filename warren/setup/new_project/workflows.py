"""Compares a project's workflows and test with this release's, and replaces them.

A file counts as warren's only if a release generated it exactly so. `released_files.json` has the digests
of those files, and `python -m tests.releases` writes it.
"""

from __future__ import annotations

import difflib
import hashlib
import itertools
import json
import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

from warren.errors import WarrenError
from warren.project.project import locate_stack_folder
from warren.setup.new_project.files import build_project_files
from warren.setup.new_project.requirements import Origin

RELEASED_FILES = Path(__file__).parent / "released_files.json"

_TEST = "test_stacks.py"
"""Every deployment needs it to pass, but no workflow depends on its content."""

Action = Literal["none", "create", "update", "delete", "keep"]
"""`none`: the file is this release's. `keep`: the file differs, and stays the team's."""


@dataclass(frozen=True)
class FileChange:
    """What becomes of one file.

    Attributes:
        path: relative to the project.
        old: the project's text, with plain line ends; None if the project lacks the file.
        new: this release's text; None if this release has no such file.
        is_edited: whether the project's text is of no release.
    """

    path: str
    old: str | None
    new: str | None
    is_edited: bool

    @property
    def action(self) -> Action:
        if self.old == self.new:
            return "none"
        if self.path == _TEST and (self.is_edited or self.old is None):
            return "keep"
        if self.old is None:
            return "create"
        return "delete" if self.new is None else "update"

    @property
    def is_pending(self) -> bool:
        return self.action not in ("none", "keep")

    @property
    def discards_edits(self) -> bool:
        return self.is_pending and self.is_edited

    def format_diff(self) -> str:
        """Returns the unified diff from the project's text to this release's."""
        lines = difflib.unified_diff(
            (self.old or "").splitlines(keepends=True),
            (self.new or "").splitlines(keepends=True),
            "/dev/null" if self.old is None else f"a/{self.path}",
            "/dev/null" if self.new is None else f"b/{self.path}",
        )
        return "".join(lines)


def is_pipeline_file(path: str) -> bool:
    """Returns whether a file of a new project is one that later releases replace."""
    return path == _TEST or path.startswith(".github/")


def digest_file(content: bytes) -> str:
    return hashlib.sha256(_decode_text(content).encode()).hexdigest()


def compare_pipeline(directory: Path) -> list[FileChange]:
    """Returns a change for each file that this release ships, and each released one that it no longer ships.

    Raises:
        WarrenError: the directory is no project, or a file can't be read; exit code 2.
    """
    if not (directory / "Pulumi.yaml").is_file():
        raise WarrenError(
            f"{directory / 'Pulumi.yaml'} does not exist.",
            "Run the command in the project directory, or set --cwd.",
            2,
        )
    if locate_stack_folder(directory) != directory:
        raise WarrenError(
            "Pulumi.yaml: stackConfigDir: the workflows read and commit the stack files beside Pulumi.yaml.",
            "Move the stack files there, and remove the key.",
            2,
        )
    released: dict[str, list[str]] = json.loads(RELEASED_FILES.read_text("utf-8"))
    shipped = {
        path: _decode_text(content)
        for path, content in build_project_files("existing", Origin(), "").items()
        if is_pipeline_file(path)
    }
    changes: list[FileChange] = []
    for path in sorted({*shipped, *released}):
        content, new = _read_file(directory / path), shipped.get(path)
        if content is not None:
            old = _decode_text(content)
            is_edited = old != new and digest_file(content) not in released.get(path, ())
            changes.append(FileChange(path, old, new, is_edited))
        elif new is not None:
            changes.append(FileChange(path, None, new, is_edited=False))
    return changes


def list_new_settings(changes: Sequence[FileChange]) -> list[str]:
    """Returns GitHub's variables and secrets that only the new workflows read, such as `vars.RUNNER`."""

    def find_settings(texts: Collection[str | None]) -> set[str]:
        return set(
            re.findall(r"\b(?:vars|secrets)\.[A-Z][A-Z0-9_]*", "\n".join(filter(None, texts)))
        )

    before = find_settings([change.old for change in changes])
    return sorted(find_settings([change.new for change in changes]) - before)


def find_own_callers(directory: Path, changes: Sequence[FileChange]) -> dict[str, list[str]]:
    """Returns the team's own workflows that call a file which changes or goes, with the files they call."""
    known = {change.path for change in changes}
    changed = [change.path for change in changes if change.action in ("update", "delete")]
    callers: dict[str, list[str]] = {}
    for file in sorted(directory.glob(".github/workflows/*.y*ml")):
        path = file.relative_to(directory).as_posix()
        if path not in known and file.is_file():
            text = _decode_text(_read_file(file) or b"")
            callers[path] = [name for name in changed if f"./{name}" in text]
    return {path: called for path, called in callers.items() if called}


def write_pipeline(directory: Path, changes: Sequence[FileChange]) -> Mapping[str, str]:
    """Applies the changes, after it has copied each edited file to a name that GitHub does not run.

    Returns:
        The path of each copy, by the path of its file.

    Raises:
        WarrenError: a file can't be written.
    """
    copies: dict[str, str] = {}
    try:
        for change in changes:
            if change.discards_edits:
                copies[change.path] = _copy_edited_file(directory, change.path)
        for change in changes:
            file = directory / change.path
            if change.is_pending and change.new is not None:
                file.parent.mkdir(parents=True, exist_ok=True)
                file.write_bytes(change.new.encode())
            elif change.is_pending:
                file.unlink()
    except OSError as error:
        raise WarrenError(
            f"Cannot write {error.filename or directory}: {error.strerror}.",
            "Fix the cause, and run the command again before you commit: the workflows call each other.",
        ) from None
    return copies


def _copy_edited_file(directory: Path, path: str) -> str:
    """Copies a file to `NAME.orig`, or to `NAME.orig2` and so on if an earlier copy has other content."""
    content = (directory / path).read_bytes()
    names = itertools.chain([f"{path}.orig"], (f"{path}.orig{n}" for n in itertools.count(2)))
    name = next(name for name in names if _read_file(directory / name) in (None, content))
    (directory / name).write_bytes(content)
    return name


def _read_file(file: Path) -> bytes | None:
    try:
        return file.read_bytes()
    except FileNotFoundError:
        return None
    except OSError as error:
        raise WarrenError(
            f"Cannot read {file}: {error.strerror}.", "Fix the cause, and run the command again.", 2
        ) from None


def _decode_text(content: bytes) -> str:
    """Drops what editors and Git on Windows change by themselves: a byte order mark, and line ends."""
    return "".join(f"{line}\n" for line in content.decode("utf-8-sig", "replace").splitlines())
