"""Compares the roles in the stack file with those of the regions. Pure functions.

The regions are authoritative. If the file differs, it has to be corrected, or applied by `up`.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from warren.project.declared_roles import DeclaredRoles
from warren.project.suggestions import suggest_command
from warren.recover.detection.roles import Role, find_takeovers


@dataclass(frozen=True)
class RoleDifference:
    """A difference between the stack file, the last `up` and the regions.

    Attributes:
        text: The difference, and what to do; no full stop.
        wrong: Whether it needs an action.
    """

    text: str
    wrong: bool


def compare_declared_roles(
    declared: DeclaredRoles,
    region_roles: Mapping[str, Role | None],
    primary: str,
    epoch: int,
    *,
    promotion: str | None,
) -> RoleDifference | None:
    """Compares the declared roles with those of the regions; None if they agree, or none is reported.

    Args:
        promotion: The command that made this epoch, and writes the file when it is run again; None if there
            was none.
    """
    reported = [role for role in region_roles.values() if role is not None]
    if not reported:
        return None
    own_traffic = find_takeovers(region_roles) is not None
    should = f"dr.epoch {epoch}" if own_traffic else f"dr.primary {primary}, dr.epoch {epoch}"
    says = f"{declared.file} says dr.primary {declared.primary}, dr.epoch {declared.epoch}"
    up, needs_action = suggest_command("warren up"), True
    if declared.epoch < epoch:
        write = "Correct it" if promotion is None else f"To update it: {promotion}"
        text = f"{says}, which is outdated: it should say {should}. {write}"
    elif declared.epoch > epoch:
        text = f"{says}, which is not applied yet: the regions are at {should}. To apply it: {up}"
        needs_action = False
    elif declared.own_traffic is not own_traffic:
        text = f"{says}, with a new dr.shape, which has no effect until you raise dr.epoch"
    elif not own_traffic and declared.primary != primary:
        text = (
            f"{says}, but {primary} is primary at that epoch. Correct dr.primary to {primary}, or, to change "
            f"the primary, raise dr.epoch to {epoch + 1}"
        )
    elif any(role.told_earlier for role in reported):
        text = (
            f"{declared.file} is up to date, but the agent configuration has an earlier dr.epoch. This "
            f"has no effect; to update it: {up}"
        )
        needs_action = False
    else:
        return None
    return RoleDifference(text, needs_action)


def compare_with_lost_primary(
    declared: DeclaredRoles, lost: str, epoch: int, successor: str | None
) -> RoleDifference | None:
    """Says how the file replaces the regions' primary; None if the file has their roles, or nobody can."""
    if successor is None or (declared.primary, declared.epoch) == (lost, epoch):
        return None
    return RoleDifference(
        f"{declared.file} says dr.primary {declared.primary}, dr.epoch {declared.epoch}, and the lost {lost} "
        f"is primary at epoch {epoch}. To fail over, it needs dr.primary {successor}, dr.epoch "
        f"{max(epoch + 1, declared.epoch)}, and {lost} in dr.standby and dr.lost. Then run "
        f"{suggest_command('warren up')}",
        wrong=True,
    )
