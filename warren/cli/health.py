"""`warren health`."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

import typer

from warren.cli.common import (
    Cwd,
    EngineName,
    Json,
    StackName,
    print_json,
    print_progress,
    print_result,
)
from warren.cli.files import refuse_unwritable, write_result_file
from warren.cli.recovery import BreakGlass, Kubeconfig
from warren.deploy.outputs import load_declared_roles, load_outputs


def health(
    region: Annotated[str | None, typer.Option(help="The region; by default all.")] = None,
    support: Annotated[
        Path | None,
        typer.Option(
            metavar="FILE",
            help="Also write a support bundle (tar.gz): logs and state, without secrets.",
        ),
    ] = None,
    stack: StackName = "dev",
    as_json: Json = False,
    engine: EngineName = "auto",
    break_glass: BreakGlass = None,
    kubeconfig: Kubeconfig = None,
    cwd: Cwd = Path(),
) -> None:
    """Check every broker and the Kubernetes objects around them, and show the remedy for each finding.

    Exit codes: 0 no findings; 1 findings; 2 invalid arguments; 3 no broker answers, or not up.
    Example: warren health --stack prod --support support.tar.gz
    """
    from warren.clients.stack.region import ask_regions, refuse_unknown_regions
    from warren.observe.health.bundle import build_bundle
    from warren.observe.health.findings import Health
    from warren.observe.health.survey import HealthSurvey, skip_lost_region
    from warren.observe.status.status import fetch_status

    refuse_unwritable(support, "--support")
    directory = cwd.resolve()
    outputs = load_outputs(directory, stack, engine, break_glass, kubeconfig)
    names = [region] if region else sorted(outputs.regions)
    refuse_unknown_regions(outputs, *names)
    surveys = {
        name: HealthSurvey(outputs, name) for name in names if region or name not in outputs.lost
    }
    print_progress(f"checking {', '.join(surveys)}")
    checked, errors = ask_regions(list(surveys), lambda name: surveys[name].run_checks(directory))
    if errors:
        raise next(iter(errors.values()))
    result = Health([checked.get(name) or skip_lost_region(name) for name in names])
    if as_json:
        print_json(result.to_json())
    else:
        print_result(str(result))
    if support is not None:
        print_progress("collecting the support bundle")
        roles = load_declared_roles(directory, stack, break_glass)
        status = fetch_status("" if break_glass else stack, outputs, directory, roles).to_json()
        write_result_file(
            support,
            build_bundle(outputs, result, list(surveys.values()), status, print_progress),
            "--support",
        )
    raise typer.Exit({"healthy": 0, "degraded": 1, "down": 3}[result.verdict])
