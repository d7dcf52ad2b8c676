"""Patterns for "the declared names" that stay the same when a queue or an exchange is added.

A list of names soon exceeds the length of a pattern. So a pattern says what a declared name is not: reserved,
or one of an application.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence

from warren.components.settings.models.broker.broker import Broker, enabled_protocols
from warren.components.settings.models.topology.exchanges import exchanges_in_use
from warren.components.settings.models.topology.permissions import NOTHING
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.rabbitmq.names import build_name_pattern, build_names_pattern
from warren.components.settings.rabbitmq.patterns import find_pattern_error, may_match_pattern
from warren.components.settings.rabbitmq.plugins import STREAM

ROLE_RIGHTS = {"producer": ("write",), "consumer": ("read",), "service": ("write", "read")}
"""The permissions that each role has on the declared names."""

_RESERVED = "warren[.]|federation: |amq[.]"
"""What the names of warren and RabbitMQ begin with. Permissions call the default exchange `amq.default`."""

_ANY_NAME = "Any name"
"""A pattern that matches this is taken to match all names."""

_BACK_REFERENCE = re.compile(r"\\[1-9]")

_LEADING_FLAGS = re.compile(r"\(\?([ims]+)\)")

_NAME = r"(?:[\w-]|\\[.-]|\[[.]\])+"
_PLAIN_LIST = re.compile(rf"\^(?:({_NAME})|\(({_NAME}(?:\|{_NAME})*)\))\$")
"""A pattern such as `^orders$` or `^(orders|mail[.]later)$`."""


def list_application_patterns(
    topology: Topology, vhost: str, brokers: Collection[Broker]
) -> list[str]:
    """Returns the patterns of the names that applications may declare in a vhost.

    Args:
        brokers: those of the vhost's regions. The rights of their logins from outside are not known.
    """
    if any(broker.authentication is not None for broker in brokers):
        return [".*"]
    rights = (user.find_permission(vhost) for user in topology.users.values())
    return sorted({right.configure for right in rights if right} - {NOTHING, ""})


def _list_used_patterns(topology: Topology, vhost: str, right: str) -> list[str]:
    """Returns the patterns of what applications may `read` or `write`.

    Their objects outlast the right to declare them. A pattern of all names tells none of them apart, and one
    that only lists the role's own names excludes nothing.
    """
    declared = set(list_role_names(topology, vhost, right))
    permissions = (user.find_permission(vhost) for user in topology.users.values())
    patterns: set[str] = {getattr(one, right) for one in permissions if one}
    return sorted(
        pattern
        for pattern in patterns - {NOTHING, ""}
        if not may_match_pattern(pattern, _ANY_NAME) and not _lists_only(pattern, declared)
    )


def _lists_only(pattern: str, names: set[str]) -> bool:
    plain = _PLAIN_LIST.fullmatch(pattern)
    if plain is None:
        return False
    return names.issuperset(re.sub(r"[][\\]", "", plain[1] or plain[2]).split("|"))


def _scope_flags(pattern: str) -> str:
    """Returns `(?i:X)` for `(?i)X`, which is valid only at the start of a whole pattern."""
    flags = _LEADING_FLAGS.match(pattern)
    return f"(?{flags[1]}:{_scope_flags(pattern[flags.end() :])})" if flags else pattern


def build_selection_pattern(
    names: Collection[str], excluded: Sequence[str], selector: str | None = None
) -> str | None:
    """Returns a pattern without anchors for the names, and for all others that only the stack can declare.

    It lists only the names that are reserved or excluded.

    Args:
        excluded: patterns of names that it must not match, unless they are among `names`.
        selector: a pattern that all the names match, and that the others have to match too.

    Returns:
        None if the excluded patterns leave no other name, or if one pattern can't contain them.
    """
    parts = [*excluded, selector or ""]
    # Groups are numbered throughout a pattern.
    if any(map(_BACK_REFERENCE.search, parts)) or _may_match_any(excluded, _ANY_NAME):
        return None
    pattern = f"(?!{_RESERVED})"
    if excluded:
        pattern += f"(?!.*(?:{'|'.join(map(_scope_flags, excluded))}))"
    if selector is not None:
        pattern += f"(?=.*(?:{_scope_flags(selector)}))"
    listed = [name for name in names if _may_match_any([f"^({_RESERVED})", *excluded], name)]
    pattern += f".+|{build_name_pattern(listed)}" if listed else ".+"
    return pattern if find_pattern_error(f"^({pattern})$") is None else None


def _may_match_any(patterns: Sequence[str], name: str) -> bool:
    return any(may_match_pattern(pattern, name) for pattern in patterns)


def list_role_names(topology: Topology, vhost: str, right: str) -> list[str]:
    """Returns the queues that a role may `read`, or the exchanges that it may `write` to."""
    content = topology.vhosts[vhost]
    if right == "read":
        return list(content.queues)
    return [name for name, item in exchanges_in_use(content).items() if not item.internal]


def build_role_pattern(
    topology: Topology, vhost: str, role: str, right: str, brokers: Collection[Broker]
) -> str:
    """Returns one of a role's `ROLE_RIGHTS`. The pattern may be too long for RabbitMQ.

    It may match both queues and exchanges. To bind or unbind, a user needs `write` on the destination and
    `read` on the exchange, so a `service`, which has both rights, reads no exchange. RabbitMQ itself refuses
    messages to an internal exchange. Only the stream protocol publishes straight to a queue.
    """
    names = list_role_names(topology, vhost, right)
    excluded = list_application_patterns(topology, vhost, brokers)
    excluded += [one for one in _list_used_patterns(topology, vhost, right) if one not in excluded]
    queues, exchanges = topology.vhosts[vhost].queues, topology.vhosts[vhost].exchanges
    if (role, right) == ("service", "read") and exchanges:
        excluded.append(build_names_pattern(exchanges))
    has_protocol = any(STREAM in enabled_protocols(broker) for broker in brokers)
    streams = [name for name, queue in queues.items() if queue.type == "stream"]
    if right == "write" and has_protocol and streams:
        excluded.append(build_names_pattern(streams))
    pattern = build_selection_pattern(names, excluded)
    return build_names_pattern(names) if pattern is None else f"^({pattern})$"
