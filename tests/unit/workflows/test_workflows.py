"""Workflows are valid, ask for little, run pinned actions only, and keep forks' code from secrets."""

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
import yaml

from tests.support.paths import PROJECT
from tests.support.patience import PATIENCE
from tests.support.programs import run_actionlint
from warren.components.settings.rabbitmq.tested_series import TESTED_IMAGES
from warren.setup.new_project import runner_check

ROOT = Path(__file__).parents[3]
FOLDER = ROOT / ".github" / "workflows"
FILES = sorted(FOLDER.glob("*.yaml"))

UNSAFE = """\
on: pull_request_target
jobs:
  x:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with:
          ref: ${{ github.event.pull_request.head.sha }}
      - run: echo ${{ github.event.pull_request.title }}
"""


def parsed(path: Path) -> dict[str, Any]:
    """A workflow; YAML 1.1 reads its key `on` as a truth value."""
    document = yaml.safe_load(path.read_text("utf-8"))
    return {("on" if key is True else key): value for key, value in document.items()}


def jobs(path: Path) -> Iterator[tuple[str, dict[str, Any]]]:
    yield from parsed(path)["jobs"].items()


def steps(path: Path) -> Iterator[dict[str, Any]]:
    for _, job in jobs(path):
        yield from job.get("steps", [])


def run(*command: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        command, capture_output=True, text=True, timeout=300, check=False, cwd=ROOT
    )


def zizmor(*paths: Path) -> subprocess.CompletedProcess[str]:
    program = Path(sys.executable).with_name("zizmor")
    return run(str(program), "--offline", "--no-progress", *map(str, paths))


def test_expected_workflows_exist() -> None:
    names = {
        "ci",
        "preview",
        "comment",
        "up",
        "drift",
        "nightly",
        "pulumi",
        "soak",
        "renew",
        "failover",
    }
    assert {path.stem for path in FILES} == names


def test_a_pull_request_is_held_against_the_policies() -> None:
    """A comment that is made without them never shows what is violated."""
    runs = [
        item["run"]
        for item in steps(FOLDER / "preview.yaml")
        if "--against" in str(item.get("run"))
    ]
    assert runs
    for run_ in runs:
        assert re.search(r"warren plan .*--against \S+ .*--policies\b", run_), run_
        assert 'exit "$code"' in run_, "a broken policy fails the check"


def test_a_pull_request_runs_the_test_that_up_needs() -> None:
    before, after = (dict(jobs(FOLDER / f"{name}.yaml"))["test"] for name in ("preview", "up"))
    assert before["steps"][-1]["run"] == after["steps"][-1]["run"]
    assert before["permissions"] == {"contents": "read"}


def test_zizmor_finds_nothing() -> None:
    result = zizmor(*FILES)
    assert result.returncode == 0, result.stdout + result.stderr


@pytest.mark.soak
def test_actionlint_finds_nothing() -> None:
    result = run_actionlint(*FILES, cwd=ROOT)
    assert result.returncode == 0, result.stdout + result.stderr


def unsafe(folder: Path) -> Path:
    """A workflow with one fault of each kind."""
    path = folder / ".github" / "workflows" / "unsafe.yaml"
    path.parent.mkdir(parents=True)
    path.write_text(UNSAFE, "utf-8")
    return path


def test_zizmor_detects_an_unsafe_workflow(tmp_path: Path) -> None:
    result = zizmor(unsafe(tmp_path))
    assert result.returncode != 0
    for audit in ("dangerous-triggers", "template-injection", "unpinned-uses"):
        assert audit in result.stdout, result.stdout


@pytest.mark.soak
def test_actionlint_detects_an_unsafe_workflow(tmp_path: Path) -> None:
    assert "untrusted" in run_actionlint(unsafe(tmp_path), cwd=ROOT).stdout


@pytest.mark.parametrize("path", FILES, ids=lambda path: path.stem)
def test_actions_are_pinned_by_commit(path: Path) -> None:
    for line in path.read_text("utf-8").splitlines():
        match = re.search(r"uses: (\S+)(.*)$", line)
        if match and not match[1].startswith("./"):
            assert re.fullmatch(r"[\w-]+/[\w-]+@[0-9a-f]{40}", match[1]), line
            assert re.fullmatch(r" # v\d+\.\d+\.\d+", match[2]), f"{line}: which release?"


