"""Runs a repository's GitHub workflows on this machine: their own commands, with their own environment.

Actions are imitated. The jobs share one workspace, which keeps only `.venv` from one job to the next.
"""

from __future__ import annotations

import os
import re
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import yaml

Context = Mapping[str, Any]

_PRESENT = ("actions/setup-python", "pulumi/actions")
"""Actions that install what the runner's PATH has already."""


@dataclass(frozen=True)
class GitHubEnvironment:
    variables: Mapping[str, str] = field(default_factory=dict[str, str])
    secrets: Mapping[str, str] = field(default_factory=dict[str, str])


@dataclass(frozen=True)
class StepResult:
    """A step that has run. `began` and `ended` are by `time.monotonic`."""

    name: str
    is_success: bool
    output: str
    environment: Mapping[str, str]
    began: float
    ended: float


@dataclass
class WorkflowRun:
    """The result of each job, `success` or `failure`, and all steps that have run."""

    jobs: dict[str, str] = field(default_factory=dict[str, str])
    steps: list[StepResult] = field(default_factory=list[StepResult])

    @property
    def is_success(self) -> bool:
        return set(self.jobs.values()) == {"success"}

    def find_step(self, name: str) -> StepResult:
        """Returns the last step of that name."""
        return {step.name: step for step in self.steps}[name]

    def format_failures(self) -> str:
        return "\n".join(f"{s.name}:\n{s.output[-6000:]}" for s in self.steps if not s.is_success)


def evaluate(expression: str, context: Context) -> Any:
    """Evaluates an expression of GitHub's that has no parentheses but those of its status functions."""
    for operator, wanted in (("||", True), ("&&", False)):
        left, found, right = expression.partition(operator)
        if found:
            value = evaluate(left, context)
            return value if bool(value) is wanted else evaluate(right, context)
    for operator, wanted in (("==", True), ("!=", False)):
        left, found, right = expression.partition(operator)
        if found:
            return (evaluate(left, context) == evaluate(right, context)) is wanted
    term = expression.strip()
    if term.startswith("'"):
        return term.strip("'")
    first, *keys = term.split(".")
    value: Any = context[first]
    for key in keys:
        value = value.get(key, "") if value else ""
    return value


def expand(values: Mapping[str, Any] | None, context: Context) -> dict[str, str]:
    """Replaces the expressions in a mapping's values."""
    return {
        key: re.sub(r"\$\{\{(.*?)}}", lambda found: str(evaluate(found[1], context)), str(value))
        for key, value in (values or {}).items()
    }


def _is_due(item: Mapping[str, Any], context: Context, *, has_failed: bool) -> bool:
    condition = item.get("if", "success()")
    functions = {"always()": True, "success()": not has_failed, "failure()": has_failed}
    if not any(name in condition for name in functions) and has_failed:
        return False
    return bool(evaluate(condition, {**context, **functions}))


@dataclass
class Runner:
    """A runner for one repository.

    Attributes:
        remote: the bare repository that stands for GitHub's.
        directory: the runner's own.
        machine: the variables that every step gets, such as PATH.
        environments: the repository's GitHub environments.
    """

    remote: Path
    directory: Path
    machine: dict[str, str]
    environments: Mapping[str, GitHubEnvironment]

    @property
    def workspace(self) -> Path:
        return self.directory / "workspace"

    def run_workflow(self, name: str, branch: str = "main", **inputs: str) -> WorkflowRun:
        """Runs a workflow's jobs in the order of its file. A `branch` is that of a pull request."""
        request = {"head": {"repo": {"full_name": "team/mq"}}}
        github = {"repository": "team/mq", "base_ref": "main", "ref_name": branch, "run_id": "1"}
        context = {"github": github | {"event": {"pull_request": request}}, "inputs": inputs}
        shutil.rmtree(self.directory / "artifacts", ignore_errors=True)
        run = WorkflowRun()
        for key, job in self._read_workflow(f".github/workflows/{name}.yaml", branch)[
            "jobs"
        ].items():
            needs = {one: {"result": run.jobs.get(one)} for one in filter(None, [job.get("needs")])}
            has_failed = any(one["result"] != "success" for one in needs.values())
            if not _is_due(job, context, has_failed=has_failed):
                continue
            stacks = job.get("strategy", {}).get("matrix", {}).get("stack", [""])
            results = [
                self._run_job(job, context | {"needs": needs, "matrix": {"stack": stack}}, run)
                for stack in stacks
            ]
            run.jobs[key] = "success" if all(results) else "failure"
        return run

    def _read_workflow(self, path: str, branch: str) -> dict[str, Any]:
        command = ["git", "show", f"{branch}:{path.removeprefix('./')}"]
        return yaml.safe_load(subprocess.check_output(command, cwd=self.remote))

    def _run_job(self, job: Mapping[str, Any], context: Context, run: WorkflowRun) -> bool:
        branch, passed = context["github"]["ref_name"], job.get("secrets", {})
        if "uses" in job:
            context = {**context, "inputs": expand(job["with"], context)}
            (job,) = self._read_workflow(job["uses"], branch)["jobs"].values()
        name = expand({"name": job.get("environment", "")}, context)["name"]
        environment = self.environments[name] if name else GitHubEnvironment()
        secrets = {key: value for key, value in environment.secrets.items() if key in passed}
        self.directory.mkdir(exist_ok=True)
        with tempfile.TemporaryDirectory(dir=self.directory) as temporary:
            context = {**context, "vars": environment.variables, "secrets": secrets}
            return _Job(self, Path(temporary), context).run(job, run)


