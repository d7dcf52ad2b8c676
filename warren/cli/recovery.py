"""The options of `--break-glass`, which the recovery commands share."""

from __future__ import annotations

from typing import Annotated

import typer

BreakGlass = Annotated[
    str | None,
    typer.Option(
        "--break-glass",
        metavar="CONTEXT",
        help="Read the stack from the region of this Kubernetes context, without the project or its state.",
    ),
]
Kubeconfig = Annotated[
    str | None,
    typer.Option("--kubeconfig", help="With --break-glass: the kubeconfig; by default yours."),
]
