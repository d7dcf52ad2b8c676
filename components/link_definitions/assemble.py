"""Merges the links of all kinds into one region's definitions."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from warren.components.link_definitions import following, local, observers, orphaned_queues, roles
from warren.components.link_definitions.contract import (
    DefinitionAdditions,
    LinkContext,
    import_link_module,
)
from warren.components.link_definitions.permissions import merge_permissions
from warren.components.link_definitions.users import define_link_users
from warren.components.settings.models.links import LinkBase, kind_of_link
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
    linked = following.list_linked_queues(region, links, stack)
    for vhost, patterns in stack.linked_queues.items():
        linked.setdefault(vhost, []).extend(patterns)
    for vhost, pattern in local.list_replicated_backlogs(region, stack):
        linked.setdefault(vhost, []).append(pattern)
    stack = replace(stack, linked_queues=linked)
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
        parts += local.build_additions(region, stack)
    return LinkDefinitions(
        users=define_link_users(region, links, stack),
        permissions=merge_permissions((one for part in parts for one in part.permissions), stack),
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


def _group_by_kind(links: Sequence[LinkBase]) -> dict[str, list[LinkBase]]:
    groups: dict[str, list[LinkBase]] = {}
    for link in links:
        groups.setdefault(kind_of_link(link).key, []).append(link)
    return groups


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
