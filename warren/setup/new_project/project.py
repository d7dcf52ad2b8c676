"""Writes a new project, or a template from which `pulumi new` makes one."""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Generator
from contextlib import contextmanager
from pathlib import Path

from warren.errors import WarrenError
from warren.project.project import check_stack_name, locate_stack_file, locate_stack_folder
from warren.project.shipped import locate_shipped_folder
from warren.project.stack_text import format_scalar
from warren.setup.new_project.files import (
    PROJECT_NAME,
    Files,
    build_project_files,
    read_program_files,
    use_active_environment,
)
from warren.setup.new_project.own_program import use_components
from warren.setup.new_project.requirements import Origin

_SCHEMA_COMMENT = "# yaml-language-server: $schema="


def stack_file_path(directory: Path, stack: str) -> Path:
    """Returns the path of a stack's file.

    Raises:
        WarrenError: the stack's name is invalid; exit code 2.
    """
    check_stack_name(stack)
    return locate_stack_file(directory, stack)


def schema_comment(directory: Path) -> str:
    """Returns the first line of a stack file, which tells editors where its JSON Schema is."""
    schema = locate_shipped_folder("schema") / "warren.schema.json"
    return f"{_SCHEMA_COMMENT}{os.path.relpath(schema, directory)}"


def write_project(directory: Path, stack: str, settings: str) -> dict[str, bool]:
    """Writes the program and one stack file. Files that exist are kept.

    Args:
        settings: the text of the stack file.

    Returns:
        Whether each file was written, by name.

    Raises:
        WarrenError: a file can't be written; exit code 2.
    """
    stack_file = {stack_file_path(directory, stack).name: settings.encode()}
    return write_named_project(directory, read_program_files() | stack_file)


def write_named_project(directory: Path, files: Files, cloud: str = "existing") -> dict[str, bool]:
    """Writes files of the template for the project in a directory; otherwise as `write_project`."""
    files, name = use_active_environment(files), _project_name(directory)
    if cloud != "existing":
        name = re.sub(r"[_.]", "-", name.lower())  # the names of cloud resources contain it
    for path, text in (("Pulumi.yaml", format_scalar(name)), ("README.md", name)):
        if path in files:
            files[path] = files[path].replace(PROJECT_NAME, text.encode())
    folder = locate_stack_folder(directory).relative_to(directory)
    files = {
        (folder / path).as_posix() if re.fullmatch(r"Pulumi\..+\.yaml", path) else path: content
        for path, content in files.items()
    }
    with _explain_write_errors(directory, "--cwd"):
        # Passwords and keys go there, and a .gitignore that is kept may not name the directory.
        (directory / ".warren").mkdir(parents=True, exist_ok=True, mode=0o700)
        (directory / ".warren" / ".gitignore").write_text("*\n", "utf-8")
        return _write_missing_files(directory, files)


def place_bootstrap(directory: Path, files: Files, cloud: str) -> tuple[Files, str]:
    """Returns the files and the bootstrap's folder, which is another one if the usual has another cloud's."""
    present = directory / "bootstrap" / "__main__.py"
    is_taken = present.is_file() and f"pulumi_{cloud}".encode() not in present.read_bytes()
    folder = f"bootstrap-{cloud}" if is_taken else "bootstrap"
    return {re.sub("^bootstrap/", f"{folder}/", name): text for name, text in files.items()}, folder


def write_template(directory: Path, cloud: str, origin: Origin, *, components: bool) -> None:
    """Writes a template for `pulumi new`.

    Raises:
        WarrenError: the directory is not empty, or a file can't be written; exit code 2.
    """
    python = f"python{sys.version_info.major}.{sys.version_info.minor}"
    schema = f".venv/lib/{python}/site-packages/warren/schema/warren.schema.json"
    files = build_project_files(cloud, origin, _SCHEMA_COMMENT + schema)
    if components:
        files = use_components(files, cloud)
    clusters = "clusters that exist" if cloud == "existing" else cloud
    files["Pulumi.yaml"] += f"template:\n  description: RabbitMQ on {clusters}\n".encode()
    with _explain_write_errors(directory, "--to"):
        if directory.exists() and any(directory.iterdir()):
            raise WarrenError(
                f"{directory} is not empty.", "Choose another directory with --to.", 2
            )
        _write_missing_files(directory, files)


def _write_missing_files(directory: Path, files: Files) -> dict[str, bool]:
    is_new = {name: not (directory / name).exists() for name in files}
    for name in filter(is_new.get, files):
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_bytes(files[name])
    return is_new


@contextmanager
def _explain_write_errors(directory: Path, option: str) -> Generator[None]:
    try:
        yield
    except OSError as error:
        raise WarrenError(
            f"Cannot write {error.filename or directory}: {error.strerror}.",
            f"Choose another directory with {option}.",
            2,
        ) from None


def _project_name(directory: Path) -> str:
    """Derives a project name that is valid for Pulumi and as a Kubernetes label."""
    return re.sub(r"[^A-Za-z0-9_.-]+", "-", directory.name)[:63].strip("-_.") or "warren"
