"""Downloads or builds the lab's binaries and images once, and caches them outside the checkout.

A part's cache key is a hash of all its inputs, so clones share parts, and a changed source is rebuilt.
"""

from __future__ import annotations

import concurrent.futures
import hashlib
import os
import shutil
import subprocess
import tempfile
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from warren.lab import (
    conda_forge,
    generic_archive,
    kubernetes_release,
    locks,
    previous_series,
    tmpfs,
)
from warren.lab.errors import LabError, last_log_line
from warren.lab.images import (
    ARCHIVE,
    DEBIAN_SERIES,
    DEFAULT_RABBITMQ,
    RABBITMQ,
    USER_HOOK,
    Distribution,
    mmdebstrap_command,
    package_versions,
    root_of_files,
    wrap,
)
from warren.lab.monitoring import HOOK, MONITORING, PACKAGES
from warren.lab.previous_series import PREVIOUS_SERIES
from warren.lab.restic import RESTIC
from warren.lab.suites import accept_series, choose_suite

SOURCE = Path(__file__).parent / "go"
RECIPE = Path(__file__).parent / "images.py"
GIBIBYTE = 1 << 30

# The linker strips debug information, so the compiler need not generate it.
GO_FLAGS = ("-trimpath", "-gcflags=all=-dwarf=false")

SERIES = tuple(dict.fromkeys((DEFAULT_RABBITMQ, *RABBITMQ, PREVIOUS_SERIES.tag)))
"""The series of RabbitMQ of which there can be an image."""

Progress = Callable[[str], None]


def cache_root() -> Path:
    """Returns the cache directory: $WARREN_CACHE, or `warren` in the user's cache directory."""
    if own := os.environ.get("WARREN_CACHE"):
        return Path(own)
    base = os.environ.get("XDG_CACHE_HOME")
    return (Path(base) if base else Path.home() / ".cache") / "warren"


@dataclass(frozen=True)
class Parts:
    """The built parts.

    Attributes:
        binary: one executable with the lab's own programs.
        kubernetes: the directory with the programs of Kubernetes.
        images: OCI archives, by image name.
    """

    binary: Path
    kubernetes: Path
    images: dict[str, Path]


def build_parts(
    progress: Progress, versions: Sequence[str] = (DEFAULT_RABBITMQ,), cache: Path | None = None
) -> Parts:
    """Builds the parts that are not cached, the Go binaries and the Debian images in parallel.

    Args:
        versions: RabbitMQ series wanted as images, and the names of other images.

    Raises:
        LabError: something could not be built; the text has the end of the log.
    """
    cache = cache or cache_root()
    cache.mkdir(parents=True, exist_ok=True)
    # First, since it takes seconds: without a network, nobody should wait minutes for the error.
    kubernetes = fetch_kubernetes(progress, cache)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        binaries = pool.submit(_build_binaries, cache, progress)
        packaged = {
            f"lab.local/rabbitmq:{series}": pool.submit(build_series_image, cache, series, progress)
            for series in versions
            if series in SERIES
        }
        if MONITORING in versions:
            packaged[f"lab.local/{MONITORING}:1"] = pool.submit(
                _build_debian_image, PACKAGES, HOOK, "Prometheus and Alertmanager", cache, progress
            )
        if RESTIC.tag in versions:
            packaged[f"lab.local/{RESTIC.tag}:1"] = pool.submit(
                _build_debian_image, RESTIC, "#!/bin/sh\n", "restic", cache, progress
            )
        binary_directory = binaries.result()
        images = {name: future.result() for name, future in packaged.items()}
    images |= _build_small_images(cache, binary_directory)
    return Parts(binary_directory / "lab", kubernetes, images)


def hash_tree(root: Path, *more: str) -> str:
    """Hashes the paths and contents of all files below `root` except Go tests, and the strings in `more`."""
    digest = hashlib.sha256()
    files = (item for item in root.rglob("*") if item.is_file())
    for file in sorted(item for item in files if not item.name.endswith("_test.go")):
        digest.update(f"{file.relative_to(root)}\0{file.stat().st_size}\0".encode())
        digest.update(file.read_bytes())
    for text in more:
        digest.update(b"\0" + text.encode())
    return digest.hexdigest()[:16]


def fetch_kubernetes(progress: Progress, cache: Path | None = None) -> Path:
    """Returns the directory with the programs of Kubernetes, and downloads them if they are not cached.

    Raises:
        LabError: they are not to be had for this machine.
    """

    def make(target: Path, _log: Path) -> None:
        with tempfile.TemporaryDirectory(dir=target) as work:
            conda_forge.unpack_packages(kubernetes_release.PACKAGES, Path(work))
            for program in kubernetes_release.PROGRAMS:
                (Path(work) / "bin" / program).rename(target / program)

    version = kubernetes_release.VERSION
    return build_cached(
        cache or cache_root(),
        f"kubernetes-{version}-{conda_forge.hash_packages(kubernetes_release.PACKAGES)}",
        make,
        progress,
        f"Kubernetes {version} from {conda_forge.CHANNEL}",
        ("downloading", "downloaded"),
    )


