"""Real brokers: the tests' stack `dev` on the checkout's lab, brought up once for all lab tests.

It is fenced and replicates queues, with two differences: west gets the vhost `shop` by federation, and lets
consumers read it there, and nothing watches the regions. `fenced.py` has regions that replicate `shop` too.
What was up before the tests stays up after them; what was not is taken away.
"""

from __future__ import annotations

import atexit
import functools
import json
import logging
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Generator, Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.lab import logs
from tests.lab.kube import region_cluster
from tests.lab.messaging import Estate
from tests.support.dev import config_without_monitoring, skip_deregistration
from tests.support.series import fit_to_series
from warren.clients.kubernetes import Cluster
from warren.clients.objects import ObjectRef, make_reference
from warren.components.shared.stack_outputs import parse_stack_outputs
from warren.lab.api import Lab

ROOT = Path(__file__).parents[2]
DRY_RUN = "dry-run"
"""Namespace of what the API server only checks; pods are held to `restricted` there."""
UNDONE = [
    "vhost/trading",
    "secret/links-east.west",
    "secret/users-consumer",
    "secret/users-monitoring@east",
    "secret/users-monitoring@west",
]
"""What tests add or rotate, and take back by an `up` of the tests' stack."""


def federate_orders(config: dict[str, Any]) -> None:
    """Adds a link of federation from east to west."""
    ends = {"from": "east", "to": "west", "vhost": "shop"}
    config["warren:links"] = [{"kind": "federation", **ends, "exchanges": "^orders$"}]


def unfence_consumers(config: dict[str, Any]) -> None:
    """Lets consumers into the standby, where they read what links have carried."""
    usual: dict[str, Any] = {name: {"role": name} for name in ("producer", "consumer")}
    for user in config["warren:topology"].setdefault("users", usual).values():
        if user["role"] == "consumer":
            user["fenced"] = False


@functools.cache
def shared_project_directory() -> Path:
    """The checkout, state and lab included, with the stack that the tests use."""
    directory = Path(tempfile.mkdtemp(prefix="warren-tests-"))
    atexit.register(shutil.rmtree, directory, ignore_errors=True)
    for name in (".lab", ".warren"):
        (ROOT / name).mkdir(exist_ok=True)
    for item in ROOT.iterdir():
        if item.name not in ("Pulumi.dev.yaml", ".git"):
            (directory / item.name).symlink_to(item)
    config = {**fit_to_series(config_without_monitoring()), "warren:accept_loss": UNDONE}
    config["warren:dr"]["exclude"] = [{"vhost": "shop"}]
    config["warren:topology"]["limits"] = {"links": {}}
    skip_deregistration(config)
    federate_orders(config)
    unfence_consumers(config)
    (directory / "Pulumi.dev.yaml").write_text(yaml.safe_dump({"config": config}), "utf-8")
    return directory


def warren(*arguments: str, cwd: Path | None = None) -> subprocess.CompletedProcess[str]:
    """Runs the command, as a user would; on the tests' stack, unless another directory is given."""
    environment = {**os.environ, "PYTHONPATH": str(ROOT)}
    return subprocess.run(
        [sys.executable, "-m", "warren", *arguments],
        cwd=cwd or shared_project_directory(),
        env=environment,
        capture_output=True,
        text=True,
        check=False,
        timeout=2400,
    )


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    for item in items:
        if "tests/lab/" in str(item.path):
            item.add_marker(pytest.mark.lab)
            if os.geteuid() != 0 or sys.platform != "linux":
                item.add_marker(pytest.mark.skip(reason="skipped: the lab needs root on Linux"))
            shared = {"lab", "estate"} & set(getattr(item, "fixturenames", ()))
            if shared and item.get_closest_marker("own_lab"):
                raise pytest.UsageError(f"{item.nodeid}: marked own_lab, and uses {shared}")


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(
    item: pytest.Item,
) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """Beside a failure: what the brokers said."""
    report = yield
    if report.failed and item.get_closest_marker("lab"):
        for value in getattr(item, "funcargs", {}).values():
            if isinstance(value, Estate):
                said = logs.collect_logs(value, report.start - 30)
                report.sections += [(f"log of {name}", text) for name, text in said]
                break
    return report


@pytest.fixture(scope="module")
def refusals_are_expected() -> None:
    """Where applications are kept out, the client's complaints are no news."""
    logging.getLogger("pika").setLevel(logging.CRITICAL)


@pytest.fixture(scope="session")
def lab() -> Lab:
    return Lab(ROOT / ".lab")


@pytest.fixture(scope="session")
def estate(lab: Lab) -> Iterator[Estate]:
    was_up = bool(lab.status()["regions"])
    try:
        done = warren("up", "--stack", "dev", "--engine", "embedded", "--json")
        assert done.returncode == 0, done.stderr[-3000:]
        shown = warren("outputs", "--json", "--show-secrets", "--engine", "embedded")
        lab.delay("east", "west", 60)
        yield Estate(parse_stack_outputs(json.loads(shown.stdout)))
        for region in lab.state().cut:
            lab.heal(region)
    finally:
        if was_up:
            warren("up", "--stack", "dev", "--engine", "embedded", cwd=ROOT)
        else:
            done = warren("down", "--stack", "dev", "--engine", "embedded", "--yes", "--lab")
    assert done.returncode == 0, done.stderr[-3000:]


@pytest.fixture
def drained_stack(estate: Estate) -> Estate:
    """The estate with its queues empty on both sides."""
    estate.drain()
    return estate


@pytest.fixture(scope="session")
def api(estate: Estate) -> Iterator[Cluster]:
    """An API server with a namespace for objects that it checks and does not keep."""
    found = region_cluster(estate, "east")
    labels = {f"pod-security.kubernetes.io/{mode}": "restricted" for mode in ("enforce", "warn")}
    body = {
        "apiVersion": "v1",
        "kind": "Namespace",
        "metadata": {"name": DRY_RUN, "labels": labels},
    }
    found.apply(make_reference(body), body)
    # The controller makes it a moment after the namespace, and pods need it.
    account = ObjectRef("v1", "ServiceAccount", DRY_RUN, "default")
    found.apply(
        account,
        {
            "apiVersion": "v1",
            "kind": "ServiceAccount",
            "metadata": {"name": "default", "namespace": DRY_RUN},
        },
    )
    yield found
    found.delete(make_reference(body))
