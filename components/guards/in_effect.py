"""Says before an update what it puts into effect in the brokers."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import pulumi

from warren.components.settings import Settings
from warren.components.settings.models.topology.topology import Topology, topology_in_region
from warren.components.settings.rules.stricter_limits import list_limit_warnings
from warren.components.shared.context import Context
from warren.components.state.deployed import get_known_state
from warren.components.state.failover import get_outage
from warren.components.state.resources import OWNED_DEFINITIONS, SECRET, ResourceKey

_Documents = Mapping[str, Mapping[str, Any]]
"""The document that each region was given last."""


def check_stack_topology(context: Context, settings: Settings) -> None:
    """Checks the vhosts of an `Estate`, or of a stack file."""
    state = get_known_state()
    deployed = {
        region: state.read_region_document(context.resource_name(region))
        for region in settings.regions
    }
    _warn_of_limits(settings.topology, deployed)


def check_vhost_topology(name: str, topology: Topology, clusters: Mapping[str, object]) -> None:
    """Checks the vhost of the `VirtualHost` that was first deployed under this name."""
    state = get_known_state()
    deployed = {
        cluster: state.read_document(ResourceKey((OWNED_DEFINITIONS, SECRET), f"{name}-{cluster}"))
        for cluster in clusters
    }
    _warn_of_limits(topology, deployed)


def _warn_of_limits(topology: Topology, deployed: _Documents) -> None:
    if get_outage().is_failover:  # it holds such changes
        return
    warnings = (
        text
        for region, document in deployed.items()
        for name, vhost in topology_in_region(topology, region).vhosts.items()
        for text in list_limit_warnings(name, vhost, document)
    )
    for text in dict.fromkeys(warnings):
        pulumi.log.warn(text)
