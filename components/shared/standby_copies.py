"""The one way by which other code reaches the deprecated standby copies.

A caller defines the hooks that it needs as a `Protocol`, and imports the module that implements them here.
The import is late because the copies build on their callers' layers.
"""

from __future__ import annotations

from importlib import import_module
from typing import Any

COPIES_COMPONENTS = "warren.components.legacy.copies"
"""The package of the copies' settings and resources."""


def import_copies_hooks(package: str, module: str) -> Any:
    """Imports a module of one of the two packages."""
    return import_module(f"{package}.{module}")
