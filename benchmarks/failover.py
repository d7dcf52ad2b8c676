"""`make bench-failover`: cuts off a primary under load at a random moment, and fails over.

Each run loses the primary that the last one promoted. Messages that were only in the lost region are
counted after its return. Then a new project fails over by its workflow, with the real Pulumi. The last
line has the worst results of all runs of the command.
"""

from __future__ import annotations

import argparse
import json
import random
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Generator, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path
from typing import Any

import yaml

from benchmarks.application import run_example_client, watch_dns_record
from benchmarks.drills import add_drill_topology
from benchmarks.generated_stacks import ROOT
from benchmarks.leaders import transfer_leadership_expression
from benchmarks.own_programs import measure_up_failover
from benchmarks.pipeline import PipelineError, Repository, measure_workflow_failover
from benchmarks.testbed import REGIONS, describe_machine
from benchmarks.traffic import QUEUE, VHOST, Consumer, Publisher, drain_queue
from examples.client.names import addresses
from tests.support.series import read_dev_stack
from warren.clients.kubernetes import Cluster
from warren.clients.streams import exec_in_pod
from warren.components.shared.stack_outputs import StackOutputs, parse_stack_outputs
from warren.lab.api import Lab
from warren.lab.errors import LabError, interrupt_as_error

ROUND_TRIP_MS = 60
SEED = 11


@dataclass(frozen=True)
class FailoverResult:
    """The result of one failover.

    Attributes:
        rto: seconds from the command to the first confirm of a client that uses the global DNS name. It is
            the sum of the next four.
        deciding: seconds until the epoch was raised.
        doing: seconds until the region was open, and one of its brokers confirmed messages.
        name: seconds until its name servers pointed to it.
        client: seconds until the client had reconnected.
        confirmed: messages that the lost primary had confirmed.
        settled: messages that its consumer had acknowledged; a standby with federated queues would deliver
            all of them again.
        missing: messages that were confirmed, not acknowledged, and not delivered after the failover.
        lost: missing messages that were not delivered after the region's return either.
        twice: deliveries of messages that were acknowledged or delivered before.
    """

    rto: float
    deciding: float
    doing: float
    name: float
    client: float
    confirmed: int
    settled: int
    missing: int
    lost: int
    twice: int


class RegionPair:
    """Two fenced regions that replicate queues, in a lab of their own."""

    def __init__(self, directory: Path, replicas: int) -> None:
        self.directory = directory
        self._common = ("--stack", "dev", "--engine", "embedded", "--cwd", str(directory))
        self.lab = Lab(directory / ".lab", print_progress)
        for name in ("__main__.py", "Pulumi.yaml"):
            shutil.copy(ROOT / name, directory)
        content = read_dev_stack()
        # Monitoring would use CPU time and distort the results.
        del content["config"]["warren:monitoring"], content["config"]["warren:lab"]["monitoring"]
        content["config"]["warren:broker"]["replicas"] = replicas
        add_drill_topology(content["config"]["warren:topology"])
        (directory / "Pulumi.dev.yaml").write_text(yaml.safe_dump(content), "utf-8")
        self.lab.up(REGIONS)
        self.lab.delay(*REGIONS, ROUND_TRIP_MS)
        print_progress("bringing the estate up")
        self.run_warren("up")
        shown = self.run_warren("outputs", "--json", "--show-secrets")
        self.outputs: StackOutputs[str] = parse_stack_outputs(json.loads(shown))

    def run_warren(self, *arguments: str, allowed_code: int = 0) -> str:
        """Runs a warren command, which must exit with 0 or `allowed_code`, and returns its output."""
        done = subprocess.run(
            [sys.executable, "-m", "warren", *arguments, *self._common],
            cwd=ROOT,
            capture_output=True,
            text=True,
            check=False,
        )
        if done.returncode not in (0, allowed_code):
            sys.exit(f"warren {' '.join(arguments)} failed: {done.stderr[-1500:]}")
        return done.stdout

    def run_failover(self, to: str, lost: str, *, move_leader: bool) -> dict[str, float]:
        """Runs `warren failover`, and returns when each step was done, by `time.monotonic`.

        Args:
            move_leader: whether the queue gets another leader while messages are restored into it.
        """
        arguments = ("failover", "--to", to, "--lost", lost, "--yes", "--json", *self._common)
        steps: dict[str, float] = {}
        with subprocess.Popen(
            [sys.executable, "-m", "warren", *arguments],
            cwd=ROOT,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
            text=True,
        ) as command:
            stderr = ""
            for text in command.stderr or ():
                stderr += text
                if match := re.search(r"\] \d+\. ([a-z ]+): ", text):
                    steps[match[1]] = time.monotonic()
                    if move_leader and match[1] == "epoch":
                        self._run_rabbitmqctl(
                            to, "eval", transfer_leadership_expression(VHOST, QUEUE)
                        )
        if command.returncode:
            sys.exit(f"warren failover failed: {stderr[-1500:]}")
        return steps

    def role(self, region: str) -> dict[str, Any]:
        """Returns the region's `fence` section of `warren status`."""
        status = json.loads(self.run_warren("status", "--json", allowed_code=1))
        return status["regions"][region]["fence"] or {}

    def is_queue_empty(self, region: str) -> bool:
        """Returns whether the applications' queue in a region holds no message."""
        listed = self._run_rabbitmqctl(region, "list_queues", "-p", VHOST, "name", "messages")
        return f"{QUEUE}\t0" in listed.splitlines()

    def _run_rabbitmqctl(self, region: str, *command: str) -> str:
        spec = self.outputs.regions[region]
        cluster = Cluster(spec.kubeconfig, spec.context, self.directory)
        line = ["rabbitmqctl", "--quiet", *command]
        done = exec_in_pod(
            cluster, self.outputs.namespace, "rabbitmq-0", line, container="rabbitmq"
        )
        if done.code:
            sys.exit(f"rabbitmqctl {command[0]} failed: {done.stderr[-500:]}")
        return done.stdout