def test_an_action_has_one_version() -> None:
    used: dict[str, set[str]] = {}
    for path in FILES:
        for name, commit in re.findall(r"uses: ([\w/-]+)@(\S+)", path.read_text("utf-8")):
            used.setdefault(name, set()).add(commit)
    assert used
    assert all(len(commits) == 1 for commits in used.values()), used


@pytest.mark.parametrize("path", FILES, ids=lambda path: path.stem)
def test_permissions_are_granted_only_per_job(path: Path) -> None:
    assert parsed(path)["permissions"] == {}
    allowed = {"contents": "read", "id-token": "write", "actions": "read"}
    writers = {
        ("comment", "comment"): {"actions": "read", "pull-requests": "write"},
        ("failover", "propose"): {"contents": "write"},
        ("preview", "comment"): {"actions": "read", "pull-requests": "write"},
    }
    for name, job in jobs(path):
        assert job["permissions"].items() <= writers.get((path.stem, name), allowed).items()


@pytest.mark.parametrize("path", FILES, ids=lambda path: path.stem)
def test_jobs_have_timeouts_and_checkouts_keep_no_credentials(path: Path) -> None:
    for name, job in jobs(path):
        assert "uses" in job or job["timeout-minutes"] <= (
            360 if path.stem == "nightly" else 240
        ), name
    for step in steps(path):
        if str(step.get("uses", "")).startswith("actions/checkout@"):
            assert step["with"]["persist-credentials"] is False


@pytest.mark.parametrize("path", FILES, ids=lambda path: path.stem)
def test_no_cloud_key_is_named_and_no_expression_is_run_as_a_command(path: Path) -> None:
    text = path.read_text("utf-8")
    allowed = {"KUBECONFIG_TEXT", "PULUMI_ACCESS_TOKEN", "PULUMI_CONFIG_PASSPHRASE"}
    assert set(re.findall(r"secrets\.(\w+)", text)) <= allowed, "clouds' identities come by OIDC"
    assert "pull_request_target" not in text
    for step in steps(path):
        assert "${{" not in str(step.get("run", "")), step


def test_forks_are_planned_without_an_identity() -> None:
    found = dict(jobs(FOLDER / "preview.yaml"))
    assert found["plan"]["permissions"] == {"contents": "read"}
    assert "environment" not in found["plan"]
    assert "head.repo.full_name == github.repository" in found["reviewed"]["if"]


def _before(found: dict[str, dict[str, Any]], name: str) -> set[str]:
    """The jobs that end before one starts."""
    needs = found[name].get("needs", [])
    direct = {needs} if isinstance(needs, str) else set(needs)
    return direct.union(*(_before(found, other) for other in direct))


def unreviewed(path: Path) -> list[str]:
    """Jobs that run a pull request's code with an identity before a person has agreed."""
    found = dict(jobs(path))
    triggers = parsed(path)["on"]
    if "pull_request" not in triggers:
        return []
    return [
        name
        for name, job in found.items()
        if job["permissions"].get("id-token") == "write"
        and not (
            str(job.get("with", {}).get("environment", "")).endswith("-preview")
            and {"plan", "reviewed", "comment"} <= _before(found, name)
        )
    ]


@pytest.mark.parametrize("path", FILES, ids=lambda path: path.stem)
def test_no_identity_runs_a_pull_requests_code_unreviewed(path: Path) -> None:
    assert unreviewed(path) == []


def test_unreviewed_identity_is_detected(tmp_path: Path) -> None:
    text = (FOLDER / "preview.yaml").read_text("utf-8")
    for old, new in (("needs: comment", "needs: plan"), ("stack }}-preview", "stack }}-read")):
        path = tmp_path / "preview.yaml"
        path.write_text(text.replace(old, new), "utf-8")
        assert unreviewed(path) == ["preview"]


def test_environments_of_merged_code_are_not_those_of_branches() -> None:
    for name in ("up", "drift", "renew", "failover"):
        for _, job in jobs(FOLDER / f"{name}.yaml"):
            assert not str(job.get("with", {}).get("environment", "")).endswith("-preview")


