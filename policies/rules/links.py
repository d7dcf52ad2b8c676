"""Links: safe upstreams and shovels, limits of their queues, permissions of their users.

What distinguishes the kinds of links is in their entries (`components/settings/models/links/registry.py`).
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import Any

from warren.components.settings.models.links import registry
from warren.components.settings.models.links.base import PARKING_QUEUE
from warren.components.settings.models.links.federation import UNFETCHED_POLICY
from warren.components.settings.models.links.users import parse_downstream_region, parse_link_user
from warren.components.shared.names.external import (
    LINK_PREFIX,
    MIGRATION_UPSTREAM,
    OWN_PARAMETERS_KEY,
    SHOVEL_USER,
)
from warren.components.shared.names.link_templates import name_running_component
from warren.policies.inputs import (
    as_integer,
    as_mappings,
    find_definitions,
    has_unknown_definitions,
    value_at,
)
from warren.policies.model import Findings, RegisteredResource, StackRule

_RIGHTS = ("configure", "write", "read")


def _check_upstream_safety(resources: Sequence[RegisteredResource], _: bool) -> Findings:
    carriers = registry.transports_by_component()
    for item, text in find_definitions(resources):
        others = _list_non_link_parameters(text)
        for entry in as_mappings(text.get("parameters")):
            carrier = carriers.get(name_running_component(str(entry.get("component"))))
            if carrier is None or entry in others:
                continue
            for fault in carrier.find_unsafe_settings(entry.get("value") or {}):
                yield item.urn, f"{carrier.title} '{entry.get('name')}': {fault}"


def _list_non_link_parameters(text: dict[str, Any]) -> list[dict[str, Any]]:
    """Returns the shovels and upstreams within the cluster or to an external one, whose owner decides on
    its logins.
    """
    declared = [
        named
        for entry in as_mappings(text.get("global_parameters"))
        if entry.get("name") == OWN_PARAMETERS_KEY
        for named in as_mappings(value_at(entry, "value.declared"))
    ]
    return [
        entry
        for entry in as_mappings(text.get("parameters"))
        if entry.get("name") == MIGRATION_UPSTREAM
        or str(entry.get("name")).startswith(LINK_PREFIX)
        or {key: entry.get(key) for key in ("vhost", "component", "name")} in declared
    ]


def _check_backlog_limits(resources: Sequence[RegisteredResource], production: bool) -> Findings:
    """Checks that queues that wait for another region have a limit in bytes, by a policy for each
    downstream region.

    Without a limit, the loss of a standby would fill the primary's disks until the disk alarm blocks
    publishers.
    """
    if not production:
        return
    # Patterns of the policies begin like the queues' names.
    prefixes = tuple(f"^{name}" for name in registry.backlog_queue_prefixes())
    for item, text in find_definitions(resources):
        links = _link_users(text)
        users_by_vhost: dict[Any, int] = {}
        for permission in as_mappings(text.get("permissions")):
            if permission.get("user") in links and permission.get("configure", "^$") != "^$":
                users_by_vhost[permission.get("vhost")] = (
                    users_by_vhost.get(permission.get("vhost"), 0) + 1
                )
        for vhost, users in users_by_vhost.items():
            bounded = [
                entry
                for entry in as_mappings(text.get("policies"))
                if entry.get("vhost") == vhost
                and entry.get("name") != UNFETCHED_POLICY
                and str(entry.get("pattern")).startswith(prefixes)
                and (as_integer(value_at(entry, "definition.max-length-bytes")) or 0) > 0
            ]
            if len(bounded) < users:
                yield (
                    item.urn,
                    f"vhost '{vhost}': {users} downstream region(s), but {len(bounded)} policies "
                    "with max-length-bytes for their queues",
                )
        for queue in as_mappings(text.get("queues")):
            name = str(queue.get("name"))
            if name.startswith(registry.declared_queue_prefixes()) and not _has_byte_limit(
                text, queue
            ):
                yield (
                    item.urn,
                    f"vhost '{queue.get('vhost')}': '{name}' has no max-length-bytes",
                )


def _has_byte_limit(text: dict[str, Any], queue: dict[str, Any]) -> bool:
    return any(
        entry.get("vhost") == queue.get("vhost")
        and re.search(str(entry.get("pattern")), str(queue.get("name")))
        and (as_integer(value_at(entry, "definition.max-length-bytes")) or 0) > 0
        for entry in as_mappings(text.get("policies"))
    )


def _link_users(text: dict[str, Any]) -> set[Any]:
    """Returns the users that log in from another region. An application's may lack a password too."""
    return {
        user.get("name")
        for user in as_mappings(text.get("users"))
        if not user.get("password_hash")
        and not user.get("password")
        and re.match(r"link(:|-|$)", str(user.get("name")))
    } - {SHOVEL_USER}


