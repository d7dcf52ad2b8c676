"""Kubelets start in turn, since they bind the same socket."""

import fcntl
import os
import socket
import tempfile
from pathlib import Path
from unittest import mock

import pytest

from lab import configuration, device_plugins
from lab.region import Region


@pytest.fixture
def path(monkeypatch):
    # A socket's path has 107 bytes at most, which `tmp_path` may exceed.
    with tempfile.TemporaryDirectory() as directory:
        monkeypatch.setattr(device_plugins, "SOCKET", Path(directory, "plugins", "kubelet.sock"))
        yield device_plugins.SOCKET


def others_wait(path):
    directory = os.open(path.parent, os.O_RDONLY)
    try:
        fcntl.flock(directory, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return True
    finally:
        os.close(directory)
    return False


def test_others_wait_until_a_kubelet_has_bound_the_socket(path, monkeypatch):
    monkeypatch.setattr(configuration, "kubelet_flags", lambda *_: [])
    region = Region(mock.MagicMock(), mock.MagicMock())
    region.processes = mock.Mock()
    waiting = []
    region.processes.start.side_effect = lambda *_: waiting.append(others_wait(path))
    with socket.socket(socket.AF_UNIX) as listener:

        def pid(_name):
            waiting.append(others_wait(path))
            if len(waiting) == 3:
                listener.bind(str(path))
            return os.getpid()

        region.processes.pid.side_effect = pid
        region._start_kubelet(mock.Mock())
    assert waiting == [True] * 3
    assert not others_wait(path)


def test_a_socket_that_the_next_kubelet_deleted_counts_as_bound(path):
    with device_plugins.turn(), socket.socket(socket.AF_UNIX) as listener:
        assert not device_plugins.bound(os.getpid())
        listener.bind(str(path))
        path.unlink()
        assert device_plugins.bound(os.getpid())
    assert not device_plugins.bound(None)
