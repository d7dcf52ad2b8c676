"""Processes that the lab starts, finds again and ends, and none of others."""

import json
import os
import subprocess
import sys

import pytest

from warren.lab.errors import LabError, wait_for
from warren.lab.processes import Processes, pid_with_command, start_time


@pytest.fixture
def foreign_process(tmp_path):
    """A process that no lab wrote down, and its command, which the kernel shows already."""
    command = [sys.executable, "-c", "import time; time.sleep(60)", str(tmp_path)]
    process = subprocess.Popen(command)
    wait_for(
        "the command in /proc", lambda: pid_with_command(command) == process.pid, 10, interval=0.01
    )
    yield process, command
    process.kill()
    process.wait()


def test_unrecorded_process_is_adopted_by_its_command_line(tmp_path, foreign_process):
    stray, command = foreign_process
    processes = Processes(tmp_path / "pids", tmp_path / "logs")
    processes.start("part", command)
    assert processes.pid("part") == stray.pid, "a second one was started beside it"
    processes.stop("part", grace=5)
    assert start_time(stray.pid) is None


def test_command_line_must_match_exactly(foreign_process):
    _, command = foreign_process
    assert pid_with_command([*command[:-1], f"{command[-1]}x"]) is None
    assert pid_with_command(command[:-1]) is None


def test_running_process_is_not_started_twice(tmp_path):
    processes = Processes(tmp_path / "pids", tmp_path / "logs")
    # Found by its command if it ran already, and so its own: no other sleeps for just that long.
    command = ["sleep", f"60.{os.getpid()}"]
    processes.start("part", command)
    try:
        first = processes.pid("part")
        processes.start("part", command)
        assert first is not None
        assert processes.pid("part") == first
    finally:
        processes.stop("part", grace=0)
    assert not processes.is_alive("part")
    assert processes.names() == []


def test_reused_pid_is_never_signalled(tmp_path, foreign_process):
    process, _ = foreign_process
    processes = Processes(tmp_path, tmp_path)
    (tmp_path / "old.json").write_text(json.dumps({"pid": process.pid, "start": "1"}))
    assert not processes.is_alive("old")
    processes.stop("old", grace=1)
    assert process.poll() is None, "a process was ended that the lab did not start"
    record = {"pid": process.pid, "start": start_time(process.pid)}
    (tmp_path / "own.json").write_text(json.dumps(record))
    processes.stop("own", grace=5)
    assert start_time(process.pid) is None


def test_wait_timeout_names_its_subject_and_the_last_log_line(tmp_path):
    log = tmp_path / "part.log"
    log.write_text("first\nthe reason\n")
    told = r"the thing: not within 0 s\. Last line of part\.log: the reason"
    with pytest.raises(LabError, match=told):
        wait_for("the thing", lambda: False, 0.1, log=log)
    with pytest.raises(LabError, match="its process ended"):
        wait_for("the thing", lambda: False, 60, alive=lambda: False)
