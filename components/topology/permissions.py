"""RabbitMQ's permissions and topic permissions of the declared users."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import assert_never

from warren.components.settings.models.topology.exchanges import (
    BUILT_IN_EXCHANGES,
    exchanges_in_use,
)
from warren.components.settings.models.topology.users import User
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.names import MAX_PATTERN_BYTES, build_name_pattern
from warren.components.shared.json_types import Definition

UNRESERVED_NAMES = r"^(?!(warren[.]|federation: |amq[.])).+$"
"""All names except those that warren or RabbitMQ reserve."""


def build_names_pattern(names: Sequence[str]) -> str:
    """Returns a pattern that matches these names, or nothing if there are none.

    If the exact pattern exceeds RabbitMQ's limit, after some hundreds of names, it matches all names that are
    not reserved, and those of RabbitMQ's own exchanges among these names.
    """
    exact = f"^({build_name_pattern(names)})$" if names else "^$"
    if len(exact.encode()) <= MAX_PATTERN_BYTES:
        return exact
    reserved = [name for name in names if name in BUILT_IN_EXCHANGES]
    return (
        f"{UNRESERVED_NAMES}|^({build_name_pattern(reserved)})$" if reserved else UNRESERVED_NAMES
    )


def define_permissions(name: str, user: User, vhosts: Mapping[str, Vhost]) -> list[Definition]:
    if user.role == "application":
        return [
            {"user": name, "vhost": vhost, **permission.model_dump()}
            for vhost, permission in user.permissions.items()
            if vhost in vhosts
        ]
    allowed = user.vhosts if user.vhosts is not None else list(vhosts)
    return [
        {"user": name, "vhost": vhost, **_role_permissions(user, vhosts[vhost])}
        for vhost in allowed
        if vhost in vhosts
    ]


def _role_permissions(user: User, vhost: Vhost) -> Definition:
    """Returns the least permissions for a user's role. Only administrators may declare objects, since the
    stack file has the topology.
    """
    if user.role == "administrator":
        return {"configure": ".*", "write": ".*", "read": ".*"}
    if user.role == "producer":
        writable = build_names_pattern(
            [name for name, item in exchanges_in_use(vhost).items() if not item.internal]
        )
        return {"configure": "^$", "write": writable, "read": "^$"}
    if user.role == "consumer":
        return {"configure": "^$", "write": "^$", "read": build_names_pattern(list(vhost.queues))}
    if user.role in ("monitoring", "application"):
        return {
            "configure": "^$",
            "write": "^$",
            "read": "^$",
        }  # an application's permissions are in the settings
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
