"""`python -m benchmarks.replication`: the cost and the lag of replicated queues, and their restore."""

from __future__ import annotations

import argparse
import json
import statistics
import sys
import time
from bisect import bisect_left
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from benchmarks import cpu_usage, publishing
from benchmarks.client import VHOST
from benchmarks.intervals import format_interval, format_ratio
from benchmarks.testbed import (
    BROKER_MEMORY,
    REGIONS,
    UNLINKED,
    Testbed,
    describe_machine,
    empty_testbed,
)
from benchmarks.traffic import EXCHANGE, QUEUE, Consumer, Publisher, drain_queue
from tests.support.series import read_dev_stack

QUEUES = {UNLINKED: f"{UNLINKED}.work", EXCHANGE: QUEUE}
"""By exchange: a queue that is left out of the replication, and one that is replicated."""

PAIRS, SECONDS = 8, 6.0
"""Runs of each kind for a ratio, and the length of one."""

FAILOVER_RATE = 500
"""Messages a second before the primary is lost."""

# The agents' reports are too coarse for these figures, so the leader of a Ra cluster is sampled every 10 ms.
_SAMPLER = """
{_, Leader} = Server = ra_leaderboard:lookup_leader('%s'),
End = os:system_time(millisecond) + %d,
Sample = fun Next(Samples) ->
    Now = os:system_time(millisecond), timer:sleep(10),
    if Now > End -> lists:reverse(Samples); true -> Next([[Now, %s] | Samples]) end
end,
io:put_chars(json:encode(erpc:call(Leader, fun() -> Sample([]) end))), io:nl().
"""
_APPLIED = "maps:get(last_applied, ra:key_metrics(Server))"
_STORED = f"""
hd([Last || _ := #{{name := <<"{QUEUE}">>, last := Last}}
                <- warren_replication_store:inspect(list_queues, [<<"east">>])])
"""
_MESSAGES = (
    'maps:get(messages, maps:get(<<"east">>, warren_replication_store:inspect(summarize, [])))'
)
_FILL = """
{Name, Size, Steps, Count} = {<<"%s">>, %d, %d, %d},
{ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"shop">>, queue, Name)),
Message = mc:init(mc_amqp, <<0, 16#53, 16#75, 16#b0, Size:32, 0:(8 * Size)>>, #{x => <<>>, rk => [Name]}),
[warren_replication_enqueue:force(Queue, lists:duplicate(Count, Message)) || _ <- lists:seq(1, Steps)], ok.
"""
# What `dr.automatic` adds to an idle region's metadata store: its voter writes a parameter every second.
_VOTE = """
Vote = fun Next(N) ->
    rabbit_runtime_parameters:set_global(bench_ballot, N, <<"bench">>), timer:sleep(1000), Next(N + 1)
end,
group_leader(whereis(user), spawn(fun() -> Vote(0) end)).
"""
# The workers are linked to the coordinator.
_MEMORY = """
{Name, Node} = warren_replication_store:leader(),
erpc:call(Node, fun() ->
    {links, Workers} = process_info(whereis(warren_replication_coordinator), links),
    lists:sum([Bytes || Process <- [whereis(Name) | Workers], erlang:garbage_collect(Process),
                        {memory, Bytes} <- [process_info(Process, memory)]])
end).
"""
_DECLARE = """
Quorum = [{<<"x-queue-type">>, longstr, <<"quorum">>}, {<<"x-quorum-initial-group-size">>, long, %d}],
[ok = warren_replication_objects:change({put, [<<"queues">>, <<"shop">>, Name], Quorum}) || Name <- %s], ok.
"""
_SWITCH = """
erpc:multicall(rabbit_nodes:list_running(), supervisor, %s_child, [warren_replication, coordinator]), ok.
"""

DEEP, IDLE = 1_000_000, 2000
"""Messages of the deep queue, and the number of idle queues."""

BACKLOG = 3200
"""Messages of 64 KiB."""

