"""`make bench-streams`: a replicated stream's rate beside that of a release, on bare brokers."""

from __future__ import annotations

import argparse
import contextlib
import statistics
import tempfile
import time
from pathlib import Path

from benchmarks.converted import read_usage
from benchmarks.intervals import format_interval
from benchmarks.testbed import describe_machine
from tests.brokers.regions import Regions, run_regions
from tests.support.stream_client import StreamClient, encode_body

STREAM = "readings"


def measure_round(regions: Regions, number: int, messages: list[bytes]) -> dict[str, float]:
    """Publishes as a named producer with a filter value, and waits until the standby's stream has all."""
    primary, standby = regions.all
    count, cpu_before = len(messages), {region: read_usage(region)[0] for region in regions.all}
    with StreamClient(primary) as client:
        began = time.monotonic()
        client.publish(STREAM, messages, producer=f"meter{number}", value="red")
        confirmed = time.monotonic()
    standby.wait_for_streams(primary)
    return {
        "confirmed messages/s": count / (confirmed - began),
        "replicated messages/s": count / (time.monotonic() - began),
        **{
            f"the {role}'s CPU, µs a message": 1000 * (read_usage(one)[0] - cpu_before[one]) / count
            for role, one in (("primary", primary), ("standby", standby))
        },
    }


def main() -> None:
    """Prints the medians, and the ratios of the rounds."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--release", default="14edfc7e")
    parser.add_argument("--rounds", type=int, default=20)
    parser.add_argument("--messages", type=int, default=50_000, help="in each round")
    parser.add_argument("--bytes", type=int, default=1024, help="of each body")
    options = parser.parse_args()
    messages = [encode_body(bytes(options.bytes))] * options.messages
    print(f"machine: {describe_machine()}")
    with contextlib.ExitStack() as stack:
        sides: list[tuple[Regions, list[dict[str, float]]]] = []
        for release in (None, options.release):
            directory = Path(stack.enter_context(tempfile.TemporaryDirectory()))
            regions = stack.enter_context(run_regions(directory, release, east=1, west=1))
            regions.primary.declare(STREAM, queue_type="stream", max_length_bytes=10**8)
            measure_round(regions, -1, messages)
            sides.append((regions, []))
        for number in range(options.rounds):
            for regions, rounds in sides[:: 1 if number % 2 else -1]:
                rounds.append(measure_round(regions, number, messages))
    (_, now), (_, before) = sides
    for figure in now[0]:
        medians = (statistics.median(one[figure] for one in side) for side in (now, before))
        ratios = [one[figure] / other[figure] for one, other in zip(now, before, strict=True)]
        print("{}: {:.5g}, and {:.5g} with the release".format(figure, *medians))
        print(f"  ratio {format_interval(ratios)}")


if __name__ == "__main__":
    main()
