"""`python -m benchmarks.synchronous`: what synchronous queues cost their publishers, and other queues."""

from __future__ import annotations

import json
import statistics
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

from benchmarks.client import VHOST
from benchmarks.intervals import format_interval
from benchmarks.replication import PAIRS, QUEUES, SECONDS, empty_queues, make_stack
from benchmarks.testbed import REGIONS, UNLINKED, Testbed, describe_machine, empty_testbed
from benchmarks.traffic import EXCHANGE

SYNCHRONOUS, ASYNCHRONOUS = EXCHANGE, UNLINKED
"""Exchanges. Here the queues of both are replicated."""

ROUND_TRIP_MS = 60
LOW_RATE = 20
UNCONFIRMED = 2000

# What an `up` would write, in less time.
_CONFIGURE = """
Old = maps:remove(<<"synchronous">>, json:decode(warren_replication_config:read_text())),
New = iolist_to_binary(json:encode(maps:merge(Old, json:decode(<<%s>>)))),
rabbit_runtime_parameters:set_global(warren_replication, New, <<"bench">>).
"""


def switch_setting(bed: Testbed, *, on: bool) -> None:
    """Turns `dr.synchronous` on or off in the primary, and gives the regions time to agree."""
    setting = {"queues": {VHOST: [f"^{SYNCHRONOUS}"]}, "without_standby": "refuse"}
    added = {"synchronous": {**setting, "timeout_ms": 20_000}} if on else {}
    bed.run_rabbitmqctl("east", "eval", _CONFIGURE % json.dumps(json.dumps(added)))
    time.sleep(4)


def measure_waits(bed: Testbed) -> None:
    """Prints the time to confirm at a low rate, beyond the round trip and an asynchronous confirm."""
    bed.lab.up(REGIONS, cpus=0)
    own, other = (
        bed.client.publish(exchange, 30, LOW_RATE).published
        for exchange in (SYNCHRONOUS, ASYNCHRONOUS)
    )
    for name, waited, plain in (
        ("p50", own.p50_ms, other.p50_ms),
        ("p99", own.p99_ms, other.p99_ms),
    ):
        print(
            f"time to confirm at {LOW_RATE}/s, {name}: {waited:.0f} ms, asynchronous {plain:.0f} ms; "
            f"{waited - plain - ROUND_TRIP_MS:.0f} ms beyond that and the round trip"
        )


def measure_rate(bed: Testbed, exchange: str) -> float:
    """Returns the confirmed messages a second."""
    result = replace(bed.client, window=UNCONFIRMED).publish(exchange, SECONDS)
    if result.refused:
        sys.exit(f"{result.refused} messages were refused")
    empty_queues(bed)
    return result.published.rate


def measure_neighbour(bed: Testbed, *, on: bool) -> float:
    """Returns the rate of the asynchronous queue, while the other one gets a few messages."""
    with ThreadPoolExecutor() as pool:
        beside = pool.submit(bed.client.publish, SYNCHRONOUS, SECONDS, LOW_RATE)
        rate = measure_rate(bed, ASYNCHRONOUS)
    if on and beside.result().published.p50_ms < ROUND_TRIP_MS:
        sys.exit("the setting is not in force")
    return rate


def print_ratio(what: str, pairs: list[dict[bool, float]]) -> None:
    """Prints the ratio of the figures with the setting to those without."""
    own, other = (statistics.median(pair[on] for pair in pairs) for on in (True, False))
    ratios = format_interval([pair[True] / pair[False] for pair in pairs])
    print(f"{what}: {ratios}; medians {own:.0f}/s, {other:.0f}/s")


def compare_rates(bed: Testbed) -> None:
    """Prints both ratios. Each side goes first in half of the pairs."""
    bed.lab.up(REGIONS, cpus=bed.cpus)
    orders = [(pair % 2 == 0, pair % 2 == 1) for pair in range(PAIRS)]
    exchanges = {True: SYNCHRONOUS, False: ASYNCHRONOUS}
    rates = [{on: measure_rate(bed, exchanges[on]) for on in order} for order in orders]
    print_ratio(f"rate with {UNCONFIRMED} unconfirmed, to an asynchronous queue", rates)
    beside: list[dict[bool, float]] = []
    for first, second in orders:
        before = measure_neighbour(bed, on=first)
        switch_setting(bed, on=second)
        beside.append({first: before, second: measure_neighbour(bed, on=second)})
    print_ratio("an asynchronous queue beside it, to one without the setting", beside)


def deploy_stack(bed: Testbed) -> None:
    """Deploys two replicated queues, of which one is synchronous, and warms them up."""
    stack = make_stack()
    del stack["config"]["warren:dr"]["exclude"]
    bed.deploy(stack)
    bed.lab.delay(*REGIONS, ROUND_TRIP_MS)
    switch_setting(bed, on=True)
    for exchange in QUEUES:
        bed.client.publish(exchange, 3)
    empty_queues(bed)


def main() -> None:
    """Prints the figures of one run."""
    print(f"machine: {describe_machine()}")
    with empty_testbed(lambda text: print(f"[{text}]", file=sys.stderr, flush=True)) as bed:
        deploy_stack(bed)
        measure_waits(bed)
        compare_rates(bed)


if __name__ == "__main__":
    main()
