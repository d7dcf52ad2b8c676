"""From a wheel, `pulumi new` makes a project whose workflows deploy, preview, lose an update, and fail over.

The tests build on one another, in their order.
"""

from __future__ import annotations

import json
import logging
import re
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from benchmarks.application import run_example_client
from benchmarks.pipeline import (
    FIRST_MESSAGES,
    MESSAGE_PREFIX,
    Repository,
    measure_workflow_failover,
)
from benchmarks.traffic import drain_queue
from benchmarks.workflow_runner import Interruption, WorkflowRun
from tests.lab.waiting import poll_until
from tests.pulumi.conftest import REGIONS, ROOT, needs_pulumi, needs_root
from tests.support.programs import run_actionlint
from warren.components.shared.stack_outputs import parse_stack_outputs
from warren.lab.api import Lab

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

PASSWORD = "a-secret-that-the-team-has-chosen"
ROLES = {"primary": "west", "standby": ["east"], "epoch": 2, "lost": ["east"]}
HOLD = """
import os
import time

import pulumi

if "STACK" in os.environ and not pulumi.runtime.is_dry_run():
    while os.path.exists("{base}/hold"):
        open("{base}/held", "w").close()
        time.sleep(0.2)

"""
"""Keeps a workflow's update, which has the lock by then, from changing anything while a file exists."""


@pytest.fixture(scope="module")
def repository(tmp_path_factory: pytest.TempPathFactory) -> Repository:
    logging.getLogger("pika").setLevel(logging.CRITICAL)
    found = Repository(tmp_path_factory.mktemp("team"))
    found.create_project()
    found.push()
    return found


@pytest.fixture(scope="module")
def lab(repository: Repository) -> Iterator[Lab]:
    found = Lab(repository.base / "lab")
    try:
        found.up(REGIONS)
        repository.create_prod_on_lab(found)
        add_secret_and_hold(repository)
        yield found
    finally:
        found.down()


def add_secret_and_hold(repository: Repository) -> None:
    users = "pulumi config set --stack prod --path warren:topology.users"
    repository.run(
        f"{users}.consumer.role consumer\n"
        f"{users}.producer.role producer\n"
        f"{users}.producer.password given\n"
        f"pulumi config set --stack prod --secret warren:password-producer {PASSWORD}"
    )
    program = repository.project / "__main__.py"
    program.write_text(HOLD.format(base=repository.base) + program.read_text())
    repository.push()


def interrupt_deployment(repository: Repository, *, is_runner_lost: bool) -> WorkflowRun:
    hold, held = repository.base / "hold", repository.base / "held"
    held.unlink(missing_ok=True)
    hold.touch()
    repository.runner.interruption = Interruption("Bring up", held.exists, is_runner_lost)
    try:
        run = repository.runner.run_workflow("up", commit=repository.runner.read_head())
    finally:
        hold.unlink()
    assert held.exists(), run.format_failures()
    return run


def count_locks(repository: Repository) -> int:
    return len(list(repository.base.glob("state/.pulumi/locks/**/*.json")))


def read_lock_name(run: WorkflowRun) -> str:
    found = re.search(r"--field unlock=(\S+)", run.format_failures())
    assert found, run.format_failures()
    return found[1]


def read_proposed_roles(repository: Repository, run: WorkflowRun) -> dict[str, object]:
    file = f"failover/{run.github['run_id']}-1:Pulumi.prod.yaml"
    text = repository.run(f"git --git-dir '{repository.runner.remote}' show {file}")
    roles = yaml.safe_load(text)["config"]["warren:dr"]
    return {key: roles.get(key) for key in ROLES}


def read_status(repository: Repository) -> dict:
    return json.loads(repository.run(".venv/bin/warren status --stack prod --json || true"))


def receive_all(repository: Repository, region: str, prefix: str, count: int) -> None:
    outputs = parse_stack_outputs(repository.read_json("outputs --show-secrets"))
    missing = {f"{prefix}-{number}" for number in range(count)}

    def has_all() -> bool:
        missing.difference_update(drain_queue(outputs, region))
        return not missing

    poll_until(has_all, lambda: missing)


def test_new_project_passes_the_linters_and_names_nothing_of_the_checkout(
    repository: Repository,
) -> None:
    workflows = sorted((repository.project / ".github" / "workflows").iterdir())
    assert {"preview", "up", "drift", "renew", "failover"} < {file.stem for file in workflows}
    linted = run_actionlint(*workflows, cwd=repository.project)
    assert linted.returncode == 0, linted.stdout + linted.stderr
    repository.run(f"'{Path(sys.executable).with_name('zizmor')}' --offline .github/workflows")
    assert repository.run(f"git grep --files-with-matches '{ROOT}' || true") == ""


