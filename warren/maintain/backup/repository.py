"""Reads the backups that one region has taken: snapshots in a repository of restic.

restic authenticates all that it decrypts. The manifest's checksums also cover the way from its pod to here.
"""

from __future__ import annotations

import hashlib
import json
import shutil
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any

from warren.clients.streams import ExecResult
from warren.components.settings.models.clouds import registry
from warren.components.shared.document_compression import unpacked
from warren.errors import WarrenError
from warren.maintain.backup.times import format_time
from warren.project.progress import Progress
from warren.project.suggestions import name_setting, suggest_command

FORMAT = 2
"""The highest of the manifests that `warren_backup.erl` writes."""

Restic = Callable[[Sequence[str], int, IO[bytes] | None], ExecResult]
"""Runs restic with arguments, for at most some seconds; optionally with its output into a file."""

NO_REPOSITORY = 10
"""The exit code of restic for a repository that does not exist."""

_SHORT, _LONG = 120, 3 * 3600
_IN_PARALLEL = tuple(
    f"--option={item.backend}.connections=64" for item in registry.backup_facts().values()
)
"""Each snapshot is a small file of its own, and restic reads five at a time by default."""
_DAMAGED = "Nothing was changed. See docs/backup.md#restore."


def _list_refusals() -> dict[int, tuple[str, str]]:
    """Lists reasons and remedies by restic's exit code, and that of `timeout`."""
    return {
        NO_REPOSITORY: ("there are none", f"Take one with `{suggest_command('warren backup')}`."),
        11: ("the repository is locked", "Wait until the running backup ends."),
        12: (
            "the password is wrong",
            f"Set {name_setting('warren:backup-password')} to theirs, and run "
            f"`{suggest_command('warren up')}`.",
        ),
        124: (
            "the storage does not answer",
            f"Check {name_setting('warren:backup')}, and the network to the storage.",
        ),
    }


@dataclass(frozen=True, order=True)
class Snapshot:
    """One backup.

    Attributes:
        id: restic's.
        messages: the number of messages that are new in the backup.
        gap: whether messages between it and the one before are missing.
    """

    time: int
    id: str
    messages: int
    gap: bool = False


class Repository:
    """A region's backups. All methods raise a `WarrenError` for what is damaged, too new, or out of reach.

    Attributes:
        snapshots: oldest first; at least one.
    """

    def __init__(self, region: str, restic: Restic, spool: Path, progress: Progress) -> None:
        self.region, self._restic, self._spool, self._progress = region, restic, spool, progress
        self._manifests: dict[str, Mapping[str, Any]] = {}
        # Their names come at once, and show whether the storage answers.
        count = len(self._run_restic(["list", "snapshots", "--no-lock"], _SHORT).stdout.split())
        progress(f"{region}: listing {count:,} backups")
        listing = ["snapshots", "--no-lock", "--json", "--tag=warren", *_IN_PARALLEL]
        self._listed = self._run_restic(listing, _SHORT + count)
        self.snapshots = sorted(map(_parse_snapshot, json.loads(self._listed.stdout)))
        if not self.snapshots:
            self.refuse_damaged()
            raise self._unreadable_error(ExecResult(NO_REPOSITORY, "", ""))

    def refuse_damaged(self) -> None:
        """Refuses the repository if a snapshot can't be decrypted, which restic lists with a mere warning."""
        if "Ignoring" in self._listed.stderr:
            raise self._unreadable_error(self._listed)

    def read_manifest(self, snapshot: Snapshot) -> Mapping[str, Any]:
        """Returns what a snapshot has."""
        if snapshot.id not in self._manifests:
            self._progress(f"{self.region}: reading the backup of {format_time(snapshot.time)}")
            dumped = self._run_restic(["dump", "--no-lock", snapshot.id, "/manifest.json"], _SHORT)
            found = json.loads(dumped.stdout)
            if found["format"] > FORMAT:
                raise WarrenError(
                    f"The backup of {format_time(snapshot.time)} in {self.region} is too new: it has format "
                    f"{found['format']}, and this warren reads formats up to {FORMAT}.",
                    "Nothing was changed. Use the warren that made it.",
                )
            self._manifests[snapshot.id] = found
        return self._manifests[snapshot.id]

    def read_document(self, snapshot: Snapshot, name: str) -> dict[str, Any]:
        """Reads one of a snapshot's JSON files."""
        file = self.download(snapshot, name, self.read_manifest(snapshot)["documents"][name])
        return json.loads(unpacked(file.read_text("utf-8")))

    def download(self, snapshot: Snapshot, name: str, sha256: str, size: int = 0) -> Path:
        """Downloads one of a snapshot's files, and verifies its checksum. `size` is in bytes."""
        if size > shutil.disk_usage(self._spool).free:
            raise WarrenError(
                f"{self._spool.parent} has no room for the messages to restore.",
                "Nothing was changed. Set TMPDIR to a larger disk.",
            )
        file = self._spool / hashlib.sha256(f"{snapshot.id}/{name}".encode()).hexdigest()
        with file.open("w+b") as output:
            self._run_restic(["dump", "--no-lock", snapshot.id, f"/{name}"], _LONG, output)
            output.seek(0)
            if hashlib.file_digest(output, "sha256").hexdigest() != sha256:
                raise WarrenError(
                    f"The backup of {format_time(snapshot.time)} in {self.region} is damaged: {name} "
                    "does not have its checksum.",
                    _DAMAGED,
                )
        return file

    def check_integrity(self) -> None:
        """Reads all of the repository, and authenticates it."""
        self._progress(f"{self.region}: checking all {len(self.snapshots)} backups")
        self._run_restic(["check", "--read-data", "--retry-lock=10m"], _LONG)

    def _run_restic(
        self, arguments: Sequence[str], seconds: int, output: IO[bytes] | None = None
    ) -> ExecResult:
        done = self._restic(arguments, seconds, output)
        if done.code:
            raise self._unreadable_error(done)
        return done

    def _unreadable_error(self, done: ExecResult) -> WarrenError:
        if done.code in _list_refusals():
            why, remedy = _list_refusals()[done.code]
            return WarrenError(f"Cannot read the backups of {self.region}: {why}.", remedy)
        said = " ".join(done.stderr.split())[:400].rstrip(".")
        return WarrenError(
            f"The backups of {self.region} are damaged or inaccessible. restic says: {said}.",
            _DAMAGED,
        )


def _parse_snapshot(listed: Mapping[str, Any]) -> Snapshot:
    tags = dict(tag.split("=", 1) for tag in listed["tags"] if "=" in tag)
    return Snapshot(int(tags["time"]), listed["id"], int(tags["messages"]), "gap" in tags)
