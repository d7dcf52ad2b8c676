"""What the lab wants of a machine, and the packages that it installs."""

import os
import platform
import sys
import threading
import time

import pytest

from warren.lab import prerequisites
from warren.lab.errors import LabError
from warren.lab.parts import SOURCE


@pytest.mark.parametrize(
    ("owner", "name", "value", "told"),
    [
        (sys, "platform", "darwin", "only Linux has"),
        (os, "geteuid", lambda: 1000, r"needs root\. Run it as root, or name Kubernetes clusters"),
        (platform, "machine", lambda: "riscv64", r"for this processor \(riscv64\)"),
        (prerequisites, "FREE_DISK_GIB", 10**9, "GiB free, and the lab wants 1000000000 GiB"),
    ],
    ids=["another system", "not root", "another processor", "too little disk"],
)
def test_missing_prerequisite_is_reported_before_any_change(
    tmp_path, monkeypatch, owner, name, value, told
):
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(owner, name, value)
    with pytest.raises(LabError, match=told):
        prerequisites.check_and_install_prerequisites(tmp_path / "state", tmp_path / "cache", print)
    assert list(tmp_path.iterdir()) == []


def test_too_old_go_is_refused_with_the_version_of_go_mod(tmp_path, monkeypatch, stand_in):
    stand_in("go", "echo go version go1.19.8 linux/amd64")
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(prerequisites, "FREE_DISK_GIB", 0)
    monkeypatch.setattr(prerequisites, "FREE_MEMORY_GIB", 0)
    with pytest.raises(LabError, match=r"Go 1\.19 is too old") as refused:
        prerequisites.check_and_install_prerequisites(tmp_path / "state", tmp_path / "cache", print)
    assert f"\ngo {refused.value.remedy.split()[2]}." in (SOURCE / "go.mod").read_text()


def test_packages_are_named_before_they_are_installed_and_can_be_forbidden(tmp_path, monkeypatch):
    monkeypatch.setenv(prerequisites.INSTALL_VARIABLE, "no")
    with pytest.raises(LabError, match=r"missing, and .*forbids.*Run: apt-get install nftables$"):
        prerequisites.install_packages(["nftables"], tmp_path / "state", print)
    assert list(tmp_path.iterdir()) == []


@pytest.fixture
def apt_calls(monkeypatch, stand_in, tmp_path):
    """What a made-up apt-get was asked for."""
    stand_in("apt-get", f'echo "$*" >> {tmp_path / "ran"}')
    monkeypatch.delenv(prerequisites.INSTALL_VARIABLE, raising=False)
    return tmp_path / "ran"


def test_packages_are_announced_before_installation(tmp_path, monkeypatch, apt_calls):
    monkeypatch.setattr(prerequisites, "missing_packages", list)
    said = []
    prerequisites.install_packages(
        ["conntrack", "nftables"], tmp_path, lambda text: said.append((text, apt_calls.exists()))
    )
    assert apt_calls.read_text().splitlines() == [
        "update -q",
        "install -qy --no-install-recommends conntrack nftables",
    ]
    ((first, already),) = said
    assert not already, "before apt-get is run at all"
    assert "installs them now: conntrack nftables" in first
    assert f"{prerequisites.INSTALL_VARIABLE}=no forbids" in first


@pytest.mark.usefixtures("apt_calls")
def test_only_requested_packages_must_be_installed(tmp_path, monkeypatch):
    """The tests of Erlang code want one package, on a machine that never had a lab."""
    monkeypatch.setattr(prerequisites, "missing_packages", lambda: ["containerd", "runc"])
    prerequisites.install_packages(["mmdebstrap"], tmp_path, print)
    with pytest.raises(LabError, match=r"could not install runc \(exit 0\)"):
        prerequisites.install_packages(["runc"], tmp_path, print)


def test_two_labs_that_start_at_once_install_one_after_the_other(tmp_path, monkeypatch):
    there = threading.Event()
    runs = []

    def install(_packages, state, _progress):
        runs.append(state.name)
        time.sleep(0.2)
        there.set()

    monkeypatch.setattr(prerequisites, "missing_packages", lambda: [] if there.is_set() else ["x"])
    monkeypatch.setattr(prerequisites, "install_packages", install)
    monkeypatch.setattr(prerequisites, "_check_free_memory", lambda: None)
    monkeypatch.setattr(prerequisites, "_check_free_disk", lambda _where: None)
    monkeypatch.setattr(prerequisites.os, "geteuid", lambda: 0)
    monkeypatch.setattr(prerequisites, "_check_go", lambda: None)
    said = []
    labs = [
        threading.Thread(
            target=prerequisites.check_and_install_prerequisites,
            args=(tmp_path / name, tmp_path / "cache", said.append),
        )
        for name in ("one", "other")
    ]
    for lab in labs:
        lab.start()
    for lab in labs:
        lab.join()
    assert len(runs) == 1
    assert said == ["waiting for another lab that installs packages"]
