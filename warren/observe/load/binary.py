"""Compiles the load client, once for each version of its source and each platform."""

from __future__ import annotations

import hashlib
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from warren.errors import WarrenError
from warren.project.progress import Progress

SOURCE = Path(__file__).parent / "go"

_ELSEWHERE = (
    "or give a client that was compiled elsewhere with --client: docs/monitoring.md#load-tests."
)


def build_client(
    progress: Progress, architecture: str | None = None, cache: Path | None = None
) -> Path:
    """Compiles the client to a static binary, or finds it in the cache.

    Args:
        progress: is told when it is compiled.
        architecture: Go's name of a Linux machine's; None for this machine.
        cache: where it is kept; warren's cache directory by default.

    Raises:
        WarrenError: there is no Go, or it failed.
    """
    source = b"".join(file.read_bytes() for file in sorted(SOURCE.glob("*.*")))
    version = hashlib.sha256(source).hexdigest()[:16]
    target = (cache or _cache_directory()) / "load" / f"{version}-{architecture or 'local'}"
    if target.exists():
        return target
    if shutil.which("go") is None:
        raise WarrenError(
            "The load client must be compiled once, and there is no `go` on PATH.",
            f"Install Go (go.dev/dl), {_ELSEWHERE}",
        )
    progress("compiling the load client, once")
    platform = {"GOOS": "linux" if architecture else "", "GOARCH": architecture or ""}
    try:
        target.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=target.parent) as directory:
            made = Path(directory).resolve() / "load"
            subprocess.run(
                ["go", "build", "-trimpath", "-buildvcs=false", "-ldflags=-s -w", "-o", str(made)],
                cwd=SOURCE,
                env={**os.environ, **platform, "CGO_ENABLED": "0", "GOWORK": "off"},
                capture_output=True,
                text=True,
                check=True,
                start_new_session=True,  # Ctrl-C would look like a failure of the compiler
            )
            return made.replace(target)
    except subprocess.CalledProcessError as error:
        raise WarrenError(
            f"Go could not compile the load client: {error.stderr.strip()[-600:]}.",
            f"Check that it can download modules (GOPROXY), {_ELSEWHERE}",
        ) from None
    except OSError as error:
        raise WarrenError(
            f"Cannot write to {target.parent}: {error.strerror}.",
            "Set WARREN_CACHE to a writable directory.",
        ) from None


def _cache_directory() -> Path:
    if own := os.environ.get("WARREN_CACHE"):
        return Path(own)
    return Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "warren"
