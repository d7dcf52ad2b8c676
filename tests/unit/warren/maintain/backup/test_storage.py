"""Who reads a lost region's backups, and that downloaded messages do not outlive the command."""

import contextlib
import os
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

import pytest

from warren.errors import WarrenError
from warren.maintain.backup.storage import BackupStorage

PROGRAM = """
import os, signal, sys
from unittest import mock
from warren.maintain.backup import storage

number = signal.Signals[sys.argv[1]]
signal.signal(number, signal.SIG_DFL)
with mock.patch.object(storage.BackupStorage, "_open_jobs"), mock.patch.object(storage, "Repository"):
    with storage.open_storage(mock.Mock(lost=[]), None, "east", print) as stored:
        stored.open_repository("east")
        print(*os.listdir(os.environ["TMPDIR"]), flush=True)
        signal.raise_signal(number)
"""


@pytest.mark.parametrize("name", ["SIGTERM", "SIGHUP"])
def test_downloads_are_deleted_when_the_command_is_terminated(tmp_path, name):
    done = subprocess.run(
        [sys.executable, "-c", PROGRAM, name],
        cwd=Path(__file__).parents[5],
        env={**os.environ, "TMPDIR": str(tmp_path)},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.stdout.startswith("warren-restore-"), done.stderr
    assert list(tmp_path.iterdir()) == []


def find_reader(monkeypatch, **repository):
    """Returns the region that reads the backups of the lost region east, for a restore in west."""
    repositories = {"east": {"volume": False, **repository}}
    monkeypatch.setattr(
        BackupStorage,
        "_open_jobs",
        lambda _, region: SimpleNamespace(region=region, storage=repositories),
    )
    known = SimpleNamespace(lost=["east", "south"])
    return BackupStorage(known, None, "west", print, None)._choose_reader("east").region


def test_lost_regions_bucket_is_read_by_a_region_with_the_right(monkeypatch):
    assert find_reader(monkeypatch) == "west"
    assert find_reader(monkeypatch, readers=["east", "north", "west"]) == "west"
    assert find_reader(monkeypatch, readers=["east", "south", "north"]) == "north"


def test_unreadable_bucket_is_reported_with_a_remedy(monkeypatch):
    with pytest.raises(WarrenError, match="--no-definitions"):
        find_reader(monkeypatch, readers=["east", "south"])


@pytest.mark.parametrize(("reader", "last"), [("east", "check"), ("west", "--no-lock")])
def test_another_regions_repository_is_checked_without_writing_a_lock(monkeypatch, reader, last):
    execute = mock.Mock()
    monkeypatch.setattr(BackupStorage, "_open_jobs", mock.Mock())
    monkeypatch.setattr(BackupStorage, "_choose_reader", lambda *_: mock.MagicMock(region=reader))
    monkeypatch.setattr("warren.maintain.backup.storage.exec_in_pod", execute)
    monkeypatch.setattr("warren.maintain.backup.storage.Repository", lambda _, restic, *__: restic)
    with contextlib.ExitStack() as cleanup:
        BackupStorage(None, None, "west", print, cleanup).open_repository("east")(
            ["check"], 1, None
        )
    assert execute.call_args.args[3][-1] == last
