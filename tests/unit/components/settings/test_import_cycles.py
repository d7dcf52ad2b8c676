"""The modules of the settings import each other without a cycle.

The linter's contract compares siblings. This also finds a module that imports from its own package.
"""

from __future__ import annotations

import ast
from collections.abc import Iterator
from graphlib import TopologicalSorter
from pathlib import Path

ROOT = Path(__file__).parents[4]
MODULES = {
    ".".join(file.relative_to(ROOT).with_suffix("").parts).removesuffix(".__init__"): file
    for file in (ROOT / "warren" / "components" / "settings").rglob("*.py")
}


def list_imports(file: Path) -> Iterator[str]:
    """Yields the modules that a file imports, also for types and inside functions."""
    for node in ast.walk(ast.parse(file.read_text("utf-8"))):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            assert node.module and not node.level, f"{file} has a relative import"
            for alias in node.names:
                submodule = f"{node.module}.{alias.name}"
                yield submodule if submodule in MODULES else node.module


def test_settings_have_no_import_cycle() -> None:
    graph = {name: set(list_imports(file)) & MODULES.keys() for name, file in MODULES.items()}
    order = list(
        TopologicalSorter(graph).static_order()
    )  # raises CycleError, which names the cycle
    assert order.index("warren.components.settings.values") < order.index(
        "warren.components.settings.running"
    )
