"""Publish rates with and without links, and the age of messages when they arrive in the other region."""

from __future__ import annotations

import statistics
from collections.abc import Mapping

from benchmarks import cpu_usage
from benchmarks.client import SIZE, WINDOW, LoadResult, QueueReader
from benchmarks.testbed import FEDERATED, KINDS, UNLINKED, Testbed

SECONDS = 12.0
LAG_SECONDS = 20.0
ROUNDS = 2

NAMES = {
    UNLINKED: "alone",
    FEDERATED: "with federation",
}


def measure_publish_rates(bed: Testbed) -> dict[str, float]:
    """Returns the highest rate of confirmed messages a second, by exchange.

    The exchanges take turns, so that other load on the machine affects all alike.
    """
    print(
        f"publish to east, {SIZE} bytes, persistent, quorum queues of three members, {WINDOW} waiting for "
        f"their confirm, {SECONDS:.0f} s each:"
    )
    for exchange in KINDS:
        # A warm-up run, which is not counted.
        bed.client.publish(exchange, 3)
    bed.drain_and_purge()
    samples: dict[str, list[float]] = {exchange: [] for exchange in KINDS}
    for _ in range(ROUNDS):
        for exchange in KINDS:
            result, load = publish_and_watch_cpu(bed, exchange, SECONDS)
            backlog, seconds = bed.drain_and_purge()
            samples[exchange].append(result.published.rate)
            print(f"  {NAMES[exchange]}: {format_result(result)}")
            print(f"    {load}")
            if backlog:
                print(
                    f"    at its end {backlog} were still to be carried; done within {seconds:.0f} s"
                )
    means = {exchange: statistics.mean(values) for exchange, values in samples.items()}
    for exchange, rate in means.items():
        print(f"  {NAMES[exchange]}: {rate:.0f}/s, {rate / means[UNLINKED]:.2f} of the rate alone")
    return means


def measure_federation_lag(bed: Testbed, means: Mapping[str, float]) -> float:
    """Returns the 99th percentile of the age on arrival in west, in milliseconds, at half of the rate."""
    rate = means[FEDERATED] / 2
    result, load = publish_and_watch_cpu(bed, FEDERATED, LAG_SECONDS, rate, bed.federated_reader())
    bed.drain_and_purge()
    print(f"age in west {NAMES[FEDERATED]}, {rate:.0f}/s over 60 ms of round trip:")
    arrived = result.arrived
    assert arrived is not None
    print(
        f"  {arrived.count} arrived: {arrived.format_latencies()}; confirms "
        f"{result.published.format_latencies()}"
    )
    print(f"    {load}")
    return arrived.p99_ms


def publish_and_watch_cpu(
    bed: Testbed,
    exchange: str,
    seconds: float,
    rate: float = 0,
    reading: QueueReader | None = None,
) -> tuple[LoadResult, cpu_usage.CpuLoad]:
    """Publishes, and returns the result with the CPU usage meanwhile."""
    with cpu_usage.watch_cpu_load(bed.cgroup_names, bed.cpus) as load:
        result = bed.client.publish(exchange, seconds, rate, reading)
    return result, load


def format_result(result: LoadResult) -> str:
    """Formats the rate and the confirm latency."""
    refused = f", {result.refused} REFUSED" if result.refused else ""
    return (
        f"{result.published.rate:.0f} confirmed/s{refused}; {result.published.format_latencies()}"
    )
