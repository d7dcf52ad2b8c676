"""`python -m benchmarks.synchronous`: what synchronous queues cost their publishers, and other queues."""

from __future__ import annotations

import argparse
import json
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

from benchmarks.client import VHOST
from benchmarks.intervals import format_ratio
from benchmarks.replication import (
    PAIRS,
    QUEUES,
    SECONDS,
    empty_queues,
    fill_queue,
    make_stack,
    wait_for_replica,
)
from benchmarks.testbed import REGIONS, UNLINKED, Testbed, describe_machine, empty_testbed
from benchmarks.traffic import EXCHANGE

SYNCHRONOUS, ASYNCHRONOUS = EXCHANGE, UNLINKED
"""Exchanges. Here the queues of both are replicated."""

ROUND_TRIP_MS = 60
LOW_RATE = 20
UNCONFIRMED = 2000
UNACKNOWLEDGED = 100_000

# What an `up` would write, in less time.
_CONFIGURE = """
Old = maps:remove(<<"synchronous">>, json:decode(warren_replication_config:read_text())),
New = iolist_to_binary(json:encode(maps:merge(Old, json:decode(<<%s>>)))),
rabbit_runtime_parameters:set_global(warren_replication, New, <<"bench">>).
"""
# A consumer's prefetch is 65,535 at most.
_HOLD = """
{Name, Count, Caller} = {<<"%s">>, %d, self()},
Holder = spawn(fun() ->
    Channel = warren_replication_amqp:connect_locally(<<"shop">>),
    [warren_replication_amqp:consume(Channel, Name, {prefetch, Count div 2}) || _ <- [1, 2]],
    [receive {_, {amqp_msg, _, _}} -> ok end || _ <- lists:seq(1, Count)],
    Caller ! held,
    receive release -> ok end
end),
group_leader(whereis(user), Holder),
register(bench_holder, Holder),
receive held -> ok end.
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


def measure_wait(bed: Testbed) -> float:
    """Returns the median time to confirm. The other queue gets messages too, so that it is looked at."""
    with ThreadPoolExecutor() as pool:
        beside = pool.submit(bed.client.publish, ASYNCHRONOUS, SECONDS, LOW_RATE)
        wait = bed.client.publish(SYNCHRONOUS, SECONDS, LOW_RATE).published.p50_ms
    beside.result()
    return wait


def compare_waits(bed: Testbed) -> None:
    """Prints the time to confirm while the other queue's consumers hold many messages, to that without."""
    bed.lab.up(REGIONS, cpus=0)
    pairs: list[tuple[float, float]] = []
    for _ in range(PAIRS // 2):
        empty_queues(bed)
        before = measure_wait(bed)
        empty_queues(bed)
        fill_queue(bed, QUEUES[ASYNCHRONOUS], UNACKNOWLEDGED)
        wait_for_replica(bed, UNACKNOWLEDGED)
        bed.run_rabbitmqctl("east", "eval", _HOLD % (QUEUES[ASYNCHRONOUS], UNACKNOWLEDGED))
        first, second = measure_wait(bed), measure_wait(bed)
        bed.run_rabbitmqctl("east", "eval", "bench_holder ! release.")
        # A purge leaves the messages that have not returned yet.
        time.sleep(3)
        empty_queues(bed)
        wait_for_replica(bed, 0)
        pairs += [(first, before), (second, measure_wait(bed))]
    empty_queues(bed)
    print(
        f"time to confirm beside {UNACKNOWLEDGED} unacknowledged messages, p50, to none: "
        + format_ratio(pairs, "ms")
    )


def print_ratio(what: str, pairs: list[dict[bool, float]]) -> None:
    """Prints the ratio of the rates with the setting to those without."""
    ratio = format_ratio([(pair[True], pair[False]) for pair in pairs], "messages/s")
    print(f"{what}: {ratio}")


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


PARTS: dict[str, Callable[[Testbed], None]] = {
    "waits": measure_waits,
    "unacknowledged": compare_waits,
    "rates": compare_rates,
}


def main() -> None:
    """Prints the figures of one run."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--only", action="append", choices=PARTS, help="a part to run (default: all)"
    )
    wanted = parser.parse_args().only or PARTS
    print(f"machine: {describe_machine()}")
    with empty_testbed(lambda text: print(f"[{text}]", file=sys.stderr, flush=True)) as bed:
        deploy_stack(bed)
        for name, measure in PARTS.items():
            if name in wanted:
                measure(bed)


if __name__ == "__main__":
    main()
