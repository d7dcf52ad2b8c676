"""Converts users, with their permissions and password hashes."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Any, cast

from warren.components.settings.models.topology.permissions import (
    ALL_BUT_LINK_OBJECTS,
    find_matching_link_object,
)
from warren.components.settings.models.topology.users import (
    BUILT_IN_USERS,
    OWN_PREFIXES,
    detect_hash_algorithm,
)
from warren.components.settings.rabbitmq.patterns import find_pattern_error
from warren.components.shared.json_types import JsonObject
from warren.project.passwords import HASH, password_variable
from warren.setup.importing.notes import Notes


@dataclass(frozen=True)
class Credential:
    """A user's password, or RabbitMQ's hash of it if `hashed`."""

    value: str
    hashed: bool


_PATTERNS = ("configure", "write", "read")


def convert_users(
    definitions: Sequence[JsonObject],
    permissions: Sequence[JsonObject],
    topics: Sequence[JsonObject],
    notes: Notes,
) -> tuple[dict[str, JsonObject], dict[str, Credential]]:
    """Converts exported users with their permissions; returns their settings and credentials by name."""
    declared: dict[str, JsonObject] = {}
    secrets: dict[str, Credential] = {}
    owners: dict[str, str] = {}
    rights, topic_rights = _group_by_user(permissions), _group_by_user(topics)
    names = {item["name"] for item in definitions}
    for name in sorted({*rights, *topic_rights} - names):
        notes.add_omission(
            f"permissions of '{name}'",
            "RabbitMQ refuses permissions of a user that does not exist; import the user too",
        )
    for item in definitions:
        old = item["name"]
        if old == "guest":
            notes.add_omission(
                "user 'guest'",
                "by default RabbitMQ lets it connect from localhost only; declare a user for applications",
            )
            continue
        name = _unreserved_user_name(old, names, notes)
        user = _convert_user(item, name, rights.get(old, []), notes)
        if user is None:
            continue
        declared[name] = user
        if user["role"] != "application":
            _note_unused_operator_keys(item, user["role"], topic_rights.get(old, []), notes)
            continue
        for entry in topic_rights.get(old, []):
            if not entry.get("exchange"):
                notes.add_omission(
                    f"topic permission of '{old}' for the default exchange",
                    "RabbitMQ checks those of topic exchanges only",
                )
                continue
            of_vhost = user.setdefault("topics", {}).setdefault(entry.get("vhost", "/"), {})
            of_vhost[entry["exchange"]] = {key: entry.get(key) or "^$" for key in ("write", "read")}
        secret = _read_credential(item, name, notes)
        if secret is None:
            continue
        variable = password_variable(f"{HASH if secret.hashed else ''}{name}")
        owner = owners.setdefault(variable, name)
        if owner != name:
            notes.add_change(
                ("topology", "users", name),
                f"gets a new password, since {variable} holds that of '{owner}': `warren client`",
            )
        else:
            user["password"] = "hashed" if secret.hashed else "given"
            secrets[name] = secret
    return declared, secrets


def _note_unused_operator_keys(
    item: JsonObject, role: str, topics: Sequence[JsonObject], notes: Notes
) -> None:
    unused = {
        "tags": set(parse_tags(item.get("tags") or [])) - {role},
        **{
            key: item.get(key)
            for key in ("password", "password_hash", "hashing_algorithm", "limits")
        },
        "topic_permissions": topics,
    }
    for key in (key for key, value in unused.items() if value):
        notes.add_omission(
            f"{key} of user '{item['name']}'",
            f"warren sets the password and rights of the role {role}",
        )


def _group_by_user(entries: Sequence[JsonObject]) -> dict[str, list[JsonObject]]:
    groups: dict[str, list[JsonObject]] = {}
    for entry in entries:
        groups.setdefault(entry["user"], []).append(entry)
    return groups


def _unreserved_user_name(name: str, taken: Collection[str], notes: Notes) -> str:
    """Returns the user's name, or another one if warren reserves it. A password hash does not depend on
    the name."""
    if name not in BUILT_IN_USERS and not name.lower().startswith(OWN_PREFIXES):
        return name
    new = name
    while new in taken:
        new = f"imported-{new}"
    notes.add_change(
        ("topology", "users", new),
        f"renamed, since warren reserves the name '{name}'; change it in its applications",
    )
    return new


def parse_tags(given: Any) -> list[str]:
    """Returns tags as a list; before RabbitMQ 3.9 they are one string with commas."""
    tags = cast("list[Any]", given) if isinstance(given, list) else str(given).split(",")
    return [text for tag in tags if (text := str(tag).strip())]


def _convert_user(
    item: JsonObject, name: str, permissions: Sequence[JsonObject], notes: Notes
) -> JsonObject | None:
    loc = ("topology", "users", name)
    tags = parse_tags(item.get("tags") or [])
    if not permissions:
        for role in ("administrator", "monitoring"):
            if role in tags:
                notes.add_change(loc, "gets a new password in each region: docs/security.md")
                return {"role": role}
        notes.add_omission(
            f"user '{name}'",
            "it has no permissions in any vhost, so RabbitMQ refuses its connections",
        )
        return None
    user: JsonObject = {"role": "application", "permissions": {}}
    for entry in permissions:
        vhost = str(entry.get("vhost", "/"))
        # An empty pattern allows nothing, as the default does.
        patterns = {key: entry[key] for key in _PATTERNS if entry.get(key)}
        for key, pattern in patterns.items():
            if (
                find_pattern_error(pattern) is None
                and find_matching_link_object(pattern) is not None
            ):
                patterns[key] = exclude_link_queues(pattern)
                notes.add_change(
                    (*loc, "permissions", vhost), "narrower patterns, without the queues of links"
                )
        user["permissions"][vhost] = patterns
    if "administrator" in tags:
        notes.add_change(
            loc,
            "without the tag administrator; warren's own user admin has it: docs/security.md",
        )
        tags = ["management", *(tag for tag in tags if tag not in ("administrator", "management"))]
    if tags:
        user["tags"] = tags
    if item.get("limits"):
        user["limits"] = convert_limits(item["limits"], ("max-connections", "max-channels"))
    return user


def convert_limits(value: Any, keys: Sequence[str]) -> JsonObject:
    """Converts the limits with these keys of RabbitMQ to settings; an absent limit becomes -1."""
    given = cast("dict[str, Any]", value) if isinstance(value, dict) else {}
    return {key.replace("-", "_"): given.get(key, -1) for key in keys}


def exclude_link_queues(pattern: str) -> str:
    """Returns a pattern that matches the same names, except those of links' queues."""
    if pattern in (".*", "^.*$", "^.*", ".*$", ".+", "^.+$"):
        return ALL_BUT_LINK_OBJECTS
    return f"{ALL_BUT_LINK_OBJECTS.removesuffix('.*')}(?=.*(?:{pattern}))"


def _read_credential(item: JsonObject, name: str, notes: Notes) -> Credential | None:
    """Returns the user's password or hash; None if it needs a new password."""
    if item.get("password"):
        if item.get("password_hash"):
            notes.add_omission(
                f"password_hash of user '{item['name']}'", "its password is imported"
            )
        return Credential(str(item["password"]), hashed=False)
    given = str(item.get("password_hash") or "")
    try:
        algorithm = detect_hash_algorithm(name, given)
    except ValueError:
        notes.add_change(
            ("topology", "users", name),
            "gets a new password, since the files have no password, and no password_hash of a known "
            "hashing_algorithm: `warren client`",
        )
        return None
    if item.get("hashing_algorithm", algorithm) != algorithm:
        notes.add_change(
            ("topology", "users", name),
            f"with hashing_algorithm {algorithm}, since its hash has the length of that one",
        )
    return Credential(given, hashed=True)
