"""Holds a promotion in the journals while this process runs it. A stack has one promotion at a time."""

from __future__ import annotations

import contextlib
import os
import socket
import threading
import time
from collections.abc import Callable, Generator, Sequence
from dataclasses import replace
from typing import Any

from warren.clients.stack.region import (
    LiveRegion,
    read_parameter,
    retry_while_silent,
    set_parameter,
)
from warren.errors import WarrenError
from warren.project.polling import poll
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command
from warren.recover.journal.entry import (
    Entry,
    StepRecord,
    find_open_entry,
    put_entry_and_cancel_others,
    step_title,
    take_over_entry,
)
from warren.recover.journal.journal import (
    Journal,
    SilentJournalError,
    format_utc_now,
    read_journals,
)
from warren.recover.journal.records import REQUEST_PARAMETER, format_request

HEARTBEAT_SECONDS = 2.0
DEAD_AFTER_SECONDS = 9.0
"""Time without heartbeats after which another run counts as dead."""


class PromotionRun:
    """Numbers, prints and journals the steps of a promotion, and writes heartbeats.

    Attributes:
        entry: The current journal entry.
        resumed: Whether an earlier run had started it.
        count: Number of finished steps.
    """

    def __init__(
        self,
        journals: Sequence[Journal],
        entry: Entry,
        journal_errors: Sequence[str],
        progress: Progress,
        *,
        resumed: bool,
    ) -> None:
        self._journals, self._journal_errors, self._progress = journals, journal_errors, progress
        self._lock = threading.Lock()
        self._ended = threading.Event()
        self._taken_over_by = ""
        self._began = time.monotonic()
        self.entry, self.resumed, self.count = entry, resumed, 0

    def record_step(self, name: str, output: str) -> None:
        """Adds a finished step with its output. It is journaled with the next heartbeat."""
        self.count += 1
        step = StepRecord(name, round(time.monotonic() - self._began, 1), output)
        self._update_entry(steps=(*self.entry.steps, step))
        self._progress(f"{self.count}. {step_title(name)}: {output}")

    def retry[Answer](self, step: Callable[[], Answer]) -> Answer:
        """Runs an action, and repeats it while the region does not answer."""
        return retry_while_silent(step, self._progress)

    def announce_to_agents(
        self, region: LiveRegion, *, order: bool = False, lost: Sequence[str] = ()
    ) -> None:
        """Announces the promotion to the promoted region's agents, before the epoch is raised.

        They journal their work under this run's identity, and go on if the command stops.
        """
        text = format_request(self.entry, order=order, lost=lost)

        def write() -> None:
            with region.management() as management:
                if read_parameter(management, REQUEST_PARAMETER) != text:
                    set_parameter(management, REQUEST_PARAMETER, text)

        self.retry(write)

    def refuse_if_taken_over(self) -> None:
        """Checks that no other run has taken over the promotion.

        Raises:
            WarrenError: Another one has.
        """
        if self._taken_over_by:
            raise WarrenError(
                f"{self._taken_over_by} has taken over this promotion.",
                f"Wait for its end, and check {suggest_command('warren history')}.",
            )

    def send_heartbeats(self) -> None:
        """Writes heartbeats until they are stopped."""
        while not self._ended.wait(HEARTBEAT_SECONDS):
            self._update_entry(beat=self.entry.beat + 1)
            self._write_all_journals()

    def stop_heartbeats(self) -> None:
        """Stops the heartbeats."""
        self._ended.set()

    def close(self, outcome: str) -> list[str]:
        """Writes the result. Returns the journals that lack it, with the reasons."""
        self.stop_heartbeats()
        self._update_entry(ended=format_utc_now(), outcome=outcome)
        return [*self._journal_errors, *self._write_all_journals()]

    def _update_entry(self, **values: Any) -> None:
        with self._lock:
            self.entry = replace(self.entry, **values)

    def _write_all_journals(self) -> list[str]:
        journal_errors: list[str] = []
        for journal in self._journals:
            try:
                self._write_journal(journal)
            except WarrenError as error:
                journal_errors.append(error.message)
        return journal_errors

    def _write_journal(self, journal: Journal) -> None:
        def change(entries: Sequence[Entry]) -> Sequence[Entry]:
            for other in entries:
                if other.identity == self.entry.identity and other.holder != self.entry.holder:
                    self._taken_over_by = other.by
                    raise WarrenError(f"{other.by} has taken over the promotion.", "")
            with self._lock:
                return put_entry_and_cancel_others(entries, self.entry, format_utc_now())

        journal.update_entries(change)


