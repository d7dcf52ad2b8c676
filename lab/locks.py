"""Locks that the labs of one machine wait for."""

from __future__ import annotations

import fcntl
from collections.abc import Callable, Generator
from contextlib import contextmanager
from pathlib import Path


@contextmanager
def held(lock: Path, progress: Callable[[str], None], holder: str) -> Generator[None]:
    """Holds the lock of a file, which is created if needed. The lock ends with its process.

    Args:
        lock: the file.
        progress: is told before a wait.
        holder: who else may hold the lock, as in "waiting for ...".
    """
    lock.parent.mkdir(parents=True, exist_ok=True)
    with lock.open("w") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            progress(f"waiting for {holder}")
            fcntl.flock(file, fcntl.LOCK_EX)
        yield
