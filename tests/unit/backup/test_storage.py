"""Downloaded messages do not outlive the command."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

PROGRAM = """
import os, signal, sys
from unittest import mock
from warren.backup import storage

number = signal.Signals[sys.argv[1]]
signal.signal(number, signal.SIG_DFL)
with mock.patch.object(storage.Storage, "_jobs"), mock.patch.object(storage, "Repository"):
    with storage.opened(mock.Mock(lost=[]), None, "east", print) as stored:
        stored.repository("east")
        print(*os.listdir(os.environ["TMPDIR"]), flush=True)
        signal.raise_signal(number)
"""


@pytest.mark.parametrize("name", ["SIGTERM", "SIGHUP"])
def test_downloads_are_deleted_when_the_command_is_terminated(tmp_path, name):
    done = subprocess.run(
        [sys.executable, "-c", PROGRAM, name],
        cwd=Path(__file__).parents[3],
        env={**os.environ, "TMPDIR": str(tmp_path)},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.stdout.startswith("warren-restore-"), done.stderr
    assert list(tmp_path.iterdir()) == []