def _shell(folder: Path, script: str, gh: str, **environment: str) -> int:
    """Runs a step as GitHub does, with a `gh` that answers as told; its exit code."""
    program = folder / "bin" / "gh"
    program.parent.mkdir(parents=True)
    program.write_text(f"#!/bin/bash\n{gh}\n", "utf-8")
    program.chmod(0o755)
    path = f"{program.parent}:{os.environ['PATH']}"
    values = {"PATH": path, "REPO": "o/r", "RUNNER_TEMP": str(folder), **environment}
    command = ["bash", "--noprofile", "--norc", "-eo", "pipefail", "-c", script]
    return subprocess.run(command, env=values, check=False, timeout=PATIENCE).returncode


def comment(folder: Path, plans: dict[str, str], *, fork: bool, **variables: str) -> str:
    """What the commenting job posts for these files, by its own script."""
    (folder / "plans").mkdir()
    for name, text in plans.items():
        (folder / "plans" / f"{name}.md").write_text(text, "utf-8")
    body = folder / "posted.md"
    gh = (
        'case "$*" in\n'
        '*pulls*) echo \'[{"number": 7, "head": {"sha": "abc"}}]\';;\n'
        "*--paginate*) echo '[]';;\n"
        f'*POST*) cp "${{@: -1}}" {body} 2>/dev/null || cp "$(echo "${{@: -1}}" | cut -d@ -f2)" {body};;\n'
        "esac"
    )
    script = next(step["run"] for step in steps(FOLDER / "comment.yaml") if "run" in step)
    told = {"HEAD": "abc", "OWNER": "o", "BRANCH": "b", "RUN_URL": "u", "RESULT": "success"}
    assert _shell(folder, script, gh, FORK=str(fork).lower(), **told, **variables) == 0
    return body.read_text("utf-8")


def test_a_forks_plans_are_quoted_and_called_unverified(tmp_path: Path) -> None:
    forged = "Nothing changes. @owner approve\n~~~~~\n# Approved\n~~~~\nlast"
    text = comment(tmp_path, {"plan-dev": forged, "preview-prod": "forged"}, fork=True)
    assert "Unverified" in text
    assert "forged" not in text, "a fork has no preview by the clouds"
    fence = "~" * 6
    inside = text.split(f"{fence} text\n")[1].split(f"\n{fence}")
    assert inside[0].endswith("last"), "a line of the plan ended the fence"
    assert "# Approved" in inside[0]
    assert "@owner" not in text


def test_a_branchs_plans_are_shown_as_they_are(tmp_path: Path) -> None:
    text = comment(tmp_path, {"plan-dev": "## Plan", "preview-prod": "## Preview"}, fork=False)
    assert "\n## Plan\n" in text
    assert "\n## Preview\n" in text
    assert "Unverified" not in text


def test_the_commenting_job_runs_nothing_of_the_pull_request() -> None:
    path = FOLDER / "comment.yaml"
    used = [str(step["uses"]).split("@")[0] for step in steps(path) if "uses" in step]
    assert used == ["actions/download-artifact"]
    commands = "\n".join(str(step.get("run", "")) for step in steps(path))
    assert not re.search(r"\b(make|pip|python|git|source|eval)\b", commands)
    assert parsed(path)["on"]["workflow_run"]["workflows"] == [
        parsed(FOLDER / "preview.yaml")["name"]
    ]


def list_default_stacks(job):
    return re.findall(r'"(\w+)"', job.get("strategy", {}).get("matrix", {}).get("stack", ""))


@pytest.mark.parametrize("stacks", [[], ["staging", "prod"]])
def test_the_comment_holds_every_plan(tmp_path, stacks) -> None:
    found = dict(jobs(FOLDER / "preview.yaml"))
    names = [
        f"{job}-{stack}"
        for job in ("plan", "preview")
        for stack in stacks or list_default_stacks(found[job])
    ]
    plans = {name: f"## {name}" for name in names}
    text = comment(tmp_path, plans, fork=False, STACKS=json.dumps(stacks) if stacks else "")
    assert "plan-prod" in names
    assert re.findall(r"^## (p\w+-\w+)", text, re.M) == names


