"""Consequences of changed definitions for messages, publishers and consumers.

How the topology Job removes undeclared objects: `warren_topology_pruning.erl`.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from typing import Any, cast

from warren.components.settings.models.links.registry import link_policy_keys
from warren.components.shared.converted_queues import drop_conversion_arguments
from warren.plan.comparison.consequences.limits import (
    DefinitionsEntry,
    DefinitionsPair,
    describe_policy_change,
    shorter_time_rule,
)
from warren.plan.comparison.consequences.model import Consequence, ResourceChange


def describe_definitions_change(change: ResourceChange) -> Iterator[Consequence]:
    """Yields the consequences of a change to a Secret that holds a definitions document."""
    # A `VirtualHost` has a document of its own, which comes and goes with the component.
    is_of_vhost = "warren:index:VirtualHost$" in (change.before or change.after).get("urn", "")
    if change.is_region_removed or not (change.kind == "changed" or is_of_vhost):
        return
    before, after = _definitions_document(change.old), _definitions_document(change.new)
    for key in (*before, *(key for key in after if key not in before)):
        section, _, identity = key.partition("[")
        name = identity.removesuffix("]")
        rule = _RULES.get(section)
        old, new = before.get(key, {}), after.get(key, {})
        if rule is not None and old != new and not _HEARTBEAT_OBJECTS.match(name):
            yield from rule(name, old, new, DefinitionsPair(before, after))


_HEARTBEAT_OBJECTS = re.compile(r".+/(warren\.federation\.)?warren\.heartbeat(s?$| |\.)")
"""Objects for links' heartbeats, which hold no messages of applications."""


def _definitions_document(inputs: Mapping[str, Any]) -> dict[str, Any]:
    document = (inputs.get("stringData") or {}).get("definitions.json")
    return cast("dict[str, Any]", document) if isinstance(document, dict) else {}


def _describe_queue_change(
    name: str, old: DefinitionsEntry, new: DefinitionsEntry, _sides: DefinitionsPair
) -> Iterator[Consequence]:
    if not new and (
        _is_standby_copy_object(name, "tee", "holes", "role") or name.endswith("/warren.primary")
    ):
        return  # always deleted, and reported with its link
    if not new and _is_standby_copy_object(name, "copy"):
        yield Consequence(
            f"Stream '{name}' gets no more standby copies. It stays until you delete it."
        )
    elif not new:
        yield Consequence(
            f"Queue '{name}' is no longer declared. It is deleted if it is empty and unused; otherwise it "
            "stays, with its policy and the route of its dead letters, and `status` reports it.",
            is_dangerous=True,
        )
    elif old:
        compared = drop_conversion_arguments(old.get("arguments") or {}, new.get("arguments") or {})
        yield from _warn_of_immutable_properties("Queue", name, {**old, "arguments": compared}, new)


def _is_standby_copy_object(name: str, *sorts: str) -> bool:
    """Returns whether the name, with or without its vhost, is that of a standby copy's object of these
    sorts."""
    return re.search(rf"(^|/)warren\.({'|'.join(sorts)})\.", name) is not None


def _describe_exchange_change(
    name: str, old: DefinitionsEntry, new: DefinitionsEntry, _sides: DefinitionsPair
) -> Iterator[Consequence]:
    if not new and _is_standby_copy_object(name, "copy"):
        return  # reported with its link
    if not new:
        yield Consequence(
            f"Exchange '{name}' is no longer declared. It is deleted if nothing is bound to it and no kept "
            "queue dead-letters to it; publishing to it then closes the channel.",
            is_dangerous=True,
        )
    elif old:
        yield from _warn_of_immutable_properties("Exchange", name, old, new)


def _warn_of_immutable_properties(
    kind: str, name: str, old: DefinitionsEntry, new: DefinitionsEntry
) -> Iterator[Consequence]:
    """Warns of changes to properties that RabbitMQ can't change in an existing queue or exchange."""
    for path in _differing_properties(old, new):
        was, now = _property_or_argument(old, path), _property_or_argument(new, path)
        noted = path in ("auto_delete", *(("durable",) if kind == "Queue" else ()))
        then = "it stays as it is" if noted else "`up` fails"
        yield Consequence(
            f"{kind} '{name}': {path} can't be changed from {_format_value(was)} to "
            f"{_format_value(now)}. If it exists, {then} until you delete it with all its messages.",
            is_dangerous=True,
        )


