"""Spares a process that runs one Pulumi program most of Python's garbage collection.

Nearly all that the SDKs create lives until the process ends. Looking for garbage among it, during the run and
again at the exit, takes a third of a small program's CPU time, and more of a large one's.
"""

from __future__ import annotations

import atexit
import gc
import io
from contextlib import suppress

THRESHOLDS = (200_000, 20, 20)
"""The arguments of `gc.set_threshold`: new objects, and collections of each younger generation."""

_STANDARD_STREAMS = ("<stdout>", "<stderr>")


def reduce_garbage_collection() -> None:
    """Makes collections rare, and skips those at the exit of the process."""
    gc.set_threshold(*THRESHOLDS)
    atexit.register(_skip_last_collections)


def _skip_last_collections() -> None:
    # Only those collections flush a file that the program has left open, or delete a temporary one.
    kinds = (io.BufferedWriter, io.BufferedRandom)
    files = (item for item in gc.get_objects() if type(item) in kinds)
    with suppress(ValueError):  # of a detached buffer
        if all(file.closed or getattr(file, "name", "") in _STANDARD_STREAMS for file in files):
            gc.freeze()
