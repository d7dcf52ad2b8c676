"""`warren renew`."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING

import typer

from warren.cli.common import (
    Cwd,
    DryRun,
    EngineName,
    Json,
    StackName,
    Yes,
    print_error,
    print_json,
    print_progress,
    print_result,
)
from warren.cli.procedure import Proposal, confirm_and_run
from warren.cli.recovery import Contexts, Namespace, parse_access

if TYPE_CHECKING:
    from warren.deploy.renewal import StackRenewal
    from warren.plan.renewal import Renewal

SCHEMA = "warren.renew/1"


def renew(
    stack: StackName = "dev",
    dry_run: DryRun = False,
    yes: Yes = False,
    as_json: Json = False,
    engine: EngineName = "auto",
    contexts: Contexts = None,
    namespace: Namespace = None,
    cwd: Cwd = Path(),
) -> None:
    """Renew the certificates that are due, and change nothing else.

    Works from the stack's state, so changes of the stack file or the program are not deployed. Brokers and
    links keep running. Skips the regions in dr.lost. Exit codes: 0 renewed, or none is due; 1 failed in a
    region; 2 invalid arguments; 3 not up; 130 interrupted: run it again. Example: warren renew --stack prod
    --yes
    """
    from warren.deploy.engines.select import select_engine
    from warren.deploy.renewal import plan_stack_renewal, renew_clusters
    from warren.project.own_program import read_own_project
    from warren.project.project import read_project

    if parse_access(None, None, contexts, namespace).contexts:
        print_progress("--context has no effect: a renewal uses the state and its providers")
    project = read_own_project(cwd.resolve(), stack) or read_project(cwd.resolve(), stack)
    chosen = select_engine(project, engine)
    plan = plan_stack_renewal(chosen, project, namespace)
    proposal = Proposal(
        _format_plan(plan),
        stack,
        "'renew' changes the Secrets of running brokers",
        "continue",
        run=lambda: renew_clusters(chosen, plan.clusters, print_progress),
    )
    show = None if as_json else print_result
    errors = confirm_and_run(proposal, show, dry_run=dry_run or not plan.clusters, yes=yes) or {}
    if as_json:
        print_json(
            {
                "schema": SCHEMA,
                "regions": [
                    _serialize(item) | {"error": str(errors.get(item.provider, ""))}
                    for item in plan.clusters
                ],
                "lost": [_serialize(item) for item in plan.lost],
                "done": not dry_run and not errors,
            }
        )
    elif plan.clusters and not dry_run and not errors:
        print_result("Done. Brokers load the new certificates within a few minutes.")
    for item in plan.clusters:
        if item.provider in errors:
            print_error(f"Not renewed in {item.cluster}: {errors[item.provider]}")
    if errors:
        raise typer.Exit(1)


def _serialize(renewal: Renewal) -> dict[str, object]:
    return {
        "region": renewal.cluster,
        "certificates": sorted(item.name for item in renewal.due),
        "secrets": sorted(item.name for item in renewal.secrets),
    }


def _format_plan(plan: StackRenewal) -> str:
    lines: list[str] = []
    for renewal in plan.clusters:
        lines += [
            f"{renewal.cluster}:",
            *(f"  renew certificate {item.name}" for item in renewal.due),
            *(f"  update Secret {item.name}" for item in renewal.secrets),
        ]
    lines += [
        f"{item.cluster} is lost and skipped: the `up` that takes it out of dr.lost renews its certificates."
        for item in plan.lost
    ]
    return "\n".join(lines) or "No certificate is due."
