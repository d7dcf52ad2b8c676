"""What the README and the page on changes show is what the program says."""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
from pathlib import Path

import jsonschema
import yaml

from scripts import schema
from tests.support.pages import read_blocks
from warren.components.settings import parse

ROOT = Path(__file__).parents[3]
CHANGES = (ROOT / "docs" / "changes.md").read_text("utf-8")


def plain(text: str) -> list[str]:
    """Lines that say something, without the heading's marks."""
    lines = (re.sub(r"^#+ |\*\*", "", line).rstrip() for line in text.splitlines())
    return [line for line in lines if line]


def test_the_comment_shown_is_the_golden_one() -> None:
    match = re.search(r"<!-- golden: (\S+) -->\n(.*?)<!-- end -->", CHANGES, re.S)
    assert match
    golden = plain((ROOT / "tests/golden/against" / f"{match[1]}.md").read_text("utf-8"))
    shown = plain(match[2])
    assert len(shown) > 5
    assert [line for line in shown if line not in golden] == []
    assert shown[0] == golden[0]


def plan_stack(directory: Path, stack_file: str) -> str:
    """Plans a stack file with no other files than the two that the README names."""
    for name in ("Pulumi.yaml", "__main__.py"):
        shutil.copy(ROOT / name, directory)
    (directory / "Pulumi.shop.yaml").write_text(stack_file)
    command = [sys.executable, "-m", "warren", "plan", "--stack", "shop", "--cwd", directory]
    done = subprocess.run(
        [*command, "--json"], cwd=ROOT, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_the_first_stack_file_plans_with_a_name_for_applications(tmp_path: Path) -> None:
    assert "amqp.rabbit.example.com" in plan_stack(tmp_path, read_blocks("README.md", "yaml")[0])


def test_the_stack_file_is_valid_and_replicates_to_a_standby() -> None:
    stack_file = yaml.safe_load(read_blocks("README.md", "yaml")[0])
    jsonschema.Draft202012Validator(schema.build_schema()).validate(stack_file)
    config = {key.removeprefix("warren:"): value for key, value in stack_file["config"].items()}
    dr = parse(config).dr
    assert (dr.primary, list(dr.standby), dr.replicates_queues) == ("east", ["west"], True)
