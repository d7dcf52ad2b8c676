"""`warren health`."""

from __future__ import annotations

from collections import Counter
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
from warren.cli.recovery import BreakGlass, Contexts, Kubeconfig, Namespace, parse_access
from warren.cli.status import fetch_deployed_status
from warren.components.shared.stack_outputs import StackOutputs
from warren.deploy.discovery import Program
from warren.deploy.outputs import load_program
from warren.errors import WarrenError


def health(
    region: Annotated[str | None, typer.Option(description="The region; by default all.")] = None,
    support: Annotated[
        Path | None,
        typer.Option(
            metavar="FILE",
            description="Also write a support bundle (tar.gz): logs and state, without secrets.",
        ),
    ] = None,
    stack: StackName = "dev",
    as_json: Json = False,
    engine: EngineName = "auto",
    contexts: Contexts = None,
    namespace: Namespace = None,
    break_glass: BreakGlass = None,
    kubeconfig: Kubeconfig = None,
    cwd: Cwd = Path(),
) -> None:
    """Check every broker and the Kubernetes objects around them, and show the remedy for each finding.

    Exit codes: 0 no findings; 1 findings; 2 invalid arguments, or no access; 3 no broker answers, or not
    up. Example: warren health --stack prod --support support.tar.gz
    """
    from warren.clients.stack.region import ask_regions
    from warren.observe.health.bundle import build_bundle
    from warren.observe.health.findings import Health
    from warren.observe.health.survey import HealthSurvey, skip_lost_region

    refuse_unwritable(support, "--support")
    directory = cwd.resolve()
    access = parse_access(break_glass, kubeconfig, contexts, namespace)
    program = load_program(directory, stack, engine, access)
    if program.unread:
        raise next(iter(program.unread.values()))
    regions = _index_regions(program, region)
    names = sorted(regions)
    surveys = {
        label: HealthSurvey(outputs, name, label)
        for label, (outputs, name) in sorted(regions.items())
        if region or name not in outputs.lost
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
        status = fetch_deployed_status(program, directory, stack, access).to_json()
        write_result_file(
            support,
            build_bundle(program.stacks[0], result, list(surveys.values()), status, print_progress),
            "--support",
        )
    raise typer.Exit({"healthy": 0, "degraded": 1, "unknown": 2, "down": 3}[result.verdict])


def _index_regions(
    program: Program, region: str | None
) -> dict[str, tuple[StackOutputs[str], str]]:
    """Returns the regions to check with their stacks; by their clusters' names where several share one."""
    regions = [(stack, name) for stack in program.stacks for name in stack.regions]
    counts = Counter(name for _, name in regions)
    if region is not None and region not in counts:
        names = ", ".join(sorted(counts))
        raise WarrenError(f"There is no region '{region}'.", f"Regions: {names}.", 2)
    return {
        stack.regions[name].cluster_name if counts[name] > 1 else name: (stack, name)
        for stack, name in regions
        if region in (None, name)
    }
