"""CPU time and memory of large vhosts, in a program and in a stack file, and of refusing oversized ones.

`python -m benchmarks.large_inputs [queues|users|refusals]` prints them without a lab.
"""

from __future__ import annotations

import json
import shutil
import statistics
import sys
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from benchmarks.generated_stacks import ROOT
from benchmarks.intervals import format_ratio
from benchmarks.processes import Usage, measure_command
from benchmarks.program import AS_UNDER_PULUMI, ROLES, UPDATE

RUNS = 3
_PLAN = (sys.executable, "-m", "warren", "plan")
_UPDATE = (sys.executable, "-c", AS_UNDER_PULUMI + UPDATE)

_PROGRAM = """
import json, pathlib, pulumi
from pulumi_kubernetes import Provider
import warren.components as mq

dr, ca = mq.Failover.from_config(), mq.CertificateAuthority("ca")
clusters = [
    mq.RabbitMQCluster(
        name, failover=dr, authority=ca, domain="rabbit.example.com", allowed_sources=["10.0.0.0/8"],
        opts=pulumi.ResourceOptions(provider=Provider(name, context=name)),
    )
    for name in ("east", "west")
]
shop = mq.VirtualHost("shop", clusters=clusters, **json.loads(pathlib.Path("vhost.json").read_text()))
pulumi.export("credentials", shop.user_credentials)
"""

_STACK_FILE = """\
config:
  warren:domain: rabbit.example.com
  warren:regions: {{east: {{cloud: existing, context: east}}, west: {{cloud: existing, context: west}}}}
  warren:broker: {{service: {{allowed_sources: [10.0.0.0/8]}}}}
  warren:dr: {roles}
  warren:topology:
    users: {users}
    vhosts:
      shop:
        limits: {{max_queues: -1}}
        queues: {queues}
"""


def write_program(directory: Path, queues: Mapping[str, Any], users: Mapping[str, Any]) -> Path:
    """Writes a project with two clusters and a `VirtualHost`, and returns its directory."""
    vhost = {"queues": queues, "users": users, "limits": {"max_queues": -1}}
    _write_project(directory, json.dumps({"config": {"warren:dr": ROLES}}))
    (directory / "vhost.json").write_text(json.dumps(vhost), "utf-8")
    (directory / "__main__.py").write_text(_PROGRAM, "utf-8")
    return directory


def write_stack_file(directory: Path, queues: str, users: Mapping[str, Any]) -> Path:
    """Writes the same as a stack file. `queues` is YAML of one line."""
    text = _STACK_FILE.format(roles=json.dumps(ROLES), users=json.dumps(users), queues=queues)
    _write_project(directory, text)
    shutil.copy(ROOT / "__main__.py", directory)
    return directory


def _write_project(directory: Path, stack_file: str) -> None:
    directory.mkdir(exist_ok=True)
    (directory / "Pulumi.yaml").write_text("name: shop\nruntime: python\n", "utf-8")
    (directory / "Pulumi.dev.yaml").write_text(stack_file, "utf-8")


def _name_queues(count: int) -> dict[str, Any]:
    return {f"orders.{number}": {} for number in range(count)}


def _name_users(count: int) -> dict[str, Any]:
    return {f"worker-{number}": {"role": "consumer"} for number in range(count)}


def compare_with_stack_file(
    work: Path, queue_count: int, user_count: int, commands: Mapping[str, Sequence[str]], runs: int
) -> None:
    """Prints a program's CPU time, relative to that of `warren plan` for the same vhost in a stack file."""
    queues, users = _name_queues(queue_count), _name_users(user_count)
    stack = write_stack_file(work / "stack", json.dumps(queues), users)
    program = write_program(work / "program", queues, users)
    plans: list[Usage] = []
    used: dict[str, list[Usage]] = {name: [] for name in commands}
    for _ in range(runs):
        plans.append(measure_command(_PLAN, stack))
        for name, command in commands.items():
            used[name].append(measure_command(command, program))
    print(f"{queue_count} queues, {user_count} users; the stack file's plan: {_format_peak(plans)}")
    for name, own in used.items():
        pairs = [(one.seconds, plan.seconds) for one, plan in zip(own, plans, strict=True)]
        print(f"  the program's {name}: {format_ratio(pairs, 's')}; {_format_peak(own)}")


def measure_refusals(work: Path) -> None:
    """Prints what `warren plan` uses until it has refused each oversized input, and its message."""
    many, users = _name_queues(150_000), _name_users(1)
    aliases = "".join(f", q{number}: *q" for number in range(5000))
    aliased = f"{{q: &q {{arguments: {{x-note: {'x' * 1_000_000}}}}}{aliases}}}"
    projects = {
        "a stack file of 150,000 queues": write_stack_file(work / "many", json.dumps(many), users),
        "a stack file with 5,000 aliases of 1 MB": write_stack_file(work / "long", aliased, users),
        "a program of 150,000 queues": write_program(work / "program", many, users),
    }
    for name, directory in projects.items():
        used = [measure_command(_PLAN, directory, exit_code=2) for _ in range(RUNS)]
        seconds = statistics.median(one.seconds for one in used)
        print(f"{name}: {seconds:.1f} s, {_format_peak(used)}; {' '.join(used[0].output.split())}")


def _format_peak(used: list[Usage]) -> str:
    return f"{max(one.megabytes for one in used):.0f} MB"


def main() -> None:
    parts = sys.argv[1:] or ["queues", "users", "refusals"]
    with tempfile.TemporaryDirectory(prefix="warren-") as folder:
        work = Path(folder)
        # Compiles the modules, if this is their first use.
        measure_command(_PLAN, write_program(work / "program", _name_queues(1), _name_users(1)))
        if "queues" in parts:
            # A plan knows no password, and so renders no definitions. An update does.
            compare_with_stack_file(
                work, 5000, 2, {"plan": _PLAN, "update under mocks": _UPDATE}, RUNS
            )
        if "users" in parts:
            compare_with_stack_file(work, 1, 5000, {"plan": _PLAN}, runs=1)
        if "refusals" in parts:
            measure_refusals(work)


if __name__ == "__main__":
    main()
