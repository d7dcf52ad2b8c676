"""The lab's command line."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Annotated, Any

import typer

from warren.lab import COMMAND, parts, prerequisites
from warren.lab.api import DEFAULT_DIRECTORY, Lab
from warren.lab.errors import LabError, interrupt_as_error
from warren.lab.images import DEFAULT_RABBITMQ, RABBITMQ
from warren.lab.node_pool import NodePool

app = typer.Typer(
    no_args_is_help=True,
    add_completion=False,
    description="Real Kubernetes regions with a WAN between them, on this machine.",
)

Directory = Annotated[
    Path, typer.Option("--state-dir", description="Where the lab is kept; one lab a directory.")
]
Json = Annotated[bool, typer.Option("--json", description="Print the result as JSON.")]
Broker = Annotated[
    int | None, typer.Option(ge=0, description="Only this broker: 1 for rabbitmq-1.")
]

_STARTED = time.monotonic()


def _print_progress(text: str) -> None:
    typer.echo(f"[{time.monotonic() - _STARTED:6.1f} s] {text}", err=True)


def _print_result(result: dict[str, Any], text: str, as_json: bool) -> None:
    typer.echo(json.dumps(result, indent=1) if as_json else text)


@app.command()
def up(
    regions: Annotated[str, typer.Option(description="Names, with commas.")] = "east,west",
    with_image: Annotated[
        list[str] | None, typer.Option(description="Further RabbitMQ series: 4.2, 4.0, 3.10.")
    ] = None,
    cpus: Annotated[
        float | None, typer.Option(description="Processors that each region may use; 0 for all.")
    ] = None,
    memory_volumes: Annotated[
        int | None,
        typer.Option(
            description="MiB of memory that each region's volumes are kept in; for a new lab."
        ),
    ] = None,
    nodes: Annotated[
        int | None,
        typer.Option(description="Nodes of each new region, in three zones; 1 by default."),
    ] = None,
    state_dir: Directory = DEFAULT_DIRECTORY,
    as_json: Json = False,
) -> None:
    """Start the regions; what is missing is built or installed. Runs again without harm."""
    lab = Lab(state_dir, _print_progress)
    with interrupt_as_error(f"Run '{COMMAND} up' to go on, or '{COMMAND} down' to clear it."):
        changed = lab.up(
            [item for item in regions.split(",") if item],
            [DEFAULT_RABBITMQ, *(with_image or [])],
            cpus=cpus,
            memory_volumes=memory_volumes,
            nodes=nodes,
        )
    text = f"Regions {regions} are up" + ("." if changed else " already; nothing to do.")
    _print_result(
        lab.status() | {"changed": changed}, f"{text}\nexport KUBECONFIG={lab.kubeconfig}", as_json
    )


@app.command()
def down(
    keep_disks: Annotated[
        bool, typer.Option(description="Keep what the regions have stored.")
    ] = False,
    state_dir: Directory = DEFAULT_DIRECTORY,
) -> None:
    """End all of the lab, also what a killed run has left. Runs again without harm."""
    existed = Lab(state_dir, _print_progress).down(keep_disks=keep_disks)
    typer.echo("The lab is down." if existed else "There was no lab.")


@app.command()
def status(state_dir: Directory = DEFAULT_DIRECTORY, as_json: Json = False) -> None:
    """Say what runs. Exit code 1 when something of a lab does not."""
    report = Lab(state_dir).status()
    lines = [
        f"{name}: {'up' if item['healthy'] else 'DOWN ' + ', '.join(item['down'])}"
        f"{', CUT OFF' if item['cut'] else ''}  {item['address']}  context {item['context']}"
        for name, item in report["regions"].items()
    ]
    lines += [
        f"{name}: {node} in {facts['zone']} is {'up' if facts['healthy'] else 'DOWN'}"
        f"{', CUT OFF' if facts['cut'] else ''}"
        for name, item in report["regions"].items()
        for node, facts in item["nodes"].items()
    ]
    lines += [
        f"{name}: {pod} is CUT OFF"
        for name, item in report["regions"].items()
        for pod in item["cut_pods"]
    ]
    lines += [
        f"round trip {pair.replace('|', ' - ')}: {milliseconds:g} ms"
        for pair, milliseconds in report.get("round_trips_ms", {}).items()
    ]
    _print_result(report, "\n".join(lines) or "There is no lab.", as_json)
    raise typer.Exit(0 if report["up"] or not report["regions"] else 1)


def parse_milliseconds(text: str) -> float:
    """Parses `60ms`, `0.2s` or a bare number of milliseconds."""
    match = re.fullmatch(r"(\d+(?:\.\d+)?)(ms|s)?", text)
    if match is None:
        raise LabError(f"'{text}' is no time.", "Write it as 60ms or 0.2s.")
    return float(match.group(1)) * (1000 if match.group(2) == "s" else 1)


@app.command()
def delay(a: str, b: str, round_trip: str, state_dir: Directory = DEFAULT_DIRECTORY) -> None:
    """Set the round trip time between two regions: delay east west 60ms."""
    Lab(state_dir).delay(a, b, parse_milliseconds(round_trip))
    typer.echo(f"Round trip between {a} and {b}: {parse_milliseconds(round_trip):g} ms.")


@app.command()
def loss(region: str, share: float, state_dir: Directory = DEFAULT_DIRECTORY) -> None:
    """Lose a share of a region's packets: loss east 0.01."""
    Lab(state_dir).lose(region, share)
    typer.echo(f"{region} loses {share:.1%} of its packets.")


