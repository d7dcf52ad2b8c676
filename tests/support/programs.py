"""Other projects' programs that tests run, built from their pinned Go modules."""

import os
import shutil
import subprocess
from functools import cache

from warren.lab.parts import cache_root

ACTIONLINT = "github.com/rhysd/actionlint/cmd/actionlint@v1.7.12"
KUBELOGIN = "v0.2.23"
BUILD_SECONDS = 1800


def find_go():
    go = shutil.which("go")
    assert go, "Go is not on PATH; the lab's prerequisites in the README say how to get it"
    return go


def run_actionlint(*paths, cwd):
    """Checks workflows. It finds those that they call in the git repository `cwd`."""
    command = [find_go(), "run", ACTIONLINT, "-shellcheck=", "-pyflakes=", *map(str, paths)]
    return subprocess.run(
        command, capture_output=True, text=True, timeout=BUILD_SECONDS, check=False, cwd=cwd
    )


@cache
def kubelogin():
    """Built once, into the cache, by its version and Go's."""
    go = find_go()
    version = subprocess.run([go, "env", "GOVERSION"], capture_output=True, text=True, check=True)
    folder = cache_root() / f"kubelogin-{KUBELOGIN}-{version.stdout.strip()}"
    program = folder / "kubelogin"
    if not program.exists():
        done = subprocess.run(
            [go, "install", f"github.com/Azure/kubelogin@{KUBELOGIN}"],
            env={**os.environ, "GOBIN": str(folder), "GOFLAGS": ""},
            capture_output=True,
            text=True,
            check=False,
            timeout=BUILD_SECONDS,
        )
        assert done.returncode == 0, done.stderr
    return program
