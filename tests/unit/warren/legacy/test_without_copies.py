"""A replicated stack needs no code of the standby copies, and hears nothing of them."""

import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.paths import PROJECT
from tests.support.words import COPY_WORDS
from warren.components.prometheus.dashboards import list_dashboards

ROOT = Path(__file__).parents[4]
COPIES_FOLDERS = ("warren/legacy/copies", "components/legacy/copies")

IMPORT_ALL = """
import importlib, pathlib, sys
for folder, package in (("warren", ""), ("components", "warren."), ("policies", "warren.")):
    for file in pathlib.Path(folder).rglob("[a-z]*.py"):
        if "template" not in file.parent.parts:  # files of a new project
            importlib.import_module(package + ".".join(file.with_suffix("").parts))
print(*(module.__file__ for name, module in sys.modules.items() if name.startswith("warren")), sep="\\n")
"""

PLAN = """
import pathlib
from warren.plan import offline
from warren.plan.state import StackState
from warren.project.project import read_project
here = pathlib.Path.cwd()
_, run = offline.make_plan_with_run(read_project(here, "dev"), StackState(here / "none"), print)
for item in run.registrations:
    print(item.urn, item.inputs)
"""


def run_python(checkout: Path, *arguments: str) -> list[str]:
    done = subprocess.run(
        [sys.executable, *arguments], cwd=checkout, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stderr
    return done.stdout.splitlines()


def test_a_checkout_without_the_copies_imports_and_plans_the_same(tmp_path: Path) -> None:
    for folder in ("warren", "components", "lab", "policies"):
        shutil.copytree(ROOT / folder, tmp_path / folder, symlinks=True)
    for name in ("__main__.py", "Pulumi.yaml", "Pulumi.dev.yaml"):
        shutil.copy(PROJECT / name, tmp_path)
    planned = sorted(run_python(tmp_path, "-c", PLAN))
    assert any("StatefulSet" in line for line in planned)

    for folder in COPIES_FOLDERS:
        shutil.rmtree(tmp_path / folder)

    assert all(
        Path(file).is_relative_to(tmp_path) for file in run_python(tmp_path, "-c", IMPORT_ALL)
    )
    assert sorted(run_python(tmp_path, "-c", PLAN)) == planned
    assert any("failover" in line for line in run_python(tmp_path, "-m", "warren", "--help"))

    # Only the URNs stay: every stack's topology Job has the module that prunes the streams of former copies.
    shutil.rmtree(tmp_path / "components/erlang/apps/warren_copies")
    urns = [line.split()[0] for line in sorted(run_python(tmp_path, "-c", PLAN))]
    assert urns == [line.split()[0] for line in planned]


@pytest.mark.parametrize("kind", ["replication", "copy"])
def test_only_dashboards_of_a_stack_with_copies_show_them(kind: str) -> None:
    panels = [panel for item in list_dashboards(frozenset([kind])) for panel in item.panels()]
    text = " ".join(f"{panel.title} {panel.description} {panel.no_data_text}" for panel in panels)
    assert bool(COPY_WORDS.search(text)) is (kind == "copy")