@app.command()
def cut(region: str, broker: Broker = None, state_dir: Directory = DEFAULT_DIRECTORY) -> None:
    """Make all packets of a region vanish, or those of one broker. Nothing is refused or closed."""
    if broker is None:
        Lab(state_dir).cut(region)
    else:
        Lab(state_dir).cut_pod(region, f"rabbitmq-{broker}")
    typer.echo(f"{_describe_target(region, broker)} is cut off: its packets vanish.")


@app.command()
def heal(region: str, broker: Broker = None, state_dir: Directory = DEFAULT_DIRECTORY) -> None:
    """End the cuts of a region and of its nodes and brokers, or that of one broker."""
    if broker is None:
        Lab(state_dir).heal(region)
    else:
        Lab(state_dir).heal_pod(region, f"rabbitmq-{broker}")
    typer.echo(f"{_describe_target(region, broker)} is reachable again.")


def _describe_target(region: str, broker: int | None) -> str:
    return region if broker is None else f"rabbitmq-{broker} of {region}"


def _add_region_command(name: str, text: str, action: Callable[[Lab, str], None]) -> None:
    def command(region: str, state_dir: Directory = DEFAULT_DIRECTORY) -> None:
        action(Lab(state_dir, _print_progress), region)
        typer.echo(text.format(region))

    command.__doc__ = action.__doc__
    app.command(name)(command)


_add_region_command("kill", "{} is dead; its disks stay.", Lab.kill)
_add_region_command("start", "{} is back.", Lab.start)

node_app = typer.Typer(no_args_is_help=True, description="One node of a region that has several.")
app.add_typer(node_app, name="node")


def _open_node_pool(node: str, state_dir: Path) -> NodePool:
    region, is_named, _ = node.rpartition("-node")
    if not is_named:
        raise LabError(f"'{node}' is no node's name.", f"'{COMMAND} status' lists the nodes.")
    return NodePool(Lab(state_dir, _print_progress), region)


def _add_node_command(name: str, text: str, action: Callable[[NodePool, str], str | None]) -> None:
    def command(node: str, state_dir: Directory = DEFAULT_DIRECTORY) -> None:
        typer.echo(text.format(node, action(_open_node_pool(node, state_dir), node)))

    command.__doc__ = (action.__doc__ or "").partition("\n")[0]
    node_app.command(name)(command)


