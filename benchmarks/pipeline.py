"""A team's own repository, made by `pulumi new` from a wheel, and the time of its failover workflow."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from importlib import metadata
from pathlib import Path
from typing import Any

import yaml

from benchmarks.application import run_example_client
from benchmarks.generated_stacks import ROOT
from benchmarks.workflow_runner import GitHubEnvironment, Runner, WorkflowRun
from tests.support.series import read_dev_stack
from warren.lab.api import Lab

ENVIRONMENTS: tuple[str, ...] = ("prod", "prod-read", "prod-preview", "prod-renew")
MARGIN_SECONDS = 10
"""The aim: the first confirm comes within the time of one preview and this."""

CONFIRM_SECONDS = 120
FIRST_MESSAGES = 20
MESSAGE_PREFIX = "pipeline"

_GH = """#!/bin/sh
printf '%s\\n' "$*" >> "$(dirname "$0")/gh.log"
case "$*" in *environments*) echo 1;; *) echo '[]';; esac
"""
"""Stands for GitHub's command: it records its arguments, counts one reviewer, and lists nothing else."""

_FOREIGN = ("VIRTUAL_ENV", "PYTHON", "KUBECONFIG", "PULUMI_", "AWS_", "AZURE_", "ARM_", "GOOGLE_")
"""The beginnings of this machine's variables that a team's has not."""


class PipelineError(Exception):
    """A command or a workflow has failed."""