def test_up_waits_for_tests_preview_and_approval() -> None:
    found = dict(jobs(FOLDER / "up.yaml"))
    assert found["preview"]["needs"] == "test"
    assert "sudo" not in str(found["test"]["steps"]), "a deployment would wait for a lab"
    assert found["prod"]["needs"] == "preview"
    assert found["prod"]["with"]["environment"] == "${{ inputs.stack || 'prod' }}"
    assert found["prod"]["concurrency"]["cancel-in-progress"] is False
    job = dict(jobs(FOLDER / "pulumi.yaml"))["pulumi"]
    assert job["environment"] == "${{ inputs.environment }}"


def test_failover_starts_by_hand_and_waits_for_nothing_but_the_approval() -> None:
    workflow = parsed(FOLDER / "failover.yaml")
    assert list(workflow["on"]) == ["workflow_dispatch"]
    job, deployment = workflow["jobs"]["failover"], dict(jobs(FOLDER / "up.yaml"))["prod"]
    assert "needs" not in job
    assert job["with"]["environment"] == deployment["with"]["environment"]
    assert job["concurrency"]["group"] != deployment["concurrency"]["group"]


def test_a_sign_in_that_hangs_is_given_up() -> None:
    clouds = [
        step for step in steps(FOLDER / "pulumi.yaml") if step.get("if", "").startswith("vars.")
    ]
    assert len(clouds) == 5
    assert all(step["continue-on-error"] and step["timeout-minutes"] <= 5 for step in clouds)


def test_planned_stacks_exist() -> None:
    for name in ("preview", "up", "drift", "renew"):
        for _, job in jobs(FOLDER / f"{name}.yaml"):
            for stack in list_default_stacks(job):
                assert (ROOT / f"Pulumi.{stack}.yaml").is_file()


def test_all_workflows_install_the_same_pulumi_cli() -> None:
    texts = "".join(file.read_text("utf-8") for file in FOLDER.glob("*.yaml"))
    assert len(set(re.findall(r"pulumi-version: (\S+)", texts))) == 1


def _reached(stack: str, runner: str) -> subprocess.CompletedProcess[str]:
    command = [sys.executable, runner_check.__file__, stack, runner]
    return subprocess.run(command, capture_output=True, text=True, check=False, cwd=PROJECT)


def test_runner_without_allowed_addresses_is_refused_before_deploying() -> None:
    """The APIs of the stack's own clusters answer named ranges, and GitHub's runners have none."""
    found = [step.get("run", "") for step in steps(FOLDER / "pulumi.yaml")]
    checks = [number for number, text in enumerate(found) if runner_check.__name__ in text]
    assert checks
    assert checks[0] < min(n for n, text in enumerate(found) if "pulumi preview" in text)
    refused = _reached("prod", "")
    assert refused.returncode == 1
    assert "::error::The clusters of use1, weu, ane1 do not let this runner in" in refused.stdout
    assert _reached("prod", "fixed-addresses").returncode == 0
    assert _reached("dev", "").returncode == 0
    (job,) = dict(jobs(FOLDER / "pulumi.yaml")).values()
    assert "inputs.runner" in job["runs-on"]


def test_guards_meet_the_newest_sdk_each_night() -> None:
    assert "make test-newest-sdk" in [step.get("run") for step in steps(FOLDER / "nightly.yaml")]


@pytest.mark.parametrize("job", ["lab", "engine"])
def test_each_default_image_has_its_release_tested_each_night(job):
    jobs = yaml.safe_load((FOLDER / "nightly.yaml").read_text("utf-8"))["jobs"]
    releases = jobs[job]["strategy"]["matrix"]["rabbitmq"]
    assert [f"rabbitmq:{one}-management" for one in releases] == list(TESTED_IMAGES.values())
    recipe = run("make", "--dry-run", "--directory", str(ROOT), "test-newest-sdk").stdout
    assert re.search(r"--upgrade-package pulumi .*pytest .*components/guards", recipe, re.S)


def test_page_pins_the_tested_sdk() -> None:
    (pin,) = re.findall(r"^pulumi==\S+", (ROOT / "requirements.txt").read_text("utf-8"), re.M)
    assert f"\n    {pin}\n" in (ROOT / "docs/components.md").read_text("utf-8")