_CARRY = f"""
erpc:multicall(rabbit_nodes:list_running(), supervisor, restart_child, [warren_replication, coordinator]),
Await = fun Next(Count) ->
    case {_MESSAGES} of
        Held when Held >= Count -> erlang:monotonic_time(millisecond);
        _ -> timer:sleep(20), Next(Count)
    end
end,
Began = Await({BACKLOG // 4}),
Await({BACKLOG}) - Began.
"""


def make_stack() -> dict[str, Any]:
    """Returns the stack file: `dev` with one queue that is left out."""
    content = read_dev_stack()
    config = content["config"]
    del config["warren:monitoring"], config["warren:lab"]["monitoring"]
    config["warren:broker"]["storage"] = "4Gi"
    config["warren:broker"]["resources"]["memory"] = BROKER_MEMORY
    config["warren:topology"]["limits"] = {"vhosts": {"max_queues": -1}}
    config["warren:dr"]["exclude"] = [{"vhost": VHOST, "queues": f"^{UNLINKED}"}]
    config["warren:topology"]["vhosts"][VHOST] = {
        "exchanges": {name: {"type": "topic"} for name in QUEUES},
        "queues": {name: {"type": "quorum"} for name in QUEUES.values()},
        "bindings": [
            {"exchange": exchange, "queue": queue, "routing_key": "#"}
            for exchange, queue in QUEUES.items()
        ],
    }
    return content


def sample_store(
    bed: Testbed, region: str, expression: str, seconds: float, cluster: str = "warren_replicas"
) -> list[list[int]]:
    """Returns pairs of a time in milliseconds and the value of an Erlang expression at that time."""
    printed = bed.run_rabbitmqctl(region, "eval", _SAMPLER % (cluster, seconds * 1000, expression))
    return json.loads(printed.splitlines()[0])


def empty_queues(bed: Testbed) -> None:
    """Purges east's queues, and gives both regions the time to compact their logs."""
    for queue in QUEUES.values():
        bed.client.purge("east", queue)
    time.sleep(2)


def alternate_exchanges() -> Iterator[str]:
    """Yields both exchanges for each pair. Each goes first in half of the pairs."""
    for pair in range(PAIRS):
        yield from sorted(QUEUES, reverse=pair % 2 == 1)


def print_ratio(what: str, figures: dict[str, list[float]], unit: str) -> None:
    """Prints the ratio of the replicated queue's figures to those of the other."""
    pairs = list(zip(figures[EXCHANGE], figures[UNLINKED], strict=True))
    print(f"{what}, replicated to left out: {format_ratio(pairs, unit)}")


