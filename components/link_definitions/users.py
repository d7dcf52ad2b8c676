"""The users that links log in as in their source, with their limits."""

from __future__ import annotations

from collections.abc import Sequence

from warren.components.link_definitions.contract import LinkContext
from warren.components.settings.models.links import LinkBase
from warren.components.settings.models.topology.limits import UNLIMITED
from warren.components.shared.json_types import Definition


def define_link_users(
    region: str, links: Sequence[LinkBase], stack: LinkContext
) -> list[Definition]:
    """Returns the users of the links whose source is `region`."""
    outgoing = [link for link in links if link.from_ == region]
    return [
        _define_link_user(name, [link for link in outgoing if stack.link_user(link) == name], stack)
        for name in sorted({stack.link_user(link) for link in outgoing})
    ]


def _define_link_user(name: str, links: Sequence[LinkBase], stack: LinkContext) -> Definition:
    return {
        "name": name,
        # Without a password hash, it can only log in with its certificate.
        "password_hash": "",
        "hashing_algorithm": "rabbit_password_hashing_sha256",
        "tags": [],
        "limits": _compute_user_limits(links, stack),
    }


def _compute_user_limits(links: Sequence[LinkBase], stack: LinkContext) -> dict[str, int]:
    """Returns the limits of a links' user: a multiple of what its links need, if the stack asks for it."""
    limits = stack.topology.limits.links
    if limits is None:
        return {"max-connections": UNLIMITED, "max-channels": UNLIMITED}
    needed_connections = sum(
        link.count_connections(link.find_vhost(stack.topology.vhosts)) for link in links
    )
    if stack.fence is not None:
        needed_connections += sum(link in links for link in stack.fence.heartbeat_links.values())
        needed_connections += sum(route.link in links for route in stack.fence.observer_routes)
    connections = limits.connections_per_exchange * max(needed_connections, 1)
    return {
        "max-connections": connections,
        "max-channels": connections * limits.channels_per_connection,
    }
