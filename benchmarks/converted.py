"""`make bench-converted`: a converted queue beside a quorum queue and a classic one, on bare brokers."""

from __future__ import annotations

import argparse
import contextlib
import shutil
import statistics
import subprocess
import tempfile
from collections.abc import Generator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from benchmarks.intervals import format_interval
from tests.brokers.image import build_command
from tests.brokers.regions import Region, run_regions

CLIENT = Path(__file__).with_name("converted_client.escript")
KINDS = ("converted", "quorum", "classic")
WORKLOADS = {
    "consume": "publish and consume",
    "declare": "a declaration before each publish",
    "delete": "a queue made and deleted",
}

_READ_USAGE = """
{ok, Io} = file:read_file("/proc/self/io"),
{match, [Written]} = re:run(Io, "^write_bytes: ([0-9]+)", [multiline, {capture, all_but_first, binary}]),
[element(1, statistics(runtime)), binary_to_integer(Written)]
"""


@dataclass(frozen=True)
class Run:
    """Operations a second, and what one operation takes in all of the primary's brokers."""

    rate: float
    cpu_ms: float
    written_bytes: float


@contextlib.contextmanager
def start_client(directory: Path, port: int) -> Generator[subprocess.Popen[str]]:
    directory.mkdir()
    shutil.copy(CLIENT, directory)
    script = f"ERL_LIBS=$(echo /usr/lib/rabbitmq/lib/*/plugins) exec escript {CLIENT.name} {port}"
    with subprocess.Popen(
        build_command(directory, "sh", "-ec", script),
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    ) as client:
        try:
            yield client
        finally:
            client.kill()


def read_usage(region: Region) -> tuple[int, int]:
    """Returns the brokers' CPU time in milliseconds, and the bytes that they have written to disk."""
    usages: list[list[int]] = [broker.evaluate(_READ_USAGE) for broker in region.brokers]
    return sum(cpu for cpu, _ in usages), sum(written for _, written in usages)


def ask_client(
    client: subprocess.Popen[str], workload: str, kind: str, seconds: float
) -> tuple[int, int]:
    assert client.stdin
    assert client.stdout
    print(workload, kind, int(seconds * 1000), file=client.stdin, flush=True)
    line = client.stdout.readline()
    assert line.startswith("done "), f"the client has failed: {line}{client.stdout.readline()}"
    _, first, second = line.split()
    return int(first), int(second)


def measure_run(
    client: subprocess.Popen[str], region: Region, workload: str, kind: str, seconds: float
) -> Run:
    cpu_before, written_before = read_usage(region)
    count, milliseconds = ask_client(client, workload, kind, seconds)
    cpu, written = read_usage(region)
    return Run(
        1000 * count / milliseconds, (cpu - cpu_before) / count, (written - written_before) / count
    )


def print_results(workload: str, runs: Mapping[str, Sequence[Run]]) -> None:
    print(WORKLOADS[workload])
    for figure in ("rate", "cpu_ms", "written_bytes"):
        values = {kind: [getattr(run, figure) for run in runs[kind]] for kind in KINDS}
        medians = ", ".join(f"{kind} {statistics.median(values[kind]):.5g}" for kind in KINDS)
        print(f"  {figure}: {medians}")
        for other in KINDS[1:]:
            if all(values["converted"] + values[other]):
                pairs = zip(values["converted"], values[other], strict=True)
                ratios = [converted / reference for converted, reference in pairs]
                print(f"    converted to {other}: {format_interval(ratios)}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=20)
    parser.add_argument("--seconds", type=float, default=3)
    parser.add_argument("--workload", choices=WORKLOADS, action="append")
    options = parser.parse_args()
    with (
        tempfile.TemporaryDirectory() as name,
        run_regions(Path(name), east=3, west=1) as regions,
        start_client(Path(name, "client"), regions.primary.broker.ports["amqp"]) as client,
    ):
        east = regions.primary
        east.put("vhosts", "/", default_queue_type="quorum")
        for workload in options.workload or WORKLOADS:
            runs: dict[str, list[Run]] = {kind: [] for kind in KINDS}
            for kind in KINDS:
                measure_run(client, east, workload, kind, 1)
            for number in range(options.rounds):
                # Each kind follows each other one equally often, and pays for what that has left to do.
                for kind in ("converted", *KINDS[1:][:: (-1) ** number]):
                    runs[kind].append(measure_run(client, east, workload, kind, options.seconds))
            print_results(workload, runs)
        # The machine's speed varies more between two runs than these two queues differ.
        times = [
            ask_client(client, "declare", "both", options.seconds) for _ in range(options.rounds)
        ]
        ratios = [quorum / converted for converted, quorum in times]
        print(
            f"{WORKLOADS['declare']}, in turns after each: converted to quorum: {format_interval(ratios)}"
        )


if __name__ == "__main__":
    main()
