"""The lab's image of RabbitMQ as a directory, and the plugin as that image compiles it."""

from __future__ import annotations

import functools
import hashlib
import shutil
import subprocess
import tarfile
from pathlib import Path

from warren.components.shared.erlang_archive import ARCHIVE_SUFFIX, pack_modules
from warren.components.shared.kubernetes import pack_erlang_program
from warren.lab import prerequisites
from warren.lab.images import DEFAULT_RABBITMQ, PATH
from warren.lab.parts import build_cached, build_series_image, cache_root
from warren.plan.comparison.versions import checkout

ROOT = Path(__file__).parents[2]


@functools.cache
def unpack_image(series=DEFAULT_RABBITMQ) -> Path:
    cache = cache_root()
    cache.mkdir(parents=True, exist_ok=True)
    if shutil.which("mmdebstrap") is None:
        prerequisites.install_packages(["mmdebstrap"], cache, print)
    image = build_series_image(cache, series, print)

    def unpack(target: Path, _log: Path) -> None:
        with tarfile.open(image) as archive:
            layer = max(archive, key=lambda entry: entry.size).name
        script = 'tar -xOf "$0" "$1" | tar -C "$2" -x'
        subprocess.run(["sh", "-ec", script, image, layer, target], check=True)
        (target / "etc/hosts").write_text("127.0.0.1 localhost\n")

    return build_cached(
        cache, f"unpacked-{image.parent.name}", unpack, print, "the test bed's root"
    )


def build_command(directory: Path, *command: str, series=DEFAULT_RABBITMQ) -> list[str]:
    """Returns a command that runs in the image with a directory as /mnt. All its processes end with it."""
    enter = 'mount --bind "$1" "$0/mnt"; mount -t proc proc "$0/proc"; shift; exec chroot "$0" "$@"'
    return [
        "unshare", "--mount", "--pid", "--kill-child", "sh", "-ec", enter,
        str(unpack_image(series)), str(directory), "/usr/bin/env", "-i", "--chdir=/mnt",
        "HOME=/mnt", "LANG=C.UTF-8", f"PATH={PATH}", *command,
    ]  # fmt: skip


@functools.cache
def compile_plugin(release: str | None = None, *, watchdog=False) -> Path:
    """Returns a directory with `plugins` and the bed's own modules; of a release, or of the working tree."""
    if release is None:
        files = _read_sources(ROOT, watchdog=watchdog)
    else:
        with checkout(ROOT, release) as directory:
            files = _read_sources(directory, watchdog=watchdog)
    files |= {file.name: file.read_text() for file in Path(__file__).parent.glob("*.erl")}

    def make(target: Path, _log: Path) -> None:
        (target / "src").mkdir()
        for name, text in files.items():
            (target / name).write_text(text)
        script = "escript src/compile_plugin.escript plugins; erlc -W0 *.erl; rm -r src *.erl"
        subprocess.run(build_command(target, "sh", "-ec", script), check=True)

    key = hashlib.sha256(repr((unpack_image(), sorted(files.items()))).encode()).hexdigest()[:16]
    return build_cached(cache_root(), f"plugin-{key}", make, print, "the plugin")


@functools.cache
def compile_application(name: str) -> Path:
    """Returns a directory with the modules of an application of the working tree."""
    files = sorted(ROOT.glob(f"components/erlang/apps/{name}/src/*.erl"))
    sources = {file.name: file.read_text() for file in files}

    def compile_sources(target: Path, _log: Path) -> None:
        for file, text in sources.items():
            (target / file).write_text(text)
        subprocess.run(build_command(target, "sh", "-ec", "erlc -W0 *.erl; rm *.erl"), check=True)

    key = hashlib.sha256(repr((unpack_image(), sources)).encode()).hexdigest()[:16]
    return build_cached(cache_root(), f"{name}-{key}", compile_sources, print, name)


def _read_sources(root: Path, *, watchdog=False) -> dict[str, str]:
    folder = root / "components/erlang/apps/warren_replication"
    modules = {file.name: file.read_text() for file in folder.glob("src/*.erl")}
    if watchdog:
        files = folder.parent.glob("warren_watchdog/src/*.erl")
        modules |= {file.name: file.read_text() for file in files}
    scripts = {
        name: text
        for name, text in pack_erlang_program(folder.name).items()
        if not name.endswith(ARCHIVE_SUFFIX)
    }
    return {
        f"src/{name}": text for name, text in (scripts | pack_modules(folder.name, modules)).items()
    }
