"""Runs the commands of docs/tutorial.md as they are written, with the real Pulumi.

The tests build on one another, in their order. To write the real output into the page:

    WARREN_RECORD_TUTORIAL=1 make test-lab AREA=tutorial
"""

from __future__ import annotations

import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.lab.waiting import poll_until
from tests.pulumi.conftest import needs_pulumi
from tests.pulumi.own_stacks import await_replicated
from tests.support.paths import ROOT
from tests.support.tutorial import PAGE, insert_outputs, read_scripts
from warren.lab.api import Lab
from warren.lab.images import DEBIAN_SERIES, DEFAULT_RABBITMQ

pytestmark = [pytest.mark.lab, pytest.mark.own_lab, needs_pulumi]

BLOCK_SECONDS = 2400
"""Time limit of a block. The first may have to build the lab's parts."""

# The reader types all blocks into one shell, so its folder and its variables last.
_IN_ONE_SHELL = """
source "$0"
trap '{ export -p; echo "cd ${PWD@Q}"; } > "$0"' EXIT
set -e
"""


class Tutorial:
    """A checkout, the reader's shell, and how far the page has been run."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.lab = Lab(directory / "tutorial" / ".lab")
        page = PAGE.read_text("utf-8")
        self.scripts = read_scripts(
            page.replace(f"rabbitmq:{DEBIAN_SERIES}", f"rabbitmq:{DEFAULT_RABBITMQ}")
        )
        self.transcript: list[str] = []
        self._shell = directory / "shell"
        # What `source .venv/bin/activate` does.
        self._shell.write_text(
            f"export VIRTUAL_ENV='{sys.prefix}' PATH='{sys.prefix}/bin':$PATH PYTHONUNBUFFERED=1\n"
        )

    def run(self, script: str, stderr=subprocess.STDOUT) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            ["bash", "-c", _IN_ONE_SHELL + script, self._shell],
            cwd=self.directory,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=stderr,
            text=True,
            check=False,
            timeout=BLOCK_SECONDS,
        )

    def run_next_block(self, command: str, *, exit_code: int = 0) -> str:
        """Runs the page's next block, which must contain `command`, and returns its output."""
        script = self.scripts[len(self.transcript)]
        assert command in script, f"the page goes on with: {script}"
        process = self.run(script)
        print(f"$ {script}{process.stdout}")
        self.transcript.append(process.stdout)
        assert process.returncode == exit_code, process.stdout[-4000:]
        return process.stdout

    def record_outputs(self) -> None:
        """Writes the output of all blocks into the page, without the paths of this machine."""
        outputs = [text.replace(str(self.directory), "~/warren") for text in self.transcript]
        PAGE.write_text(insert_outputs(PAGE.read_text("utf-8"), outputs), "utf-8")


@pytest.fixture(scope="module")
def tutorial(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Tutorial]:
    directory = tmp_path_factory.mktemp("checkout")
    for name in ("examples", "lab"):
        (directory / name).symlink_to(ROOT / name)
    tutorial = Tutorial(directory)
    try:
        yield tutorial
    finally:
        tutorial.lab.down()


def list_consumed(output: str) -> list[int]:
    """Returns the numbers of the messages that the example client printed."""
    return sorted(map(int, re.findall(r"^\S+ message (\d+)$", output, re.M)))


def list_open_regions(status: str) -> list[str]:
    return re.findall(r"^(\w+) +\d+ +open ", status, re.M)


def test_the_program_is_deployed(tutorial: Tutorial) -> None:
    tutorial.run_next_block("lab up")
    tutorial.run_next_block("cat > __main__.py")
    assert "name_servers" in tutorial.run_next_block("pulumi up")


def test_only_east_is_open_and_west_has_a_replica_of_its_messages(tutorial: Tutorial) -> None:
    assert list_consumed(tutorial.run_next_block("examples.client publish")) == [1, 2]
    assert list_open_regions(tutorial.run_next_block("warren status")) == ["east"]
    await_replicated(lambda: tutorial.run("warren status --json", stderr=None).stdout, 3)


def test_status_reports_east_as_lost_after_the_cut(tutorial: Tutorial) -> None:
    lost = re.compile(r"^east +lost ", re.M)
    tutorial.run_next_block("lab cut east")
    poll_until(lambda: lost.search(tutorial.run("warren status").stdout))
    assert lost.search(tutorial.run_next_block("warren status", exit_code=3))


def test_failover_restores_only_the_unacknowledged_messages_in_west(tutorial: Tutorial) -> None:
    assert "west has opened to applications" in tutorial.run_next_block("dr.lost[0]=east")
    said = tutorial.run_next_block("examples.client consume")
    assert list_consumed(said) == [3, 4, 5]
    assert "4 confirmed" in said


def test_failback_moves_the_messages_of_west_to_east(tutorial: Tutorial) -> None:
    tutorial.run_next_block("lab heal east")
    tutorial.run_next_block("dr.primary=east")
    assert list_consumed(tutorial.run_next_block("examples.client consume")) == [1, 2, 3, 4]
    assert list_open_regions(tutorial.run("warren status --wait").stdout) == ["east"]


def test_the_last_block_deletes_the_lab_and_the_project(
    tutorial: Tutorial, request: pytest.FixtureRequest
) -> None:
    tutorial.run_next_block("lab down")
    assert not (tutorial.directory / "tutorial").exists()
    assert len(tutorial.transcript) == len(tutorial.scripts)
    if os.environ.get("WARREN_RECORD_TUTORIAL") and not request.session.testsfailed:
        tutorial.record_outputs()
