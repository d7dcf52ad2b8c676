"""RabbitMQ's permissions and topic permissions of the declared users."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import assert_never

from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.topology.name_selection import (
    ROLE_RIGHTS,
    build_role_pattern,
    build_selection_pattern,
    list_role_names,
)
from warren.components.settings.models.topology.permissions import FRAMEWORK_PERMISSION, NOTHING
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.models.topology.users import User
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.names import MAX_PATTERN_BYTES
from warren.components.shared.json_types import Definition


def define_permissions(
    name: str,
    user: User,
    topology: Topology,
    brokers: Collection[Broker] = (),
    own_vhosts: Collection[str] = (),
) -> list[Definition]:
    """Returns a user's permissions in a region.

    Args:
        brokers: those of all regions that have these vhosts.
        own_vhosts: warren's own, in which only operators have permissions.
    """
    vhosts = [*topology.vhosts, *(own_vhosts if user.is_operator else ())]
    if user.role == "application":
        return [
            {"user": name, "vhost": vhost, **permission.model_dump()}
            for vhost, permission in user.permissions.items()
            if vhost in vhosts
        ]
    return [
        {"user": name, "vhost": vhost, **_define_role_rights(user, topology, vhost, brokers)}
        for vhost in dict.fromkeys(vhosts if user.vhosts is None else user.vhosts)
        if vhost in vhosts
    ]


def _define_role_rights(
    user: User, topology: Topology, vhost: str, brokers: Collection[Broker]
) -> Definition:
    """Returns the least permissions for a user's role."""
    rights: Definition = dict.fromkeys(("configure", "write", "read"), NOTHING)
    match user.role:
        case "administrator":
            return dict.fromkeys(rights, ".*")
        case "producer" | "consumer" | "service":
            for right in ROLE_RIGHTS[user.role]:
                rights[right] = build_role_pattern(topology, vhost, user.role, right, brokers)
                if len(rights[right].encode()) > MAX_PATTERN_BYTES:
                    # Only a failover gets here: `find_overlong_roles` refuses every other update.
                    names = list_role_names(topology, vhost, right)
                    rights[right] = f"^({build_selection_pattern(names, [])})$"
            return rights
        case "framework":
            return FRAMEWORK_PERMISSION.model_dump()
        case "monitoring" | "application":
            return rights
        case _:
            assert_never(user.role)


def define_topic_permissions(
    name: str, user: User, vhosts: Mapping[str, Vhost]
) -> list[Definition]:
    """Returns the user's topic permissions, for declared and built-in exchanges."""
    return [
        {"user": name, "vhost": vhost, "exchange": exchange, **permission.model_dump()}
        for vhost, topics in user.topics.items()
        if vhost in vhosts
        for exchange, permission in topics.items()
        if exchange in vhosts[vhost].exchanges or exchange.startswith("amq.")
    ]


def define_all_permissions(
    users: Mapping[str, User],
    topology: Topology,
    brokers: Collection[Broker],
    own_vhosts: Collection[str],
) -> Iterator[Definition]:
    """Yields `define_permissions` of each user. A role's pattern depends on all users, so equal users share
    one result.
    """
    known: dict[str, list[Definition]] = {}
    for name, user in users.items():
        key = repr((user.role, user.vhosts, user.permissions))
        if key not in known:
            known[key] = define_permissions(name, user, topology, brokers, own_vhosts)
        yield from ({**permission, "user": name} for permission in known[key])
