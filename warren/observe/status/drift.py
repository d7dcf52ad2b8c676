"""Compares a region's live definitions with the declared ones.

Both are RabbitMQ definitions documents: the declared one is imported by the region's topology job, the live
one is the answer to `GET /api/definitions`. An object has drifted if it is declared, and missing or
different, or if a declared setting is not in effect on it (`overridden`). Undeclared objects are no drift,
nor is the absence of those that RabbitMQ deletes by itself (`transient`).

Only an administrator can read the live ones (`rabbit_mgmt_wm_definitions`, `rabbit_mgmt_wm_users`:
is_authorized_admin). `status` uses the administrator for these GET requests only, and the monitoring user for
everything else.
"""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal

from warren.clients.rabbitmq import Management, ManagementError
from warren.clients.stack.region import ADMIN, FENCE_PARAMETER, api_path
from warren.components.shared.converted_queues import drop_conversion_arguments
from warren.components.shared.json_types import JsonMapping
from warren.observe.status import transient
from warren.observe.status.overridden import find_overridden
from warren.observe.status.preserved import adopt_backlog_limits, drop_queue_arguments

Document = Mapping[str, Any]


@dataclass(frozen=True)
class Drift:
    """An object that differs from its declaration.

    Attributes:
        kind: section of the definitions document.
        name: the object, with its vhost.
        state: missing or changed.
        detail: the difference; without password hashes and values of parameters, which may have a URI with a
            password.
    """

    kind: str
    name: str
    state: Literal["missing", "changed"]
    detail: str = ""

    def __str__(self) -> str:
        if self.state == "changed":
            return f"{self.name}: {self.detail}"
        return f"{self.name} is missing{self.detail}"


@dataclass(frozen=True)
class _Section:
    """How objects of a section are identified and shown.

    Attributes:
        identity: fields that identify an object.
        words: format of its name, from those fields.
        secret: do not show values.
    """

    section: str
    identity: tuple[str, ...]
    words: str
    secret: bool = False


VHOSTS = _Section("vhosts", ("name",), "vhost {name}")
USERS = _Section("users", ("name",), "user {name}")
EXCHANGES = _Section("exchanges", ("vhost", "name"), "exchange {name} in vhost {vhost}")

_BINDING = ("vhost", "source", "destination", "destination_type", "routing_key", "arguments")

_KINDS = (
    VHOSTS,
    USERS,
    _Section("permissions", ("vhost", "user"), "permission of user {user} in vhost {vhost}"),
    _Section(
        "topic_permissions",
        ("vhost", "user", "exchange"),
        "topic permission of user {user} on exchange {exchange} in vhost {vhost}",
    ),
    _Section(
        "parameters",
        ("vhost", "component", "name"),
        "parameter {component} {name} in vhost {vhost}",
        secret=True,
    ),
    _Section("global_parameters", ("name",), "global parameter {name}", secret=True),
    _Section("policies", ("vhost", "name"), "policy {name} in vhost {vhost}"),
    EXCHANGES,
    _Section("queues", ("vhost", "name"), "queue {name} in vhost {vhost}"),
    _Section(
        "bindings",
        _BINDING,
        "binding of {destination_type} {destination} to exchange {source} by '{routing_key}' in "
        "vhost {vhost}",
    ),
)

_PASSWORD = ("password_hash", "hashing_algorithm")

_LEFT_OUT: Mapping[str, Any] = {"arguments": {}, "auto_delete": False, "internal": False}
"""Default values, which an export omits."""

MEMORY = "warren_declared"
"""The global parameter in which the topology job stores what it declared, to delete it when it is removed."""

REVISION = "warren_revision"
"""The global parameter in which the topology job stores a document's `revision`."""

LOCKED_OUT = Drift(
    "users",
    f"user {ADMIN}",
    "changed",
    "it does not exist or has another password, so other differences cannot be read",
)

_SHOWN = 80
"""Characters of a value that are shown."""

_TOLD = 10
"""Drifted objects of a region that are listed in text output; `--json` has all."""


