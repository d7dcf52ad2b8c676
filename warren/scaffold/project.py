"""The files of a new project, which `warren init` and `warren import` write."""

from __future__ import annotations

import os
import re
from pathlib import Path

from warren.errors import WarrenError
from warren.runtime.project import check_stack_name
from warren.runtime.shipped import locate_shipped_folder
from warren.runtime.stack_text import format_scalar

_PROJECT = """\
name: {name}
description: RabbitMQ across clouds and regions
runtime:
  name: python
  options:
    toolchain: pip
"""

_PROGRAM = '''\
"""The Pulumi program: `pulumi up --stack <environment>` or `warren up --stack <environment>`."""

from warren.components.program import build

build()
'''


def stack_file_path(directory: Path, stack: str) -> Path:
    """Returns the path of a stack's file.

    Raises:
        WarrenError: the stack's name is invalid; exit code 2.
    """
    check_stack_name(stack)
    return directory / f"Pulumi.{stack}.yaml"


def schema_comment(directory: Path) -> str:
    """Returns the first line of a stack file, which tells editors where its JSON Schema is."""
    schema = locate_shipped_folder("schema") / "warren.schema.json"
    return f"# yaml-language-server: $schema={os.path.relpath(schema, directory)}"


def write_project(directory: Path, stack: str, settings: str) -> dict[str, bool]:
    """Writes the project's files. Files that exist are kept.

    Args:
        settings: the text of the stack file.

    Returns:
        Whether each file was written, by name.

    Raises:
        WarrenError: a file can't be written; exit code 2.
    """
    files = {
        "Pulumi.yaml": _PROJECT.format(name=format_scalar(_project_name(directory))),
        "__main__.py": _PROGRAM,
        ".gitignore": ".warren/\n__pycache__/\n",
        stack_file_path(directory, stack).name: settings,
    }
    try:
        # Passwords and keys go there, and a .gitignore that is kept may not name the directory.
        (directory / ".warren").mkdir(parents=True, exist_ok=True, mode=0o700)
        (directory / ".warren" / ".gitignore").write_text("*\n", "utf-8")
        new = {name: not (directory / name).exists() for name in files}
        for name in filter(new.get, files):
            (directory / name).write_text(files[name], "utf-8")
    except OSError as error:
        raise WarrenError(
            f"Cannot write {error.filename or directory}: {error.strerror}.",
            "Choose another directory with --cwd.",
            2,
        ) from None
    return new


def _project_name(directory: Path) -> str:
    """Derives a project name that is valid for Pulumi and as a Kubernetes label."""
    return re.sub(r"[^A-Za-z0-9_.-]+", "-", directory.name)[:63].strip("-_.") or "warren"
