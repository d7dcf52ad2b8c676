"""The path of the Helm chart that removes an owner's objects.

Pulumi keeps a chart's path in the state, and loads the chart from that path in every update. The path of the
installed package has the machine's folders and Python's version, so another machine would see drift.
"""

from __future__ import annotations

import os
import tempfile
from pathlib import Path

import pulumi

from warren.components.shared.sdk_internals import is_run_by_pulumi

_CHART = Path(__file__).parent / "removal_chart"
_COPY = Path(".warren", "removal_chart")


def locate_chart() -> str:
    """Returns the chart's path, which is the same on every machine that may write to the project's folder."""
    project = pulumi.get_root_directory()
    # The provider resolves a relative path in the program's folder, which an inline program does not have.
    if not project or Path(project) != Path.cwd():
        return str(_CHART)
    if is_run_by_pulumi() and _copy_chart():
        return f"./{_COPY.as_posix()}"
    if _CHART.is_relative_to(project):
        return f".{os.sep}{_CHART.relative_to(project)}"
    return str(_CHART)


def _copy_chart() -> bool:
    """Returns False if the project's folder is read-only."""
    files = {file.relative_to(_CHART): file.read_bytes() for file in _CHART.rglob("*.yaml")}
    try:
        for name, content in {Path(".gitignore"): b"*\n", **files}.items():
            _write_file(_COPY / name, content)
    except OSError:
        return False
    return True


def _write_file(file: Path, content: bytes) -> None:
    """Replaces a file at once, since the update of another stack may be reading the chart."""
    if file.is_file() and file.read_bytes() == content:
        return
    file.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=_COPY.parent) as folder:
        new = Path(folder, file.name)
        new.write_bytes(content)
        new.replace(file)
