"""The lab of a stack: started by `up`, deleted by `down --lab`."""

from __future__ import annotations

import contextlib
from collections.abc import Generator
from pathlib import Path
from typing import Any, cast

from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.project.progress import Progress
from warren.project.project import Project


def read_lab_settings(project: Project) -> dict[str, Any] | None:
    """Returns the stack's lab settings; None if it has no lab."""
    found = project.section("lab")
    return cast("dict[str, Any]", found) if isinstance(found, dict) else None


def ensure_lab(project: Project, progress: Progress) -> bool:
    """Starts the stack's lab, if it has one. Returns whether anything was changed."""
    settings = read_lab_settings(project)
    if settings is None:
        return False
    from warren.lab.api import Lab
    from warren.lab.errors import LabError
    from warren.lab.images import DEBIAN_SERIES
    from warren.lab.monitoring import MONITORING
    from warren.lab.restic import RESTIC

    more = [image for image in (MONITORING, RESTIC.tag) if settings.get(image) is True]
    lab = Lab(_lab_directory(project.directory), progress)
    try:
        changed = lab.up(
            [str(item) for item in settings.get("regions", [])],
            [*(str(item) for item in settings.get("rabbitmq") or [DEBIAN_SERIES]), *more],
        )
        if trip := settings.get("round_trip"):
            _set_round_trip(lab, [str(item) for item in settings["regions"]], str(trip))
    except LabError as error:
        raise WarrenError(error.message, error.remedy) from None
    except KeyboardInterrupt:
        raise WarrenError(
            "Interrupted while the lab was starting.", "Run the command again to continue.", 130
        ) from None
    return changed


def delete_lab(project: Project, progress: Progress) -> bool:
    """Deletes the stack's lab. Returns whether there was one."""
    if read_lab_settings(project) is None:
        return False
    from warren.lab.api import Lab
    from warren.lab.errors import LabError

    try:
        return Lab(_lab_directory(project.directory), progress).down()
    except LabError as error:
        raise WarrenError(error.message, error.remedy) from None


def refuse_regions_outside_lab(outputs: StackOutputs[str], directory: Path) -> None:
    """Raises a `WarrenError` unless all regions are those of the project's lab."""
    kubeconfig = (_lab_directory(directory) / "kubeconfig").resolve()
    for name, region in outputs.regions.items():
        is_lab = region.context == f"lab-{name}"
        if not is_lab or (directory / (region.kubeconfig or "")).resolve() != kubeconfig:
            raise WarrenError(
                f"{name} is not a region of this project's lab, and warren cuts off no other.",
                "Rehearse the loss with a stack on the lab, or leave out --lose.",
                2,
            )


@contextlib.contextmanager
def cut_off_region(directory: Path, region: str) -> Generator[None]:
    """Drops all packets of a region of the project's lab until the block ends, also by Ctrl-C."""
    from warren.lab.api import Lab
    from warren.lab.errors import LabError

    lab = Lab(_lab_directory(directory))
    try:
        try:
            lab.cut(region)
            yield
        finally:
            lab.heal(region)
    except LabError as error:
        raise WarrenError(error.message, error.remedy) from None


def _lab_directory(directory: Path) -> Path:
    return directory / ".lab"


def _set_round_trip(lab: Any, regions: list[str], trip: str) -> None:
    from warren.components.settings.values import duration_ms

    for index, a in enumerate(regions):
        for b in regions[index + 1 :]:
            lab.delay(a, b, duration_ms(trip))