def fetch_definitions(
    management: Management, password: str, declared: Sequence[Document]
) -> Document | None:
    """Reads a region's live definitions; None if the administrator is refused.

    Raises:
        ManagementError: they cannot be read, though the administrator exists.
    """
    try:
        administrator = management.as_user(ADMIN, password)
        live: dict[str, Any] = administrator.get("/api/definitions") or {}
        # An export omits internal exchanges (`rabbit_definitions:list_exchanges`).
        hidden = [
            administrator.get(api_path("exchanges", item["vhost"], item["name"]))
            for document in declared
            for item in list_internal_exchanges(document)
        ]
    except ManagementError as error:
        if error.status == 401:
            return None
        raise
    exchanges = [*live.get("exchanges", ()), *(item for item in hidden if item)]
    return {**live, "exchanges": exchanges}


def describe_drift(differences: Sequence[Drift]) -> list[str]:
    """Returns the differences as a few lines of text."""
    lines = [str(item) for item in differences[:_TOLD]]
    if len(differences) > _TOLD:
        lines.append(
            f"and {len(differences) - _TOLD} more objects that differ from their declaration"
        )
    return lines


def find_drift(declared: Document, live: Document) -> list[Drift]:
    """Returns all differences, in the order in which the topology job would repair them.

    Args:
        declared: the region's declared definitions.
        live: the exported definitions; objects that an export omits may be added.
    """
    declared, live = (
        drop_queue_arguments(_drop_agent_limits(declared)),
        drop_queue_arguments(live),
    )
    declared = adopt_backlog_limits(declared, live)
    gone_vhosts = _find_missing_names(VHOSTS, declared, live)
    gone_users = _find_missing_names(USERS, declared, live)
    left = transient.find_absent_transients(declared, live)
    swallowed: Counter[tuple[str, str]] = Counter()
    found: list[tuple[Drift, tuple[str, str] | None]] = []
    for kind in _KINDS:
        there = {_identify_object(kind, item): item for item in live.get(kind.section) or ()}
        for item in declared.get(kind.section) or ():
            if _is_self_deleting(kind, item) or transient.is_part_of_absent(
                kind.section, item, left
            ):
                continue
            owner = _find_missing_owner(kind, item, gone_vhosts, gone_users)
            if owner is not None:
                swallowed[owner] += 1
                continue
            mine = (kind.section, str(item["name"])) if kind in (VHOSTS, USERS) else None
            found += [
                (one, mine)
                for one in _find_object_drift(kind, item, there.get(_identify_object(kind, item)))
            ]
    drifted = [_add_missing_contents(one, swallowed[mine] if mine else 0) for one, mine in found]
    drifted += [
        Drift(section, name, "changed", text)
        for section, name, text in find_overridden(declared, live)
    ]
    recorded = {item["name"] for item in live.get("global_parameters") or ()}
    return drifted + [
        Drift("global_parameters", f"global parameter {name}", "missing")
        for name in ([MEMORY, REVISION] if "revision" in declared else [MEMORY])
        if name not in recorded
    ]


def index_objects(document: Document) -> dict[tuple[str, ...], JsonMapping]:
    """Returns a document's objects, by their section followed by what identifies them in it."""
    return {
        (kind.section, *_identify_object(kind, item)): item
        for kind in _KINDS
        for item in document.get(kind.section) or ()
    }


def compare_object(section: str, item: JsonMapping, live: JsonMapping | None) -> Drift | None:
    """Returns how the live object, if there is one, differs from another one."""
    kind = next(kind for kind in _KINDS if kind.section == section)
    return next(iter(_find_object_drift(kind, item, live)), None)


def list_fenced_users(declared: Document) -> list[str]:
    """Returns the users that cannot connect while the region is closed."""
    return [
        name
        for item in declared.get("global_parameters") or ()
        if item["name"] == FENCE_PARAMETER
        for name in item["value"]["users"]
    ]


def _drop_agent_limits(declared: Document) -> Document:
    kept_out = list_fenced_users(declared)
    return {
        **declared,
        "users": [
            {key: value for key, value in user.items() if key != "limits"}
            if user["name"] in kept_out
            else user
            for user in declared.get("users") or ()
        ],
    }


def _is_self_deleting(kind: _Section, item: JsonMapping) -> bool:
    """Returns whether an object is a shovel that deletes itself when it has finished. The topology job
    creates it once."""
    value = item.get("value")
    return (
        kind.section == "parameters"
        and isinstance(value, Mapping)
        and value.get("src-delete-after", "never") != "never"
    )


def list_internal_exchanges(declared: Document) -> list[JsonMapping]:
    """Returns the declared internal exchanges."""
    return [item for item in declared.get("exchanges") or () if item.get("internal")]


