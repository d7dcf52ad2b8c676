"""Reads the roles in a stack file, without the other settings: recovery commands work even if those are
invalid."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, cast

from warren.project.project import Project


@dataclass(frozen=True)
class DeclaredRoles:
    """The roles in `warren:dr`.

    Attributes:
        file: name of the stack file.
        lost: regions to skip.
        own_traffic: whether each region serves its own traffic (`shape: active-active`).
        without_standby: that key of `dr.synchronous`; None without it.
    """

    file: str
    primary: str
    epoch: int
    lost: Sequence[str]
    own_traffic: bool
    without_standby: str | None = None


def read_declared_roles(project: Project) -> DeclaredRoles | None:
    """Returns the roles; None if they are missing or invalid, which is reported elsewhere."""
    dr = _read_dr_section(project)
    primary, epoch = dr.get("primary"), dr.get("epoch", 1)
    if isinstance(epoch, str) and epoch.isdecimal():
        epoch = int(epoch)
    if not isinstance(primary, str) or not isinstance(epoch, int):
        return None
    return DeclaredRoles(
        file=f"Pulumi.{project.stack}.yaml",
        primary=primary,
        epoch=epoch,
        lost=_select_strings(dr.get("lost")),
        own_traffic=dr.get("shape") == "active-active",
        without_standby=_read_without_standby(dr),
    )


def read_lost_regions(project: Project) -> frozenset[str]:
    """Returns the regions in `dr.lost`; none if that is invalid."""
    return frozenset(_select_strings(_read_dr_section(project).get("lost")))


def _read_dr_section(project: Project) -> dict[str, Any]:
    dr = project.section("dr")
    if isinstance(dr, str):
        try:  # Pulumi accepts structures as JSON strings
            dr = json.loads(dr)
        except ValueError, RecursionError:
            return {}
    return cast("dict[str, Any]", dr) if isinstance(dr, dict) else {}


def _read_without_standby(dr: dict[str, Any]) -> str | None:
    match dr:
        case {"synchronous": {"without_standby": str(choice)}}:
            return choice
        case _:
            return None


def _select_strings(named: Any) -> list[str]:
    found = cast("list[Any]", named) if isinstance(named, list) else []
    return [name for name in found if isinstance(name, str)]
