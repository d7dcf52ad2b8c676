"""checkov and kube-score over a folder of manifests: what each finds, in one form.

kube-linter is not here: its Go module has a vanity path, which not every place that runs these tests
can reach. kube-score makes the same kind of checks, across objects too (a budget, a network policy and
a service for each pod). Both work without a network once they are installed.
"""

import atexit
import json
import os
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from functools import cache
from pathlib import Path

import yaml

from tests.support.environments import INSTALL_SECONDS

KUBE_SCORE = "github.com/zegl/kube-score/cmd/kube-score@v1.20.0"
RUN_SECONDS = 180
PASSED = 10
"""kube-score's grade for nothing to say; 1 is critical, 5 a warning, 7 nearly good."""


@dataclass(frozen=True, order=True)
class Finding:
    """One thing that a linter says against one object."""

    tool: str
    check: str
    kind: str
    place: str
    text: str


def write(documents, folder):
    """One file an object, as the linters read them."""
    folder.mkdir(parents=True, exist_ok=True)
    for number, document in enumerate(documents):
        file = folder / f"{number:03}-{document['kind']}.yaml"
        file.write_text(yaml.safe_dump(document), "utf-8")
    return folder


def kube_score_program(folder: Path) -> Path:
    """kube-score, built into the folder from its pinned Go module."""
    go = shutil.which("go")
    assert go, "Go is not on PATH; the lab's prerequisites in the README say how to get it"
    _run([go, "install", KUBE_SCORE], INSTALL_SECONDS, {"GOBIN": str(folder), "GOFLAGS": ""})
    return folder / "kube-score"


@cache
def install_checkov() -> Path:
    """Installs checkov for Python 3.14: its orjson and pycares lack wheels for 3.15 on Debian 12."""
    uv, home = Path(sys.prefix) / "bin/uv", Path(tempfile.mkdtemp(prefix="checkov-"))
    atexit.register(shutil.rmtree, home)
    options = ["--no-config", "--no-python-downloads", "--python"]
    _run([uv, "venv", *options, "3.14", home], INSTALL_SECONDS)
    locked = ["--require-hashes", "--only-binary", ":all:", Path(__file__).with_name("checkov.txt")]
    _run([uv, "pip", "sync", *options, home, *locked], INSTALL_SECONDS)
    return home / "bin/checkov"


def checkov(folder: Path) -> list[Finding]:
    """What checkov's Kubernetes checks say against the manifests below a folder."""
    options = ["--framework", "kubernetes", "--skip-download", "--quiet", "--compact", "-o", "json"]
    told = _run([install_checkov(), "-d", folder, *options, "--soft-fail"], RUN_SECONDS)
    report = json.loads(told)
    files = sum(1 for _ in folder.rglob("*.yaml"))
    summary = report["summary"]
    assert summary["parsing_errors"] == 0, report
    assert summary["passed"] + summary["failed"] >= files, f"{summary} of {files} files"
    return sorted(
        Finding(
            "checkov",
            item["check_id"],
            item["resource"].split(".")[0],
            f"{item['file_path']} {item['resource']}",
            item["check_name"],
        )
        for item in report["results"]["failed_checks"]
    )


def kube_score(program: Path, folder: Path, version: str) -> list[Finding]:
    """What kube-score says against the manifests in a folder, which it takes for one cluster's."""
    files = sorted(folder.glob("*.yaml"))
    options = ["--kubernetes-version", f"v{version}", "--output-format", "json"]
    options += ["--enable-optional-test", "container-seccomp-profile"]
    # Exit code 1 says that there are findings.
    told = _run([str(program), "score", *options, *map(str, files)], RUN_SECONDS, codes=(0, 1))
    report = json.loads(told)
    assert report, f"nothing in {folder} was scored"
    return sorted(
        Finding(
            "kube-score",
            check["check"]["id"],
            scored["type_meta"]["kind"],
            f"{folder.parent.name}/{folder.name} {scored['object_name']} {comment.get('path', '')}",
            comment.get("summary", check["check"]["comment"]),
        )
        for scored in report
        for check in scored["checks"]
        if not check["skipped"] and check["grade"] < PASSED
        for comment in check.get("comments") or [{}]
    )


def _run(command, seconds, environment=None, codes=(0,)):
    done = subprocess.run(
        command,
        capture_output=True,
        text=True,
        timeout=seconds,
        check=False,
        env={**os.environ, **(environment or {})},
    )
    assert done.returncode in codes, (
        f"{' '.join(command)}: {done.stderr[-2000:]}{done.stdout[-500:]}"
    )
    return done.stdout