def _differing_properties(old: DefinitionsEntry, new: DefinitionsEntry) -> list[str]:
    properties = [
        key
        for key in ("type", "durable", "auto_delete", "internal")
        if _is_different(old, new, key)
    ]
    arguments = ({**(old.get("arguments") or {}), **(new.get("arguments") or {})}).keys()
    return [
        *properties,
        *(
            key
            for key in sorted(arguments)
            if _property_or_argument(old, key) != _property_or_argument(new, key)
        ),
    ]


def _is_different(old: DefinitionsEntry, new: DefinitionsEntry, key: str) -> bool:
    return old.get(key) != new.get(key)


def _property_or_argument(entry: DefinitionsEntry, key: str) -> Any:
    return entry[key] if key in entry else (entry.get("arguments") or {}).get(key)


def _format_value(value: Any) -> str:
    return (
        "none" if value is None else f"{value}".lower() if isinstance(value, bool) else f"{value}"
    )


def _describe_binding_change(
    name: str, old: DefinitionsEntry, new: DefinitionsEntry, sides: DefinitionsPair
) -> Iterator[Consequence]:
    if new or not old:
        return
    if _is_standby_copy_object(str(old.get("destination")), "tee", "copy"):
        return  # reported with its link
    kind = "queue" if old.get("destination_type") == "queue" else "exchange"
    yield Consequence(
        f"Binding '{name}' is removed: {kind} '{old.get('destination')}' gets no more messages by it"
        + (
            ", unless dead letters of a kept queue need it."
            if _has_leaving_dead_letters(str(old.get("vhost")), sides)
            else "."
        ),
        is_dangerous=True,
    )


def _has_leaving_dead_letters(vhost: str, sides: DefinitionsPair) -> bool:
    """Returns whether a vhost loses a queue, and has a dead-letter exchange that the queue may use."""
    inside = {key: entry for key, entry in sides.before.items() if _is_in_vhost(entry, vhost)}
    return any(key.startswith("queues[") and key not in sides.after for key in inside) and any(
        "dead-letter-exchange" in (entry.get("definition") or {})
        or (entry.get("arguments") or {}).get("x-dead-letter-exchange")
        for entry in inside.values()
    )


def _is_in_vhost(entry: object, vhost: str) -> bool:
    return isinstance(entry, dict) and cast("DefinitionsEntry", entry).get("vhost") == vhost


def _describe_policy_entry(
    name: str, old: DefinitionsEntry, new: DefinitionsEntry, sides: DefinitionsPair
) -> Iterator[Consequence]:
    vhost, own = old.get("vhost"), str(old.get("name"))
    queue = f"queues[{vhost}/{own.removeprefix('warren.queue.')}]"
    stays = (own.startswith("warren.queue.") and queue not in sides.after) or (
        f"vhosts[{vhost}]" not in sides.after
    )
    if old and not new and stays:
        # Its keys apply as long as there are messages, but for those of links.
        keys = cast("DefinitionsEntry", old.get("definition") or {})
        remaining = {key: value for key, value in keys.items() if key not in link_policy_keys()}
        new = {**old, "definition": remaining}
    yield from describe_policy_change(name, old, new, sides)


def _describe_vhost_change(
    name: str, old: DefinitionsEntry, new: DefinitionsEntry, _sides: DefinitionsPair
) -> Iterator[Consequence]:
    was, now = ((side.get("metadata") or {}).get("default_queue_type") for side in (old, new))
    loss = (
        " New queues without a type are classic queues, which are not replicated: their messages are lost "
        "with their broker, and in a failover."
        if now == "classic"
        else ""
    )
    if was and now and was != now:
        yield Consequence(
            f"Vhost '{name}', default_queue_type {was} -> {now}: existing queues keep their type, so "
            f"declaring one again without a type may fail with PRECONDITION_FAILED.{loss}",
            is_dangerous=True,
        )
    elif loss and not was:
        yield Consequence(f"Vhost '{name}' has default_queue_type: classic.{loss}")
    if not new:
        yield Consequence(
            f"Vhost '{name}' is no longer declared. It is deleted once all its queues are empty and unused. "
            "Until then its users keep their permissions, but its links stop.",
            is_dangerous=True,
        )