def _check_link_permissions(resources: Sequence[RegisteredResource], _: bool) -> Findings:
    """Checks that a link's user can access only the queues that a link of its region consumes.

    It may also read a queue with the name of an exchange, which the settings allow by `exposed_to_links`.
    """
    consumed = list(_find_consumed_queues(resources))
    # The link that consumes a queue is in the other region's definitions.
    links_unknown = has_unknown_definitions(resources)
    for item, text in find_definitions(resources):
        links = _link_users(text)
        exchanges = {
            (entry.get("vhost"), entry.get("name")) for entry in as_mappings(text.get("exchanges"))
        }
        for permission in as_mappings(text.get("permissions")):
            if permission.get("user") not in links:
                continue
            for queue in as_mappings(text.get("queues")):
                name = str(queue.get("name"))
                given = [key for key in _RIGHTS if re.search(str(permission.get(key, "^$")), name)]
                if given == ["read"] and (
                    links_unknown
                    or (queue.get("vhost"), name) in exchanges
                    or name == PARKING_QUEUE  # which is always empty
                    or _is_link_queue_of(str(permission.get("user")), name)
                    or any(
                        user == permission.get("user")
                        and vhost == permission.get("vhost")
                        and re.search(pattern, name)
                        for user, vhost, pattern in consumed
                    )
                ):
                    continue
                if queue.get("vhost") == permission.get("vhost") and given:
                    yield (
                        item.urn,
                        f"a link's user '{permission.get('user')}' has the permissions "
                        f"{', '.join(given)} for queue '{name}', so another region can read or "
                        "purge it",
                    )


def _is_link_queue_of(user: str, queue: str) -> bool:
    """Returns whether a queue belongs to a link of this user's region."""
    region = parse_downstream_region(user)
    return region is not None and (
        queue == f"warren.role.to.{region}"
        or queue.startswith(registry.readable_queue_prefixes(region))
    )


def _find_consumed_queues(
    resources: Sequence[RegisteredResource],
) -> Iterator[tuple[str | None, Any, str]]:
    """Yields the queues that links consume: the link's user, the vhost, and a pattern of the queues'
    names.
    """
    carriers, keys = registry.transports_by_component(), registry.link_policy_keys()
    for _, text in find_definitions(resources):
        upstreams: dict[tuple[Any, Any], set[str | None]] = {}
        parameters = as_mappings(text.get("parameters"))
        for entry in parameters:
            carrier, value = (
                carriers.get(name_running_component(str(entry.get("component")))),
                entry.get("value") or {},
            )
            if carrier is None:
                continue
            users = {parse_link_user(uri) for uri in carrier.list_remote_uris(value)}
            upstreams[entry.get("vhost"), entry.get("name")] = users
            if carrier.queue_key and carrier.queue_key in value:
                for user in users:
                    yield user, entry.get("vhost"), f"^{re.escape(str(value[carrier.queue_key]))}$"
        for policy in as_mappings(text.get("policies")):
            if policy.get("apply-to") == "exchanges":
                continue
            named = {str(value_at(policy, f"definition.{key}")) for key in keys}
            named |= {
                str(member.get("upstream"))
                for entry in parameters
                if entry.get("vhost") == policy.get("vhost") and entry.get("name") in named
                for member in as_mappings(entry.get("value"))
            }
            for name in named:
                for user in upstreams.get((policy.get("vhost"), name), ()):
                    yield user, policy.get("vhost"), str(policy.get("pattern"))


RULES = (
    StackRule(
        "upstream-safe",
        "mandatory",
        "Federation upstreams and shovels do not lose messages, and use verified TLS.",
        "Set queue-type quorum, resource-cleanup-mode never, ack-mode on-confirm, and amqps with "
        "verify_peer.",
        _check_upstream_safety,
    ),
    StackRule(
        "links-only-carry",
        "mandatory",
        "Links' users have no access to other queues, or another region could read and purge them.",
        "Give the user a pattern that matches only what its links carry.",
        _check_link_permissions,
    ),
    StackRule(
        "backlog-bounded",
        "mandatory",
        "In production links' queues have a limit in bytes.",
        "Set a policy with max-length-bytes on the queues of each downstream region.",
        _check_backlog_limits,
    ),
)
