"""Kubelets start in turn, since they bind the same socket."""

import fcntl
import os
import socket
import tempfile
from pathlib import Path
from unittest import mock

import pytest

from warren.lab import configuration, device_plugins
from warren.lab.region import LabRegion


@pytest.fixture
def path(monkeypatch):
    # A socket's path has 107 bytes at most, which `tmp_path` may exceed.
    with tempfile.TemporaryDirectory() as directory:
        monkeypatch.setattr(device_plugins, "SOCKET", Path(directory, "kubelet.sock"))
        monkeypatch.setattr(device_plugins, "LOCK", Path(directory, "lock"))
        yield device_plugins.SOCKET


def others_wait():
    with device_plugins.LOCK.open("w") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return True
    return False


def test_others_wait_until_a_kubelet_has_bound_the_socket(path, monkeypatch):
    monkeypatch.setattr(configuration, "kubelet_flags", lambda *_: [])
    region = LabRegion(mock.MagicMock(), mock.MagicMock())
    region.processes = mock.Mock()
    waiting = []
    region.processes.start.side_effect = lambda *_: waiting.append(others_wait())
    with socket.socket(socket.AF_UNIX) as listener:

        def pid(_name):
            waiting.append(others_wait())
            if len(waiting) == 3:
                listener.bind(str(path))
            return os.getpid()

        region.processes.pid.side_effect = pid
        region._start_kubelet(mock.MagicMock(), print)
    assert waiting == [True] * 3
    assert not others_wait()


def test_a_socket_that_the_next_kubelet_deleted_counts_as_bound(path):
    with socket.socket(socket.AF_UNIX) as listener:
        assert not device_plugins.has_bound_socket(os.getpid())
        listener.bind(str(path))
        path.unlink()
        assert device_plugins.has_bound_socket(os.getpid())
    assert not device_plugins.has_bound_socket(None)