def _describe_user_change(
    name: str, old: DefinitionsEntry, new: DefinitionsEntry, _sides: DefinitionsPair
) -> Iterator[Consequence]:
    was, now = (set(_user_tags(side)) for side in (old, new))
    gained = sorted(now - was & {"administrator", "policymaker", "management", "monitoring"})
    if "administrator" in now - was:
        yield Consequence(
            f"User '{name}' becomes an administrator: it can read, purge and delete everything, "
            "and create users.",
            is_dangerous=True,
        )
    elif old and gained:
        yield Consequence(f"User '{name}' gets the tags {', '.join(gained)}.")
    # A removed user is reported with its password or its link.


def _user_tags(user: DefinitionsEntry) -> list[str]:
    tags = user.get("tags") or []
    return tags.split(",") if isinstance(tags, str) else [str(item) for item in tags]


def _describe_permission_change(
    _name: str, old: DefinitionsEntry, new: DefinitionsEntry, sides: DefinitionsPair
) -> Iterator[Consequence]:
    opened = [
        verb for verb in ("configure", "write", "read") if new.get(verb) == ".*" != old.get(verb)
    ]
    # The stack's own administrator always has all permissions in a new vhost.
    if opened and str(new.get("user")) != "admin":
        yield Consequence(
            f"User '{new.get('user')}' may {' and '.join(opened)} everything in vhost "
            f"'{new.get('vhost')}'.",
            is_dangerous=True,
        )
    elif old and not new and _has_user_and_vhost(old, sides.after):
        yield Consequence(
            f"User '{old['user']}' loses its permissions in vhost '{old['vhost']}'.",
            is_dangerous=True,
        )


def _has_user_and_vhost(permission: DefinitionsEntry, after: DefinitionsEntry) -> bool:
    return {f"vhosts[{permission['vhost']}]", f"users[{permission['user']}]"} <= after.keys()


def _describe_parameter_change(
    name: str, old: DefinitionsEntry, new: DefinitionsEntry, _sides: DefinitionsPair
) -> Iterator[Consequence]:
    was, now = (side.get("value") for side in (old, new))
    if not isinstance(was, dict) or not isinstance(now, dict):
        return  # a set of upstreams, or a link that is added or removed, which is reported as a whole
    before, after = cast("DefinitionsEntry", was), cast("DefinitionsEntry", now)
    for key in ("message-ttl", "expires"):
        yield from shorter_time_rule(key, "messages that wait longer are lost.", "Link")(
            name, before, after
        )
    safety = {"on-confirm": 2, "on-publish": 1, "no-ack": 0}
    first, second = (str(side.get("ack-mode", "on-confirm")) for side in (before, after))
    if safety.get(second, 0) < safety.get(first, 2):
        yield Consequence(
            f"Link '{name}', ack-mode {first} -> {second}: messages in transit are lost when it "
            "fails.",
            is_dangerous=True,
        )
    yield from _warn_of_weaker_tls(name, _upstream_uris(before), _upstream_uris(after))


def _upstream_uris(upstream: DefinitionsEntry) -> list[str]:
    """The value is one URI, or a list of them."""
    given = upstream.get("uri", "")
    return (
        [str(item) for item in cast("list[Any]", given)]
        if isinstance(given, list)
        else [str(given)]
    )


def _warn_of_weaker_tls(name: str, old: list[str], new: list[str]) -> Iterator[Consequence]:
    for safeguard, sentence in (
        (r"^amqps:", "is no longer encrypted"),
        (r"verify=verify_peer", "no longer verifies the other region's certificate"),
    ):
        if all(re.search(safeguard, uri) for uri in old) and not all(
            re.search(safeguard, uri) for uri in new
        ):
            yield Consequence(f"Link '{name}' {sentence}.", is_dangerous=True)


_RULES: Mapping[
    str, Callable[[str, DefinitionsEntry, DefinitionsEntry, DefinitionsPair], Iterator[Consequence]]
] = {
    "bindings": _describe_binding_change,
    "exchanges": _describe_exchange_change,
    "parameters": _describe_parameter_change,
    "permissions": _describe_permission_change,
    "policies": _describe_policy_entry,
    "queues": _describe_queue_change,
    "users": _describe_user_change,
    "vhosts": _describe_vhost_change,
}
