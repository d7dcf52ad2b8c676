"""Refuses the update of a stack whose messages may depend on standby copies.

warren 0.11.0 kept these in streams `warren.copy.*`, and only its agents can deliver them.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from warren.components.guards.definitions import read_deployed_epoch
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.links.replication import has_replication
from warren.components.state.deployed import DeployedState
from warren.components.state.fence import read_fence
from warren.components.state.resources import JOB, TOPOLOGY, ResourceKey

_STEPS = (
    "With warren 0.11.0 (14edfc7e), finish each failover, failback and replay, write dr.replicate: both, run "
    "`up`, and wait until `warren status` shows the links of kind replication as running. Then upgrade, and "
    "remove that key. To go without a replica, deploy dr.shape: none with 0.11.0: "
    "docs/upgrading.md#standby-copies"
)


def validate_end_of_copies(
    state: DeployedState, documents: Mapping[str, Mapping[str, Any]], dr: Dr
) -> Iterator[str]:
    """Yields an error unless a replica takes the place of each region's copies.

    Args:
        documents: the deployed definitions, by the regions' names in the state.
    """
    keepers = [name for name, document in documents.items() if _list_sources(document)]
    if keepers and (obstacle := next(_list_obstacles(state, documents, keepers, dr), None)):
        yield (
            f"The stack has standby copies in {', '.join(keepers)}, which this release can't deliver, and "
            f"{obstacle}. {_STEPS}"
        )


def _list_sources(document: Mapping[str, Any]) -> set[str]:
    """Returns the regions of which a region has copies, in streams `warren.copy.REGION.EXCHANGE`."""
    names = (queue["name"] for queue in document.get("queues", ()))
    return {name.split(".")[2] for name in names if name.startswith("warren.copy.")}


def _list_obstacles(
    state: DeployedState, documents: Mapping[str, Mapping[str, Any]], keepers: list[str], dr: Dr
) -> Iterator[str]:
    for name in keepers:
        if not has_replication(documents[name]):
            yield f"{name} has no replica"
        for source in sorted(_list_sources(documents[name]) - {*dr.candidates}):
            yield f"{name} would have no replica of {source}, which is neither primary nor standby"
        if not state.has_succeeded(ResourceKey((TOPOLOGY, JOB), f"{name}-topology")):
            yield f"the last update of {name} has not finished"
    deployed = list(documents.values())
    for name in (*dr.lost, *(x for item in deployed for x in read_fence(item).get("lost", ()))):
        yield f"{name} is lost"
    if dr.epoch != read_deployed_epoch(deployed):
        yield "the roles have changed since its last update"