class Repository:
    """A team's working copy, the bare repository that stands for GitHub's, and a runner.

    Args:
        base: an empty directory for all of them.
        machine: further variables of the team's machine and of the runner.
    """

    def __init__(self, base: Path, machine: Mapping[str, str] | None = None) -> None:
        self.base, self.project, self.programs = base, base / "mq", base / "bin"
        for folder in (self.project, self.programs, base / "state"):
            folder.mkdir()
        (self.programs / "python").symlink_to(Path(sys.executable).resolve())
        self.add_program("gh", _GH)
        folders = [one for one in os.get_exec_path() if not Path(one, "../pyvenv.cfg").exists()]
        self._machine = {
            **{name: value for name, value in os.environ.items() if not name.startswith(_FOREIGN)},
            "PATH": os.pathsep.join([str(self.programs), *folders]),
            "PULUMI_HOME": str(base / "pulumi"),
            "no_proxy": f"127.0.0.1,{os.environ.get('no_proxy') or os.environ.get('NO_PROXY', '')}",
            **(machine or {}),
        }
        self.variables = {"PULUMI_BACKEND_URL": f"file://{base / 'state'}"}
        self.secrets = {"PULUMI_CONFIG_PASSPHRASE": "of the team"}
        environments = dict.fromkeys(ENVIRONMENTS, GitHubEnvironment(self.variables, self.secrets))
        self.runner = Runner(base / "remote.git", base / "runner", self._machine, environments)

    def add_program(self, name: str, script: str) -> None:
        """Puts a script first on the PATH of the team and of the runner."""
        (self.programs / name).unlink(missing_ok=True)
        (self.programs / name).write_text(script, "utf-8")
        (self.programs / name).chmod(0o755)

    def run(self, script: str) -> str:
        """Runs commands as a member of the team, and returns their standard output."""
        own = {"PULUMI_SKIP_UPDATE_CHECK": "true", "KUBECONFIG": ".warren/kubeconfig"}
        done = subprocess.run(
            ["bash", "-e", "-c", script],
            cwd=self.project,
            env={**self._machine, **self.variables, **self.secrets, **own},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
        if done.returncode:
            raise PipelineError(f"{script}\n{done.stdout[-4000:]}\n{done.stderr[-4000:]}")
        return done.stdout

    def push(self, branch: str = "main") -> None:
        """Commits the working copy, and pushes it to a branch."""
        self.run(
            f"git init --quiet && git init --quiet --bare '{self.runner.remote}' && git add --all\n"
            "git -c user.name=team -c user.email=team@example.com commit --quiet --message Change\n"
            f"git push --quiet '{self.runner.remote}' HEAD:refs/heads/{branch}"
        )

    def run_workflow(self, name: str, branch: str = "main", **inputs: str) -> WorkflowRun:
        """Runs a workflow, which has to succeed."""
        run = self.runner.run_workflow(name, branch, **inputs)
        if not run.is_success:
            raise PipelineError(f"The workflow {name} failed in {run.format_failures()}")
        return run

    def deploy(self, **inputs: str) -> WorkflowRun:
        """Deploys the head of main by the workflow `up`, which has to succeed."""
        return self.run_workflow("up", commit=self.runner.read_head(), **inputs)

    def create_project(self) -> None:
        """Builds warren's wheel, and runs `pulumi new` with the wheel's template."""
        wheel = build_wheel(self.base / "wheel")
        _link_providers(self.base / "pulumi" / "plugins")
        self.run(
            "export PIP_COMPILE=false && python -m venv ../tool\n"
            f"../tool/bin/pip install --quiet '{wheel}'\n"
            'pulumi new "$(../tool/bin/warren template --stack-file --to ../template)" --yes\n'
            "rm -r ../tool ../template ../wheel"
        )

    def init_project(self, options: str) -> None:
        """Runs `warren init` of a wheel of this checkout, and then removes that installation."""
        wheel = build_wheel(self.base / "wheel")
        _link_providers(self.base / "pulumi" / "plugins")
        self.run(
            "export PIP_COMPILE=false && python -m venv ../tool\n"
            f"../tool/bin/pip install --quiet '{wheel}'\n"
            f"../tool/bin/warren init {options}\n"
            "rm -r ../tool ../wheel"
        )

    def create_prod_on_lab(self, lab: Lab) -> None:
        """Fits the sample to the lab, which has images of its own and no KMS, and creates the stack."""
        file = self.project / "Pulumi.prod.yaml"
        config = yaml.safe_load(file.read_text("utf-8"))["config"]
        dev = read_dev_stack()["config"]
        del config["warren:production"], config["warren:monitoring"]
        config |= {key: dev[key] for key in ("warren:domain", "warren:broker", "warren:naming")}
        config["warren:broker"]["replicas"] = 1
        for name, region in config["warren:regions"].items():
            region["context"] = f"lab-{name}"
            del region["egress"]
        file.write_text(yaml.safe_dump({"config": config}), "utf-8")
        self.secrets["KUBECONFIG_TEXT"] = lab.kubeconfig.read_text("utf-8")
        (self.project / ".warren").mkdir(exist_ok=True)
        shutil.copy(lab.kubeconfig, self.project / ".warren" / "kubeconfig")
        self.run("pulumi stack init prod")

    def read_json(self, command: str) -> Any:
        """Returns what a command of warren's prints about the stack."""
        return json.loads(self.run(f".venv/bin/warren {command} --stack prod --json"))


def _link_providers(plugins: Path) -> None:
    """Installs the providers that this machine has as plugins, or `pulumi new` would download them."""
    installed = Path(os.environ.get("PULUMI_HOME", Path.home() / ".pulumi"), "plugins")
    path = os.pathsep.join([*os.get_exec_path(), *map(str, installed.glob("resource-*"))])
    for name in ("kubernetes", "random", "tls"):
        if program := shutil.which(f"pulumi-resource-{name}", path=path):
            folder = plugins / f"resource-{name}-v{metadata.version(f'pulumi-{name}')}"
            folder.mkdir(parents=True)
            (folder / Path(program).name).symlink_to(program)


def build_wheel(directory: Path) -> Path:
    """Builds the wheel from a copy of this checkout, since a build leaves files behind."""
    source = directory / "source"
    listing = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", ":!tests"]
    for name in filter(None, subprocess.check_output(listing, cwd=ROOT, text=True).split("\0")):
        if (ROOT / name).exists():
            (source / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, source / name, follow_symlinks=False)
    code = "import sys; from setuptools import build_meta; build_meta.build_wheel(sys.argv[1])"
    subprocess.run(
        [sys.executable, "-c", code, directory], cwd=source, capture_output=True, check=True
    )
    return next(directory.glob("*.whl"))


@dataclass(frozen=True)
class WorkflowFailover:
    """A failover by the workflow. Times are in seconds.

    Attributes:
        preview: the time of one `pulumi preview` of the stack.
        writing: the time of the workflow's steps that choose an update and write the roles.
        first_confirm: from the start of those steps to the first confirm by the global name.
        update: the time of the workflow's `pulumi up`.
    """

    run: WorkflowRun
    preview: float
    writing: float
    first_confirm: float
    update: float

    def describe(self) -> str:
        return (
            f"by the workflow: first confirm by the global name {self.first_confirm:.1f} s after the runner "
            f"was set up (aim: one preview, {self.preview:.1f} s, and {MARGIN_SECONDS} s); writing the "
            f"roles took {self.writing:.1f} s, the whole update {self.update:.1f} s"
        )


def measure_workflow_failover(
    repository: Repository, lab: Lab, *, lost: str = "east", to: str = "west"
) -> WorkflowFailover:
    """Cuts off the primary while a client publishes, and runs the failover workflow. `lost` stays cut off.

    The client's first `FIRST_MESSAGES` messages are confirmed one preview before the cut.
    """
    settings = repository.read_json("client --user producer --show-secrets")
    with run_example_client(settings, MESSAGE_PREFIX) as client:
        _wait_for_confirm(lambda: len(client.confirmed) >= FIRST_MESSAGES, lost)
        began = time.monotonic()
        repository.run("pulumi preview --stack prod --non-interactive")
        preview = time.monotonic() - began
        lab.cut(lost)
        time.sleep(6)  # a region counts as unreachable after 5 s
        run = repository.run_workflow("failover", to=to, lost=lost)
        choice, update = run.find_step("Choose how to fail over"), run.find_step("Fail over")
        _wait_for_confirm(lambda: client.first_confirm_after(choice.began) is not None, to)
        first = client.first_confirm_after(choice.began) or choice.began
    return WorkflowFailover(
        run, preview, update.began - choice.began, first - choice.began, update.ended - update.began
    )


def _wait_for_confirm(is_confirmed: Callable[[], bool], region: str) -> None:
    end = time.monotonic() + CONFIRM_SECONDS
    while not is_confirmed():
        if time.monotonic() > end:
            raise PipelineError(f"{region} has not confirmed within {CONFIRM_SECONDS} s")
        time.sleep(0.25)
