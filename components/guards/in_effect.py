"""Refuses a new declaration that RabbitMQ would ignore, and says which limits an update puts into effect."""

from __future__ import annotations

import functools
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

import pulumi

from warren.components.hold.outage import get_outage
from warren.components.settings import Settings
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.topology.topology import Topology, vhost_in_region
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rules.ignored import Ignored, find_ignored
from warren.components.settings.rules.ignored.deployed import read_deployed_vhost
from warren.components.settings.rules.stricter_limits import list_limit_warnings
from warren.components.settings.validation.model import Loc, format_key_path
from warren.components.shared.argument_names import Wording, name_key, use_wording
from warren.components.shared.context import Context
from warren.components.shared.sdk_internals import has_engine
from warren.components.state.claims import RefusedError
from warren.components.state.deployed import get_known_state, read_state_once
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
    """Checks the vhosts of an `Estate`, or without `declared_by` those of a stack file.

    Raises:
        RefusedError: RabbitMQ would ignore a declaration that is not deployed yet.
    """
    state = get_known_state()
    regions = [
        _Region(name, region.broker, state.read_region_document(context.resource_name(name)))
        for name, region in settings.regions.items()
    ]
    with use_wording(Wording(declared_by)):
        _check_topology(settings.topology, regions, "", is_outage=bool(settings.dr.lost))


def check_vhost_topology(
    name: str, topology: Topology, brokers: Mapping[str, Broker | None], wording: Wording
) -> None:
    """Checks the vhost of a `VirtualHost`, and raises as `check_stack_topology` does.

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
        _check_topology(topology, regions, f"VirtualHost({name!r}): ", is_outage=False)


def _check_topology(
    topology: Topology, regions: Iterable[_Region], title: str, *, is_outage: bool
) -> None:
    # Nothing may stop a failover, and an offline plan does not know what is deployed.
    is_offline = has_engine() and read_state_once() is None
    can_refuse = not (is_offline or is_outage or get_outage().lost)
    read_deployed = functools.cache(_list_deployed_findings)
    refusals: dict[tuple[Loc, str], str] = {}
    warnings: dict[tuple[Loc, str], str] = {}
    for region in regions:
        for name, vhost in topology.vhosts.items():
            for finding in find_ignored(vhost, region.name, region.broker):
                loc = ("topology", "vhosts", name, *finding.loc)
                text = f"{title}{name_key('warren:' + format_key_path(loc))}: {finding.text}"
                if not finding.is_refused:
                    warnings.setdefault((loc, finding.cause), text)
                elif can_refuse and finding.identity not in read_deployed(name):
                    refusals.setdefault((loc, finding.cause), text)
                else:
                    text += ". An update refuses this unless it is deployed"
                    warnings.setdefault((loc, finding.cause), text)
            warnings |= {((), text): text for text in _list_new_limits(name, vhost, region)}
    if refusals:
        raise RefusedError("\n".join([*refusals.values(), "Nothing was changed."]))
    for text in warnings.values():
        pulumi.log.warn(text)


def _list_deployed_findings(vhost: str) -> set[tuple[str, ...]]:
    """Looks in all documents, so that a vhost may get another region or another owner."""
    findings: list[Ignored] = []
    for _, document in get_known_state().documents:
        findings += find_ignored(read_deployed_vhost(document, vhost), "")
    return {finding.identity for finding in findings}


def _list_new_limits(name: str, vhost: Vhost, region: _Region) -> Iterable[str]:
    if get_outage().is_failover:  # it holds such changes
        return ()
    return list_limit_warnings(name, vhost_in_region(vhost, region.name), region.deployed)