def test_the_workflow_deploys_a_stack_that_has_a_secret(repository: Repository, lab: Lab) -> None:
    run = repository.deploy()
    assert "to create" in run.find_step("Preview").output
    assert "HEALTHY" in run.find_step("Show the regions").output
    assert not [step.name for step in run.steps if PASSWORD in step.output]
    outputs = parse_stack_outputs(repository.read_json("outputs --show-secrets"))
    assert outputs.users["producer"] == PASSWORD


def test_a_pull_request_gets_a_plan_and_a_preview(repository: Repository, lab: Lab) -> None:
    queue = "warren:topology.vhosts.shop.queues.invoices.type"
    repository.run(f"pulumi config set --stack prod --path {queue} quorum")
    repository.push("invoices")
    repository.run("git reset --quiet --hard HEAD~")
    run = repository.run_workflow("preview", "invoices")
    assert run.jobs.keys() == {"test", "plan", "reviewed", "comment", "preview"}
    assert 'queues.invoices {"type": "quorum"}' in run.find_step("Preview").output
    assert (
        "invoices" in (repository.runner.directory / "artifacts/plan-prod/plan-prod.md").read_text()
    )


def test_the_scheduled_workflows_find_nothing_due_and_no_drift(
    repository: Repository, lab: Lab
) -> None:
    renewal = repository.run_workflow("renew").find_step("Renew the certificates that are due")
    assert "No certificate is due." in renewal.output
    assert "unchanged" in repository.run_workflow("drift").find_step("Look for drift").output


def test_a_cancelled_update_leaves_no_lock(repository: Repository, lab: Lab) -> None:
    repository.run(
        "pulumi config set --stack prod --path warren:topology.vhosts.shop.queues.invoices.type quorum"
    )
    repository.push()
    run = interrupt_deployment(repository, is_runner_lost=False)
    assert run.jobs["prod"] == "cancelled"
    assert "cancelling" in run.find_step("Let an interrupted update end").output
    assert count_locks(repository) == 0


def test_drift_reports_the_lock_of_a_killed_update(repository: Repository, lab: Lab) -> None:
    interrupt_deployment(repository, is_runner_lost=True)
    assert count_locks(repository) == 1
    assert read_lock_name(repository.runner.run_workflow("drift"))


def test_failover_succeeds_beside_the_lock_and_deploys_nothing(
    repository: Repository, lab: Lab
) -> None:
    settings = repository.read_json("client --user producer --show-secrets")
    with run_example_client(settings, "locked") as client:
        poll_until(lambda: len(client.confirmed) >= FIRST_MESSAGES)
    count = len(client.confirmed)

    poll_until(lambda: read_status(repository)["failover"]["west"]["replica"]["messages"] >= count)
    lab.cut("east")
    run = repository.run_workflow("failover", to="west", lost="east")
    print(run.find_step("Fail over by the command").output)
    assert read_proposed_roles(repository, run) == ROLES
    receive_all(repository, "west", "locked", count)
    assert count_locks(repository) == 1
    assert "invoices" not in repository.run("pulumi stack export --stack prod --show-secrets")


def test_failover_by_an_update_removes_the_lock_that_is_named(
    repository: Repository, lab: Lab
) -> None:
    inputs = {"to": "west", "lost": "east", "update": "true"}
    name = read_lock_name(repository.runner.run_workflow("failover", **inputs))
    run = repository.run_workflow("failover", **inputs, unlock=name)
    assert read_proposed_roles(repository, run) == ROLES
    assert count_locks(repository) == 0
    assert "west has opened" in repository.run("pulumi stack output --stack prod warren_failover")


def test_without_a_lock_the_failover_is_an_update_that_delivers_the_messages(
    repository: Repository, lab: Lab
) -> None:
    """East has returned as the standby."""
    lab.heal("east")
    repository.run(
        "pulumi config set-all --stack prod --path --plaintext warren:dr.primary=west "
        "--plaintext 'warren:dr.standby[0]=east' --plaintext warren:dr.epoch=2"
    )
    repository.push()
    repository.deploy()
    poll_until(
        lambda: read_status(repository)["verdict"] == "healthy", lambda: read_status(repository)
    )

    measured = measure_workflow_failover(repository, lab, lost="west", to="east")
    print(measured.describe(), measured.run.find_step("Fail over").output, sep="\n")
    receive_all(repository, "east", MESSAGE_PREFIX, FIRST_MESSAGES)
    roles = {"primary": "east", "standby": ["west"], "epoch": 3, "lost": ["west"]}
    assert read_proposed_roles(repository, measured.run) == roles
