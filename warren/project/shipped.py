"""Locates what the wheel has besides code: the documentation, the schema and the workflows."""

from __future__ import annotations

from pathlib import Path

from warren import IS_CHECKOUT

PACKAGE = Path(__file__).parents[1]


def locate_shipped_folder(folder: str) -> Path:
    """Returns a folder or file of the package, such as `docs`. In a checkout it is beside the package."""
    return (PACKAGE.parent if IS_CHECKOUT else PACKAGE) / folder
