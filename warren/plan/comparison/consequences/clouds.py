"""Consequences of changes to cloud resources, by the facts that each cloud states of its types."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from warren.components.settings.models.clouds import registry
from warren.components.settings.models.clouds.changes import (
    NODES_REPLACED,
    TypeFacts,
    list_version_steps,
)
from warren.components.settings.models.clouds.registry import Holds
from warren.plan.comparison.consequences.access import describe_access_change
from warren.plan.comparison.consequences.model import Consequence, ResourceChange

_LOSS_BY_CONTENT: Mapping[Holds, str] = {
    "cluster": "The Kubernetes cluster is deleted with all its brokers. Messages are lost, except on "
    "volumes with reclaim policy Retain, whose disks stay.",
    "key": "All data that it encrypted becomes unreadable, including volumes.",
    "names": "The stack's DNS names no longer resolve. A new zone has different name servers.",
    "group": "Everything in the resource group is deleted, also disks with reclaim policy Retain.",
}
"""What is lost with a resource, by what its cloud's facts say that its type holds."""


def describe_cloud_change(change: ResourceChange) -> Iterator[Consequence]:
    """Yields the consequences of a change to a cloud resource of any type."""
    facts = registry.type_facts(change.type)
    yield from _warn_of_lost_dns_name(change, facts)
    yield from _warn_of_subnet_move(change, facts)
    yield from _warn_of_other_owner(change, facts)
    yield from _warn_of_left_zones(change, facts)
    if change.is_deleted:
        yield from _describe_deletion(change, facts)
    elif change.kind == "changed":
        yield from _describe_update(change, facts)
    yield from (Consequence(*effect) for effect in facts.describe_change(change))


def describe_cloud_stacks(
    before: Sequence[Mapping[str, Any]], after: Sequence[Mapping[str, Any]]
) -> Iterator[Consequence]:
    """Yields what the clouds conclude from all resources of both versions."""
    for cloud in registry.list_clouds():
        yield from (Consequence(*effect) for effect in cloud.describe_stack_change(before, after))


def _describe_deletion(change: ResourceChange, facts: TypeFacts) -> Iterator[Consequence]:
    content = registry.data_holding_types().get(change.type)
    if loss := facts.deletion or (content and _LOSS_BY_CONTENT.get(content)):
        yield Consequence(loss, is_dangerous=True)
    if change.type in registry.address_types():
        yield Consequence("This static address is released. Replace it in allow lists elsewhere.")
    elif facts.role == "nodes":
        yield Consequence(
            "Its nodes are deleted, and the broker in its zone is down until there are new ones. "
            "Volumes stay. If all zones are affected, the whole region is down.",
            is_dangerous=True,
        )
    elif facts.role == "logs":
        yield Consequence("Its logs are lost.", is_dangerous=True)
    elif facts.role == "network" and change.kind == "replaced":
        yield Consequence(
            "Nodes and load balancers in it can't move to the new one.", is_dangerous=True
        )


def _describe_update(change: ResourceChange, facts: TypeFacts) -> Iterator[Consequence]:
    if facts.read_api_ranges:
        yield from describe_access_change(change, facts.read_api_ranges, "the Kubernetes API")
    if facts.ranges:
        yield from _warn_of_range_in_use(change, facts.ranges)
    if facts.version:
        yield from _warn_of_version_change(change, facts.version)
    for item in change.changes_matching(r"deletionProtection"):
        if item.old is True:
            yield Consequence("The cloud's deletion protection is turned off.", is_dangerous=True)
    if facts.machines and change.changes_matching(facts.machines):
        yield Consequence(*NODES_REPLACED)


def _warn_of_subnet_move(change: ResourceChange, facts: TypeFacts) -> Iterator[Consequence]:
    """Warns if a running region is switched to, from or between existing networks."""
    if facts.subnets is None:
        return
    path, outcome = facts.subnets
    if change.changes_matching(path):
        yield Consequence(
            f"It moves to other subnets: {outcome}. Add a region in the other network instead, and "
            "switch over (docs/clouds.md#your-own-network).",
            is_dangerous=True,
        )


def _warn_of_other_owner(change: ResourceChange, facts: TypeFacts) -> Iterator[Consequence]:
    """A resource keeps the place that its state has, unless its own inputs name another."""
    for path, key in facts.owners.items():
        for item in change.changes_matching(rf"{path}($|\[)"):
            if not (item.old and item.new):
                continue  # the provider of a lost region names no account
            yield Consequence(
                f"Resources can't move to another {key}, {item.old} -> {item.new}: clusters, keys "
                "and zones stay where they are, and `up` fails or replaces only some resources. To "
                "move brokers, add a region with another name there, and switch over.",
                is_dangerous=True,
            )


def _warn_of_left_zones(change: ResourceChange, facts: TypeFacts) -> Iterator[Consequence]:
    """A disk belongs to one zone, and only nodes there can attach it."""
    key = facts.zones
    if key is None or not change.changes_matching(key) or change.changes_matching("location$"):
        return
    old, new = (side.get(key, ()) for side in (change.old, change.new))
    was, now = ({zones} if isinstance(zones, str) else set(zones) for zones in (old, new))
    if left := sorted(was - now):
        yield Consequence(
            f"Volumes stay in {', '.join(left)}: without a node there, their brokers can't start, "
            "and queues lose those members. Add a region in the other zones instead, and switch over.",
            is_dangerous=True,
        )


def _warn_of_lost_dns_name(change: ResourceChange, facts: TypeFacts) -> Iterator[Consequence]:
    """Warns if a public DNS name is removed or changed."""
    if not change.is_deleted:
        return
    old, new = (facts.read_dns_name(side) for side in (change.old, change.new))
    if not old or old == new:
        return
    now = f"becomes {new}" if new else "is removed"
    yield Consequence(
        f"The DNS name {old} {now}: clients can no longer resolve it once its TTL has passed.",
        is_dangerous=True,
    )


def _warn_of_range_in_use(change: ResourceChange, pattern: str) -> Iterator[Consequence]:
    """Warns if a network's address range is removed while it is in use."""
    removed = [
        f"{item.old} -> {item.new or 'none'}"
        for item in change.changes_matching(pattern)
        if isinstance(item.old, str) and not _is_subnet_of(item.old, item.new)
    ]
    if removed:
        yield Consequence(
            f"A network's range can't be changed while it is in use ({', '.join(removed)}): the "
            "cloud refuses, and `up` fails half way. Add a region with the new range, link it, and "
            "move there.",
            is_dangerous=True,
        )


def _is_subnet_of(old: str, new: object) -> bool:
    """Returns whether the old range is part of the new one."""
    try:
        before, after = ipaddress.ip_network(old), ipaddress.ip_network(str(new))
    except ValueError:
        return False
    if isinstance(before, ipaddress.IPv4Network) and isinstance(after, ipaddress.IPv4Network):
        return before.subnet_of(after)
    return False


def _warn_of_version_change(change: ResourceChange, pattern: str) -> Iterator[Consequence]:
    """Warns of Kubernetes downgrades, and of skipped minor versions."""
    for item, step in list_version_steps(change, pattern):
        if step < 0:
            yield Consequence(
                f"Kubernetes is downgraded, {item.old} -> {item.new}: no cloud supports that, and "
                "`up` fails.",
                is_dangerous=True,
            )
        elif step > 1:
            yield Consequence(
                f"Kubernetes skips a minor version, {item.old} -> {item.new}: upgrade one at a "
                "time, or `up` fails.",
                is_dangerous=True,
            )
