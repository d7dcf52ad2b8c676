"""Runs a release's own command, or today's, on a project."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

from tests.lab.conftest import ROOT
from warren.components.shared.stack_outputs import StackOutputs, parse_stack_outputs


def warren(code: Path, project: Path, *arguments: str, stack="dev") -> str:
    """What a release's own command prints, on a project that has its code."""
    for name in ("components", "lab", "warren", "__main__.py", "Pulumi.yaml"):
        (project / name).unlink(missing_ok=True)
        (project / name).symlink_to(code / name)
    paths = [code] if code == ROOT else [code, Path(__file__).with_name("lenient_tls")]
    done = subprocess.run(
        [sys.executable, "-m", "warren", *arguments, "--stack", stack, "--engine", "embedded"],
        cwd=project,
        env={**os.environ, "PYTHONPATH": os.pathsep.join(map(str, paths))},
        capture_output=True,
        text=True,
        check=False,
    )
    print(done.stderr)
    assert done.returncode == 0, done.stderr[-3000:]
    return done.stdout


def read_outputs(code: Path, project: Path) -> StackOutputs[str]:
    shown = warren(code, project, "outputs", "--json", "--show-secrets")
    return parse_stack_outputs(json.loads(shown))