class _Job:
    def __init__(self, runner: Runner, temporary: Path, context: Context) -> None:
        self._runner, self._temporary, self._context = runner, temporary, context
        self._groups: list[int] = []

    def run(self, job: Mapping[str, Any], run: WorkflowRun) -> bool:
        outcomes: dict[str, dict[str, str]] = {}
        context, has_failed = {**self._context, "steps": outcomes}, False
        try:
            for step in job["steps"]:
                if not _is_due(step, context, has_failed=has_failed):
                    continue
                variables = self._build_variables(expand(job.get("env"), context))
                variables |= expand(step.get("env"), context)
                began = time.monotonic()
                is_success, output = (
                    self._run_script(step["run"], variables)
                    if "run" in step
                    else self._imitate_action(step["uses"], expand(step.get("with"), context))
                )
                name = step.get("name") or step.get("uses") or step["run"]
                ended = time.monotonic()
                run.steps.append(StepResult(name, is_success, output, variables, began, ended))
                outcomes[step.get("id", "")] = {"outcome": "success" if is_success else "failure"}
                has_failed |= not (is_success or step.get("continue-on-error"))
        finally:
            for group in self._groups:
                with suppress(ProcessLookupError):
                    os.killpg(group, signal.SIGKILL)
        return not has_failed

    def _build_variables(self, of_job: Mapping[str, str]) -> dict[str, str]:
        files = {
            f"GITHUB_{name}": self._temporary / name for name in ("ENV", "PATH", "STEP_SUMMARY")
        }
        for file in files.values():
            file.touch()
        added = (line.partition("=") for line in files["GITHUB_ENV"].read_text().splitlines())
        folders = reversed(files["GITHUB_PATH"].read_text().splitlines())
        github = self._context["github"]
        return {
            **self._runner.machine,
            **{name: str(file) for name, file in files.items()},
            **{
                f"GITHUB_{key.upper()}": github[key] for key in ("repository", "ref_name", "run_id")
            },
            "GITHUB_RUN_ATTEMPT": "1",
            "GITHUB_SERVER_URL": "https://github.test",
            "RUNNER_TEMP": str(self._temporary),
            "PATH": os.pathsep.join([*folders, self._runner.machine["PATH"]]),
            **of_job,
            **{name: value for name, _, value in added},
        }

    def _run_script(self, script: str, variables: Mapping[str, str]) -> tuple[bool, str]:
        self._runner.workspace.mkdir(exist_ok=True)
        with subprocess.Popen(
            ["bash", "-e", "-c", script],
            cwd=self._runner.workspace,
            env=variables,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            process_group=0,
        ) as shell:
            self._groups.append(shell.pid)
            output, _ = shell.communicate()
        return shell.returncode == 0, output

    def _imitate_action(self, action: str, given: Mapping[str, str]) -> tuple[bool, str]:
        """Returns whether the action has succeeded, and its output. Those that need a cloud fail."""
        workspace, artifacts = self._runner.workspace, self._runner.directory / "artifacts"
        match action.partition("@")[0]:
            case "actions/checkout":
                script = (
                    'git init --quiet && git config remote.origin.url "$REMOTE"\n'
                    "git fetch --quiet origin '+refs/heads/*:refs/remotes/origin/*'\n"
                    'git checkout --quiet --force --detach "origin/$BRANCH"\n'
                    "git clean --quiet --force -dx --exclude .venv"
                )
                branch, remote = self._context["github"]["ref_name"], str(self._runner.remote)
                variables = {**self._runner.machine, "REMOTE": remote, "BRANCH": branch}
                return self._run_script(script, variables)
            case "actions/upload-artifact":
                path, target = workspace / given["path"], artifacts / given["name"]
                target.mkdir(parents=True)
                for file in path.iterdir() if path.is_dir() else [path]:
                    shutil.copy(file, target)
            case "actions/download-artifact":
                for artifact in artifacts.glob(given["pattern"]):
                    shutil.copytree(artifact, workspace, dirs_exist_ok=True)
            case name if name not in _PRESENT:
                return False, f"{name} reaches no cloud here"
            case _:
                pass
        return True, ""
