"""Checks that the machine can run a lab, before anything is changed."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from warren.lab import conda_forge, kubernetes_release, locks
from warren.lab.errors import LabError, last_log_line
from warren.lab.parts import SOURCE, Progress

PROGRAMS = {
    "etcd": "etcd-server",
    "containerd": "containerd",
    "ctr": "containerd",
    "runc": "runc",
    "nft": "nftables",
    "iptables": "iptables",
    "conntrack": "conntrack",
    "ip": "iproute2",
    "nsenter": "util-linux",
    "sysctl": "procps",
    "mmdebstrap": "mmdebstrap",
}
"""Programs, and the Debian package that has each."""

CNI_PLUGINS = (Path("/usr/lib/cni"), Path("/opt/cni/bin"))
CNI_PACKAGE = "containernetworking-plugins"

KEYRING = Path("/usr/share/keyrings/debian-archive-keyring.gpg")
"""The keys of the images' packages, which Ubuntu lacks."""

INSTALL_VARIABLE = "WARREN_LAB_INSTALL"
"""Environment variable; "no" keeps the lab from installing packages."""

OLDEST_GO = (1, 27)
"""The `go` line of go/go.mod."""

FREE_DISK_GIB = 12
FREE_MEMORY_GIB = 4


def cni_directory() -> Path | None:
    """Returns the directory of the CNI plugins; None if they are not installed."""
    return next((item for item in CNI_PLUGINS if (item / "bridge").exists()), None)


def missing_packages() -> list[str]:
    """Returns the Debian packages whose programs are missing."""
    packages = {package for program, package in PROGRAMS.items() if shutil.which(program) is None}
    if cni_directory() is None:
        packages.add(CNI_PACKAGE)
    if not (KEYRING.exists() or KEYRING.with_suffix(".pgp").exists()):
        packages.add(KEYRING.stem)
    return sorted(packages)


def check_and_install_prerequisites(state: Path, cache: Path, progress: Progress) -> None:
    """Checks root, kernel, processor, disk, memory, Go and packages. Installs packages if apt is there.

    Raises:
        LabError: for the first thing that is missing, with what to do about it.
    """
    if sys.platform != "linux":
        raise LabError(
            "The lab is made of network namespaces and cgroups, which only Linux has.",
            "Use a Linux machine or virtual machine, or name Kubernetes clusters of your own in "
            "Pulumi.dev.yaml (docs/own-project.md, 'Your own clusters').",
        )
    if os.geteuid() != 0:
        raise LabError(
            "The lab makes network namespaces and mounts, and so needs root.",
            "Run it as root, or name Kubernetes clusters of your own in Pulumi.dev.yaml "
            "(docs/own-project.md, 'Your own clusters').",
        )
    if not Path("/dev/net/tun").exists():
        raise LabError(
            "/dev/net/tun is missing, and the cables between regions are made with it.",
            "Load the kernel module 'tun' (modprobe tun), or give the container that device.",
        )
    for package in kubernetes_release.PACKAGES:
        package.select_build()
    conda_forge.check_library()
    for directory in (state, cache):
        _check_free_disk(directory)
    _check_free_memory()
    _check_go()
    if missing_packages():
        # apt-get gives up at once where another one runs.
        with locks.hold_lock(cache / "apt.lock", progress, "another lab that installs packages"):
            # Another lab, started at the same time, may have installed them meanwhile.
            if packages := missing_packages():
                install_packages(packages, state, progress)


def _check_go() -> None:
    remedy = f"Install Go {OLDEST_GO[0]}.{OLDEST_GO[1]} or newer and put its bin directory on PATH."
    if shutil.which("go") is None:
        raise LabError(
            "Go is not on PATH, and CoreDNS and the lab's own programs are compiled with it.",
            remedy,
        )
    # In the module's directory, a Go that may download a newer toolchain answers with that one.
    done = subprocess.run(
        ["go", "version"], cwd=SOURCE, capture_output=True, text=True, check=False
    )
    version = re.search(r"go(\d+)\.(\d+)", done.stdout)
    if version is None:
        raise LabError(f"'go version' failed: {done.stderr.strip()[-300:]}.", remedy)
    if (int(version[1]), int(version[2])) < OLDEST_GO:
        raise LabError(f"Go {version[1]}.{version[2]} is too old to compile CoreDNS.", remedy)


def _check_free_disk(directory: Path) -> None:
    existing = directory
    while not existing.exists():
        existing = existing.parent
    free = shutil.disk_usage(existing).free / 2**30
    if free < FREE_DISK_GIB:
        raise LabError(
            f"{existing} has {free:.1f} GiB free, and the lab wants {FREE_DISK_GIB} GiB.",
            "Free some, or keep the built parts elsewhere (WARREN_CACHE).",
        )


def _check_free_memory() -> None:
    for line in Path("/proc/meminfo").read_text().splitlines():
        if line.startswith("MemAvailable:"):
            free = int(line.split()[1]) / 2**20
            if free < FREE_MEMORY_GIB:
                raise LabError(
                    f"{free:.1f} GiB of memory are available, and two regions want "
                    f"{FREE_MEMORY_GIB} GiB.",
                    "Stop something, or start fewer regions.",
                )


def install_packages(packages: Sequence[str], state: Path, progress: Progress) -> None:
    """Installs Debian packages by apt-get, after saying which; its output goes to a log in `state`.

    Raises:
        LabError: they could not be installed, or WARREN_LAB_INSTALL=no forbids it.
    """
    if shutil.which("apt-get") is None:
        raise LabError(
            f"These are missing: {', '.join(packages)} (names of Debian packages).",
            "Install what they are called on this system; the lab can do it itself where apt is.",
        )
    if os.environ.get(INSTALL_VARIABLE) == "no":
        raise LabError(
            f"These Debian packages are missing, and {INSTALL_VARIABLE}=no forbids to install them: "
            f"{' '.join(packages)}.",
            f"Run: apt-get install {' '.join(packages)}",
        )
    progress(
        f"these Debian packages are missing, and apt-get installs them now: {' '.join(packages)} "
        f"({INSTALL_VARIABLE}=no forbids that)"
    )
    state.mkdir(parents=True, exist_ok=True, mode=0o700)
    log = state / "apt.log"
    environment = {**os.environ, "DEBIAN_FRONTEND": "noninteractive"}
    for command in (
        ["apt-get", "update", "-q"],
        ["apt-get", "install", "-qy", "--no-install-recommends", *packages],
    ):
        with log.open("ab") as output:
            done = subprocess.run(
                command,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=subprocess.STDOUT,
                env=environment,
                check=False,
            )
        if done.returncode and command[1] == "update":
            progress(
                f"NOTE: apt-get could not read its sources anew ({last_log_line(log)}); "
                "what it knows of them may be old"
            )
    # Only the requested packages count; others may still be missing.
    if still_missing := [name for name in missing_packages() if name in packages]:
        raise LabError(
            f"apt-get could not install {', '.join(still_missing)} (exit {done.returncode}): "
            f"{last_log_line(log)}.",
            f"Install them by hand; the whole output is in {log}.",
        )
