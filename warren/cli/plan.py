"""`warren plan` and `warren preview`."""

from __future__ import annotations

from dataclasses import asdict
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Literal

import typer

from warren.cli.common import (
    Cwd,
    DetailedExitCode,
    EngineName,
    Json,
    ShowUnchanged,
    StackName,
    exit_with_error,
    print_json,
    print_progress,
    print_result,
)
from warren.plan.model import Plan
from warren.project import settings
from warren.project.project import Project, read_project

CHANGES_EXIT_CODE = 4
"""Exit code when there are changes; 2 is for invalid settings and arguments."""

if TYPE_CHECKING:
    from warren.plan.policies import PolicyReport


def preview(
    stack: StackName = "dev",
    as_json: Json = False,
    engine: EngineName = "auto",
    unchanged: ShowUnchanged = False,
    detailed: DetailedExitCode = False,
    cwd: Cwd = Path(),
) -> None:
    """Preview the changes of `up`, compared with the live clusters. Fails where `up` would refuse.

    Exit codes: 0 success; 1 refused or failed; 2 invalid settings; 4 there are changes (with
    --detailed-exitcode). Example: warren preview --stack prod --detailed-exitcode
    """
    from warren.clients.stack.outputs import parse_outputs_or_none
    from warren.deploy.engines.select import select_engine
    from warren.deploy.losses import check_losses

    project = read_project(cwd.resolve(), stack)
    settings.check_keys(project)
    if known := parse_outputs_or_none(select_engine(project, engine).outputs()):
        project = project.accept_losses(
            check_losses(known, project, settings.validate_settings(project), ())
        )
    result = select_engine(project, engine).preview(print_progress)
    _print_plan(result, as_json, unchanged)
    if detailed and result.changes:
        raise typer.Exit(CHANGES_EXIT_CODE)


def plan(
    stack: StackName = "dev",
    as_json: Json = False,
    unchanged: ShowUnchanged = False,
    against: Annotated[
        str | None,
        typer.Option(description="Compare with this Git reference, resource by resource."),
    ] = None,
    as_markdown: Annotated[
        bool,
        typer.Option(
            "--markdown", description="With --against: print Markdown for a pull request comment."
        ),
    ] = False,
    policies: Annotated[
        bool,
        typer.Option(
            "--policies",
            description="Also check the plan against the policies and the providers' schemas.",
        ),
    ] = False,
    detailed: DetailedExitCode = False,
    cwd: Cwd = Path(),
) -> None:
    """Preview the changes of `up` offline: without network and credentials.

    Exit codes: 0 success; 1 a mandatory policy is violated (with --policies); 2 invalid settings; 4 there
    are changes (with --detailed-exitcode). Example: warren plan --stack prod --against main --policies
    """
    import gc

    # The clouds' SDKs make millions of small objects that all live to the end of this short process:
    # looking for garbage among them takes as long as everything else.
    gc.disable()
    if against is not None:
        form = "markdown" if as_markdown else "json" if as_json else "text"
        same = _print_comparison(
            cwd.resolve(), stack, against, form, unchanged=unchanged, policies=policies
        )
        if detailed and not same:
            raise typer.Exit(CHANGES_EXIT_CODE)
        return
    if as_markdown:
        exit_with_error("--markdown requires --against.", 2)
    project = read_project(cwd.resolve(), stack)

    # Only now, so that a file that can't be read is refused at once.
    from warren.plan import offline
    from warren.plan.client_failover import describe_client_failover, read_client_failover
    from warren.plan.state import StackState
    from warren.plan.text import format_plan_tree

    settings.check_keys(project)
    state = StackState(project.directory / ".warren" / stack)
    result = offline.make_plan(project, state, print_progress)
    judgement = _check_policies(result, project) if policies else None
    times = read_client_failover(project)
    if as_json:
        judged = {} if judgement is None else {"policies": judgement.to_json()}
        print_json(
            result.to_json() | {"client_failover": asdict(times) if times else None} | judged
        )
    else:
        notes = list(describe_client_failover(times)) if times else []
        print_result(format_plan_tree(result, unchanged=unchanged, notes=notes))
    if judgement is not None:
        for line in judgement.lines:
            print_progress(line)
        if judgement.has_mandatory_violation:
            raise typer.Exit(1)
    if detailed and result.changes:
        raise typer.Exit(CHANGES_EXIT_CODE)


def _check_policies(plan: Plan, project: Project) -> PolicyReport:
    from warren.plan.policies import check_plan

    return check_plan(plan, project)


def _print_comparison(
    directory: Path,
    stack: str,
    reference: str,
    form: Literal["text", "json", "markdown"],
    *,
    unchanged: bool,
    policies: bool,
) -> bool:
    """Prints how two versions differ. True if they do not."""
    from warren.plan.comparison import text
    from warren.plan.comparison.compare import compare_with_reference

    for notice in read_project(directory, stack).list_notices():
        print_progress(f"warning: {notice}")
    comparison = compare_with_reference(directory, stack, reference, policies=policies)
    if form == "json":
        print_json(comparison.to_json(unchanged=unchanged))
    elif form == "markdown":
        typer.echo(text.render_markdown(comparison, unchanged=unchanged))
    else:
        print_result(text.render_text(comparison, unchanged=unchanged))
    if comparison.judgement is not None and comparison.judgement.has_mandatory_violation:
        raise typer.Exit(1)
    return comparison.is_empty


def _print_plan(result: Plan, as_json: bool, unchanged: bool) -> None:
    from warren.plan.text import format_plan_tree

    if as_json:
        print_json(result.to_json())
    else:
        print_result(format_plan_tree(result, unchanged=unchanged))
