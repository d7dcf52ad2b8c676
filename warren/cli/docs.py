"""`warren docs`."""

from __future__ import annotations

import difflib
from pathlib import Path
from typing import Annotated
lazy import pydoc

import typer

from warren.cli.common import exit_with_error, print_result
from warren.project.listing import format_table
from warren.project.shipped import locate_shipped_folder
from warren.project.suggestions import suggest_command


def docs(
    page: Annotated[
        str | None, typer.Argument(description="Name of the page, such as disaster-recovery.")
    ] = None,
) -> None:
    """Read the documentation of this version. Without a page, list all.

    Exit codes: 0 success; 2 there is no such page. Example: warren docs disaster-recovery
    """
    pages = {file.stem: file for file in sorted(locate_shipped_folder("docs").glob("*.md"))}
    if page is None:
        print_result("\n".join(format_table((x, _read_title(file)) for x, file in pages.items())))
        return
    name = page.partition("#")[0].removeprefix("docs/").removesuffix(".md")
    if name not in pages:
        near = difflib.get_close_matches(name, pages, 1)
        meant = f" Did you mean '{near[0]}'?" if near else ""
        exit_with_error(
            f"There is no page '{page}'.{meant} List all pages: {suggest_command('warren docs')}", 2
        )
    pydoc.pager(pages[name].read_text("utf-8"))


def _read_title(file: Path) -> str:
    return file.read_text("utf-8").partition("\n")[0].removeprefix("# ")