def _build_binaries(cache: Path, progress: Progress) -> Path:
    """Compiles the commands of `go/cmd` unless they are cached, and returns their directory."""
    version = subprocess.run(["go", "version"], capture_output=True, text=True, check=True).stdout

    def make(target: Path, log: Path) -> None:
        # All at once: one of them is linked while others are compiled.
        command = ["go", "build", *GO_FLAGS, "-ldflags=-s -w", "-o", f"{target}/", "./cmd/..."]
        run_logged(command, log, SOURCE)

    description = "CoreDNS and the lab's own programs (a few minutes the first time)"
    key = f"programs-{hash_tree(SOURCE, version, *GO_FLAGS)}"
    return build_cached(cache, key, make, progress, description)


def image_key(distribution: Distribution, hook: str, recipe: Path = RECIPE) -> str:
    """Returns an image's cache key: a hash of its packages, its hook and the code that builds it."""
    inputs = repr((distribution, hook, recipe.read_text()))
    return hashlib.sha256(inputs.encode()).hexdigest()[:16]


def build_rabbitmq_image(cache: Path, distribution: Distribution, progress: Progress) -> Path:
    name = f"lab.local/rabbitmq:{distribution.tag}"

    def make(target: Path, log: Path) -> None:
        with tempfile.TemporaryDirectory(dir=target) as work:
            hook = Path(work) / "user.sh"
            hook.write_text(USER_HOOK)
            hook.chmod(0o755)
            built: dict[str, dict[str, str]] = {}

            def build_suite(suite: str) -> str:
                root = Path(work) / f"{suite}.tar"
                build_root_file_system(
                    replace(distribution, suite=suite), hook, root, log, progress
                )
                built[suite] = package_versions(root, ("rabbitmq-server", "erlang-base"))
                return built[suite].get("rabbitmq-server", "none")

            chosen = choose_suite(distribution, build_suite)
            root, versions = Path(work) / f"{chosen.suite}.tar", built[chosen.suite]
            progress(f"RabbitMQ {versions['rabbitmq-server']} from Debian {chosen.suite}")
            if chosen.tag != distribution.tag:
                accept_series(root, chosen.tag)
                progress(
                    f"NOTE: no suite of Debian has RabbitMQ {distribution.tag}, so {name} has {chosen.tag}. "
                    "The image check decides whether the plugin can run there"
                )
            labels = {
                "org.opencontainers.image.title": "RabbitMQ from Debian packages",
                "org.opencontainers.image.version": versions.get("rabbitmq-server", "unknown"),
                "dev.warren.lab.erlang": versions.get("erlang-base", "unknown"),
                "dev.warren.lab.suite": chosen.suite,
            }
            wrap(name, root, target / "image.tar", ["rabbitmq-server"], labels)

    key = image_key(distribution, USER_HOOK)
    return (
        build_cached(
            cache,
            f"rabbitmq-{distribution.tag}-{key}",
            make,
            progress,
            f"image of RabbitMQ {distribution.tag} from Debian packages (about a minute)",
        )
        / "image.tar"
    )


def build_series_image(cache: Path, series: str, progress: Progress) -> Path:
    """Returns the image of one of `SERIES`, and builds it if it is not cached."""
    if ARCHIVE and series == ARCHIVE.series:
        with ARCHIVE.file.open("rb") as content:
            key = hashlib.file_digest(content, "sha256").hexdigest()
        base = replace(RABBITMQ[DEBIAN_SERIES], tag=series, packages=generic_archive.PACKAGES)
        unpack = ARCHIVE.unpack
    elif series == PREVIOUS_SERIES.tag:
        key = conda_forge.hash_packages([previous_series.PACKAGE])
        base, unpack = PREVIOUS_SERIES, previous_series.unpack
    else:
        return build_rabbitmq_image(cache, RABBITMQ[series], progress)
    script = f"{USER_HOOK}{generic_archive.INSTALL_SCRIPT}# {key}\n"
    name = f"lab.local/rabbitmq:{series}"
    return _build_debian_image(
        base, script, f"RabbitMQ {series}", cache, progress, name, "rabbitmq-server", unpack
    )


def _build_debian_image(
    distribution: Distribution,
    script: str,
    title: str,
    cache: Path,
    progress: Progress,
    name: str = "",
    command: str = "",
    unpack: Callable[[Path], None] | None = None,
) -> Path:
    """Builds an image of Debian packages. By default it is named by its tag and runs the first package.

    Args:
        unpack: puts files into the directory of the hook `script`, which installs them.
    """

    def make(target: Path, log: Path) -> None:
        with tempfile.TemporaryDirectory(dir=target) as work:
            hook, root = Path(work) / "hook.sh", Path(work) / "root.tar"
            hook.write_text(script)
            hook.chmod(0o755)
            if unpack:
                unpack(Path(work))
            build_root_file_system(distribution, hook, root, log, progress)
            versions = package_versions(root, distribution.packages)
            labels = {f"dev.warren.lab.{item}": version for item, version in versions.items()}
            wrap(
                name or f"lab.local/{distribution.tag}:1",
                root,
                target / "image.tar",
                [command or distribution.packages[0]],
                labels,
            )

    key = image_key(distribution, script)
    description = f"image of {title} from Debian packages (about a minute)"
    return (
        build_cached(cache, f"{distribution.tag}-{key}", make, progress, description) / "image.tar"
    )


