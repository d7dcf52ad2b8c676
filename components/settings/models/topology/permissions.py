"""Permissions and topic permissions of users with role `application`, as in RabbitMQ.

Sources: RabbitMQ, "Access Control" and "Topic Authorisation". Patterns are regular expressions that
RabbitMQ searches for in a name: without `^` and `$` they match a part of it.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from pydantic import Field

from warren.components.settings.rabbitmq.patterns import matches_pattern
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import Regex, TopicRegex

NOTHING = "^$"

LINK_OBJECT_EXAMPLES = (
    "warren.tee.west.orders",
    "warren.copy.east.orders",
    "warren.holes.west.orders",
    "warren.heartbeat",
    "warren.role.to.west",
    "warren.role.from.east",
    "warren.primary",
    "warren.leftovers.orders",
    "federation: orders -> stack-west",
)
"""Examples of the names of links' own queues and exchanges, and of those that standby copies left."""


class Permission(Model):
    """Permissions of a user in one vhost: regular expressions on names."""

    configure: Regex = Field(
        default=NOTHING,
        description="Exchanges and queues that it may declare and delete; none by default.",
    )
    write: Regex = Field(
        default=NOTHING,
        description="Exchanges that it may publish to, and queues that it may bind; none by default.",
    )
    read: Regex = Field(
        default=NOTHING,
        description="Queues that it may consume and purge, and exchanges that it may bind from; none by "
        "default. RabbitMQ applies the pattern to queues and exchanges alike.",
    )


class TopicPermission(Model):
    """Regular expressions on the routing keys that a user may use with a topic exchange, in addition to its
    permissions. RabbitMQ replaces `{username}`, `{vhost}` and, for MQTT, `{client_id}` in them."""

    write: TopicRegex = Field(
        default=".*", description="Routing keys that it may publish with; all by default."
    )
    read: TopicRegex = Field(
        default=".*", description="Routing keys that it may bind with; all by default."
    )


def find_matching_link_object(pattern: str) -> str | None:
    """Returns the name of a link's own queue or exchange that the pattern matches, or None.

    A user with read access would take messages from another region; one with write access could add messages
    to a link.
    """
    return next((name for name in LINK_OBJECT_EXAMPLES if matches_pattern(pattern, name)), None)


ALL_BUT_LINK_OBJECTS = r"^(?!warren[.]|federation: ).*"
"""Matches every name but those of links, for frameworks that name their queues themselves."""

_OF_FRAMEWORKS = r"^(?!warren[.]|federation: |amq[.]rabbitmq[.](?!reply-to))"
"""The exchanges under `amq.rabbitmq.` have the traces of all messages, and the brokers' logs and events."""

FRAMEWORK_PERMISSION = Permission(
    configure=_OF_FRAMEWORKS, write=_OF_FRAMEWORKS, read=_OF_FRAMEWORKS
)
"""A framework declares, binds and reads queues of random names, and replies by the default exchange."""


def validate_permissions(permissions: Mapping[str, Permission]) -> Iterator[Finding]:
    """Reports patterns that match links' own queues."""
    for vhost, permission in permissions.items():
        for key in ("configure", "write", "read"):
            pattern = getattr(permission, key)
            name = find_matching_link_object(pattern)
            if name is not None:
                yield (
                    ("permissions", vhost, key),
                    f"'{pattern}' also matches '{name}', a queue of a link, whose messages the user "
                    "could take or forge; write a narrower pattern, such as "
                    "^(orders|orders[.].*)$, or, for applications that invent names, all but the "
                    f"links' queues: {ALL_BUT_LINK_OBJECTS}. With replication as the only link, "
                    "any pattern is fine",
                )
