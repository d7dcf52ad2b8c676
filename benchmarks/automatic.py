"""`make bench-automatic`: how long a failover takes, and whether load or a bad network causes one."""

from __future__ import annotations

import argparse
import contextlib
import itertools
import json
import sys
import time
from typing import Any

from benchmarks.cpu_usage import keeping_processors_busy
from benchmarks.drills import add_drill_topology
from benchmarks.leases import watching_leases
from benchmarks.overload import ALARM_SECONDS, prepare_stack, raise_alarms
from benchmarks.testbed import REGIONS, Testbed, describe_machine, empty_testbed
from tests.support.series import read_dev_stack
from warren.clients.stack.region import LiveRegion
from warren.project.polling import poll

VOTERS = (*REGIONS, "witness")
ROUND_TRIP_MS, BAD_ROUND_TRIP_MS, BAD_LOSS = 60, 300, 0.05
HOLD_DOWN_SECONDS = 10


def make_stack() -> dict[str, Any]:
    """Returns `dev` with a witness and the default lease, and without monitoring."""
    content = read_dev_stack()
    config = content["config"]
    del config["warren:monitoring"], config["warren:lab"]["monitoring"]
    config["warren:lab"] |= {"regions": list(VOTERS), "round_trip": f"{ROUND_TRIP_MS}ms"}
    regions = config["warren:regions"]
    regions["witness"] = {**regions["west"], "context": "lab-witness"}
    config["warren:dr"]["automatic"] = {"witness": "witness", "hold_down": f"{HOLD_DOWN_SECONDS}s"}
    add_drill_topology(config["warren:topology"])
    return content


def measure_failover(bed: Testbed) -> None:
    """Prints the time from the last confirm before a cut to the first one by the global name."""
    time.sleep(HOLD_DOWN_SECONDS)
    report = json.loads(
        bed.run_warren("drill", "--lose", "--max-pause", "10m", "--rate", "25", "--yes", "--json")
    )
    print(
        f"no confirm for {report['figures']['changes'][0]['pause']:.1f} s; {report['rpo_messages']} lost"
    )


def require_elections(bed: Testbed) -> None:
    """Waits until each voter reports that a lost primary would be replaced, and exits if one does not."""
    voters: dict[str, Any] = {}
    for _ in poll(300, every=5):
        voters = bed.status()["voters"]
        if sorted(name for name, voter in voters.items() if voter["armed"]) == sorted(VOTERS):
            return
    sys.exit(f"the automatic failover is not in force: {voters}")


def count_promotions(bed: Testbed) -> int:
    return len(json.loads(bed.run_warren("history", "--json"))["promotions"])


def count_promotions_under_overload(bed: Testbed, minutes: float) -> None:
    """Prints the alarms, promotions and closings that too much load causes."""
    require_elections(bed)
    primary = LiveRegion(bed.client.outputs, REGIONS[0], bed.directory)
    before = count_promotions(bed)
    with watching_leases(primary.cluster, primary.namespace) as ended:
        alarms, confirmed = raise_alarms(bed.client.outputs, minutes)
        print(
            f"{alarms} memory alarms of {ALARM_SECONDS} s or more; {confirmed} messages confirmed",
            flush=True,
        )
    print(
        f"{len(ended)} times a broker of the primary closed because its lease had ended", flush=True
    )
    require_elections(bed)
    print(f"{count_promotions(bed) - before} promotions in {minutes:g} minutes of overload")
    if alarms < 2:
        sys.exit("the load did not raise repeated alarms, so these figures say nothing")


def count_false_promotions(bed: Testbed, minutes: float) -> None:
    """Prints the promotions and closings that a bad network causes, with a busy loop on each processor."""
    require_elections(bed)
    primary = LiveRegion(bed.client.outputs, REGIONS[0], bed.directory)
    before = count_promotions(bed)
    for pair in itertools.combinations(VOTERS, 2):
        bed.lab.delay(*pair, BAD_ROUND_TRIP_MS)
    with contextlib.ExitStack() as cleanup:
        ended = cleanup.enter_context(watching_leases(primary.cluster, primary.namespace))
        # Each packet between two regions crosses the cables of both.
        for name in VOTERS:
            bed.lab.lose(name, BAD_LOSS / 2)
            cleanup.callback(bed.lab.lose, name, 0)
        cleanup.enter_context(keeping_processors_busy())
        time.sleep(60 * minutes)
    after = count_promotions(bed)
    print(
        f"{after - before} promotions in {minutes:g} minutes of {BAD_LOSS:.0%} loss, {BAD_ROUND_TRIP_MS} ms"
    )
    print(f"{len(ended)} times a broker of the primary closed because its lease had ended")
    require_elections(bed)


def main() -> None:
    """Prints all figures of one run."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=5, help="failovers")
    parser.add_argument("--minutes", type=float, default=60, help="of a bad network")
    parser.add_argument(
        "--overload",
        type=float,
        metavar="MINUTES",
        help="measure only an overload with memory alarms",
    )
    arguments = parser.parse_args()
    print(f"machine: {describe_machine()}")
    with empty_testbed(lambda text: print(f"[{text}]", file=sys.stderr, flush=True)) as bed:
        if arguments.overload:
            bed.deploy(prepare_stack(make_stack()))
            count_promotions_under_overload(bed, arguments.overload)
            return
        bed.deploy(make_stack())
        for _ in range(arguments.runs):
            measure_failover(bed)
        count_false_promotions(bed, arguments.minutes)


if __name__ == "__main__":
    main()
