"""The benchmarks' stack: the two regions of `dev` in a temporary lab.

Each region has a CPU limit, so that it does not slow the other, and keeps its volumes in memory, so that
the shared disk does not dominate the results.
"""

from __future__ import annotations

import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Generator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import yaml

from benchmarks import client, cpu_usage
from benchmarks.client import VHOST, LoadClient, QueueReader
from benchmarks.generated_stacks import ROOT
from tests.support.series import read_dev_stack
from warren.clients.kubernetes import Cluster
from warren.clients.streams import exec_in_pod
from warren.components.shared.stack_outputs import parse_stack_outputs
from warren.lab.api import Lab
from warren.lab.errors import interrupt_as_error
from warren.lab.parts import Progress

REGIONS = ("east", "west")
UNLINKED, FEDERATED = KINDS = ("alone", "federated")
"""The exchanges: one without a link, and one that is federated."""

VOLUME_MEBIBYTES = 4096
"""The size of each region's tmpfs for volumes."""

BROKER_MEMORY = "2Gi"
"""It is this high because writes to a tmpfs volume count as the broker's memory."""


def extra_queue_name(number: int) -> str:
    return f"many.{number}"


def build_stack_file(queues: int = 0) -> dict[str, Any]:
    """Returns the `dev` stack file with an exchange and a queue for each kind of link.

    Args:
        queues: the number of extra quorum queues, which stay empty.
    """
    content = read_dev_stack()
    config = content["config"]
    # Monitoring would use CPU time and distort the results.
    del config["warren:monitoring"], config["warren:lab"]["monitoring"]
    config["warren:broker"] |= {"storage": "4Gi"}
    config["warren:broker"]["resources"]["memory"] = BROKER_MEMORY
    config["warren:dr"]["shape"] = "none"
    del config["warren:dr"]["replicate"]
    ends = {"from": "east", "to": "west", "vhost": VHOST}
    config["warren:links"] = [
        {"kind": "federation", **ends, "exchanges": f"^{FEDERATED}$"},
    ]
    config["warren:topology"]["vhosts"][VHOST] = {
        "exchanges": {name: {"type": "topic"} for name in KINDS},
        "queues": {
            **{f"{name}.work": {"type": "quorum"} for name in KINDS},
            **{extra_queue_name(number): {"type": "quorum"} for number in range(queues)},
        },
        "bindings": [
            {"exchange": name, "queue": f"{name}.work", "routing_key": "#"} for name in KINDS
        ],
    }
    return content


