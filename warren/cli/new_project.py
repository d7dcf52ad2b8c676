"""Options and output that `warren init`, `template` and `import` share."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Annotated

import typer

from warren.cli.common import print_result
from warren.project.suggestions import suggest_command

RegionContexts = Annotated[
    list[str] | None,
    typer.Option(
        "--region",
        description="A region and the kubeconfig context of its cluster: NAME=CONTEXT. Can be repeated; the "
        "first region is the primary.",
    ),
]
AllowedSources = Annotated[
    list[str] | None,
    typer.Option(
        "--allow",
        description="An address range of your applications, such as 203.0.113.0/24; can be "
        "repeated. By default the private networks of the nodes.",
    ),
]
Cloud = Annotated[
    str,
    typer.Option(
        description="aws, azure or gcp to create the clusters; existing if you have them."
    ),
]
Components = Annotated[
    bool | None,
    typer.Option(
        "--components/--stack-file",
        description="A program of components, or a stack file that describes everything. By default "
        "components, unless the folder has a project of the other kind.",
        show_default=False,
    ),
]
Domain = Annotated[str, typer.Option(description="Domain of the regions' host names.")]
Kubeconfig = Annotated[
    Path | None,
    typer.Option(description="The kubeconfig; $KUBECONFIG or ~/.kube/config by default."),
]
Image = Annotated[
    str, typer.Option(description="Image of the brokers; RabbitMQ's official one by default.")
]
ServiceType = Annotated[
    str,
    typer.Option(
        description="LoadBalancer or NodePort; by default NodePort without load balancers."
    ),
]

DOMAIN = "rabbit.example.com"

UNSHARED_ORIGIN = (
    "A pipeline can't install warren from the address in requirements.txt. Write that of warren's "
    "repository there: git+https://ADDRESS@COMMIT"
)


def print_written_files(written: Mapping[str, bool]) -> None:
    for name, new in written.items():
        print_result(f"{name}: {'written' if new else 'kept, it exists'}")


def print_next_commands() -> None:
    """Prints the commands that deploy the stack."""
    print_result(f"Next: {suggest_command('warren plan')}, then {suggest_command('warren up')}")