def build_root_file_system(
    distribution: Distribution, hook: Path, root: Path, log: Path, progress: Progress
) -> None:
    """Builds a root file system. If the mirror's index has expired, it says so and uses it anyway."""
    log_offset = log.stat().st_size if log.exists() else 0
    try:
        _run_mmdebstrap(mmdebstrap_command(distribution, hook, root), root, log)
    except LabError:
        with log.open(errors="replace") as output:
            output.seek(log_offset)
            expired = [line for line in output if "is expired" in line]
        if not expired:
            raise
        age = expired[-1].partition("(")[2].partition(")")[0]
        progress(
            f"NOTE: this machine's mirror has an old index of Debian {distribution.suite} ({age}): "
            "its signature counts, but later security fixes are not in the lab's image"
        )
        _run_mmdebstrap(mmdebstrap_command(distribution, hook, root, stale=True), root, log)


def _run_mmdebstrap(command: Sequence[str], root: Path, log: Path) -> None:
    """Runs mmdebstrap with its temporary files in memory, which halves the time."""
    with tempfile.TemporaryDirectory(dir=root.parent) as unpacked:
        run_logged(command, log, log.parent, prefix=tmpfs.private_tmpfs_prefix(Path(unpacked)))


def _build_small_images(cache: Path, binaries: Path) -> dict[str, Path]:
    images: dict[str, Path] = {}
    for name in ("pause", "coredns"):

        def make(target: Path, _log: Path, name: str = name) -> None:
            root_of_files({f"/{name}": binaries / name}, target / "root.tar")
            wrap(f"lab.local/{name}:1", target / "root.tar", target / "image.tar", [f"/{name}"])
            (target / "root.tar").unlink()

        key = hashlib.sha256(binaries.name.encode()).hexdigest()[:16]
        images[f"lab.local/{name}:1"] = (
            build_cached(cache, f"{name}-{key}", make, lambda _text: None, f"image of {name}")
            / "image.tar"
        )
    return images


def build_cached(
    cache: Path,
    key: str,
    make: Callable[[Path, Path], None],
    progress: Progress,
    description: str,
    verbs: tuple[str, str] = ("building", "built"),
) -> Path:
    """Returns a part's cache directory. A missing part is built in a temporary one that is then renamed.

    Args:
        verbs: the first word of the progress line before the part is made, and of the line after.
    """
    final = cache / key
    if final.is_dir():
        return final
    with locks.hold_lock(
        cache / f"{key}.lock", progress, f"another run that is {verbs[0]} {description}"
    ):
        if final.is_dir():
            return final
        started = time.monotonic()
        progress(f"{verbs[0]} {description}")
        for old in cache.glob(f"{key}.part-*"):
            shutil.rmtree(old, ignore_errors=True)
        target = Path(tempfile.mkdtemp(prefix=f"{key}.part-", dir=cache))
        log = cache / f"{key}.log"
        try:
            make(target, log)
            target.chmod(0o755)
            target.rename(final)
        except BaseException:
            shutil.rmtree(target, ignore_errors=True)
            raise
        progress(f"{verbs[1]} {description} in {time.monotonic() - started:.0f} s")
    return final


def go_gc_environment(total: int | None = None, processors: int | None = None) -> dict[str, str]:
    """Returns variables that delay garbage collection in Go's compilers (one per CPU) to make them faster.

    Args:
        total: bytes of memory, of which the compilers use at most half; this machine's by default.
        processors: the number of CPUs; this machine's by default.
    """
    total = total or os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES")
    share = total // 2 // (processors or os.cpu_count() or 1)
    if share < GIBIBYTE:
        return {"GOGC": "400"}
    return {"GOGC": "off", "GOMEMLIMIT": str(min(share, 2 * GIBIBYTE))}


def run_logged(
    command: Sequence[str], log: Path, directory: Path, prefix: Sequence[str] = ()
) -> None:
    """Runs a command after the prefix `prefix`, and appends its output to a log.

    Raises:
        LabError: it failed; the text has the end of the log.
    """
    with log.open("ab") as output:
        done = subprocess.run(
            [*prefix, *command],
            cwd=directory,
            stdout=output,
            stderr=subprocess.STDOUT,
            check=False,
            env={**go_gc_environment(), **os.environ, "CGO_ENABLED": "0"},
        )
    if done.returncode:
        raise LabError(
            f"'{command[0]} ... {command[-1]}' failed: {last_log_line(log)}.",
            f"The whole output is in {log}; mend the cause and run it again.",
        )