_add_node_command("drain", "{} is drained.", NodePool.drain)
_add_node_command("replace", "{} is replaced by {}.", NodePool.replace)
_add_node_command("cut", "{} is cut off: its packets vanish.", NodePool.cut)
_add_node_command("heal", "{} is reachable again.", NodePool.heal)
_add_node_command("start", "{} is back.", NodePool.start)


@node_app.command("kill")
def kill_node(
    node: str,
    with_volumes: Annotated[bool, typer.Option(description="Lose its pods' volumes too.")] = False,
    state_dir: Directory = DEFAULT_DIRECTORY,
) -> None:
    """End a node at once, as a power failure does."""
    _open_node_pool(node, state_dir).kill(node, with_volumes=with_volumes)
    typer.echo(f"{node} is dead; its volumes {'are lost' if with_volumes else 'stay'}.")


@app.command()
def build(
    every: Annotated[
        bool, typer.Option("--all", description="All RabbitMQ series that Debian has.")
    ] = False,
    state_dir: Directory = DEFAULT_DIRECTORY,
) -> None:
    """Only build what is missing and keep it for later."""
    prerequisites.check_and_install_prerequisites(state_dir, parts.cache_root(), _print_progress)
    built = parts.build_parts(_print_progress, list(RABBITMQ) if every else (DEFAULT_RABBITMQ,))
    typer.echo(f"Parts are in {built.binary.parent.parent}.")


_PASS_THROUGH_ARGUMENTS = {
    "allow_extra_args": True,
    "ignore_unknown_options": True,
    # All arguments after the region belong to the command, including `--`.
    "allow_interspersed_args": False,
}


@app.command(context_settings=_PASS_THROUGH_ARGUMENTS)
def kubectl(context: typer.Context, region: str, state_dir: Directory = DEFAULT_DIRECTORY) -> None:
    """kubectl inside a region, where a cut WAN does not matter: kubectl east get pods -A."""
    lab_region = Lab(state_dir).region(region)
    program = parts.fetch_kubernetes(_print_progress) / "kubectl"
    environment = {**os.environ, "KUBECONFIG": f"{lab_region.paths.pki}/admin.kubeconfig"}
    _run_in_namespace_and_exit(
        lab_region.place.namespace_name, [str(program), *context.args], environment
    )


@app.command("exec", context_settings=_PASS_THROUGH_ARGUMENTS)
def execute(context: typer.Context, region: str, state_dir: Directory = DEFAULT_DIRECTORY) -> None:
    """Run a command in a region's network: exec east -- ip addr."""
    lab_region = Lab(state_dir).region(region)
    command = context.args[1:] if context.args[:1] == ["--"] else context.args
    if not command:
        raise LabError("No command is given.", f"Say which: exec {region} -- ip addr.")
    _run_in_namespace_and_exit(lab_region.place.namespace_name, command, dict(os.environ))


def _run_in_namespace_and_exit(
    namespace: str, command: list[str], environment: dict[str, str]
) -> None:
    argv = ["nsenter", f"--net=/run/netns/{namespace}", *command]
    sys.exit(subprocess.run(argv, env=environment, check=False).returncode)


@app.command()
def logs(
    region: str,
    part: str,
    node: Annotated[
        str | None, typer.Option(description="Of this node, if there are several.")
    ] = None,
    state_dir: Directory = DEFAULT_DIRECTORY,
) -> None:
    """Print the log of a region's part: logs east kubelet."""
    lab = Lab(state_dir)
    machine = lab.region(region) if node is None else NodePool(lab, region).find_node(node)
    processes = machine.processes
    file = processes.log_path(part)
    if not file.exists():
        available = ", ".join(sorted(item.stem for item in processes.logs.glob("*.log")))
        raise LabError(f"There is no log of '{part}'.", f"There are: {available}.")
    typer.echo(file.read_text(errors="replace"), nl=False)


def main() -> None:
    """Runs the command line. A `LabError` is printed as one paragraph, with exit code 1."""
    try:
        app()
    except LabError as error:
        typer.echo(f"lab: {error}", err=True)
        sys.exit(1)
