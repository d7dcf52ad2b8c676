"""`warren template`."""

from __future__ import annotations

import tempfile
from pathlib import Path
from typing import Annotated

import typer

from warren.cli.common import print_progress
from warren.cli.new_project import UNSHARED_ORIGIN, Cloud, Components


def template(
    cloud: Cloud = "existing",
    components: Components = None,
    to: Annotated[
        Path | None,
        typer.Option(
            description="An empty directory for the template; a temporary one by default."
        ),
    ] = None,
) -> None:
    """Write a template for `pulumi new`, and print its directory.

    It has the files of `warren init`, with samples as stack files, and installs this release of warren.
    Exit codes: 0 success; 2 invalid arguments.

    Example: warren template --cloud aws --to templates/aws
    """
    from warren.setup.new_project.files import check_cloud
    from warren.setup.new_project.project import write_template
    from warren.setup.new_project.requirements import find_origin

    check_cloud(cloud)
    directory = (to or Path(tempfile.mkdtemp(prefix="warren-template-"))).resolve()
    origin = find_origin()
    write_template(directory, cloud, origin, components=components is not False)
    if not origin.is_shared:
        print_progress(UNSHARED_ORIGIN)
    typer.echo(directory)
