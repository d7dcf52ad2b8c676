"""A region's role and fence, as its definitions and its agents' configuration have them."""

from __future__ import annotations

from collections.abc import Mapping

from warren.components.link_definitions.roles import (
    PROBE_QUEUE,
    incoming_role_queue,
    list_incoming_queues,
    list_outgoing_queues,
    outgoing_role_queue,
)
from warren.components.roles.agent import (
    FenceConfiguration,
)
from warren.components.settings import Settings
from warren.components.settings.models.fence import (
    build_fence,
    fenced_regions,
    fenced_users,
    has_watchdog,
    list_application_only_exchanges,
)
from warren.components.settings.models.links.replication import VHOST
from warren.components.settings.models.topology.topology import (
    topology_in_region,
)
from warren.components.settings.models.topology.users import User
from warren.components.topology import (
    DeclaredFence,
)


def build_declared_fence(
    region: str, settings: Settings, *, awaits_owners: bool = False
) -> DeclaredFence | None:
    """Returns the declared roles for a region's agents; None without fencing."""
    dr = settings.dr
    if region not in fenced_regions(dr):
        return None
    taken = dict.fromkeys(dr.lost, dr.primary) if dr.shape == "active-active" else None
    # A witness is never primary, and its applications go on whoever is.
    users = {} if region == dr.witness else fenced_users(settings.topology.users)
    return DeclaredFence(dr.primary, dr.epoch, users, taken, dr.lost, awaits_owners)


def build_fence_configuration(
    region: str, settings: Settings, users: Mapping[str, User]
) -> FenceConfiguration | None:
    """Returns how a region's agents fence it; None for a region without a fence.

    Args:
        users: all users with a password, the built-in ones among them.
    """
    dr = settings.dr
    fence = build_fence(dr, settings.links, settings.regions)
    if fence is None or region not in fence.members:
        return None
    exempt = users.keys() - fenced_users(users).keys()
    return FenceConfiguration(
        dr.candidates,
        dr.without_quorum,
        outgoing_queues=list_outgoing_queues(region, fence),
        incoming_queues=list_incoming_queues(region, fence),
        probe=(VHOST, PROBE_QUEUE),
        exchanges=list_application_only_exchanges(
            topology_in_region(settings.topology, region),
            [link for link in settings.links if link.to == region],
        )
        if region != dr.witness
        else (),
        exempt=list(exempt) if has_watchdog(dr, region, settings.regions[region].broker) else None,
        automatic=dr.automatic,
    )


def list_observed_queues(region: str, settings: Settings) -> dict[str, list[tuple[str, str]]]:
    """Returns the queues by which a linked region without a role hears the roles, and passes them on."""
    fence = build_fence(settings.dr, settings.links, settings.regions)
    routes = fence.observer_routes if fence else ()
    return {
        "out": [(VHOST, outgoing_role_queue(x.target)) for x in routes if x.source == region],
        "in": [(VHOST, incoming_role_queue(x.source)) for x in routes if x.target == region],
    }