@contextlib.contextmanager
def acquire_promotion(
    journals: Sequence[Journal], new_entry: Entry, progress: Progress
) -> Generator[PromotionRun]:
    """Starts a promotion, or resumes an unfinished one, and writes heartbeats until the block ends.

    Raises:
        WarrenError: Another promotion is running, or the promoted region's journal cannot be written.
    """
    contents, journal_errors = read_journals(journals, new_entry.to)
    # A command's open entry may lie before later promotions of the agents, whether or not it still runs.
    others = {
        entry.holder: (entry, journal)
        for journal, entries in contents
        for entry in entries
        if not entry.ended
    }
    for entry, journal in others.values():
        if not _watch_whether_run_is_dead(entry, journal, progress):
            raise WarrenError(
                f"{entry.by} is running '{entry.command_line}' since {entry.began} (process "
                f"{entry.process}).",
                "Wait until it ends, or stop it there. Then run the command again.",
            )
    newest = {last.holder: last for _, entries in contents if (last := find_open_entry(entries))}
    abandoned = max(
        (entry for entry in newest.values() if entry.is_same_promotion(new_entry)),
        key=lambda entry: (len(entry.steps), entry.beat),
        default=None,
    )
    chosen = new_entry if abandoned is None else take_over_entry(abandoned, new_entry)
    seen = {entry.holder for _, entries in contents for entry in entries}
    written: list[Journal] = []
    for journal, _ in contents:
        try:
            journal.update_entries(
                lambda entries: put_entry_and_cancel_others(
                    _refuse_concurrent_start(entries, seen, chosen), chosen, format_utc_now()
                )
            )
        except SilentJournalError as error:
            if journal.region == new_entry.to:
                raise
            journal_errors.append(error.message)
        else:
            written.append(journal)
    for text in journal_errors:
        progress(f"NOTE: {text} It is not needed, and skipped")
    if abandoned is not None:
        progress(f"resuming the run of {chosen.began}")
    run = PromotionRun(written, chosen, journal_errors, progress, resumed=abandoned is not None)
    thread = threading.Thread(target=run.send_heartbeats, daemon=True)
    thread.start()
    try:
        yield run
    finally:
        run.stop_heartbeats()
        thread.join(HEARTBEAT_SECONDS)


def _refuse_concurrent_start(
    entries: Sequence[Entry], seen: set[str], chosen: Entry
) -> Sequence[Entry]:
    """Raises if another promotion has started since the journals were read."""
    last = find_open_entry(entries)
    if last is not None and last.holder not in seen and last.holder != chosen.holder:
        raise WarrenError(
            f"{last.by} has just started '{last.command_line}'.",
            f"Check its result with {suggest_command('warren history')}.",
        )
    return entries


def _watch_whether_run_is_dead(entry: Entry, journal: Journal, progress: Progress) -> bool:
    """Whether the run of an entry has ended: by its process on this machine, by its heartbeats elsewhere."""
    if entry.agent:
        return True  # the agents go on beside a command, and restore nothing twice
    if entry.by.rpartition("@")[2] == socket.gethostname() and not _is_process_running(
        entry.process
    ):
        return True
    progress(
        f"{entry.by} started '{entry.command_line}' at {entry.began}, which is unfinished; checking for "
        f"{DEAD_AFTER_SECONDS:.0f} s whether it is still running"
    )
    for _ in poll(DEAD_AFTER_SECONDS, every=HEARTBEAT_SECONDS / 2, pause_first=True):
        last = find_open_entry(
            [one for one in journal.read_entries() if not (one.agent or one.ended)]
        )
        if last is None:
            return True
        if (last.holder, last.beat) != (entry.holder, entry.beat):
            return False
    return True


def _is_process_running(process: int) -> bool:
    try:
        os.kill(process, 0)
    except OSError as error:  # a process of another user runs
        return isinstance(error, PermissionError)
    return True
