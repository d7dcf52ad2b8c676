"""Runs the commands of docs/tutorial.md as they are written, and checks the brokers after each step.

The tests build on one another, in their order. To write the real output into the page:

    WARREN_RECORD_TUTORIAL=1 make test-lab AREA=tutorial
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.lab.conftest import ROOT, warren
from tests.lab.kube import messages_in
from tests.lab.messaging import QUEUE
from tests.lab.replication.estate import Replicated
from tests.lab.waiting import poll_until
from tests.support.tutorial import PAGE, insert_outputs, read_scripts
from warren.components.shared.stack_outputs import parse_stack_outputs

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

STACK = ("--stack", "tutorial")
UP_SECONDS = 2400
"""Time limit of the first `up`, which may have to build the lab's parts."""


class Tutorial(Replicated):
    """The tutorial's stack in a directory of its own, and how far the page has been run."""

    def __init__(self, directory: Path) -> None:
        super().__init__(directory)
        self.scripts = read_scripts(PAGE.read_text("utf-8"))
        self.transcript: list[str] = []

    def run_next_block(self, command: str, *, exit_code: int = 0, seconds: int = 300) -> str:
        """Runs the page's next block, which must contain `command`, and returns its output."""
        script = self.scripts[len(self.transcript)]
        assert command in script, f"the page goes on with: {script}"
        process = subprocess.run(
            ["bash", "-e", "-c", script],
            cwd=self.directory,
            env={
                **os.environ,
                # What `source .venv/bin/activate` does.
                "PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}",
                "PYTHONPATH": str(ROOT),
                "PYTHONUNBUFFERED": "1",
            },
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
            timeout=seconds,
        )
        print(f"$ {script}{process.stdout}")
        self.transcript.append(process.stdout)
        assert process.returncode == exit_code, process.stdout[-4000:]
        return process.stdout

    def read_json(self, *command: str) -> dict[str, Any]:
        """Returns what a command prints with `--json`; nothing if it refuses to run."""
        return json.loads(warren(*command, "--json", *STACK, cwd=self.directory).stdout or "{}")

    def wait_for_depth(self, region: str, count: int) -> None:
        poll_until(
            lambda: messages_in(self, region, QUEUE) == count,
            lambda: f"{messages_in(self, region, QUEUE)} messages in {region}, not {count}",
        )

    def record_outputs(self) -> None:
        """Writes the output of all blocks into the page, without the paths of this machine."""
        outputs = [
            text.replace(str(self.directory), "~/warren").replace(str(ROOT), "~/warren")
            for text in self.transcript
        ]
        PAGE.write_text(insert_outputs(PAGE.read_text("utf-8"), outputs), "utf-8")


@pytest.fixture(scope="module")
def tutorial(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Tutorial]:
    directory = tmp_path_factory.mktemp("tutorial")
    for name in ("components", "examples", "lab", "warren", "__main__.py", "Pulumi.yaml"):
        (directory / name).symlink_to(ROOT / name)
    tutorial = Tutorial(directory)
    try:
        yield tutorial
    finally:
        tutorial.lab.down()


def consumed_numbers(output: str) -> list[int]:
    """Returns the numbers of the messages that the example client printed."""
    return sorted(map(int, re.findall(r"^\S+ message (\d+)$", output, re.M)))


def test_up_opens_east_and_keeps_west_closed(tutorial: Tutorial) -> None:
    tutorial.run_next_block("cat > Pulumi.tutorial.yaml")
    tutorial.run_next_block("warren up", seconds=UP_SECONDS)
    tutorial.outputs = parse_stack_outputs(tutorial.read_json("outputs", "--show-secrets"))
    assert (tutorial.fence("east")["open"], tutorial.fence("west")["open"]) == (True, False)


def test_three_of_five_messages_stay_in_east(tutorial: Tutorial) -> None:
    tutorial.run_next_block("examples.client publish")
    assert consumed_numbers(tutorial.run_next_block("examples.client consume")) == [1, 2]
    tutorial.wait_for_depth("east", 3)
    tutorial.wait_until_replicated("west", "east")
    tutorial.run_next_block("warren status")


def test_status_reports_down_after_the_cut(tutorial: Tutorial) -> None:
    tutorial.run_next_block("lab cut east")
    poll_until(lambda: not tutorial.hears("west", "east"))
    tutorial.run_next_block("warren status", exit_code=3)


def test_failover_restores_only_the_unacknowledged_messages_in_west(tutorial: Tutorial) -> None:
    tutorial.run_next_block("warren failover")
    assert tutorial.fence("west")["open"]
    tutorial.wait_for_depth("west", 3)
    assert consumed_numbers(tutorial.run_next_block("examples.client consume")) == [3, 4, 5]
    tutorial.run_next_block("examples.client publish")
    tutorial.wait_for_depth("west", 4)


def test_failback_moves_the_messages_of_west_to_east(tutorial: Tutorial) -> None:
    tutorial.run_next_block("lab heal east")
    tutorial.wait_for_depth("east", 0)

    def read_dry_run() -> dict[str, Any]:
        return tutorial.read_json("failback", "--to", "east", "--dry-run")

    poll_until(lambda: read_dry_run().get("reasons") == [], read_dry_run)
    tutorial.run_next_block("--dry-run")
    tutorial.run_next_block("warren failback")
    assert (tutorial.fence("east")["open"], tutorial.fence("west")["open"]) == (True, False)
    tutorial.wait_for_depth("east", 4)
    assert consumed_numbers(tutorial.run_next_block("examples.client consume")) == [1, 2, 3, 4]
    tutorial.wait_for_depth("east", 0)
    tutorial.run_next_block("warren history")


def test_west_replaces_east_without_a_command_once_there_is_a_witness(tutorial: Tutorial) -> None:
    tutorial.run_next_block("witness: north", seconds=UP_SECONDS)
    tutorial.outputs = parse_stack_outputs(tutorial.read_json("outputs", "--show-secrets"))
    poll_until(
        lambda: tutorial.read_json("status").get("verdict") == "healthy",
        lambda: tutorial.read_json("status"),
    )
    assert "automatic failover: on" in tutorial.run_next_block("examples.client publish")
    tutorial.wait_until_replicated("west", "east")
    assert consumed_numbers(tutorial.run_next_block("lab cut east")) == [1, 2, 3]
    tutorial.run_next_block("lab heal east")
    tutorial.wait_for_depth("east", 0)
    assert (tutorial.fence("east")["open"], tutorial.fence("west")["open"]) == (False, True)
    assert "automatic failover from east to west" in tutorial.run_next_block("warren history")


def test_down_is_the_last_block_and_deletes_the_lab(
    tutorial: Tutorial, request: pytest.FixtureRequest
) -> None:
    tutorial.run_next_block("warren down")
    assert tutorial.lab.status()["regions"] == {}
    assert len(tutorial.transcript) == len(tutorial.scripts)
    if os.environ.get("WARREN_RECORD_TUTORIAL") and not request.session.testsfailed:
        tutorial.record_outputs()
