"""Starts and stops the lab's own processes.

A process is identified by its pid and its start time, so that a reused pid is never signalled.
"""

from __future__ import annotations

import json
import os
import signal
import subprocess
import time
from collections.abc import Generator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path


def start_time(pid: int) -> str | None:
    """Returns a process's start time in clock ticks; None if it does not exist or is a zombie."""
    try:
        text = Path(f"/proc/{pid}/stat").read_text()
    except OSError:
        return None
    fields = text.rpartition(")")[2].split()
    return None if fields[0] == "Z" else fields[19]


@dataclass(frozen=True)
class Processes:
    """The processes of one region (or of the lab), with their pid files and logs.

    Attributes:
        namespace: network namespace that they are started in; None for the host's.
    """

    pids: Path
    logs: Path
    namespace: str | None = None

    def log_path(self, name: str) -> Path:
        return self.logs / f"{name}.log"

    def start(
        self, name: str, command: Sequence[str], environment: Mapping[str, str] | None = None
    ) -> None:
        """Starts a detached process, unless it is running.

        A process that a killed run started without writing its pid file is found by its command, and
        adopted. It uses nsenter, since `ip netns exec` remounts /sys and hides the cgroups.
        """
        if self.is_alive(name):
            return
        self.pids.mkdir(parents=True, exist_ok=True)
        self.logs.mkdir(parents=True, exist_ok=True)
        if (running_pid := pid_with_command(command)) is not None:
            self._write_pid_file(name, running_pid)
            return
        inside = ["nsenter", f"--net=/run/netns/{self.namespace}"] if self.namespace else []
        argv = [*inside, *command]
        log = self.log_path(name)
        if log.exists():
            log.replace(log.with_suffix(".log.1"))
        with log.open("wb") as output:
            process = subprocess.Popen(
                argv,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=subprocess.STDOUT,
                start_new_session=True,
                env={**os.environ, **(environment or {})},
            )
        self._write_pid_file(name, process.pid)

    def _write_pid_file(self, name: str, pid: int) -> None:
        (self.pids / f"{name}.json").write_text(json.dumps({"pid": pid, "start": start_time(pid)}))

    def pid(self, name: str) -> int | None:
        """Returns the process's pid; None if it is not running."""
        try:
            record = json.loads((self.pids / f"{name}.json").read_text())
        except OSError, ValueError:
            return None
        recorded_start = record.get("start")
        return (
            record["pid"]
            if recorded_start and start_time(record["pid"]) == recorded_start
            else None
        )

    def is_alive(self, name: str) -> bool:
        return self.pid(name) is not None

    def names(self) -> list[str]:
        """Returns the names of all processes with a pid file, running or not."""
        return sorted(item.stem for item in self.pids.glob("*.json")) if self.pids.exists() else []

    def stop(self, name: str, grace: float) -> None:
        """Sends SIGTERM, and SIGKILL after `grace` seconds; with no grace, only SIGKILL."""
        pid = self.pid(name)
        if pid is not None:
            if grace > 0:
                _send_signal(pid, signal.SIGTERM)
                end = time.monotonic() + grace
                while self.is_alive(name) and time.monotonic() < end:
                    time.sleep(0.05)
            if self.is_alive(name):
                _send_signal(pid, signal.SIGKILL)
            _reap(pid)
        (self.pids / f"{name}.json").unlink(missing_ok=True)


def kill_processes(pids: Sequence[int]) -> None:
    """Sends SIGKILL to processes that the caller knows to be the lab's, and waits up to 5 s for them."""
    for pid in pids:
        _send_signal(pid, signal.SIGKILL)
    limit = time.monotonic() + 5
    while any(start_time(pid) for pid in pids) and time.monotonic() < limit:
        time.sleep(0.05)
        for pid in pids:
            _reap(pid)


def pids_with_argument(argument: str) -> list[int]:
    """Returns the processes with exactly this argument, such as containerd's shims with its socket's path."""
    return [pid for pid, arguments in _running_commands() if argument.encode() in arguments]


def pid_with_command(command: Sequence[str]) -> int | None:
    """Returns a process that was started with exactly this command."""
    wanted = [item.encode() for item in command]
    return next((pid for pid, arguments in _running_commands() if arguments == wanted), None)


def _running_commands() -> Generator[tuple[int, list[bytes]]]:
    for entry in Path("/proc").iterdir():
        if entry.name.isdigit() and int(entry.name) != os.getpid():
            try:
                yield int(entry.name), (entry / "cmdline").read_bytes().split(b"\0")[:-1]
            except OSError:
                continue


def _send_signal(pid: int, number: int) -> None:
    try:
        os.kill(pid, number)
    except ProcessLookupError:
        return


def _reap(pid: int) -> None:
    """Collects the exit status if the process is our child, so that it does not stay a zombie."""
    try:
        os.waitpid(pid, os.WNOHANG)
    except ChildProcessError:
        return
