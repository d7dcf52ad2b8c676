"""Merges the permissions of links that share a user."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from warren.components.link_definitions.contract import LinkContext, LinkPermission
from warren.components.settings.models.topology.name_selection import (
    build_selection_pattern,
    list_application_patterns,
)
from warren.components.settings.rabbitmq.names import build_name_pattern, build_names_pattern
from warren.components.settings.rabbitmq.patterns import find_pattern_error, may_match_pattern
from warren.components.shared.json_types import Definition


def merge_permissions(rights: Iterable[LinkPermission], stack: LinkContext) -> list[Definition]:
    """Returns one RabbitMQ permission for each user and vhost, with the patterns of all links combined."""
    by_login: dict[tuple[str, str], list[LinkPermission]] = {}
    for right in rights:
        by_login.setdefault((right.user, right.vhost), []).append(right)
    return [
        {
            "user": user,
            "vhost": vhost,
            "configure": _join_patterns(item for part in parts for item in part.configure),
            "write": _join_patterns(item for part in parts for item in part.write),
            "read": _build_read_pattern(parts, stack),
        }
        for (user, vhost), parts in by_login.items()
    ]


def _build_read_pattern(rights: Sequence[LinkPermission], stack: LinkContext) -> str:
    """Returns a pattern with the links' own selectors where it can: those stay when a name is added."""
    fixed = [item for right in rights for item in right.read]
    selected = [item for right in rights for item in right.selected.items() if item[1]]
    if not selected:
        return _join_patterns(fixed)
    vhost = stack.topology.vhosts[rights[0].vhost]
    names = {name for _, some in selected for name in some}
    # Only a user that may write to a queue can bind it to an exchange.
    can_bind = any(right.write for right in rights)
    others = {*vhost.queues, *(vhost.exchanges if can_bind else ())} - names
    excluded = list_application_patterns(stack.topology, rights[0].vhost, stack.brokers)

    def select(selector: str, some: Sequence[str]) -> str:
        unlinked = {name for name in others if may_match_pattern(selector, name)}
        # Queues are added more often than exchanges, so only exchanges are listed as exceptions.
        if not unlinked.isdisjoint(vhost.queues):
            return build_name_pattern(some)
        exceptions = [*excluded, build_names_pattern(unlinked)] if unlinked else excluded
        return build_selection_pattern(some, exceptions, selector) or build_name_pattern(some)

    pattern = _join_patterns([*fixed, *(select(*item) for item in selected)])
    if find_pattern_error(pattern) is None:
        return pattern
    return _join_patterns([*fixed, build_name_pattern(names)])


def _join_patterns(patterns: Iterable[str]) -> str:
    joined = "|".join(dict.fromkeys(patterns))
    return f"^({joined})$" if joined else "^$"