def fill_queue(bed: Testbed, queue: str, count: int) -> None:
    """Puts small messages into a queue of east, from inside a broker."""
    for _ in range(count // 100_000):
        bed.run_rabbitmqctl("east", "eval", _FILL % (queue, 10, 50, 2000))


def measure_rates(bed: Testbed) -> None:
    """Prints the rate and the CPU without a consumer, and the lag at half that rate."""
    bed.lab.up(REGIONS, cpus=bed.cpus)
    rates: dict[str, list[float]] = {exchange: [] for exchange in QUEUES}
    costs: dict[str, list[float]] = {exchange: [] for exchange in QUEUES}
    for exchange in alternate_exchanges():
        began = time.monotonic()
        result, load = publishing.publish_and_watch_cpu(bed, exchange, SECONDS)
        used = load.regions["east"].cores * (time.monotonic() - began)
        rates[exchange].append(result.published.rate)
        costs[exchange].append(1e6 * used / result.published.count)
        empty_queues(bed)
    print_ratio("publish rate", rates, "messages/s")
    print_ratio("east's CPU time for a message", costs, "microseconds")
    for cpus in (bed.cpus, 0):
        bed.lab.up(REGIONS, cpus=cpus)
        measure_lag(bed, statistics.median(rates[EXCHANGE]) / 2, "with" if cpus else "without")


def measure_lag(bed: Testbed, rate: float, limit: str) -> None:
    """Prints how long it takes from a message's confirm until west has stored it. Both have one clock."""
    seconds = publishing.LAG_SECONDS + 8
    with ThreadPoolExecutor() as pool:
        east = pool.submit(sample_store, bed, "east", _APPLIED, seconds, f"{VHOST}_{QUEUE}")
        west = pool.submit(sample_store, bed, "west", _STORED, seconds)
        time.sleep(5)
        bed.client.publish(EXCHANGE, publishing.LAG_SECONDS, rate)
    applied, stored = east.result(), west.result()

    def find_time(samples: list[list[int]], index: int) -> int:
        return samples[bisect_left(samples, index, key=lambda sample: sample[1])][0]

    indexes = range(applied[0][1] + 2, min(applied[-1][1], stored[-1][1]))
    lags = [find_time(stored, index) - find_time(applied, index) for index in indexes]
    percentiles = statistics.quantiles(lags, n=100)
    print(
        f"confirmed until stored in west, at {rate:.0f}/s {limit} the CPU limit: "
        f"{percentiles[49]:.0f} ms (p50), {percentiles[98]:.0f} ms (p99)"
    )
    empty_queues(bed)


def measure_backlog(bed: Testbed) -> None:
    """Prints the rate at which a backlog of large messages crosses a long link, to that of a short one."""
    rates = [[carry_backlog(bed, round_trip) for round_trip in (200, 2)] for _ in range(3)]
    bed.lab.delay(*REGIONS, 60)
    ratio = format_ratio(rates, "MiB/s")
    print(f"a backlog of 64 KiB messages at 200 ms of round trip, to 2 ms: {ratio}")


def carry_backlog(bed: Testbed, round_trip: int) -> float:
    """Returns the MiB a second after the first quarter, in which TCP and the credit gather speed."""
    bed.run_rabbitmqctl("west", "eval", _SWITCH % "terminate")
    bed.lab.delay(*REGIONS, round_trip)
    bed.run_rabbitmqctl("east", "eval", _FILL % (QUEUE, 2**16, BACKLOG // 100, 100))
    taken = bed.run_rabbitmqctl("west", "eval", _CARRY)
    empty_queues(bed)
    wait_for_replica(bed, 0)
    return BACKLOG * 3 / 4 / 16 / (int(taken) / 1000)


def measure_restore(bed: Testbed) -> None:
    """Prints the rate at which a switchover restores a backlog, beside that of publishing it."""
    bed.lab.up(REGIONS, cpus=bed.cpus)
    published = bed.client.publish(EXCHANGE, publishing.SECONDS).published
    time.sleep(5)
    with ThreadPoolExecutor() as pool:
        sampled = pool.submit(sample_store, bed, "west", _MESSAGES, 45)
        time.sleep(5)
        bed.run_warren("switchover", "--to", "west", "--yes")
    samples = sampled.result()
    began = max(moment for moment, left in samples if left == published.count)
    ended = min(moment for moment, left in samples if left == 0)
    rate = published.count / (ended - began) * 1000
    print(
        f"restore of {published.count} messages: {rate:.0f}/s, "
        f"{rate / published.rate:.2f} of the rate of publishing them"
    )
    bed.client.purge("west", QUEUE)
    bed.lab.up(REGIONS, cpus=0)


def measure_repeats(bed: Testbed) -> None:
    """Prints how many acknowledged messages come again after a failover, behind one that is stuck."""
    outputs = bed.client.outputs
    consumer = Consumer(outputs, "west", stuck=1)
    publisher = Publisher(outputs, "west", "lost", FAILOVER_RATE)
    time.sleep(20)
    bed.lab.cut("west")
    time.sleep(12)
    consumer.stop()
    bed.run_warren("failover", "--to", "east", "--lost", "west", "--yes")
    delivered = set(drain_queue(outputs, "east"))
    repeated = len(delivered & consumer.settled)
    missing = len(publisher.confirmed - consumer.settled - delivered)
    print(
        f"failover at {FAILOVER_RATE}/s: {repeated} delivered again, {repeated / FAILOVER_RATE:.2f} s of "
        f"traffic; {missing} wait in the lost region"
    )


def wait_for_replica(bed: Testbed, messages: int) -> None:
    """Waits until west holds so many of east's messages."""
    while sample_store(bed, "west", _MESSAGES, 0.1)[-1][1] != messages:
        time.sleep(2)


def measure_promotions(bed: Testbed) -> None:
    """Switches over to west, and fails over to east."""
    measure_restore(bed)
    measure_repeats(bed)
    bed.lab.heal("west")


def measure_depth(bed: Testbed) -> None:
    """Prints the plugin's memory beside a deep queue, and the time to confirm into one."""
    for queue in QUEUES.values():
        fill_queue(bed, queue, DEEP)
    wait_for_replica(bed, DEEP)
    sizes = [
        f"{name} {int(bed.run_rabbitmqctl(name, 'eval', _MEMORY)) / 2**20:.1f} MiB"
        for name in REGIONS
    ]
    print(f"the plugin's processes with a queue of {DEEP} messages: {', '.join(sizes)}")
    waits: dict[str, list[float]] = {exchange: [] for exchange in QUEUES}
    for exchange in alternate_exchanges():
        waits[exchange].append(
            bed.client.publish(exchange, SECONDS, FAILOVER_RATE).published.p99_ms
        )
    print_ratio(f"time to confirm into such a queue at {FAILOVER_RATE}/s, p99", waits, "ms")
    empty_queues(bed)


def measure_idleness(bed: Testbed) -> None:
    """Prints what the regions use with many idle queues, while the plugin runs and while it is stopped."""
    for first in range(0, IDLE, 250):
        names = f'[<<"idle.", (integer_to_binary(N))/binary>> || N <- lists:seq({first}, {first + 249})]'
        bed.run_rabbitmqctl("east", "eval", _DECLARE % (1, names))
    while int(bed.run_rabbitmqctl("west", "eval", "rabbit_amqqueue:count().")) < IDLE:
        time.sleep(2)
    for name in REGIONS:
        bed.run_rabbitmqctl(name, "eval", _VOTE)
    pairs = [
        [watch_idleness(bed, action) for action in ("terminate", "restart")]
        for _ in range(PAIRS // 2)
    ]
    for name in REGIONS:
        extra = [running[name] - stopped[name] for stopped, running in pairs]
        print(
            f"{IDLE} idle queues, {name}: the plugin takes {format_interval(extra, statistics.fmean)} % of a "
            f"core; the region without it {statistics.fmean(stopped[name] for stopped, _ in pairs):.0f} %"
        )


def watch_idleness(bed: Testbed, action: str) -> dict[str, float]:
    """Stops or starts the plugin's workers, and returns each region's percent of a core."""
    for name in REGIONS:
        bed.run_rabbitmqctl(name, "eval", _SWITCH % action)
    time.sleep(5)
    with cpu_usage.watch_cpu_load(bed.cgroup_names, bed.cpus) as load:
        time.sleep(15)
    return {name: 100 * load.regions[name].cores for name in REGIONS}


PARTS: dict[str, Callable[[Testbed], None]] = {
    "rates": measure_rates,
    "backlog": measure_backlog,
    "depth": measure_depth,
    "promotions": measure_promotions,
    "idleness": measure_idleness,
}


def main() -> None:
    """Prints the figures of one run."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--only", action="append", choices=PARTS, help="a part to run (default: all)"
    )
    wanted = parser.parse_args().only or PARTS
    sys.stdout.reconfigure(line_buffering=True)  # pyright: ignore[reportAttributeAccessIssue]
    print(f"machine: {describe_machine()}")
    with empty_testbed(lambda text: print(f"[{text}]", file=sys.stderr, flush=True)) as bed:
        bed.deploy(make_stack())
        for exchange in QUEUES:
            bed.client.publish(exchange, 3)
        empty_queues(bed)
        for name, measure in PARTS.items():
            if name in wanted:
                measure(bed)


if __name__ == "__main__":
    main()