def _find_missing_names(kind: _Section, declared: Document, live: Document) -> set[str]:
    there = {item["name"] for item in live.get(kind.section) or ()}
    return {item["name"] for item in declared.get(kind.section) or ()} - there


def _find_missing_owner(
    kind: _Section, item: JsonMapping, gone_vhosts: set[str], gone_users: set[str]
) -> tuple[str, str] | None:
    """Returns the missing vhost or user to which the object belongs."""
    if item.get("vhost") in gone_vhosts:
        return VHOSTS.section, item["vhost"]
    if kind.section.endswith("permissions") and item.get("user") in gone_users:
        return USERS.section, item["user"]
    return None


def _add_missing_contents(one: Drift, swallowed: int) -> Drift:
    if one.state == "changed" or not swallowed:
        return one
    noun = "permission" if one.kind == USERS.section else "declared object"
    text = f", with its {swallowed} {noun}{'s' if swallowed > 1 else ''}"
    return Drift(one.kind, one.name, one.state, text)


def _identify_object(kind: _Section, item: JsonMapping) -> tuple[str, ...]:
    return tuple(_canonical_json(item.get(key, _LEFT_OUT.get(key, ""))) for key in kind.identity)


def _find_object_drift(
    kind: _Section, item: JsonMapping, live: JsonMapping | None
) -> Iterable[Drift]:
    name = kind.words.format_map(item)
    if kind.section == "bindings" and item.get("arguments"):
        name = f"{name} with arguments {_format_value(item['arguments'])}"
    if live is None:
        yield Drift(kind.section, name, "missing")
        return
    keys = [key for key in item if key not in kind.identity]
    said = [
        text for key in keys for text in _describe_field_differences(kind, key, item[key], live)
    ]
    if said:
        # A changed password differs in hash and algorithm: report it once.
        yield Drift(kind.section, name, "changed", ", ".join(dict.fromkeys(said)))


def _describe_field_differences(
    kind: _Section, key: str, wanted: Any, live: JsonMapping
) -> Iterable[str]:
    has: Any = live.get(key, _LEFT_OUT.get(key))
    if key == "tags":
        wanted, has = _parse_tags(wanted), _parse_tags(has)
    if (kind.section, key) == ("queues", "arguments") and has:
        has = drop_conversion_arguments(has, wanted)
    if key == "metadata":
        # The broker adds a description and tags of its own.
        has = {name: (has or {}).get(name) for name in wanted}
    if _canonical_json(wanted) == _canonical_json(has):
        return
    if kind is USERS and key in _PASSWORD:
        yield "the password differs from the declared one"
    elif isinstance(wanted, Mapping) and isinstance(has, Mapping | list):
        yield from _describe_nested_differences(
            kind, wanted, has if isinstance(has, Mapping) else {}
        )
    elif kind.secret:
        yield f"{key} differs from the declared one"
    else:
        yield f"{key} is {_format_value(has)}, declared is {_format_value(wanted)}"


def _describe_nested_differences(
    kind: _Section, wanted: Mapping[str, Any], has: Mapping[str, Any]
) -> Iterable[str]:
    for key in sorted({*wanted, *has}):
        if key not in has:
            yield f"{key} is missing"
        elif key not in wanted:
            yield f"{key} was added"
        elif _canonical_json(wanted[key]) != _canonical_json(has[key]):
            known = (
                ""
                if kind.secret
                else f" is {_format_value(has[key])}, declared is {_format_value(wanted[key])}"
            )
            yield f"{key}{known or ' differs from the declared one'}"


def _parse_tags(value: Any) -> list[str]:
    """Also accepts one comma-separated string, as RabbitMQ wrote tags before 3.9."""
    items: Sequence[str] = value.split(",") if isinstance(value, str) else value or ()
    return sorted(item for item in items if item)


def _canonical_json(value: Any) -> str:
    """Returns the same text for equal values. RabbitMQ writes an empty table as [] or as {}."""
    return json.dumps(_normalize_empty_tables(value), sort_keys=True)


def _normalize_empty_tables(value: Any) -> Any:
    if isinstance(value, Mapping):
        return {key: _normalize_empty_tables(item) for key, item in value.items()} or []
    return [_normalize_empty_tables(item) for item in value] if isinstance(value, list) else value


def _format_value(value: Any) -> str:
    text = value if isinstance(value, str) else json.dumps(value, sort_keys=True)
    text = f"'{text}'" if isinstance(value, str) else text
    return text if len(text) <= _SHOWN else f"{text[:_SHOWN]}..."
