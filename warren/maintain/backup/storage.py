"""Opens the regions' repositories, each through a pod that can read it."""

from __future__ import annotations

import contextlib
import functools
import posixpath
import tempfile
from collections.abc import Generator, Sequence
from pathlib import Path
from typing import IO

from warren.clients.stack.region import open_cluster, refuse_unknown_regions, translate_failures
from warren.clients.streams import ExecResult, exec_in_pod
from warren.components.shared.names.backup import RESTIC_PATH
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.maintain.backup.jobs import CONTAINER, BackupJobs
from warren.maintain.backup.repository import NO_REPOSITORY, Repository
from warren.project.progress import Progress
from warren.project.stopping import interrupt_on_termination


class BackupStorage:
    """All backups of a stack. Use it inside `with opened(...)`."""

    def __init__(
        self,
        outputs: StackOutputs[str],
        directory: Path,
        reachable_region: str,
        progress: Progress,
        cleanup: contextlib.ExitStack,
        other_stack: str | None = None,
    ) -> None:
        self._other_stack = other_stack
        self._outputs, self._directory, self._progress, self._cleanup = (
            outputs,
            directory,
            progress,
            cleanup,
        )
        self._near = self._open_jobs(reachable_region)
        self._opened: dict[str, Repository] = {}

    def list_backup_regions(self, source: str) -> list[str]:
        """Returns the regions that back up the messages of `source`; lost ones last."""
        found = [name for name, item in self._near.storage.items() if source in item["sources"]]
        return sorted(found, key=lambda name: name in self._outputs.lost)

    def open_repository(self, region: str) -> Repository:
        """Returns the backups that a region has taken.

        Raises:
            WarrenError: they can't be read.
        """
        if region not in self._opened:
            self._opened[region] = self._start_repository(region)
        return self._opened[region]

    def _open_jobs(self, region: str) -> BackupJobs:
        refuse_unknown_regions(self._outputs, region)
        cluster = open_cluster(self._outputs, region, self._directory)
        return BackupJobs(region, cluster, self._outputs.namespace, self._progress)

    def _choose_reader(self, region: str) -> BackupJobs:
        """Chooses the region itself, whose rights are proven; if it is gone, another one that may read its
        backups."""
        if region not in self._outputs.lost:
            try:
                return self._open_jobs(region)
            except WarrenError as error:
                self._progress(error.message)
        if self._near.storage[region]["volume"] and region != self._near.region:
            raise WarrenError(
                f"The backups of {region} are on a volume there, or in a bucket that only its own stack "
                "knows, and the region is gone.",
                "Other regions have its messages: restore them with --no-definitions.",
            )
        readers: Sequence[str] | None = self._near.storage[region].get("readers")
        if readers is None or self._near.region in readers:
            return self._near
        for other in readers:
            if other != region and other not in self._outputs.lost:
                try:
                    return self._open_jobs(other)
                except WarrenError as error:
                    self._progress(error.message)
        raise WarrenError(
            f"{region} is gone, and no region that answers may read its bucket, since none is in the same "
            "cloud.",
            "Other regions have its messages: restore them with --no-definitions.",
        )

    def _start_repository(self, region: str) -> Repository:
        jobs = self._choose_reader(region)
        pod = self._cleanup.enter_context(jobs.start_idle_pod())
        environment: dict[str, str] = dict(jobs.storage[region]["environment"])
        if self._other_stack is not None:
            folder = posixpath.dirname(environment["RESTIC_REPOSITORY"])
            name = f"{self._other_stack}-{region}"
            environment["RESTIC_REPOSITORY"] = posixpath.join(folder, name)
        variables = [f"{key}={value}" for key, value in environment.items()]
        # Another region or stack may only read, and a lock is a file.
        is_writer = jobs.region == region and self._other_stack is None
        unlocked = [] if is_writer else ["--no-lock"]

        def restic(arguments: Sequence[str], seconds: int, output: IO[bytes] | None) -> ExecResult:
            command = [
                "env",
                *variables,
                "timeout",
                str(seconds),
                RESTIC_PATH,
                *arguments,
                *unlocked,
            ]
            with translate_failures(jobs.region):
                done = exec_in_pod(
                    jobs.cluster,
                    pod.namespace,
                    pod.name,
                    command,
                    container=CONTAINER,
                    seconds=seconds + 60,
                    reply=None if output is None else functools.partial(_write_output, output),
                )
            if self._other_stack is not None and done.code == NO_REPOSITORY:
                raise WarrenError(
                    f"There are no backups in {environment['RESTIC_REPOSITORY']}.",
                    "Write --repository PROJECT-STACK, and give this stack the other stack's storage "
                    "and names of regions: docs/backup.md#restore-into-another-stack.",
                    2,
                )
            return done

        spool = self._cleanup.enter_context(tempfile.TemporaryDirectory(prefix="warren-restore-"))
        return Repository(region, restic, Path(spool), self._progress)


def _write_output(file: IO[bytes], data: bytes) -> bytes:
    """Takes a command's output, and answers nothing."""
    file.write(data)
    return b""


@contextlib.contextmanager
def open_storage(
    outputs: StackOutputs[str],
    directory: Path,
    reachable_region: str,
    progress: Progress,
    other_stack: str | None = None,
) -> Generator[BackupStorage]:
    """Opens a stack's backups. Afterwards it deletes the pods that read them, and the downloaded files.

    Args:
        reachable_region: a region that answers.
        other_stack: PROJECT-STACK of a stack with the same storage, whose backups are read instead.
    """
    # The files have messages in plain text, so a cancelled job or a closed terminal must not leave them.
    with interrupt_on_termination(), contextlib.ExitStack() as cleanup:
        yield BackupStorage(outputs, directory, reachable_region, progress, cleanup, other_stack)
