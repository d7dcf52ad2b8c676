"""Chooses the region of a command that acts on the primary unless a region is named."""

from __future__ import annotations

from pathlib import Path

from warren.clients.stack.region import LiveRegion, ask_regions
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.recover.detection.roles import Role, find_current_primary
from warren.recover.promotion.actions import fetch_role


def open_region(outputs: StackOutputs[str], name: str | None, directory: Path) -> LiveRegion:
    """Returns the named region, or else the one that is primary now, which the state may not know yet.

    Raises:
        WarrenError: there is no such region, or it does not answer.
    """
    if name is not None or len(outputs.regions) == 1:
        return LiveRegion(outputs, name or outputs.primary, directory)

    def ask(one: str) -> tuple[LiveRegion, Role | None]:
        region = LiveRegion(outputs, one, directory)
        return region, fetch_role(region)

    # The others are asked only if need be: one that is down takes its timeout.
    answers, errors = ask_regions([outputs.primary], ask)
    for region, role in answers.values():
        if role is None or role.open:
            return region
    others = sorted(outputs.regions.keys() - {outputs.primary, *outputs.lost})
    more_answers, more_errors = ask_regions(others, ask)
    answers, errors = answers | more_answers, errors | more_errors
    roles = {one: role for one, (_, role) in answers.items()}
    primary, _ = find_current_primary(roles, outputs.primary, outputs.epoch)
    if primary in errors:
        error = errors[primary]
        remedy = f"{error.remedy} --region names another region than the primary."
        raise WarrenError(error.message, remedy, error.exit_code)
    return answers[primary][0] if primary in answers else LiveRegion(outputs, primary, directory)