def measure_failover(
    pair: RegionPair, number: int, lost: str, to: str, rate: int, seconds: float
) -> FailoverResult:
    """Cuts off the primary `lost` under load, fails over, and counts missing and repeated messages.

    Args:
        number: the run's number, which its messages' IDs contain.
        rate: messages a second.
        seconds: how long the load runs before the cut.
    """
    outputs = pair.outputs
    client_settings = json.loads(
        pair.run_warren("client", "--user", "producer", "--json", "--show-secrets")
    )
    (server,) = addresses(f"ns-{to}.{outputs.domain}", client_settings["name_servers"])
    consumer = Consumer(outputs, lost)
    publisher = Publisher(outputs, lost, f"run{number}", rate)
    with ExitStack() as clients:
        application = clients.enter_context(run_example_client(client_settings, f"name{number}"))
        moved = clients.enter_context(
            watch_dns_record(client_settings["host"], server, outputs.regions[to].host)
        )
        time.sleep(seconds)
        pair.lab.cut(lost)
        try:
            time.sleep(6)  # a region counts as unreachable after 5 s
            consumer.stop()
            began = time.monotonic()
            steps = pair.run_failover(to, lost, move_leader=_is_leader_moved(number))
            _wait_until(
                60,
                lambda: application.first_confirm_after(began) is not None,
                f"{to} confirmed nothing",
            )
            clients.close()  # or the queue would never be empty
            delivered = drain_queue(outputs, to)
        finally:
            pair.lab.heal(lost)
    first = application.first_confirm_after(began) or began
    # DNS may point to the region before the command has seen that it serves.
    points = [began, steps["epoch"], min(steps["serves"], moved[0]), moved[0], first]
    confirmed, settled = set(publisher.confirmed), set(consumer.settled)
    missing = confirmed - settled - set(delivered)
    _wait_until(60, lambda: pair.role(lost).get("reachable") is False, f"{lost} did not close")
    # A returned region deletes its messages once the primary has restored them.
    _wait_until(120, lambda: pair.is_queue_empty(lost), f"the tail of {lost} did not come")
    tail = drain_queue(outputs, to)
    every: Counter[str] = delivered + tail
    mine = {name: count for name, count in every.items() if name.startswith(f"run{number}-")}
    return FailoverResult(
        first - began,
        *(later - earlier for earlier, later in pairwise(points)),
        confirmed=len(confirmed),
        settled=len(settled),
        missing=len(missing),
        lost=len(confirmed - settled - set(every)),
        twice=sum(count - 1 for count in mine.values()) + len(set(mine) & settled),
    )


def _is_leader_moved(number: int) -> bool:
    """Returns whether this run moves the queue's leader during the failover, as every other one does."""
    return number % 2 == 1


NOT_PASSED = 4
"""The exit code of `warren drill` if publishing paused for longer than allowed."""


def measure_drill(pair: RegionPair, to: str, rate: int) -> str:
    """Runs a drill to a region and back under load, and returns a line with what applications saw."""
    change = ("drill", "--to", to, "--rate", str(min(rate, 1000)), "--duration", "5")
    _wait_until(
        120, lambda: not _drill_blockers(pair, change), "a planned change has something in its way"
    )
    report = ("--report", str(pair.directory / "drill.html"))
    result = json.loads(
        pair.run_warren(*change, *report, "--yes", "--json", allowed_code=NOT_PASSED)
    )
    figures = result["figures"]
    pauses = " and ".join(f"{one['pause']:.1f} s" for one in figures["changes"])
    return (
        f"planned, there and back: nobody could publish for {pauses}; {figures['confirmed']} confirmed, "
        f"{figures['lost']} lost, {figures['twice']} twice"
    )


def _drill_blockers(pair: RegionPair, change: Sequence[str]) -> list[str]:
    output = pair.run_warren(*change, "--dry-run", "--json", allowed_code=1)
    return list(json.loads(output)["reasons"]) if output else ["it can't be asked yet"]


