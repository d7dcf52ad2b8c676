"""An Erlang with dialyzer and EUnit: Debian's, of the suite that the lab's RabbitMQ image is made from.

Debian 12's own Erlang is older than what the brokers run on (`json` came with OTP 27), so the tests
bring theirs: a root file system of packages, made once and kept outside the checkout by content.
"""

from __future__ import annotations

import fcntl
import hashlib
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Generator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from warren.lab.images import DEBIAN_SERIES, RABBITMQ, Distribution
from warren.lab.parts import build_root_file_system, cache_root

PACKAGES = (
    "erlang-dev",
    "erlang-dialyzer",
    "erlang-eunit",
    "erlang-inets",
    "erlang-public-key",
    "erlang-ssl",
    "prometheus",
    "prometheus-alertmanager",
)
"""`erlang-dev` has EUnit's header file, `prometheus` has promtool, which checks pages of metrics and rules
of alerts, `prometheus-alertmanager` has amtool; the others what the name says."""

PLT_MODULES = (
    "application",
    "base64",
    "binary",
    "calendar",
    "code",
    "compile",
    "crypto",
    "erlang",
    "erpc",
    "erts_internal",
    "ets",
    "file",
    "filelib",
    "filename",
    "gen",
    "gen_server",
    "gen_tcp",
    "httpc",
    "inet",
    "init",
    "io",
    "io_lib",
    "json",
    "lists",
    "logger",
    "maps",
    "net_kernel",
    "os",
    "persistent_term",
    "proc_lib",
    "public_key",
    "rand",
    "re",
    "ssl",
    "string",
    "supervisor",
    "timer",
    "unicode",
    "uri_string",
    "zlib",
)
"""Modules whose types dialyzer knows: those that the code calls. It says when one is missing here.
All modules of their applications would take it two minutes instead of one."""

OLDEST_OTP, OLDEST_SUITE = "27", "trixie"
"""The OTP release of RabbitMQ's official images, and the suite of Debian that has it."""

HOOK = "#!/bin/sh\n"

PLT = "/plt"


@dataclass(frozen=True)
class Finished:
    """How a command in the toolchain ended."""

    code: int
    output: str


@dataclass(frozen=True)
class Erlang:
    """The toolchain.

    Attributes:
        root: its root file system.
    """

    root: Path

    @contextmanager
    def workspace(self, files: Mapping[str, str]) -> Generator[Workspace]:
        """A directory in it with these files."""
        with tempfile.TemporaryDirectory(dir=self.root / "tmp") as directory:
            for name, text in files.items():
                file = Path(directory) / name
                file.parent.mkdir(parents=True, exist_ok=True)
                file.write_text(text)
            yield Workspace(self.root, f"/tmp/{Path(directory).name}")  # noqa: S108 - in the chroot


@dataclass(frozen=True)
class Workspace:
    """A directory of a toolchain.

    Attributes:
        root: of the toolchain.
        directory: as the toolchain sees it.
    """

    root: Path
    directory: str

    @property
    def path(self) -> Path:
        """The directory as this machine sees it."""
        return self.root / self.directory.lstrip("/")

    def run(self, script: str, *arguments: str, timeout: float = 300) -> Finished:
        """Runs a shell script there."""
        done = subprocess.run(
            [
                "chroot", str(self.root), "/usr/bin/env", "-i",
                "HOME=/tmp", "LANG=C.UTF-8", "PATH=/usr/bin:/bin",
                # Idle schedulers sleep instead of spinning.
                "ERL_FLAGS=+sbwt none +sbwtdcpu none +sbwtdio none",
                "sh", "-ec", f"cd {self.directory}; {script}", "sh", *arguments,
            ],
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=timeout,
            check=False,
        )  # fmt: skip
        return Finished(done.returncode, done.stdout)


def unavailable_reason() -> str:
    """Returns why this machine can't run the toolchain; "" if it can."""
    if sys.platform != "linux" or os.geteuid() != 0:
        return "the Erlang toolchain is a root file system, and needs root on Linux"
    return ""


def toolchain() -> Erlang:
    """The toolchain, made when it is missing (about a minute)."""
    wanted = Distribution("erlang", RABBITMQ[DEBIAN_SERIES].suite, oldest="", packages=PACKAGES)
    return _ensure_toolchain(wanted, PLT_MODULES)


def oldest_toolchain() -> Erlang:
    """Returns the compiler and EUnit of the oldest supported OTP release."""
    packages = ("erlang-dev", "erlang-eunit", "erlang-inets", "erlang-public-key", "erlang-ssl")
    return _ensure_toolchain(Distribution("erlang", OLDEST_SUITE, oldest="", packages=packages), ())


def _ensure_toolchain(wanted: Distribution, plt_modules: Sequence[str]) -> Erlang:
    key = hashlib.sha256(repr((wanted, plt_modules)).encode()).hexdigest()[:16]
    cache = cache_root()
    cache.mkdir(parents=True, exist_ok=True)
    final = cache / f"erlang-{key}"
    with (cache / f"erlang-{key}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not final.is_dir():
            _build_toolchain(wanted, plt_modules, final)
    return Erlang(final)


def _build_toolchain(wanted: Distribution, plt_modules: Sequence[str], final: Path) -> None:
    from warren.lab import prerequisites

    if shutil.which("mmdebstrap") is None:
        prerequisites.install_packages(["mmdebstrap"], final.parent, print)
    with tempfile.TemporaryDirectory(prefix=f"{final.name}.part-", dir=final.parent) as work:
        hook, root = Path(work) / "hook", Path(work) / "root"
        hook.write_text(HOOK)
        hook.chmod(0o755)
        archive = Path(work) / "root.tar"
        build_root_file_system(wanted, hook, archive, final.parent / f"{final.name}.log", print)
        root.mkdir()
        subprocess.run(["tar", "-C", root, "-xf", archive], check=True)
        if plt_modules:
            _build_plt(root, plt_modules)
        root.rename(final)


def _build_plt(root: Path, names: Sequence[str]) -> None:
    with Erlang(root).workspace({}) as space:
        modules = " ".join(f"/usr/lib/erlang/lib/*/ebin/{name}.beam" for name in names)
        made = space.run(f"dialyzer --build_plt --output_plt {PLT} $(ls -d {modules} 2>/dev/null)")
    assert (root / PLT.lstrip("/")).exists(), made.output[-2000:]