class Testbed:
    """A project and its lab for measurements; `cpus` is each region's CPU limit."""

    def __init__(self, directory: Path, progress: Progress, cpus: float) -> None:
        self.lab = Lab(directory / ".lab", progress)
        self.cpus = cpus
        self.directory, self._progress = directory, progress
        self.client: LoadClient
        for name in ("__main__.py", "Pulumi.yaml"):
            shutil.copy(ROOT / name, directory)

    def bring_up(self, queues: int = 0) -> None:
        """Deploys the stack with `queues` extra queues, and then applies the CPU limits."""
        self._progress(f"bringing the estate up, {queues} further queues")
        self.deploy(build_stack_file(queues))
        self.lab.up(REGIONS, cpus=self.cpus)

    def deploy(self, content: dict[str, Any], regions: Sequence[str] = REGIONS) -> None:
        """Deploys this stack file, without CPU limits."""
        text = yaml.safe_dump(content)
        (self.directory / "Pulumi.dev.yaml").write_text(text, "utf-8")
        self.lab.up(regions, cpus=0, memory_volumes=VOLUME_MEBIBYTES)
        self.lab.delay(*REGIONS, 60)
        self.run_warren("up")
        shown = self.run_warren("outputs", "--json", "--show-secrets")
        self.client = LoadClient(
            client.build_client(self._progress), parse_stack_outputs(json.loads(shown))
        )

    @property
    def cgroup_names(self) -> dict[str, str]:
        return {name: self.lab.region(name).place.namespace_name for name in REGIONS}

    def federated_reader(self) -> QueueReader:
        """Returns a consumer of the federated queue in west."""
        password = self.client.outputs.users["consumer"]
        return QueueReader("west", f"{FEDERATED}.work", "consumer", password)

    def drain_and_purge(self) -> tuple[int, float]:
        """Waits until the links carry nothing, and empties the queues.

        Returns:
            How many messages the links had still to carry, and how many seconds they took.
        """
        began, max_backlog = time.monotonic(), 0
        # The backlog never stays at 0, since links carry heartbeats.
        while (backlog := self._link_backlog()) is None or backlog > 2:
            if time.monotonic() - began > 180:
                sys.exit(f"the links were not empty within 180 s: {self.status()['links']}")
            max_backlog = max(max_backlog, backlog or 0)
            time.sleep(1)
        seconds = time.monotonic() - began
        for exchange in KINDS:
            self.client.purge("east", f"{exchange}.work")
        self.client.purge("west", f"{FEDERATED}.work")
        return max_backlog, seconds

    def status(self) -> dict[str, Any]:
        """Returns the JSON of `warren status`, whatever its exit code."""
        return json.loads(self._run("status", "--json").stdout)

    def _link_backlog(self) -> int | None:
        """Returns the largest backlog of a link in messages; None while a link is not running."""
        links = self.status()["links"]
        if any(link["state"] != "running" for link in links):
            return None
        return max(link["lag_messages"] or 0 for link in links)

    def run_rabbitmqctl(self, region: str, *command: str) -> str:
        """Runs `rabbitmqctl` in a region's first broker, and returns its output."""
        outputs = self.client.outputs
        spec = outputs.regions[region]
        cluster = Cluster(spec.kubeconfig, spec.context, self.directory)
        line = ["rabbitmqctl", "--quiet", *command]
        done = exec_in_pod(cluster, outputs.namespace, "rabbitmq-0", line, container="rabbitmq")
        if done.code:
            sys.exit(f"rabbitmqctl {command[0]} failed: {done.stderr[-500:]}")
        return done.stdout

    def run_warren(self, *arguments: str) -> str:
        """Runs a command that has to succeed, and returns what it prints."""
        done = self._run(*arguments)
        if done.returncode:
            sys.exit(f"warren {arguments[0]} failed: {done.stderr[-1500:]}")
        return done.stdout

    def _run(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        common = ["--stack", "dev", "--engine", "embedded", "--cwd", str(self.directory)]
        return subprocess.run(
            [sys.executable, "-m", "warren", *arguments, *common],
            cwd=ROOT,
            capture_output=True,
            text=True,
            check=False,
        )


@contextmanager
def running_testbed(progress: Progress) -> Generator[Testbed]:
    """Yields a deployed testbed, and removes it however the block ends."""
    with empty_testbed(progress) as bed:
        bed.bring_up()
        yield bed


@contextmanager
def empty_testbed(progress: Progress) -> Generator[Testbed]:
    """Yields a testbed without a stack, and removes its lab however the block ends."""
    directory = Path(tempfile.mkdtemp(prefix="warren-bench-"))
    lab = directory / ".lab"
    progress(f"the lab is in {lab}; after a SIGKILL: python -m lab down --state-dir {lab}")
    try:
        with interrupt_as_error("Run it again; what there was is taken away."):
            yield Testbed(directory, progress, cpu_usage.cores_per_region())
    finally:
        with _ignoring_interrupts():
            progress("taking the lab away")
            Lab(lab, progress).down()
            shutil.rmtree(directory, ignore_errors=True)


@contextmanager
def _ignoring_interrupts() -> Generator[None]:
    """Ignores SIGINT and SIGTERM, so that a second Ctrl-C does not leave half a lab behind."""
    numbers = (signal.SIGINT, signal.SIGTERM)
    before = [signal.signal(number, signal.SIG_IGN) for number in numbers]
    try:
        yield
    finally:
        for number, handler in zip(numbers, before, strict=True):
            signal.signal(number, handler)


def describe_machine() -> str:
    """Returns the machine's cores and memory, and the date."""
    memory = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") / 2**30
    return f"{os.cpu_count()} cores, {memory:.0f} GiB; {time.strftime('%Y-%m-%d')}"
