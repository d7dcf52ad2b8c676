"""The lab's state file: its regions, its network and the impairments of the WAN."""

from __future__ import annotations

import contextlib
import fcntl
import ipaddress
import json
import os
from collections.abc import Generator
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from warren.lab import COMMAND
from warren.lab.errors import LabError
from warren.lab.identity import RegionAddresses

VERSION = 1


@dataclass
class LabState:
    """The content of `lab.json`.

    Attributes:
        wan: the network between the regions, as a CIDR.
        regions: the regions' names, in the order of their addresses.
        round_trips: milliseconds between two regions, by "a|b" with a before b.
        loss: share of packets lost, by region.
        cut: the regions whose packets are all dropped.
        versions: RabbitMQ series whose images the regions have.
        cpus: the CPUs that each region may use; None for no limit.
        memory_volumes: MiB of memory that each region's volumes are kept in; None for the disk.
    """

    lab: str
    wan: str
    regions: list[str] = field(default_factory=list[str])
    round_trips: dict[str, float] = field(default_factory=dict[str, float])
    loss: dict[str, float] = field(default_factory=dict[str, float])
    cut: list[str] = field(default_factory=list[str])
    versions: list[str] = field(default_factory=list[str])
    cpus: float | None = None
    memory_volumes: int | None = None

    def place(self, region: str) -> RegionAddresses:
        """Returns a region's names and addresses.

        Raises:
            LabError: there is no such region.
        """
        if region not in self.regions:
            raise LabError(
                f"The lab has no region '{region}'.",
                f"Its regions are: {', '.join(self.regions) or 'none; it is not up'}.",
            )
        index = self.regions.index(region)
        return RegionAddresses(region, index, self.lab, ipaddress.IPv4Network(self.wan))


def load_state(directory: Path) -> LabState | None:
    """Returns the state of the lab kept in `directory`; None when there is none."""
    file = directory / "lab.json"
    try:
        values: dict[str, Any] = json.loads(file.read_text())
    except FileNotFoundError:
        return None
    except ValueError as error:
        raise LabError(
            f"{file} is damaged ({error}).", f"Run '{COMMAND} down', which does without it."
        ) from error
    if values.pop("version", None) != VERSION:
        raise LabError(f"{file} is of another version of the lab.", f"Run '{COMMAND} down'.")
    return LabState(**values)


def save_state(directory: Path, state: LabState) -> None:
    """Writes the state atomically."""
    directory.mkdir(parents=True, exist_ok=True, mode=0o700)
    file = directory / "lab.json"
    new = file.with_suffix(".new")
    new.write_text(json.dumps({"version": VERSION, **asdict(state)}, indent=1))
    new.replace(file)


@contextlib.contextmanager
def lock_lab(directory: Path) -> Generator[None]:
    """Locks the lab, so that only one command changes it at a time.

    Raises:
        LabError: another one does.
    """
    directory.mkdir(parents=True, exist_ok=True, mode=0o700)
    with (directory / "lock").open("a+") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            file.seek(0)
            raise LabError(
                f"Another command changes this lab (process {file.read().strip() or 'unknown'}).",
                "Wait until it ends, or end it, and run this again.",
            ) from None
        file.truncate(0)
        file.write(str(os.getpid()))
        file.flush()
        yield
