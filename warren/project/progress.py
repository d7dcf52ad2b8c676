"""The type of functions that print progress."""

from __future__ import annotations

from collections.abc import Callable

Progress = Callable[[str], None]
"""Prints one line, given without its newline."""