def _wait_until(seconds: float, condition: Callable[[], bool], failure: str) -> None:
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            sys.exit(f"{failure} within {seconds:.0f} s")
        time.sleep(0.25)


def measure_workflow() -> str:
    """Deploys a new project by its workflow, fails over by its workflow, and returns a line of times."""
    if shutil.which("pulumi") is None:
        return "by the workflow: not measured, there is no pulumi on PATH (pulumi.com/docs/install)"
    with open_lab_directory() as directory:
        print_progress("making a project with pulumi new")
        repository, lab = Repository(directory), Lab(directory / ".lab", print_progress)
        repository.create_project()
        lab.up(REGIONS)
        lab.delay(*REGIONS, ROUND_TRIP_MS)
        repository.create_prod_on_lab(lab)
        repository.push()
        print_progress("running its workflows")
        repository.deploy()
        return measure_workflow_failover(repository, lab).describe()


def measure_own_programs() -> Iterator[str]:
    """Fails over by `pulumi up` in both layouts of an own program, and yields a line of times for each."""
    if shutil.which("pulumi") is None:
        yield "by pulumi up: not measured, there is no pulumi on PATH (pulumi.com/docs/install)"
        return
    for layout, aim, has_two_stacks in (
        ("a stack for each region", 20, True),
        ("one program with its own providers", 35, False),
    ):
        with open_lab_directory() as directory:
            print_progress(f"deploying {layout}")
            lab = Lab(directory / ".lab", print_progress)
            lab.up(REGIONS)
            lab.delay(*REGIONS, ROUND_TRIP_MS)
            measured = measure_up_failover(directory, lab, has_two_stacks=has_two_stacks)
            yield measured.describe(layout, aim)


@contextmanager
def open_lab_directory() -> Generator[Path]:
    directory = Path(tempfile.mkdtemp(prefix="warren-bench-"))
    try:
        with interrupt_as_error("Run it again; what there was is taken away."):
            yield directory
    finally:
        print_progress("taking the lab away")
        Lab(directory / ".lab", print_progress).down()
        shutil.rmtree(directory, ignore_errors=True)


def print_progress(text: str) -> None:
    print(f"[{text}]", file=sys.stderr, flush=True)


def format_worst_results(runs: list[FailoverResult]) -> str:
    return (
        f"rto_s={max(run.rto for run in runs):.2f} "
        f"rpo_messages={max(run.missing for run in runs)} "
        f"lost={sum(run.lost for run in runs)} "
        f"duplicates={max(run.twice for run in runs)}"
    )


def main() -> None:
    """Prints a line for each run, and the worst results at the end."""
    sys.stdout.reconfigure(line_buffering=True)  # pyright: ignore[reportAttributeAccessIssue]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=10)
    parser.add_argument("--rate", type=int, default=1000, help="messages a second")
    parser.add_argument("--replicas", type=int, default=3, help="brokers of each region")
    parser.add_argument("--seed", type=int, default=SEED, help="of the moments of the cuts")
    parser.add_argument("--only-up", action="store_true", help="only those by plain pulumi up")
    options = parser.parse_args()
    try:
        if not options.only_up:
            _measure_commands(options)
        for line in measure_own_programs():
            print(line)
    except (LabError, PipelineError) as error:
        sys.exit(f"benchmarks: {error}")
    except KeyboardInterrupt:
        sys.exit(130)


def _measure_commands(options: argparse.Namespace) -> None:
    chance = random.Random(options.seed)  # noqa: S311 - moments, no secrets
    print(
        f"machine: {describe_machine()}; {options.replicas} brokers a region, {ROUND_TRIP_MS} ms of "
        "round trip, "
        f"{options.rate} messages a second, a consumer that settles at once, seed {options.seed}"
    )
    runs: list[FailoverResult] = []
    with open_lab_directory() as directory:
        pair = RegionPair(directory, options.replicas)
        lost, to = REGIONS
        for number in range(options.runs):
            run = measure_failover(pair, number, lost, to, options.rate, chance.uniform(4, 12))
            runs.append(run)
            moved = f", the queue's leader in {to} moved" if _is_leader_moved(number) else ""
            print(
                f"{number + 1:>3}. {lost} lost{moved}: first confirm by the global name {run.rto:.2f} s "
                f"after the command (deciding {run.deciding:.2f}, doing {run.doing:.2f}, "
                f"name {run.name:.2f}, client {run.client:.2f}); "
                f"{run.confirmed} confirmed, {run.settled} settled; "
                f"{run.missing} missing until it came back, {run.lost} lost; {run.twice} twice "
                f"({run.twice / options.rate:.2f} s of traffic; federated queues: {run.settled})"
            )
            lost, to = to, lost
        print(measure_drill(pair, to, options.rate))
    print(measure_workflow())
    print(format_worst_results(runs))


if __name__ == "__main__":
    main()
