"""The bounds of a region's CPUs, volumes and nodes."""

from __future__ import annotations

from warren.lab.errors import LabError

MIN_CPUS = 0.2
MIN_VOLUME_MEBIBYTES = 64
MAX_NODES = 9


def check_limits(cpus: float | None, memory_volumes: int | None, nodes: int | None) -> None:
    """Raises a `LabError` for a value that is out of bounds."""
    if nodes is not None and not 1 <= nodes <= MAX_NODES:
        raise LabError(f"A region can't have {nodes} nodes.", f"Give 1 to {MAX_NODES}.")
    if cpus and not MIN_CPUS <= cpus <= 1024:
        raise LabError(
            f"{cpus} is no share of the processors that a region could live on.",
            f"Give {MIN_CPUS} or more, or 0 for no bound.",
        )
    if memory_volumes and memory_volumes < MIN_VOLUME_MEBIBYTES:
        raise LabError(
            f"{memory_volumes} MiB hold no broker's volume.",
            f"Give {MIN_VOLUME_MEBIBYTES} or more.",
        )
