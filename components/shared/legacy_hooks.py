"""Registers the designs of recovery other than the replication of queues.

A design is two packages of its name: one in `components/` for settings and resources, and one in `warren/`
for the running stack. Whoever asks designs for something defines the interface, and loads them here.
"""

from __future__ import annotations

from importlib import import_module
from typing import Any

DESIGNS: tuple[str, ...] = (
    "legacy.copies",  # deprecated for RabbitMQ 4.3 and later
)


def import_design_modules(path: str) -> list[Any]:
    """Imports a module of each design; `path` has `{}` in place of the design's name."""
    return [import_module(path.format(name)) for name in DESIGNS]
