"""The lock of a stack: one command at a time."""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import socket
import time
from collections.abc import Generator
from pathlib import Path

from warren.errors import WarrenError


@contextlib.contextmanager
def lock_stack(directory: Path, command: str) -> Generator[None]:
    """Holds the stack's lock, which the kernel releases when the process dies.

    Raises:
        WarrenError: another command holds it.
    """
    directory.mkdir(parents=True, exist_ok=True, mode=0o700)
    with (directory / "lock").open("a+") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise WarrenError(
                f"Another command is running on this stack: {_describe_holder(directory / 'lock')}.",
                "Wait until it ends, or stop it. Then run the command again.",
            ) from None
        file.truncate(0)
        holder = {
            "pid": os.getpid(),
            "host": socket.gethostname(),
            "command": command,
            "since": time.strftime("%Y-%m-%d %H:%M:%S %z"),
        }
        file.write(json.dumps(holder))
        file.flush()
        yield


def _describe_holder(file: Path) -> str:
    try:
        holder = json.loads(file.read_text())
    except OSError, ValueError:
        return "unknown"
    return (
        f"'{holder['command']}', process {holder['pid']} on {holder['host']}, "
        f"since {holder['since']}"
    )
