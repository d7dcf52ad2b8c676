"""Warns of the declarations that RabbitMQ ignores, and says which limits an update puts into effect."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

import pulumi

from warren.components.hold.outage import get_outage
from warren.components.settings import Settings
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.topology.topology import Topology, vhost_in_region
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rules.ignored import find_ignored
from warren.components.settings.rules.stricter_limits import list_limit_warnings
from warren.components.settings.validation.model import Loc, format_key_path
from warren.components.shared.argument_names import Wording, name_key, use_wording
from warren.components.shared.context import Context
from warren.components.state.deployed import get_known_state
from warren.components.state.resources import OWNED_DEFINITIONS, SECRET, ResourceKey


@dataclass(frozen=True)
class _Region:
    """A region of a topology.

    Attributes:
        broker: None for a cluster of another stack.
        deployed: the document with the topology that the region was given last.
    """

    name: str
    broker: Broker | None
    deployed: Mapping[str, Any]


def check_stack_topology(context: Context, settings: Settings, declared_by: str | None) -> None:
    """Logs the warnings about the vhosts of an `Estate`, or without `declared_by` of a stack file."""
    state = get_known_state()
    regions = [
        _Region(name, region.broker, state.read_region_document(context.resource_name(name)))
        for name, region in settings.regions.items()
    ]
    with use_wording(Wording(declared_by)):
        _check_topology(settings.topology, regions, "")


def check_vhost_topology(
    name: str, topology: Topology, brokers: Mapping[str, Broker | None], wording: Wording
) -> None:
    """Logs the warnings about the vhost of a `VirtualHost`.

    Args:
        name: the name under which the component was first deployed.
        brokers: the settings of its clusters, by name; None for a cluster of another stack.
    """
    state, secrets = get_known_state(), (OWNED_DEFINITIONS, SECRET)
    regions = [
        _Region(cluster, broker, state.read_document(ResourceKey(secrets, f"{name}-{cluster}")))
        for cluster, broker in brokers.items()
    ]
    with use_wording(wording):
        _check_topology(topology, regions, f"VirtualHost({name!r}): ")


def _check_topology(topology: Topology, regions: Iterable[_Region], title: str) -> None:
    warnings: dict[tuple[Loc, str], str] = {}
    for region in regions:
        for name, vhost in topology.vhosts.items():
            for finding in find_ignored(vhost, region.name, region.broker):
                loc = ("topology", "vhosts", name, *finding.loc)
                text = f"{title}{name_key('warren:' + format_key_path(loc))}: {finding.text}"
                warnings.setdefault((loc, finding.cause), text)
            warnings |= {((), text): text for text in _list_new_limits(name, vhost, region)}
    for text in warnings.values():
        pulumi.log.warn(text)


def _list_new_limits(name: str, vhost: Vhost, region: _Region) -> Iterable[str]:
    if get_outage().is_failover:  # it holds such changes
        return ()
    return list_limit_warnings(name, vhost_in_region(vhost, region.name), region.deployed)
