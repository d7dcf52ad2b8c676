"""`make bench-lost-broker`: what the loss of one broker of three costs, beside plain RabbitMQ, and whether
busy processors make brokers give up a healthy one."""

from __future__ import annotations

import argparse
import contextlib
import json
import math
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

import pika

from benchmarks import plain_cluster
from benchmarks.automatic import make_stack, require_elections
from benchmarks.client import QueueReader
from benchmarks.cpu_usage import keeping_processors_busy
from benchmarks.intervals import format_ratio
from benchmarks.leaders import take_leadership
from benchmarks.leases import CLOSED, list_log_lines
from benchmarks.testbed import BROKER_MEMORY, REGIONS, Testbed, describe_machine, empty_testbed
from benchmarks.traffic import EXCHANGE, QUEUE, VHOST, connection_parameters
from examples.client.connection import Lost, losses_by_their_name
from warren.clients.kubernetes import Cluster
from warren.clients.stack.region import LiveRegion, open_cluster
from warren.project.polling import poll

BROKERS = range(3)
CUT_SECONDS = 25
"""Longer than a lease and an election."""
ATTEMPT_SECONDS = 0.25
MAX_LAG_MS = 2000
PAYMENTS = "payments"
"""The synchronous queue, and its exchange."""


@dataclass(frozen=True)
class Brokers:
    """A cluster of three. `name` is that of its StatefulSet."""

    region: str
    cluster: Cluster
    namespace: str
    name: str
    parameters: pika.ConnectionParameters

    def pod_name(self, number: int) -> str:
        return f"{self.name}-{number % len(BROKERS)}"


def time_first_confirm(parameters: pika.ConnectionParameters, exchange: str) -> float:
    """Returns the seconds until any new connection gets a confirm; infinity if none does during the cut.

    Attempts overlap, so that one which the load balancer leads to the lost broker delays no other.
    """
    began, confirmed = time.monotonic(), threading.Event()

    def attempt() -> None:
        with (
            contextlib.suppress(*Lost),
            losses_by_their_name(),
            pika.BlockingConnection(parameters) as connection,
        ):
            channel = connection.channel()
            channel.confirm_delivery()
            channel.basic_publish(exchange, "a.b", b"", pika.BasicProperties(delivery_mode=2), True)
            confirmed.set()

    while time.monotonic() - began < CUT_SECONDS:
        threading.Thread(target=attempt, daemon=True).start()
        if confirmed.wait(ATTEMPT_SECONDS):
            return time.monotonic() - began
    return math.inf


def time_replica_recovery(standby: LiveRegion) -> float:
    """Returns the seconds from which the replica's lag stays low for the rest of the cut."""
    began, recovered = time.monotonic(), 0.0
    for _ in poll(CUT_SECONDS, every=0.5):
        state = standby.fetch_agent_state() or {}
        replica = state.get("replication", {}).get("replicas", {}).get(REGIONS[0], {})
        until = replica.get("complete_until")
        if until and state["now"] - until < MAX_LAG_MS and not replica["unreadable"]:
            recovered = min(recovered, time.monotonic() - began)
        else:
            recovered = math.inf
    return recovered


def wait_until_healthy(bed: Testbed) -> None:
    if not any(bed.status()["verdict"] == "healthy" for _ in poll(300, every=1)):
        sys.exit(f"the stack did not become healthy: {bed.status()}")


def measure_loss(
    bed: Testbed, ours: Brokers, plain: Brokers, number: int, *, leads: bool
) -> tuple[float, float]:
    """Cuts one broker of each cluster off at the same time, and prints what follows.

    Returns:
        The seconds for which the synchronous queue paused, and those of the ordinary queue.
    """
    for side in (ours, plain):
        leader = side.pod_name(number if leads else number + 1)
        for queue in (QUEUE, PAYMENTS) if side is ours else (QUEUE,):
            take_leadership(side.cluster, side.namespace, leader, VHOST, queue)
    standby = LiveRegion(bed.client.outputs, REGIONS[1], bed.directory)
    others = [ours.pod_name(other) for other in BROKERS if other != number]
    before = list_log_lines(ours.cluster, ours.namespace, others, CLOSED)

    def cut_and_connect(side: Brokers, exchanges: list[str]) -> list[float]:
        bed.lab.cut_pod(side.region, side.pod_name(number))
        with ThreadPoolExecutor() as clients:
            return list(
                clients.map(lambda one: time_first_confirm(side.parameters, one), exchanges)
            )

    with ThreadPoolExecutor() as pool:
        confirms = pool.map(cut_and_connect, (ours, plain), ([EXCHANGE, PAYMENTS], [EXCHANGE]))
        lag = time_replica_recovery(standby)
    for side in (ours, plain):
        bed.lab.heal(side.region)
    wait_until_healthy(bed)
    (ours_seconds, synchronous_seconds), (plain_seconds,) = confirms
    print(
        f"broker {number}, {'leader' if leads else 'follower'}: first confirm after {ours_seconds:.1f} s, "
        f"synchronous {synchronous_seconds:.1f} s, plain {plain_seconds:.1f} s; lag low from {lag:.1f} s; "
        f"{len(list_log_lines(ours.cluster, ours.namespace, others, CLOSED) - before)} closings"
    )
    return synchronous_seconds, ours_seconds


