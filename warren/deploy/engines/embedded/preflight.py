"""Checks that refuse a run before it changes anything."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from warren.components.shared.engine_protocol import SAFEGUARD
from warren.deploy.engines.embedded import objects
from warren.errors import WarrenError
from warren.plan.lost import KUBERNETES_PROVIDER, LostRegions
from warren.plan.model import Plan
from warren.plan.state import StateEntry
from warren.project.suggestions import suggest_command


def refuse_unknown_types(plan: Plan) -> None:
    """Refuses resources that only the Pulumi engine can make."""
    types = objects.unsupported_types([step.type for step in plan.steps if step.custom])
    if types:
        raise WarrenError(
            f"The embedded engine does not support these resources: {', '.join(types[:5])}"
            f"{' and more' if len(types) > 5 else ''}.",
            f"Install the pulumi CLI, and run the command again. `{suggest_command('warren plan')}` works "
            "without it.",
        )


def refuse_protected_deletes(plan: Plan) -> None:
    _refuse_protected_urns(step.urn for step in plan.steps if step.op == "delete" and step.protect)


def refuse_undeployed_lost_regions(plan: Plan, entries: Mapping[str, StateEntry]) -> None:
    """Refuses a lost region that was never deployed: the other regions need its outputs."""
    lost = LostRegions(plan.lost)
    remembered = {
        lost.region_of(entry) for entry in entries.values() if entry.type == KUBERNETES_PROVIDER
    }
    for region in plan.lost:
        if region not in remembered:
            raise WarrenError(
                f"Region '{region}' is in dr.lost, but was never deployed.",
                "Remove it from the whole stack file (warren:regions, warren:links, warren:dr), or only from "
                "dr.lost.",
                2,
            )


def refuse_protected_entries(entries: Iterable[StateEntry]) -> None:
    _refuse_protected_urns(
        entry.urn for entry in entries if entry.protect and entry.type != SAFEGUARD
    )


def _refuse_protected_urns(urns: Iterable[str]) -> None:
    protected = list(urns)
    if protected:
        raise WarrenError(
            f"{len(protected)} protected resource(s) would be deleted, such as {protected[0]}.",
            f"First set regions.<region>.protect: false, and run `{suggest_command('warren up')}`. Then "
            "run the command again.",
        )
