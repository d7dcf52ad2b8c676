"""Merges the links of all kinds into one region's definitions."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace

from warren.components.links import following, observers, orphaned_queues, roles
from warren.components.links.contract import (
    DefinitionAdditions,
    LinkContext,
    LinkPermission,
    import_link_module,
)
from warren.components.settings.models.links import LinkBase, kind_of_link
from warren.components.settings.models.topology.limits import UNLIMITED
from warren.components.shared.json_types import Definition
from warren.components.shared.link_monitoring import LinkMonitoring
from warren.components.topology.definitions import LinkDefinitions


def build_link_definitions(
    region: str, links: Sequence[LinkBase], stack: LinkContext
) -> LinkDefinitions:
    """Returns what the links add to the definitions of `region`.

    Raises:
        ValueError: two kinds create an object with the same name. This is a bug, not an error of the stack.
    """
    stack = replace(stack, linked_queues=following.list_linked_queues(region, links, stack))
    parts = [
        import_link_module(of_kind[0]).build_additions(region, of_kind, stack)
        for of_kind in _group_by_kind(links).values()
    ]
    parts.append(following.build_additions(region, links, stack))
    if stack.fence is not None:
        parts.append(roles.build_additions(region, stack.fence, stack))
        parts.append(observers.build_additions(region, stack.fence, stack))
    if not stack.owner:  # otherwise the vhost's own owner declares these
        parts.append(orphaned_queues.build_additions(region, stack))
    outgoing = [link for link in links if link.from_ == region]
    return LinkDefinitions(
        users=[
            _define_link_user(
                name, [link for link in outgoing if stack.link_user(link) == name], stack
            )
            for name in sorted({stack.link_user(link) for link in outgoing})
        ],
        permissions=merge_permissions(right for part in parts for right in part.permissions),
        exchanges=_collect_unique(parts, "exchanges", ("vhost", "name")),
        queues=_collect_unique(parts, "queues", ("vhost", "name")),
        bindings=[item for part in parts for item in part.bindings],
        parameters=_collect_unique(parts, "parameters", ("vhost", "component", "name")),
        policies=_collect_unique(parts, "policies", ("vhost", "name")),
        queue_policies=[item for part in parts for item in part.queue_policies],
        vhosts=[name for part in parts for name in part.vhosts],
        global_parameters=_collect_unique(parts, "global_parameters", ("name",)),
    )


def describe_link_monitoring(link: LinkBase, stack: LinkContext) -> LinkMonitoring:
    return import_link_module(link).describe_monitoring(link, stack)


def merge_permissions(rights: Iterable[LinkPermission]) -> list[Definition]:
    """Returns one RabbitMQ permission for each user and vhost, with the patterns of all links combined."""
    by_user: dict[tuple[str, str], dict[str, list[str]]] = {}
    for right in rights:
        patterns = by_user.setdefault(
            (right.user, right.vhost), {"configure": [], "write": [], "read": []}
        )
        for key, names in (
            ("configure", right.configure),
            ("write", right.write),
            ("read", right.read),
        ):
            patterns[key] += [item for item in names if item not in patterns[key]]
    return [
        {
            "user": user,
            "vhost": vhost,
            **{key: _anchored_pattern(names) for key, names in patterns.items()},
        }
        for (user, vhost), patterns in by_user.items()
    ]


def _anchored_pattern(names: Sequence[str]) -> str:
    return f"^({'|'.join(names)})$" if names else "^$"


def _group_by_kind(links: Sequence[LinkBase]) -> dict[str, list[LinkBase]]:
    groups: dict[str, list[LinkBase]] = {}
    for link in links:
        groups.setdefault(kind_of_link(link).key, []).append(link)
    return groups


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


def _collect_unique(
    parts: Sequence[DefinitionAdditions], section: str, identity: Sequence[str]
) -> list[Definition]:
    items: list[Definition] = [item for part in parts for item in getattr(part, section)]
    seen: set[tuple[object, ...]] = set()
    for item in items:
        key = tuple(item[name] for name in identity)
        if key in seen:
            raise ValueError(f"links: two kinds create {section} {' '.join(map(str, key))}")
        seen.add(key)
    return items
