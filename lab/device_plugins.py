"""The one socket that all kubelets of a machine share.

No flag moves it. A kubelet deletes the socket and then binds it, and exits if another one bound it in
between. So kubelets start in turn, also those of different labs. The lab has no device plugins, so it does
not matter whose socket remains.
"""

from __future__ import annotations

import fcntl
import os
from collections.abc import Generator
from contextlib import contextmanager
from pathlib import Path

SOCKET = Path("/var/lib/kubelet/device-plugins/kubelet.sock")


@contextmanager
def turn() -> Generator[None]:
    """Waits until no other kubelet is starting, and holds the others back."""
    SOCKET.parent.mkdir(parents=True, exist_ok=True)
    directory = os.open(SOCKET.parent, os.O_RDONLY)
    try:
        fcntl.flock(directory, fcntl.LOCK_EX)
        yield
    finally:
        os.close(directory)


def bound(pid: int | None) -> bool:
    """Whether the kubelet with this pid has bound the socket. The kernel lists sockets by network namespace,
    and keeps the path of one that was deleted."""
    try:
        return pid is not None and f" {SOCKET}\n" in Path(f"/proc/{pid}/net/unix").read_text()
    except OSError:
        return False
