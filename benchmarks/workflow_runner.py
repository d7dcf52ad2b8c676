"""Runs a repository's GitHub workflows on this machine: their own commands, with their own environment.

Actions are imitated. The jobs share one workspace, which keeps only `.venv` from one job to the next.
"""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import yaml

from benchmarks.workflow_service import Context, Status, expand, is_due, list_stacks, serve_runs

_PRESENT = ("actions/setup-python", "pulumi/actions")
"""Actions that install what the runner's PATH has already."""

_CANCELLATION = ((signal.SIGINT, 7.5), (signal.SIGTERM, 2.5))
"""What GitHub sends to a cancelled step's process before SIGKILL, and how long it waits after each."""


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
    """A run of a workflow.

    Attributes:
        github: the context of that name.
        jobs: the result of each job that has run.
        labels: the runner's label for each environment that a job has entered.
        steps: all that have run.
    """

    workflow: str
    github: Mapping[str, Any]
    inputs: Mapping[str, str]
    jobs: dict[str, Status] = field(default_factory=dict[str, Status])
    labels: dict[str, str] = field(default_factory=dict[str, str])
    steps: list[StepResult] = field(default_factory=list[StepResult])

    @property
    def is_success(self) -> bool:
        return set(self.jobs.values()) == {"success"}

    def find_step(self, name: str) -> StepResult:
        """Returns the last step of that name."""
        return {step.name: step for step in self.steps}[name]

    def format_failures(self) -> str:
        return "\n".join(f"{s.name}:\n{s.output[-6000:]}" for s in self.steps if not s.is_success)


@dataclass(frozen=True)
class Interruption:
    """Ends a run during a step, as soon as `is_ready` says so.

    Attributes:
        is_runner_lost: kill the job's processes at once, and run no further step. Otherwise cancel the run.
    """

    step: str
    is_ready: Callable[[], bool]
    is_runner_lost: bool = False


@dataclass
class Runner:
    """A runner for one repository.

    Attributes:
        remote: the bare repository that stands for GitHub's.
        directory: the runner's own.
        machine: the variables that every step gets, such as PATH.
        environments: the repository's GitHub environments.
        variables: the repository's own.
        other_runs: what GitHub's API lists as in progress.
        aws_regions: the regions of AWS in which a sign-in succeeds.
        interruption: of the next step that has its name.
    """

    remote: Path
    directory: Path
    machine: dict[str, str]
    environments: Mapping[str, GitHubEnvironment]
    variables: dict[str, str] = field(default_factory=dict[str, str])
    other_runs: list[dict[str, Any]] = field(default_factory=list[dict[str, Any]])
    aws_regions: set[str] = field(default_factory=set[str])
    interruption: Interruption | None = None
    actor: str = "member"
    _count: int = 0

    @property
    def workspace(self) -> Path:
        return self.directory / "workspace"

    def read_head(self, branch: str = "main") -> str:
        command = ["git", "rev-parse", f"refs/heads/{branch}"]
        return subprocess.check_output(command, cwd=self.remote, text=True).strip()

    def run_workflow(self, name: str, branch: str = "main", **inputs: str) -> WorkflowRun:
        """Runs a workflow's jobs in the order of its file. A `branch` is that of a pull request."""
        self._count += 1
        commit = self.read_head(branch)
        github = {
            "repository": "team/mq",
            "server_url": "https://github.test",
            "base_ref": "main",
            "head_ref": branch,
            "ref_name": branch,
            "sha": commit,
            "run_id": str(self._count),
            "run_attempt": "1",
            "triggering_actor": self.actor,
            "event_name": "workflow_dispatch" if branch == "main" else "pull_request",
            "event": {"pull_request": {"head": {"sha": commit, "repo": {"full_name": "team/mq"}}}},
        }
        return self._run_jobs(WorkflowRun(name, github, inputs))

    def run_again(self, run: WorkflowRun) -> WorkflowRun:
        """Re-runs all jobs of a run, with its commit and its inputs."""
        github = {**run.github, "run_attempt": str(int(run.github["run_attempt"]) + 1)}
        return self._run_jobs(WorkflowRun(run.workflow, github, run.inputs))

    def _run_jobs(self, run: WorkflowRun) -> WorkflowRun:
        shutil.rmtree(self.directory / "artifacts", ignore_errors=True)
        outputs: dict[str, dict[str, str]] = {}
        with serve_runs(self.other_runs) as url:
            github = {**run.github, "api_url": url}
            context = {"github": github, "inputs": run.inputs, "vars": self.variables}
            for key, job in self._read_jobs(f".github/workflows/{run.workflow}.yaml", run).items():
                needs = {
                    one: {"result": run.jobs.get(one), "outputs": outputs.get(one)}
                    for one in filter(None, [job.get("needs")])
                }
                is_ready = all(one["result"] == "success" for one in needs.values())
                if not is_due(
                    job, context | {"needs": needs}, "success" if is_ready else "failure"
                ):
                    continue
                for stack in list_stacks(job, context):
                    own = {"needs": needs, "matrix": {"stack": stack}}
                    status, outputs[key] = self._run_job(job, context | own, run)
                    if run.jobs.get(key, "success") == "success":
                        run.jobs[key] = status
        return run

    def _read_jobs(self, path: str, run: WorkflowRun) -> dict[str, Any]:
        command = ["git", "show", f"{run.github['sha']}:{path.removeprefix('./')}"]
        return yaml.safe_load(subprocess.check_output(command, cwd=self.remote))["jobs"]

    def _run_job(
        self, job: Mapping[str, Any], context: Context, run: WorkflowRun
    ) -> tuple[Status, dict[str, str]]:
        passed = job.get("secrets", {})
        if "uses" in job:
            context = {**context, "inputs": expand(job.get("with"), context)}
            (job,) = self._read_jobs(job["uses"], run).values()
        place = expand({key: job.get(key, "") for key in ("environment", "runs-on")}, context)
        name = place["environment"]
        environment = self.environments[name] if name else GitHubEnvironment()
        if name:
            run.labels[name] = place["runs-on"]
        secrets = {key: value for key, value in environment.secrets.items() if key in passed}
        self.directory.mkdir(exist_ok=True)
        with tempfile.TemporaryDirectory(dir=self.directory) as temporary:
            context = {
                **context,
                "vars": {**self.variables, **environment.variables},
                "secrets": secrets,
                "runner": {"temp": temporary},
            }
            return _Job(self, Path(temporary), context).run(job, run)


