"""Downloads pinned packages from the channel conda-forge, checks their hashes and unpacks them.

Nothing is resolved and no script of a package runs: each package is named by its file and its SHA-256.
"""

from __future__ import annotations

import asyncio
import hashlib
import importlib.util
import os
import platform
import shutil
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from warren.lab.errors import LabError

CHANNEL = "conda-forge"
MIRROR_VARIABLE = "WARREN_CONDA_MIRROR"
"""The environment variable with the URL of a mirror of the channel."""

STALL_SECONDS = 60.0
"""A download fails when nothing has arrived for this long."""

_SUBDIRECTORIES = {"x86_64": "linux-64", "aarch64": "linux-aarch64"}
"""The channel's directory for each processor, as `platform.machine` names it."""


@dataclass(frozen=True)
class Build:
    """One build of a package: conda's build string, and the SHA-256 of the package's file."""

    string: str
    sha256: str


@dataclass(frozen=True)
class Package:
    """One version of a package, with its pinned build for each processor."""

    name: str
    version: str
    builds: Mapping[str, Build]

    def select_build(self) -> Build:
        """Returns the build for this machine.

        Raises:
            LabError: no build is pinned for this processor.
        """
        machine = platform.machine()
        if machine not in self.builds:
            raise LabError(
                f"warren knows no package of {self.name} {self.version} for this processor ({machine}).",
                f"Use a Linux machine with an {' or '.join(self.builds)} processor. A stack on "
                "Kubernetes clusters of your own needs no lab, and no such package.",
            )
        return self.builds[machine]


def hash_packages(packages: Sequence[Package]) -> str:
    """Returns a cache key for this machine's builds of the packages.

    Raises:
        LabError: no build is pinned for this processor.
    """
    hashes = " ".join(package.select_build().sha256 for package in packages)
    return hashlib.sha256(hashes.encode()).hexdigest()[:16]


def check_library() -> None:
    """Raises a `LabError` unless py-rattler, which only the lab needs, is installed."""
    if importlib.util.find_spec("rattler") is None:
        raise LabError(
            f"The lab downloads packages from {CHANNEL} with py-rattler, which is not installed.",
            "Install warren[lab] instead of warren, or run: pip install py-rattler",
        )


def unpack_packages(packages: Sequence[Package], target: Path) -> None:
    """Unpacks the packages, without their dependencies, into the directory `target`.

    Raises:
        LabError: a package is not to be had, or its hash is not the pinned one.
    """
    check_library()
    from rattler.package_streaming import extract

    target.mkdir(parents=True, exist_ok=True)
    for package in packages:
        with tempfile.TemporaryDirectory(dir=target) as work:
            extract(_download_package(package, Path(work)), target)
        shutil.rmtree(target / "info")


def _download_package(package: Package, directory: Path) -> Path:
    """Downloads a package into the directory, checks its hash, and returns its file."""
    from rattler import Channel
    from rattler.exceptions import InvalidChannelError

    build = package.select_build()
    file = directory / f"{package.name}-{package.version}-{build.string}.conda"
    mirror = os.environ.get(MIRROR_VARIABLE)
    if mirror and not mirror.startswith(("https://", "http://")):
        raise LabError(
            f"{MIRROR_VARIABLE} is not a URL of HTTP or HTTPS.",
            f"Set it to one such as https://mirror.example.com/{CHANNEL}, or unset it.",
        )
    source = f"the mirror in {MIRROR_VARIABLE}" if mirror else CHANNEL
    try:
        base = Channel(mirror or CHANNEL).base_url.rstrip("/")
        asyncio.run(
            _download_file(f"{base}/{_SUBDIRECTORIES[platform.machine()]}/{file.name}", file)
        )
    except (InvalidChannelError, OSError, RuntimeError) as error:
        raise LabError(
            f"{file.name} could not be downloaded from {source}: {' '.join(str(error).split())}.",
            f"Check the network and HTTPS_PROXY, or set {MIRROR_VARIABLE} to the URL of a mirror of "
            f"{CHANNEL} that has the file. Then run the command again.",
        ) from None
    with file.open("rb") as content:
        actual = hashlib.file_digest(content, "sha256").hexdigest()
    if actual != build.sha256:
        raise LabError(
            f"{file.name} from {source} has the SHA-256 {actual} instead of {build.sha256}, and was "
            "not unpacked.",
            "Run the command again. If the hash stays wrong, a proxy or mirror changes the file: set "
            f"{MIRROR_VARIABLE} to the URL of another mirror of {CHANNEL}.",
        )
    return file


async def _download_file(url: str, file: Path) -> None:
    """Downloads a file. The client's own timeout would limit the whole download, however large."""
    from rattler.networking import Client
    from rattler.networking.middleware import RetryMiddleware
    from rattler.package_streaming import download_to_path

    download = asyncio.create_task(download_to_path(Client([RetryMiddleware()]), url, file))
    size = 0
    while not (await asyncio.wait([download], timeout=STALL_SECONDS))[0]:
        previous_size, size = size, file.stat().st_size if file.exists() else 0
        if size == previous_size:
            raise TimeoutError(f"nothing has arrived for {STALL_SECONDS:.0f} s")
    download.result()
