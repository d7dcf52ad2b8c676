"""`warren import`."""

from __future__ import annotations

import os
import shlex
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from warren.cli import new_project
from warren.cli.common import (
    Cwd,
    DryRun,
    Json,
    NewStackName,
    exit_with_error,
    print_json,
    print_progress,
    print_result,
)
from warren.cli.new_project import (
    DOMAIN,
    AllowedSources,
    Domain,
    Image,
    Kubeconfig,
    RegionContexts,
    ServiceType,
)
from warren.project.suggestions import suggest_command

if TYPE_CHECKING:
    from warren.setup.importing.source import ImportSource

_CONTEXT = "CONTEXT"
"""Stands for the context of a cluster that was not named."""

_PASSWORD = "WARREN_IMPORT_PASSWORD"  # noqa: S105


def import_(
    files: Annotated[
        list[str],
        typer.Argument(
            metavar="FILE...",
            description="Definitions (rabbitmqctl export_definitions), a rabbitmq.conf, Helm values "
            "(also of a subchart, Flux, Argo CD or helmfile), or objects of RabbitMQ's Kubernetes operators; "
            "or the URL of a management API.",
            show_default=False,
        ),
    ],
    region: RegionContexts = None,
    allow: AllowedSources = None,
    domain: Domain = DOMAIN,
    kubeconfig: Kubeconfig = None,
    image: Image = "",
    service_type: ServiceType = "",
    user: Annotated[
        str,
        typer.Option(
            description=f"With a URL: an administrator of that RabbitMQ. {_PASSWORD} has its "
            "password, or it is asked for."
        ),
    ] = "",
    ca: Annotated[
        Path | None,
        typer.Option(
            description="With a URL: file with the CA certificate; the system's by default."
        ),
    ] = None,
    migrate: Annotated[
        str,
        typer.Option(
            metavar="URI",
            description="With a URL: prepare `warren migrate`. The address at which the new brokers "
            "reach that RabbitMQ, such as amqps://rabbit.example.com:5671.",
        ),
    ] = "",
    stack: NewStackName = "dev",
    dry_run: DryRun = False,
    as_json: Json = False,
    cwd: Cwd = Path(),
) -> None:
    """Convert the settings of another RabbitMQ to a new stack, and say what was changed or left out.

    The stack fits the clusters of --region, as with `warren init`. Files of the project that exist are kept.
    Exit codes: 0 success; 1 no answer from the URL; 2 invalid files or arguments.

    Example: warren import definitions.json rabbitmq.conf --region east=kind-east --region west=kind-west
    """
    from warren.setup.importing import secrets_file
    from warren.setup.importing.convert import convert_to_stack
    from warren.setup.importing.files import read_files
    from warren.setup.importing.notes import Notes
    from warren.setup.importing.source import ImportSource
    from warren.setup.new_project import project
    from warren.setup.new_project.contexts import choose_contexts
    from warren.setup.new_project.stack import NewStackOptions, survey_clusters

    directory = cwd.resolve()
    if project.stack_file_path(directory, stack).exists() and not dry_run:
        exit_with_error(
            f"Pulumi.{stack}.yaml exists. Choose another stack with --stack, or see the result with "
            "--dry-run.",
            2,
        )
    if migrate and sum("://" in file for file in files) != 1:
        exit_with_error("--migrate needs the URL of one management API, with --user.", 2)
    notes, source = Notes(), ImportSource()
    contexts = choose_contexts(
        region or [f"east={_CONTEXT}"], kubeconfig, directory, suggest_command("warren import FILE")
    )
    for url in (file for file in files if "://" in file):
        _log_in_and_add_export(url, user, ca, migrate, source)
    paths = [file for file in files if "://" not in file]
    for path, kind in zip(paths, read_files([*map(Path, paths)], source, notes), strict=True):
        print_progress(f"{path}: {kind}")
    clusters = survey_clusters(contexts, directory, print_progress) if region else {}
    target = NewStackOptions(contexts, domain, clusters, allow or (), image, service_type)
    result = convert_to_stack(source, target, stack, notes, project.schema_comment(directory))
    written, secrets = {}, None
    if not dry_run:
        written = project.write_project(directory, stack, result.text)
        secrets = secrets_file.write_secrets_file(
            directory, stack, result.secrets, result.logins, source.clusters.passwords
        )
    report = f"{notes.format_report(result.counts)}\n{result.cost_report}{result.protection_report}"
    if as_json:
        print_json(
            {
                "imported": result.counts,
                "notes": [
                    {"kind": kind, "text": text, "of": names}
                    for kind, text, names in notes.group_by_text()
                ],
                "passwords": str(secrets) if secrets else None,
                "protection": result.protection.to_json(),
                "stack_file": result.text,
            }
        )
    elif dry_run:
        print_result(f"{result.text}\n{report}")
    else:
        print_result(report)
        new_project.print_written_files(written)
        _print_manual_steps(region, cwd / secrets.relative_to(directory) if secrets else None)
        new_project.print_next_commands()


def _log_in_and_add_export(
    file: str, user: str, ca: Path | None, migrate: str, source: ImportSource
) -> None:
    from warren.clients.rabbitmq import Login
    from warren.setup.importing import management_api

    if not user:
        exit_with_error("Name an administrator of that RabbitMQ with --user.", 2)
    password = os.environ.get(_PASSWORD) or typer.prompt(f"Password of {user}", hide_input=True)
    login = Login(user, password, management_api.read_ca_certificate(ca), "")
    source.add_export(management_api.fetch_definitions(file, login))
    if migrate:
        old = {"uri": migrate, "management": file.partition("#")[0], "user": user}
        source.migrate_from = source.clusters.add(
            "old", old | ({"ca": login.ca} if ca else {}), password
        )


def _print_manual_steps(region: list[str] | None, secrets: Path | None) -> None:
    if not region:
        print_result(
            f"Write the name of your cluster's context instead of {_CONTEXT}, under warren:regions."
        )
    if secrets:
        print_result(
            "Passwords and their hashes are in a file that Git ignores. Load it before each "
            f"`{suggest_command('warren up')}` "
            f"(. {shlex.quote(str(secrets))}); with pulumi, run the commands in it once, and delete it."
        )