def count_false_losses(bed: Testbed, minutes: int) -> None:
    """Prints how often a broker gave up another one at the full rate, with a busy loop on each processor."""
    outputs = bed.client.outputs
    regions = [LiveRegion(outputs, name, bed.directory) for name in REGIONS]
    pods = [f"rabbitmq-{number}" for number in BROKERS]

    def list_lines(pattern: str) -> set[str]:
        return {
            line
            for region in regions
            for line in list_log_lines(region.cluster, region.namespace, pods, pattern)
        }

    patterns = {"lost nodes": r"node \S+ down", "closings": CLOSED}
    before = {name: list_lines(pattern) for name, pattern in patterns.items()}
    reader = QueueReader(REGIONS[0], QUEUE, "consumer", outputs.users["consumer"])
    bed.client.purge(REGIONS[0], QUEUE)
    with keeping_processors_busy():
        result = bed.client.publish(EXCHANGE, 60 * minutes, reading=reader)
    print(f"{minutes} minutes at {result.published.rate:.0f} messages/s on busy processors:")
    for name, pattern in patterns.items():
        print(f"  {len(list_lines(pattern) - before[name])} {name}")


def deploy_clusters(bed: Testbed) -> tuple[Brokers, Brokers]:
    """Returns the primary of a stack with a standby and a witness, and the plain cluster."""
    stack = make_stack()
    broker = stack["config"]["warren:broker"]
    broker["resources"]["memory"] = BROKER_MEMORY
    vhost = stack["config"]["warren:topology"]["vhosts"][VHOST]
    vhost["exchanges"][PAYMENTS] = {"type": "fanout"}
    vhost["queues"][PAYMENTS] = {"type": "quorum"}
    vhost["bindings"].append({"exchange": PAYMENTS, "queue": PAYMENTS})
    stack["config"]["warren:dr"]["synchronous"] = {
        "queues": [{"vhost": VHOST, "queues": f"^{PAYMENTS}$"}],
        "without_standby": "refuse",
    }
    bed.deploy(stack)
    outputs, primary = bed.client.outputs, REGIONS[0]
    ours, beside = (open_cluster(outputs, name, bed.directory) for name in (primary, "witness"))
    producer = connection_parameters(outputs, primary, "producer")
    guest = plain_cluster.deploy_plain_cluster(beside, broker["image"])
    return (
        Brokers(primary, ours, outputs.namespace, "rabbitmq", producer),
        Brokers("witness", beside, plain_cluster.NAMESPACE, plain_cluster.NAME, guest),
    )


def main() -> None:
    """Prints all figures of one run."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--losses", type=int, default=12, help="of each broker in turn")
    parser.add_argument("--minutes", type=int, default=15, help="at the full rate")
    arguments = parser.parse_args()
    print(f"machine: {describe_machine()}")
    with empty_testbed(lambda text: print(f"[{text}]", file=sys.stderr, flush=True)) as bed:
        ours, plain = deploy_clusters(bed)
        wait_until_healthy(bed)
        require_elections(bed)
        of_leaders: list[tuple[float, float]] = []
        for loss in range(arguments.losses):
            leads = loss % 4 != 3
            pauses = measure_loss(bed, ours, plain, loss % len(BROKERS), leads=leads)
            if leads:
                of_leaders.append(pauses)
        if of_leaders and all(math.isfinite(one) for pair in of_leaders for one in pair):
            print(f"a lost leader, synchronous to ordinary: {format_ratio(of_leaders, 's')}")
        if arguments.minutes:
            count_false_losses(bed, arguments.minutes)
        print(f"{len(json.loads(bed.run_warren('history', '--json'))['promotions'])} promotions")


if __name__ == "__main__":
    main()
