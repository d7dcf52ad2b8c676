"""The table of folders in docs/architecture.md lists exactly what the code imports."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[3]
PACKAGES = ("components", "warren", "policies", "provider", "lab")
SMALL = {
    "components/__init__.py",
    "components/arguments.py",
    "components/backup_names.py",
    "components/client.py",
    "components/context.py",
    "components/converted_arguments.py",
    "components/designs.py",
    "components/engine_protocol.py",
    "components/inputs.py",
    "components/outputs.py",
    "components/prometheus_names.py",
    "components/providers.py",
    "components/erlang_archive.py",
    "components/packing.py",
    "components/external_names.py",
    "components/link_monitoring.py",
    "warren/__init__.py",
    "warren/errors.py",
    "warren/old_imports.py",
    "warren/values.py",
}
"""What every folder may import, as the page says above the table."""

ALL_COMPONENTS = "all components"


def rows() -> dict[str, str]:
    """The table: folders, and what they may import."""
    page = (ROOT / "docs" / "architecture.md").read_text("utf-8")
    table = page[page.index("| folder | contents | may import |") :].partition("\n\n")[0]
    cells = [line.strip("| ").split(" | ") for line in table.splitlines()[2:]]
    assert all(len(row) == 3 for row in cells)
    return {row[0]: row[2] for row in cells}


ROWS = rows()


def named(cell: str) -> set[str]:
    """The folders that a cell names; brackets only say which part of one."""
    return set(re.findall(r"`([^`]+)`", re.sub(r"\([^)]*\)", "", cell)))


def folder_of(module: str) -> str:
    """The folder of a module, by its dotted name."""
    parts = module.split(".")
    if module in ("warren", "warren.IS_CHECKOUT"):
        return "warren/__init__.py"
    if parts[0] == "warren" and parts[1] in PACKAGES:
        del parts[0]
    if parts[0] not in ("components", "warren"):
        return f"{parts[0]}/"
    below = ROOT / parts[0] / ("__init__" if parts[1:] in ([], ["__version__"]) else parts[1])
    return f"{parts[0]}/{below.name}/" if below.is_dir() else f"{parts[0]}/{below.name}.py"


def imports(file: Path) -> Iterator[str]:
    """Our own modules that a file imports, wherever in it."""
    for node in ast.walk(ast.parse(file.read_text("utf-8"))):
        names: list[str] = []
        if isinstance(node, ast.ImportFrom) and node.module and not node.level:
            names = [f"{node.module}.{alias.name}" for alias in node.names]
        elif isinstance(node, ast.Import):
            names = [alias.name for alias in node.names]
        yield from (name for name in names if name.split(".")[0] in PACKAGES)


def imported(folders: set[str]) -> set[str]:
    """The other folders that the code of some folders imports."""
    files = [
        file
        for name in folders
        for file in ([ROOT / name] if name.endswith(".py") else sorted((ROOT / name).rglob("*.py")))
    ]
    assert files
    return {folder_of(name) for file in files for name in imports(file)} - folders - SMALL


@pytest.mark.parametrize("row", list(ROWS))
def test_folder_imports_match_the_architecture_table(row: str) -> None:
    cell = ROWS[row]
    found = imported(named(row))
    if cell == ALL_COMPONENTS:
        assert {name.split("/")[0] for name in found} == {"components"}
    else:
        assert found == named(cell), f"{row}: the code and docs/architecture.md differ"


def test_every_folder_has_a_row() -> None:
    folders = {
        f"{package}/{folder.name}/"
        for package in ("components", "warren")
        for folder in (ROOT / package).iterdir()
        if folder.is_dir() and not folder.is_symlink() and any(folder.rglob("*.py"))
    }
    assert folders <= {name for row in ROWS for name in named(row)}


def test_a_small_module_imports_no_folder() -> None:
    for name in SMALL:
        assert {folder_of(item) for item in imports(ROOT / name)} <= SMALL, name


def test_import_scan_finds_imports_inside_functions(tmp_path: Path) -> None:
    file = tmp_path / "module.py"
    file.write_text("def late():\n    from warren.status import status\n    import lab.api\n")
    assert {folder_of(name) for name in imports(file)} == {"warren/status/", "lab/"}
