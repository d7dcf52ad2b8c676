"""Loads the components of another release, and finds a module of the settings in whichever is loaded.

`warren plan --against` runs an earlier release's components with this release's engine. So whatever is read
from these modules has to keep its name, and all other modules of the components are imported before.
"""

from __future__ import annotations

import importlib
import sys
from contextlib import suppress
from pathlib import Path
from types import ModuleType

import warren


def load_release_components(directory: Path) -> None:
    """Makes the components of a checkout this process' `warren.components` and `components`.

    Does nothing in a project that has warren installed, whose folder `components` is its own. Modules that
    are imported already keep what they took from this release's components.
    """
    from warren.old_imports import alias_components

    folder = directory / "components"
    if not ((folder / "program.py").is_file() and (folder / "settings").is_dir()):
        return
    for name in list(sys.modules):
        if name.removeprefix("warren.").partition(".")[0] == "components":
            del sys.modules[name]
    warren.__path__.insert(0, str(directory))
    try:
        alias_components()
    finally:
        del warren.__path__[0]


def import_settings_module(path: str) -> ModuleType | None:
    """Imports a module by its path below the settings; None if the release does not have it.

    Earlier releases have all modules of the settings on one level.
    """
    for candidate in (path, path.rpartition(".")[2]):
        with suppress(ModuleNotFoundError):
            return importlib.import_module(f"warren.components.settings.{candidate}")
    return None
