"""The one way by which other code reaches the deprecated standby copies.

A caller defines the hooks that it needs as a `Protocol`, and imports the module that implements them here.
Without the copies' two folders, warren still works for stacks that replicate queues.
"""

from __future__ import annotations

from importlib import import_module
from importlib.util import find_spec
from typing import Any

COPIES_COMPONENTS = "warren.components.legacy.copies"
"""The package of the copies' settings and resources."""

COPIES_COMMANDS = "warren.legacy.copies"
"""The package that acts on the copies of a running stack."""


def has_copies_code() -> bool:
    return find_spec(COPIES_COMPONENTS) is not None


def import_copies_hooks(package: str, module: str) -> Any:
    """Imports a module of one of the two packages; None if they are absent."""
    return import_module(f"{package}.{module}") if has_copies_code() else None
