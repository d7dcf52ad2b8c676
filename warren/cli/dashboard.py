"""`warren dashboard`."""

from __future__ import annotations

import time
from pathlib import Path
from typing import Annotated

import typer

from warren.cli.common import (
    Cwd,
    EngineName,
    StackName,
    exit_with_error,
    print_progress,
    print_result,
)
from warren.cli.durations import duration_option
from warren.deploy.outputs import load_outputs
from warren.errors import WarrenError


def dashboard(
    out: Annotated[
        Path | None,
        typer.Option(
            "--out", description="Write a JSON file for each dashboard into this directory."
        ),
    ] = None,
    report: Annotated[
        Path | None,
        typer.Option(
            metavar="FILE",
            description="Write an HTML report with the current metrics of all regions.",
        ),
    ] = None,
    since: Annotated[
        int, duration_option("With --report: the time range.", minimum=60, whole=True)
    ] = 3600,
    stack: StackName = "dev",
    engine: EngineName = "auto",
    cwd: Cwd = Path(),
) -> None:
    """Write the Grafana dashboards (--out), or an HTML report with current metrics (--report).

    --out needs no connection and writes the same files for every stack; `monitoring` installs them in each
    region as a ConfigMap. --report queries the Prometheus of each region (`monitoring.kind: own`).
    Exit codes: 0 written; 1 write error, or no region answers; 2 invalid arguments.
    Example: warren dashboard --report metrics.html --since 6h
    """
    if out is None and report is None:
        exit_with_error("Nothing to write. Add --out DIRECTORY or --report FILE.", 2)
    if out is not None:
        _write_grafana_files(out)
    if report is not None:
        _write_report(report, since, stack, engine, cwd.resolve())


def _write_grafana_files(out: Path) -> None:
    from warren.components.prometheus.dashboards import render_dashboards

    try:
        out.mkdir(parents=True, exist_ok=True)
        for name, text in render_dashboards().items():
            (out / name).write_text(text, "utf-8")
            print_result(str(out / name))
    except OSError as error:
        raise WarrenError(
            f"Cannot write the dashboards to {out}: {error.strerror}.",
            "Choose a writable directory with --out.",
        ) from None


def _write_report(file: Path, since: int, stack: str, engine: str, directory: Path) -> None:
    from warren.observe.charts.page import TimeSpan, render_dashboards_page
    from warren.observe.status.metrics import fetch_metrics

    moment = time.time()
    outputs = load_outputs(directory, stack, engine)
    metrics = fetch_metrics(outputs, directory, moment, since)
    for item in metrics:
        if item.silent:
            print_progress(f"{item.region}: {item.silent}")
    if all(item.silent for item in metrics):
        raise WarrenError(
            "No region's Prometheus answers.",
            "See the reasons above.",
        )
    try:
        file.write_text(render_dashboards_page(stack, metrics, TimeSpan(moment, since)), "utf-8")
    except OSError as error:
        raise WarrenError(
            f"Cannot write {file}: {error.strerror}.",
            "Choose a writable file with --report.",
        ) from None
    print_result(str(file))
