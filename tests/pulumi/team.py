"""A team that types plain `pulumi`, and whose pipeline runs the commands of the shipped workflow."""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import subprocess
import sys
from collections.abc import Generator
from pathlib import Path
from typing import Any

import yaml

from tests.lab.consuming import drain_deliveries
from tests.lab.fenced import Roles
from tests.lab.waiting import poll_until
from tests.pulumi import checkpoints
from tests.pulumi.conftest import ROOT
from tests.pulumi.failures import shorten_output
from tests.support.dev import config_without_monitoring
from tests.support.series import fit_to_series
from warren.components.shared.stack_outputs import parse_stack_outputs
from warren.lab.api import Lab

STACK = "walk"
WORKFLOW = ROOT / ".github" / "workflows" / "pulumi.yaml"
_STEPS = {
    "preview": ["Preview"],
    "up": ["Bring up", "Show the regions"],
    "drift": ["Look for drift"],
}
_PYTHON_VARIABLES = ("VIRTUAL_ENV", "PYTHONPATH", "PYTHONDONTWRITEBYTECODE")


def read_workflow_script(command: str) -> str:
    """Returns a shell script of the workflow's steps that preview, deploy, or look for drift."""
    steps = yaml.safe_load(WORKFLOW.read_text("utf-8"))["jobs"]["pulumi"]["steps"]
    scripts = {step.get("name"): step.get("run") for step in steps}
    return "\n".join(f"(\n{scripts[name]}\n)" for name in _STEPS[command])


def list_preview_lines(printed: str) -> list[str]:
    """Returns a preview without its progress, and without warnings about this machine's plugins."""
    return [
        line
        for line in printed.splitlines()
        if line and not line.startswith(("@ ", "warning: using"))
    ]


def clone_work_tree(directory: Path) -> None:
    """Clones the repository, with the uncommitted changes of the files that git tracks."""
    subprocess.run(["git", "clone", "--quiet", ROOT, directory], check=True)
    if changes := subprocess.check_output(["git", "diff-index", "--binary", "HEAD"], cwd=ROOT):
        subprocess.run(["git", "apply"], input=changes, cwd=directory, check=True)


def build_runner_path(directory: Path) -> str:
    """Returns a PATH like the workflow's: Python and this machine's programs, but no uv and no venv."""
    directory.mkdir()
    (directory / "python3").symlink_to(Path(sys.executable).resolve())
    for folder in map(Path, os.get_exec_path()):
        if (folder.parent / "pyvenv.cfg").exists():
            continue
        for program in folder.absolute().glob("*"):
            if program.name != "uv" and not (directory / program.name).is_symlink():
                (directory / program.name).symlink_to(program)
    return str(directory)


class Team(Roles):
    """A fresh clone with a stack of three brokers in east and one in west, and a state in files."""

    def __init__(self, base: Path, lab: Lab) -> None:
        super().__init__(base / "project")
        self.lab = lab
        clone_work_tree(self.directory)
        (base / "state").mkdir()
        self.environment = {
            **{name: value for name, value in os.environ.items() if name not in _PYTHON_VARIABLES},
            "PATH": build_runner_path(base / "bin"),
            "STACK": STACK,
            "PULUMI_BACKEND_URL": f"file://{base / 'state'}",
            "PULUMI_CONFIG_PASSPHRASE": "of the test",
            "PULUMI_SKIP_UPDATE_CHECK": "true",
            **checkpoints.AT_THE_END,
            "RUNNER_TEMP": str(base),
            "GITHUB_STEP_SUMMARY": str(base / "summary.md"),
        }
        self.create_venv()
        config = fit_to_series(config_without_monitoring())
        del config["warren:lab"]
        config["warren:namespace"] = "warren-walk"
        for region in config["warren:regions"].values():
            region["kubeconfig"] = str(lab.kubeconfig)
        config["warren:regions"]["west"]["broker"] = {"replicas": 1}
        config["warren:topology"]["users"] = {
            name: {"role": role}
            for name, role in (("producer",) * 2, ("consumer",) * 2, ("leaver", "consumer"))
        }
        self.file = self.directory / f"Pulumi.{STACK}.yaml"
        self.file.write_text(yaml.safe_dump({"config": config}))

    def create_venv(self) -> None:
        self.run("make venv")

    def run(self, script: str, code: int | None = 0) -> str:
        """Runs a script as GitHub does, and returns what it printed. `code`: None for any but 0."""
        done = subprocess.run(
            ["bash", "-e", "-c", script],
            cwd=self.directory,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
        said = done.stdout + done.stderr
        shown = shorten_output(said)
        print(f"$ {script}\n{'' if '--json' in script or 'export' in script else shown}")
        assert done.returncode != 0 if code is None else done.returncode == code, shown
        return said

    def run_workflow(self, command: str, code: int | None = 0) -> str:
        shutil.rmtree(self.directory / "plans", ignore_errors=True)
        return self.run(f'PATH="$PWD/.venv/bin:$PATH"\n{read_workflow_script(command)}', code)

    def set_config(self, values: dict[str, object]) -> None:
        for path, value in values.items():
            self.run(f"pulumi config set --path 'warren:{path}' '{value}'")

    def add_witness(self, name: str) -> None:
        region = {"cloud": "existing", "context": f"lab-{name}", "kubeconfig": self.lab.kubeconfig}
        self.set_config({f"regions.{name}.{key}": value for key, value in region.items()})
        self.set_config({"dr.automatic.witness": name})

    @contextlib.contextmanager
    def change_config(self, values: dict[str, object]) -> Generator[None]:
        before = self.file.read_text()
        self.set_config(values)
        try:
            yield
        finally:
            self.file.write_text(before)

    def consume(self, region: str, names: set[str]) -> set[str]:
        """Consumes in a region until all these messages have come, and returns all that have."""
        read: set[str] = set()

        def has_all() -> bool:
            read.update(drain_deliveries(self, region))
            return names <= read

        poll_until(
            has_all, lambda: f"{len(names - read)} of {len(names)} messages are missing in {region}"
        )
        return read

    def read_json(self, script: str) -> Any:
        """Returns what a command prints on standard output, whatever its exit code."""
        return json.loads(self.run(f"{script} 2>/dev/null || true"))

    def read_outputs(self) -> None:
        self.outputs = parse_stack_outputs(
            self.read_json("pulumi stack output --json --show-secrets")
        )

    def list_resources(self) -> set[str]:
        """Returns the URNs in the state, without that of the engine's own provider."""
        exported = self.read_json("pulumi stack export")["deployment"]
        resources = exported.get("resources") or ()
        return {item["urn"] for item in resources if item["type"] != "pulumi:providers:pulumi"}

    def status_now(self) -> dict[str, Any]:
        return dict(self.read_json(f".venv/bin/warren status --stack {STACK} --json"))

    def promotions(self, *more: str) -> list[dict[str, Any]]:
        command = " ".join([".venv/bin/warren history --json --stack", STACK, *more])
        return list(self.read_json(command)["promotions"])
