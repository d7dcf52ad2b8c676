"""The commands of the pages on failovers, failbacks and drills, run as written."""

from __future__ import annotations

import os
import pty
import re
import shlex
import subprocess
import sys
from pathlib import Path

from tests.lab.conftest import ROOT
from tests.lab.fenced import ARGUMENTS, Roles

RUNBOOK = ("disaster-recovery.md", "failback.md", "drills.md")
GLASS = "CONTEXT-OF-WEST"
RAN: set[str] = set()
ANSWERS = {"status": (0, 1), "drill": (0, 4)}
"""Exit codes that are answers too: a degraded estate, and a pause that was longer than three seconds, which
it may be on a machine that is busy. What a drill has to come to is held in `replication`."""


def runbook_commands() -> list[str]:
    """The commands that stand on lines of their own, without their comments and their stack."""
    text = "".join((ROOT / "docs" / page).read_text("utf-8") for page in RUNBOOK)
    lines = re.findall(r"^    ((?:warren|python) .+)$", text, re.MULTILINE)
    return [re.sub(r" --stack \w+", "", line.partition(" #")[0]).strip() for line in lines]


def run_runbook_command(
    stack: Roles,
    line: str,
    typed: str = "",
    *,
    where: Path | None = None,
) -> str:
    """Runs a command of the page; what it said.

    Args:
        two: the estate.
        line: as it stands there, without `--stack`: it runs on the lab's stack.
        typed: the region's name, where it is asked for.
        where: the working directory, if it is not the project's.
    """
    assert line in runbook_commands(), f"none of {RUNBOOK} says: {line}"
    RAN.add(line)
    words = shlex.split(line)
    module, rest = ("warren", words[1:]) if words[0] == "warren" else (words[2], words[3:])
    if GLASS in rest:
        rest[rest.index(GLASS)] = "lab-west"
        rest += ["--kubeconfig", str(stack.directory / ".lab" / "kubeconfig")]
    elif module == "warren":
        rest += ARGUMENTS
    terminal, stdin = pty.openpty()
    try:
        with subprocess.Popen(
            [sys.executable, "-m", module, *rest],
            cwd=where or stack.directory,
            env={**os.environ, "PYTHONPATH": str(ROOT)},
            stdin=stdin,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        ) as command:
            os.write(terminal, f"{typed}\n".encode())
            said, _ = command.communicate(timeout=300)
    finally:
        os.close(terminal)
        os.close(stdin)
    print(f"$ {line}\n{said}")
    assert command.returncode in ANSWERS.get(words[1], (0,)), said
    return said
