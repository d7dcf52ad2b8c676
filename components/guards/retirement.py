"""Refuses to remove a lost region whose objects Pulumi would try to delete."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping

from warren.components.guards.losses import is_broker
from warren.components.shared.engine_protocol import LOST_CONTEXT
from warren.components.state.deployed import DeployedState
from warren.components.state.ownership import STAND_IN
from warren.components.state.placeholders import is_postponed
from warren.components.state.resources import (
    PROVIDER,
    DeployedResources,
    PlannedResource,
    ResourceKey,
)


def list_removed_regions(
    deployed: DeployedResources, planned: Mapping[ResourceKey, PlannedResource]
) -> list[str]:
    return [
        key.name
        for key, outputs in deployed.items()
        if is_broker(key, outputs) and key not in planned
    ]


def validate_removals(state: DeployedState, removed: Collection[str]) -> Iterator[str]:
    """Yields an error for each of these regions that the last update had as lost, and has not given up."""
    resources = {key: state.outputs[urn] for key, urn in state.objects.items()}
    lost = {
        key.name.removesuffix(STAND_IN)
        for key, outputs in resources.items()
        if key.type == PROVIDER and outputs.get("context") == LOST_CONTEXT
    }
    for key, outputs in resources.items():
        if (
            key.name in lost
            and key.name in removed
            and is_broker(key, outputs)
            and not is_postponed(outputs)
        ):
            yield (
                f"{key.name} is lost, so Pulumi can't delete its objects. If it is gone for good, keep it "
                f'in lost for one update with "region/{key.name}" in its accept_loss, and remove it in '
                "the next: see docs/failback.md#the-region-is-gone-for-good"
            )