class _Job:
    def __init__(self, runner: Runner, temporary: Path, context: Context) -> None:
        self._runner, self._temporary, self._context = runner, temporary, context
        self._status: Status = "success"
        self._is_lost = False
        self._groups: list[int] = []

    def run(self, job: Mapping[str, Any], run: WorkflowRun) -> tuple[Status, dict[str, str]]:
        """Returns the job's result and its outputs."""
        results: dict[str, dict[str, Any]] = {}
        context = {**self._context, "steps": results}
        try:
            for step in job["steps"]:
                result: dict[str, Any] = {"outcome": "skipped"}
                results[step.get("id", "")] = result
                if self._is_lost or not is_due(step, context, self._status):
                    continue
                (self._temporary / "OUTPUT").write_text("", "utf-8")
                variables = self._build_variables(expand(job.get("env"), context))
                variables |= expand(step.get("env"), context)
                name, began = step.get("name") or step.get("uses") or step["run"], time.monotonic()
                is_success, output = (
                    self._run_script(step["run"], variables, name)
                    if "run" in step
                    else self._imitate_action(step["uses"], expand(step.get("with"), context))
                )
                ended = time.monotonic()
                run.steps.append(StepResult(name, is_success, output, variables, began, ended))
                result["outcome"] = "success" if is_success else "failure"
                result["outputs"] = self._read_pairs("OUTPUT")
                if self._status == "success" and not (is_success or step.get("continue-on-error")):
                    self._status = "failure"
        finally:
            self._kill_processes()
        return self._status, expand(job.get("outputs"), context)

    def _kill_processes(self) -> None:
        """Kills what this job has started, which GitHub's runner too knows by a variable."""
        mark = f"RUNNER_TEMP={self._temporary}".encode()
        for file in Path("/proc").glob("[0-9]*/environ"):
            with suppress(OSError):
                if mark in file.read_bytes().split(b"\0"):
                    os.kill(int(file.parent.name), signal.SIGKILL)
        for group in self._groups:  # macOS has no /proc
            with suppress(ProcessLookupError, PermissionError):
                os.killpg(group, signal.SIGKILL)

    def _read_pairs(self, name: str) -> dict[str, str]:
        lines = (self._temporary / name).read_text("utf-8").splitlines()
        return {key: value for key, _, value in (line.partition("=") for line in lines)}

    def _build_variables(self, of_job: Mapping[str, str]) -> dict[str, str]:
        names = ("ENV", "PATH", "STEP_SUMMARY", "OUTPUT")
        files = {f"GITHUB_{name}": self._temporary / name for name in names}
        for file in files.values():
            file.touch()
        folders = reversed(files["GITHUB_PATH"].read_text().splitlines())
        github = {key: value for key, value in self._context["github"].items() if key != "event"}
        return {
            **self._runner.machine,
            **{name: str(file) for name, file in files.items()},
            **{f"GITHUB_{key.upper()}": value for key, value in github.items()},
            "RUNNER_TEMP": str(self._temporary),
            "PATH": os.pathsep.join([*folders, self._runner.machine["PATH"]]),
            **of_job,
            **self._read_pairs("ENV"),
        }

    def _run_script(
        self, script: str, variables: Mapping[str, str], name: str = ""
    ) -> tuple[bool, str]:
        self._runner.workspace.mkdir(exist_ok=True)
        # From a file, as GitHub does: `bash -c` would replace itself with its last command.
        file, output = self._temporary / "step.sh", self._temporary / f"{len(self._groups)}.txt"
        file.write_text(script, "utf-8")
        with output.open("wb") as log:
            shell = subprocess.Popen(
                ["bash", "-e", file],
                cwd=self._runner.workspace,
                env=variables,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                process_group=0,
            )
        self._groups.append(shell.pid)
        if (interruption := self._runner.interruption) and interruption.step == name:
            self._runner.interruption = None
            self._interrupt(shell, interruption)
        return shell.wait() == 0, output.read_text("utf-8", "replace")

    def _interrupt(self, shell: subprocess.Popen[bytes], interruption: Interruption) -> None:
        while not interruption.is_ready():
            if shell.poll() is not None:
                return
            time.sleep(0.05)
        if interruption.is_runner_lost:
            self._is_lost = True
            self._kill_processes()
            return
        self._status = "cancelled"
        for number, seconds in _CANCELLATION:
            shell.send_signal(number)
            with suppress(subprocess.TimeoutExpired):
                shell.wait(seconds)
        shell.kill()

    def _imitate_action(self, action: str, given: Mapping[str, str]) -> tuple[bool, str]:
        """Returns whether the action has succeeded, and its output. Clouds are down by default."""
        workspace, artifacts = self._runner.workspace, self._runner.directory / "artifacts"
        match action.partition("@")[0]:
            case "actions/checkout":
                script = (
                    'git init --quiet && git config remote.origin.url "$REMOTE"\n'
                    "git fetch --quiet --prune origin '+refs/heads/*:refs/remotes/origin/*'\n"
                    'git checkout --quiet --force --detach "$COMMIT"\n'
                    "git clean --quiet --force -dx --exclude .venv"
                )
                branch = given.get("ref", "").replace("refs/heads/", "origin/")
                commit, remote = branch or self._context["github"]["sha"], str(self._runner.remote)
                variables = {**self._runner.machine, "REMOTE": remote, "COMMIT": commit}
                return self._run_script(script, variables)
            case "actions/upload-artifact":
                path, target = workspace / given["path"], artifacts / given["name"]
                target.mkdir(parents=True)
                for file in path.iterdir() if path.is_dir() else [path]:
                    shutil.copy(file, target)
            case "actions/download-artifact":
                for artifact in artifacts.glob(given["pattern"]):
                    shutil.copytree(artifact, workspace / given.get("path", ""), dirs_exist_ok=True)
            case "aws-actions/configure-aws-credentials" if (
                given["aws-region"] in self._runner.aws_regions
            ):
                with (self._temporary / "ENV").open("a", encoding="utf-8") as file:
                    file.write(f"AWS_REGION={given['aws-region']}\nAWS_ACCESS_KEY_ID=signed-in\n")
            case name if name not in _PRESENT:
                return False, f"{name} reaches no cloud here"
            case _:
                pass
        return True, ""
