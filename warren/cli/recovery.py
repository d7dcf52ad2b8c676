"""The options that say how regions are reached, which the commands for running regions share."""

from __future__ import annotations

import threading
from collections.abc import Collection, Generator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Annotated

import typer

from warren.cli.common import print_error
from warren.clients.stack.records import Access
from warren.deploy.outputs import advise_without_state
from warren.errors import WarrenError

STATE_PATIENCE_SECONDS = 10.0
"""Time after which a command that still reads the state says how to do without it."""

BreakGlass = Annotated[
    str | None,
    typer.Option(
        "--break-glass",
        metavar="CONTEXT",
        description="Read the stack from the region of this Kubernetes context, without the project "
        "or its state.",
    ),
]
Kubeconfig = Annotated[
    str | None,
    typer.Option(
        "--kubeconfig",
        description="The kubeconfig for --context and --break-glass; by default yours.",
    ),
]
Contexts = Annotated[
    list[str] | None,
    typer.Option(
        "--context",
        metavar="REGION=CONTEXT",
        description="A region's Kubernetes context; can be repeated. With it, no project or state is needed.",
    ),
]
Namespace = Annotated[
    str | None,
    typer.Option(
        "--namespace",
        description="The brokers' namespace, if there are several or your rights are for that one alone.",
    ),
]


def parse_access(
    break_glass: str | None,
    kubeconfig: str | None,
    contexts: Sequence[str] | None,
    namespace: str | None,
) -> Access:
    """Reads the four options.

    Raises:
        WarrenError: a value of `--context` is malformed, or contradicts another.
    """
    by_region: dict[str, str] = {}
    for text in contexts or ():
        region, _, context = text.partition("=")
        if not region or not context:
            raise WarrenError(
                f"--context: '{text}' is not REGION=CONTEXT.",
                "Write both, as in --context east=prod-us-east-2.",
                2,
            )
        if by_region.setdefault(region, context) != context:
            raise WarrenError(f"--context: {region} has two contexts.", "Remove one.", 2)
    return Access(break_glass, kubeconfig, by_region, namespace)


@contextmanager
def announce_slow_state(
    directory: Path,
    stack: str,
    access: Access,
    regions: Collection[str] = (),
    skipped: Collection[str] = (),
) -> Generator[None]:
    """Prints the way without the state if the block takes long: Pulumi may wait minutes for its backend."""

    def print_advice() -> None:
        advice = advise_without_state(directory, stack, access, regions, skipped)
        # Not as progress, which a terminal would get with line breaks in the commands.
        print_error(f"Pulumi's backend has not answered yet; Ctrl-C stops waiting. {advice}")

    timer = threading.Timer(STATE_PATIENCE_SECONDS, print_advice)
    timer.daemon = True
    if access.break_glass is None and not access.contexts:
        timer.start()
    try:
        yield
    finally:
        timer.cancel()
