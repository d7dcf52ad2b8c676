"""Loads the components of another commit, which `warren plan --against` runs with this release's engine.

Whatever the engine imports after that is the other commit's, and so has to keep its name.
"""

from __future__ import annotations

import importlib
import re
import sys
from pathlib import Path

import warren
from warren.components.shared.state_format import FLOOR, FLOOR_VERSION
from warren.errors import WarrenError


def refuse_older_components(directory: Path, name: str) -> None:
    """Refuses a checkout whose components this release can't run.

    Args:
        name: the checkout's name in the error.

    Raises:
        WarrenError: they are of a release before 0.11.0.
    """
    if not _has_components(directory):
        return
    text = (directory / "components" / "__init__.py").read_text("utf-8")
    version = re.search(r'^__version__ = "(\d+)\.(\d+)', text, re.MULTILINE)
    if version is None or (int(version[1]), int(version[2])) < FLOOR_VERSION:
        raise WarrenError(
            f"{name} has a warren before 0.11.0, which this release can't compare with.",
            f"Compare with {FLOOR} or later: see docs/upgrading.md#from-older-releases.",
            2,
        )


def load_release_components(directory: Path) -> None:
    """Makes the components of a checkout this process' `warren.components`.

    Does nothing in a project that has warren installed, whose folder `components` is its own. Modules that
    are imported already keep what they took from this release's components.
    """
    if not _has_components(directory):
        return
    for name in list(sys.modules):
        if name.split(".")[:2] == ["warren", "components"]:
            del sys.modules[name]
    warren.__path__.insert(0, str(directory))
    try:
        importlib.import_module("warren.components")
    finally:
        del warren.__path__[0]


def _has_components(directory: Path) -> bool:
    folder = directory / "components"
    return (folder / "program.py").is_file() and (folder / "settings").is_dir()
