"""`python -m benchmarks.tuning`: the broker settings that warren renders against RabbitMQ's defaults.

Two regions without links differ only in rabbitmq.conf and the flags of the Erlang VM. Each profile of
`warren load` runs at full rate in both, in pairs of alternating order, so that what else the machine does
falls on both alike.
"""

from __future__ import annotations

import argparse
import math
import statistics
import sys
from collections.abc import Sequence
from contextlib import ExitStack, suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from benchmarks import testbed, untuned
from benchmarks.agent import is_agent_process, parse_process_usage
from benchmarks.testbed import Testbed
from warren.clients.objects import ObjectRef
from warren.clients.stack.region import LiveRegion
from warren.errors import WarrenError
from warren.lab import cgroups
from warren.lab.errors import LabError
from warren.observe.load.profiles import PROFILES, Profile
from warren.observe.load.run import LoadTest
from warren.observe.load.scratch import ScratchVhost, create_scratch_vhost
from warren.project.stopping import Stop

FIGURES = ("confirmed/s", "CPU µs/message, busiest broker", "CPU µs/message, all brokers")
PAIRS = 12
STUDENT_T = 3.106
"""Student's t for 99 %, two-sided, with `PAIRS` - 1 degrees of freedom. At 95 %, equal settings would lose
one of the 15 comparisons in up to a third of all runs."""


@dataclass(frozen=True)
class Ratio:
    """The ratio of warren's settings to the defaults: the geometric mean and its 99 % confidence interval."""

    mean: float
    low: float
    high: float

    def verdict(self, *, more_is_better: bool) -> str:
        """Says whether warren's settings win or lose beyond the noise."""
        if self.low <= 1 <= self.high:
            return "within the noise"
        return "wins" if (self.mean > 1) == more_is_better else "LOSES"


def paired_ratio(ours: Sequence[float], defaults: Sequence[float]) -> Ratio:
    """Computes the ratio from `PAIRS` paired measurements."""
    logs = [math.log(one / other) for one, other in zip(ours, defaults, strict=True)]
    mean, margin = statistics.mean(logs), STUDENT_T * statistics.stdev(logs) / math.sqrt(len(logs))
    return Ratio(math.exp(mean), math.exp(mean - margin), math.exp(mean + margin))


def build_tuning_stack(cpus: float, *, balanced: bool = False) -> dict[str, Any]:
    """Returns the stack file: two regions without links.

    Args:
        cpus: each broker's CPU limit; 0 for none.
        balanced: whether warren's region spreads the leaders of new queues.
    """
    content = testbed.build_stack_file()
    config = content["config"]
    del config["warren:links"], config["warren:naming"]
    config["warren:dr"] = {"primary": "east"}
    other = config["warren:regions"][untuned.REGION]
    other.setdefault("broker", {})["pods"] = {"env": untuned.VARIABLES}
    if cpus:
        config["warren:broker"]["resources"]["cpu_limit"] = f"{round(1000 * cpus)}m"
    if balanced:
        config["warren:broker"].setdefault("configuration", {})["queue_leader_locator"] = "balanced"
    return content


def broker_cpu_seconds(group: str) -> dict[int, float]:
    """Returns the CPU time of each broker in a region's cgroup by pid, without agents and Kubernetes."""
    seconds: dict[int, float] = {}
    for pid in cgroups.member_pids(group):
        process_directory = Path(f"/proc/{pid}")
        with suppress(OSError):
            name = (process_directory / "comm").read_text().strip()
            if name == "beam.smp" and not is_agent_process(
                name, (process_directory / "cmdline").read_bytes().split(b"\0")
            ):
                seconds[pid] = parse_process_usage(
                    (process_directory / "stat").read_text(),
                    (process_directory / "status").read_text(),
                )[0]
    return seconds


def _measure_run(
    bed: Testbed, region: LiveRegion, profile: Profile, scratch_vhost: ScratchVhost
) -> tuple[float, ...]:
    """Returns the `FIGURES` of one run."""
    group = bed.cgroup_names[region.name]
    before = broker_cpu_seconds(group)
    report = LoadTest(bed.client.outputs, region, profile, _ignore_progress, Stop()).run_locally(
        scratch_vhost
    )
    if report.problems:
        sys.exit(f"{profile.name} in {region.name}: {' '.join(report.problems)}")
    each = [
        1e6 * (seconds - before.get(pid, 0)) / report.confirmed.count
        for pid, seconds in broker_cpu_seconds(group).items()
    ]
    return report.confirmed.rate, max(each), sum(each)


