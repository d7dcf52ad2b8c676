"""The embedded engine's state holds secrets: it is never read from, or written into, a file of others."""

from __future__ import annotations

import json
import os
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

import pytest

from warren.errors import WarrenError
from warren.plan.state import StackState, StateEntry


def entry() -> StateEntry:
    return StateEntry(
        "urn", "random:x", "x", "", custom=True, id="1", inputs={}, outputs={"a": "word"}
    )


def kept(folder: Path) -> StackState:
    state = StackState(folder)
    state.put(entry())
    return state


def test_preexisting_temporary_file_receives_no_secret(tmp_path: Path) -> None:
    """Whoever made it with mode 0666, or keeps it open, would read what is written there."""
    waiting = tmp_path / "state.new"
    waiting.touch()
    waiting.chmod(0o666)
    with waiting.open(encoding="utf-8") as open_before:
        state = kept(tmp_path)
        assert open_before.read() == ""
    assert state.file.stat().st_mode & 0o777 == 0o600


def test_symlink_at_the_temporary_path_is_not_followed(tmp_path: Path) -> None:
    elsewhere = tmp_path / "elsewhere"
    elsewhere.write_text("mine", "utf-8")
    (tmp_path / "state.new").symlink_to(elsewhere)
    kept(tmp_path)
    assert elsewhere.read_text("utf-8") == "mine"


@pytest.mark.parametrize("mode", [0o666, 0o640, 0o604])
def test_state_readable_by_others_is_refused(tmp_path: Path, mode: int) -> None:
    file = kept(tmp_path).file
    file.chmod(mode)
    with pytest.raises(
        WarrenError, match=rf"other users can read it \(mode {mode:o}\)\. Run: chmod 600"
    ):
        StackState(tmp_path)


@pytest.mark.skipif(os.geteuid() != 0, reason="skipped: only root can give a file away")
def test_a_state_of_another_user_is_refused(tmp_path: Path) -> None:
    file = kept(tmp_path).file
    os.chown(file, 65534, 65534)
    with pytest.raises(WarrenError, match=r"belongs to another user \(UID 65534\)"):
        StackState(tmp_path)


def test_symlinked_state_is_refused(tmp_path: Path) -> None:
    file = kept(tmp_path).file
    file.rename(tmp_path / "elsewhere")
    file.symlink_to(tmp_path / "elsewhere")
    with pytest.raises(WarrenError, match="is a symbolic link"):
        StackState(tmp_path)


def test_state_round_trips(tmp_path: Path) -> None:
    kept(tmp_path)
    assert StackState(tmp_path).entries["urn"].outputs == {"a": "word"}


def test_each_resource_is_serialised_once(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Else the state of a large stack takes longer than the stack."""
    sizes: list[int] = []
    dumps = json.dumps

    def counted(item: object) -> str:
        text = dumps(item)
        sizes.append(len(text))
        return text

    monkeypatch.setattr(json, "dumps", counted)
    state = StackState(tmp_path)
    many = [replace(entry(), urn=f"urn-{number}") for number in range(50)]
    for item in many:
        state.put(item)
    assert sum(sizes) < 2 * state.file.stat().st_size
    assert list(StackState(tmp_path).entries.values()) == many


def test_concurrent_puts_are_batched_and_durable(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """One write is for all who wait; nobody goes on before what he put is on disk."""
    writes: list[int] = []

    def slow(descriptor: int) -> None:
        writes.append(descriptor)
        time.sleep(0.02)

    monkeypatch.setattr(os, "fsync", slow)
    state = StackState(tmp_path)

    def put(number: int) -> bool:
        urn = f"urn-{number}"
        state.put(replace(entry(), urn=urn))
        kept = json.loads(state.file.read_text("utf-8"))["resources"]
        return urn in [item["urn"] for item in kept]

    with ThreadPoolExecutor(40) as pool:
        assert all(pool.map(put, range(40)))
    assert len(writes) < 20
    assert len(StackState(tmp_path).entries) == 40
