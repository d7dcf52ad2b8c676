"""`warren load`."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from typing import Annotated

import typer

from warren.cli.common import (
    Cwd,
    EngineName,
    Json,
    StackName,
    Yes,
    confirm_by_name,
    exit_with_error,
    print_json,
    print_progress,
    print_result,
)
from warren.cli.durations import duration_option
from warren.cli.files import refuse_unwritable, write_result_file
from warren.clients.stack.records import Access
from warren.deploy.outputs import load_outputs
from warren.observe.load.profiles import PROFILES
from warren.project.stopping import INTERRUPTED, Stop, stop_on_signals

LONGEST_SECONDS = 86_400


def load(
    region: Annotated[
        str | None, typer.Option(description="The region; by default the primary.")
    ] = None,
    profile: Annotated[
        str, typer.Option(description=f"The workload of an example stack: {', '.join(PROFILES)}.")
    ] = "single-region",
    duration: Annotated[
        int, duration_option("How long to publish.", minimum=1, maximum=LONGEST_SECONDS, whole=True)
    ] = 30,
    rate: Annotated[
        int | None,
        typer.Option(
            ge=0, description="Messages a second, instead of the profile's; 0 for no limit."
        ),
    ] = None,
    size: Annotated[
        int | None,
        typer.Option(ge=8, le=2**24, description="Bytes of a message, instead of the profile's."),
    ] = None,
    publishers: Annotated[
        int, typer.Option(ge=1, le=500, description="Publishing connections.")
    ] = 3,
    consumers: Annotated[
        int, typer.Option(ge=1, le=100, description="Consumers of each queue.")
    ] = 1,
    outside: Annotated[
        bool,
        typer.Option("--outside", description="Run the client on this machine, not in the region."),
    ] = False,
    client: Annotated[
        Path | None,
        typer.Option(
            exists=True, dir_okay=False, description="A compiled client, if there is no Go here."
        ),
    ] = None,
    report_file: Annotated[
        Path | None,
        typer.Option("--report", metavar="FILE", description="Write an HTML report with plots."),
    ] = None,
    stack: StackName = "dev",
    as_json: Json = False,
    yes: Yes = False,
    engine: EngineName = "auto",
    cwd: Cwd = Path(),
) -> None:
    """Measure a region's throughput and latency, in a temporary vhost that is not replicated.

    Exit codes: 0 the region carried the load; 1 it did not, or the run failed; 2 invalid arguments; 3 not up;
    130 interrupted. Example: warren load --region east --profile orders --duration 2m --report load.html
    """
    from warren.clients.stack.region import LiveRegion
    from warren.observe.load.run import LoadTest

    if profile not in PROFILES:
        exit_with_error(
            f"There is no profile '{profile}'. Choose one of: {', '.join(PROFILES)}.", 2
        )
    usual = PROFILES[profile]
    wanted = replace(
        usual,
        seconds=duration,
        rate=usual.rate if rate is None else rate,
        size=size or usual.size,
        publishers=publishers,
        consumers=consumers,
    )
    refuse_unwritable(report_file, "--report")
    outputs = load_outputs(cwd.resolve(), stack, engine, Access(), [region])
    name = region or outputs.primary
    if not wanted.rate:
        does = f"--rate 0 saturates the brokers of {name}, which slows their applications"
        confirm_by_name(name, does, "saturate its brokers, which slows their applications", yes=yes)
    print_progress(f"{name}, profile {wanted}")
    target, stop = LiveRegion(outputs, name, cwd.resolve()), Stop("load")
    with stop_on_signals(stop, print_progress):
        report = LoadTest(outputs, target, wanted, print_progress, stop, client).run(
            outside=outside
        )
    if as_json:
        print_json(report.to_json())
    else:
        print_result(str(report))
    if report_file is not None:
        from warren.observe.charts.load import render_load_page

        write_result_file(report_file, render_load_page(report).encode(), "--report")
    raise typer.Exit(INTERRUPTED if report.interrupted else 1 if report.problems else 0)