def compare_profile(bed: Testbed, regions: Sequence[LiveRegion], profile: Profile) -> list[str]:
    """Prints the figures of a profile, and returns the verdicts; `regions` has ours first."""
    runs: list[list[tuple[float, ...]]] = [[], []]
    with ExitStack() as vhosts:
        scratch_vhosts = [
            vhosts.enter_context(create_scratch_vhost(region, profile, _ignore_progress))
            for region in regions
        ]
        for side in (0, 1):  # warm-up
            _measure_run(bed, regions[side], replace(profile, seconds=1), scratch_vhosts[side])
        for pair in range(PAIRS):
            for side in (1, 0) if pair % 2 else (0, 1):
                runs[side].append(_measure_run(bed, regions[side], profile, scratch_vhosts[side]))
    print(profile)
    verdicts: list[str] = []
    for column, name in enumerate(FIGURES):
        ours, defaults = ([run[column] for run in side] for side in runs)
        estimate = paired_ratio(ours, defaults)
        verdicts.append(estimate.verdict(more_is_better=column == 0))
        print(
            f"  {name}: warren {_format_spread(ours)}, defaults {_format_spread(defaults)}; ratio "
            f"{estimate.mean:.2f} ({estimate.low:.2f} to {estimate.high:.2f}): {verdicts[-1]}"
        )
    return verdicts


def _format_spread(values: Sequence[float]) -> str:
    return f"{statistics.median(values):,.0f} ({min(values):,.0f} to {max(values):,.0f})"


def _ignore_progress(_text: str) -> None:
    """Ignores the progress messages of single runs."""


def _tuning_lines(region: LiveRegion, common: Sequence[str]) -> list[str]:
    """Returns the lines of a running region's rabbitmq.conf that count as tuning."""
    config = ObjectRef("v1", "ConfigMap", region.namespace, "rabbitmq-config")
    lines = region.cluster.request("GET", config.path())["data"]["rabbitmq.conf"].splitlines()
    return [line for line in lines if not untuned.strip_tuning(line, common)]


def compare_profiles(
    profiles: Sequence[Profile], content: dict[str, Any], common: list[str]
) -> list[str]:
    """Compares the profiles in a lab of its own with this stack file, and returns all verdicts."""
    with testbed.empty_testbed(lambda text: print(f"[{text}]", file=sys.stderr)) as bed:
        (bed.directory / "__main__.py").write_text(
            f"from benchmarks.untuned import build\nbuild({common!r})\n"
        )
        bed.deploy(content)
        regions = [
            LiveRegion(bed.client.outputs, name, bed.directory) for name in ("east", untuned.REGION)
        ]
        if left := _tuning_lines(regions[1], common):
            sys.exit(f"{untuned.REGION} should have RabbitMQ's defaults, and has {left}")
        print("warren sets:", *_tuning_lines(regions[0], common), sep="\n  ")
        print(f"median (least to most) of {PAIRS} runs; ratio of the pairs (99 % confidence)")
        return [
            verdict for profile in profiles for verdict in compare_profile(bed, regions, profile)
        ]


def main() -> None:
    """Exits with 1 if warren's settings lose in a profile."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=2, help="of each run (default: 2)")
    parser.add_argument("--profile", action="append", choices=PROFILES, help="default: all")
    parser.add_argument(
        "--cpus", type=float, default=0, help="limit of each broker (default: none)"
    )
    parser.add_argument(
        "--common", action="append", default=[], metavar="KEY", help="that both regions have"
    )
    parser.add_argument(
        "--balanced", action="store_true", help="spread the leaders in warren's region"
    )
    options = parser.parse_args()
    sys.stdout.reconfigure(line_buffering=True)  # pyright: ignore[reportAttributeAccessIssue]
    print(f"machine: {testbed.describe_machine()}")
    names = options.profile or PROFILES
    try:
        verdicts = compare_profiles(
            [replace(PROFILES[name], rate=0, seconds=options.seconds) for name in names],
            build_tuning_stack(options.cpus, balanced=options.balanced),
            options.common,
        )
    except (LabError, WarrenError) as error:
        sys.exit(f"benchmarks: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
    sys.exit(int("LOSES" in verdicts))


if __name__ == "__main__":
    main()
