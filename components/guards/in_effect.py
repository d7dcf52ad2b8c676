"""Says what declarations do, warns of those without effect, and refuses limits that drop messages."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import pulumi

from warren.components.guards.acceptance import Acceptance, describe_unneeded, refuse_unaccepted
from warren.components.guards.losses import Loss
from warren.components.hold.outage import get_outage
from warren.components.settings import Settings
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.topology.topology import Topology, vhost_in_region
from warren.components.settings.rules.ignored import find_ignored
from warren.components.settings.rules.stricter_limits import list_limit_changes
from warren.components.settings.validation.model import Loc, format_key_path
from warren.components.shared.argument_names import Wording, name_key, use_wording
from warren.components.shared.context import Context
from warren.components.state.deployed import get_known_state
from warren.components.state.resources import OWNED_DEFINITIONS, SECRET, ResourceKey
from warren.components.topology.summary import describe_changes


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
    regions = _list_stack_regions(context, settings)
    with use_wording(Wording(declared_by)):
        _warn_of_ignored(settings.topology, regions, "")
    _log_changes(settings.topology, regions, context.prefix)


def find_stack_limit_losses(context: Context, settings: Settings) -> list[Loss]:
    """Returns what new limits do to the waiting messages of an `Estate` or a stack file."""
    return _find_limit_losses(settings.topology, _list_stack_regions(context, settings))


def _list_stack_regions(context: Context, settings: Settings) -> list[_Region]:
    state = get_known_state()
    return [
        _Region(name, region.broker, state.read_region_document(context.resource_name(name)))
        for name, region in settings.regions.items()
    ]


def check_vhost_topology(
    name: str,
    topology: Topology,
    brokers: Mapping[str, Broker | None],
    wording: Wording,
    accepted: Collection[str],
) -> None:
    """Does both for the vhost of a `VirtualHost`.

    Args:
        name: the name under which the component was first deployed.
        brokers: the settings of its clusters, by name; None for a cluster of another stack.
        accepted: its `accept_loss`.

    Raises:
        RefusedError: the update would drop waiting messages, and that is not accepted.
    """
    state, secrets = get_known_state(), (OWNED_DEFINITIONS, SECRET)
    regions = [
        _Region(cluster, broker, state.read_document(ResourceKey(secrets, f"{name}-{cluster}")))
        for cluster, broker in brokers.items()
    ]
    component = f"VirtualHost({name!r})"
    with use_wording(wording):
        _warn_of_ignored(topology, regions, f"{component}: ")
    losses = _find_limit_losses(topology, regions)
    refuse_unaccepted(losses, accepted, Acceptance(component, "accept_loss="), accepted)
    _log_changes(topology, regions)
    for loss in losses:
        pulumi.log.warn(loss.text)
    if state.outputs and not get_outage().may_promote:
        for unneeded in sorted({*accepted} - {loss.name for loss in losses}):
            pulumi.log.warn(describe_unneeded(unneeded))


def _log_changes(topology: Topology, regions: Iterable[_Region], prefix: str = "") -> None:
    """`prefix` is what the state has before the regions' names."""
    outage = get_outage()
    # A lost region keeps its document, so each update would name the same changes again.
    deployed = {one.name: one.deployed for one in regions if prefix + one.name not in outage.lost}
    if not outage.holds_definitions:
        for text in describe_changes(topology, deployed):
            pulumi.log.info(text)


def _warn_of_ignored(topology: Topology, regions: Iterable[_Region], title: str) -> None:
    warnings: dict[tuple[Loc, str], str] = {}
    for region in regions:
        for name, vhost in topology.vhosts.items():
            for finding in find_ignored(vhost, region.name, region.broker):
                if not finding.is_unsafe:  # `unsafe.py` has those
                    loc = ("topology", "vhosts", name, *finding.loc)
                    text = f"{title}{name_key('warren:' + format_key_path(loc))}: {finding.text}"
                    warnings.setdefault((loc, finding.cause), text)
    for text in warnings.values():
        pulumi.log.warn(text)


def _find_limit_losses(topology: Topology, regions: Sequence[_Region]) -> list[Loss]:
    if get_outage().holds_definitions:
        return []
    return list(dict.fromkeys(loss for one in regions for loss in _compare_limits(topology, one)))


def _compare_limits(topology: Topology, region: _Region) -> Iterator[Loss]:
    # Nothing may stop a failover. One that has to apply the program's definitions still holds such limits.
    can_refuse = not get_outage().may_promote
    has_outside_logins = region.broker is None or region.broker.authentication is not None
    for name, vhost in topology.vhosts.items():
        regional = vhost_in_region(vhost, region.name)
        for change in list_limit_changes(
            name, regional, region.deployed, has_outside_logins=has_outside_logins
        ):
            if change.is_loss and get_outage().is_failover:
                get_outage().held_limits.add(name)
                continue
            yield Loss(f"messages/{name}" if change.is_loss and can_refuse else None, change.text)
