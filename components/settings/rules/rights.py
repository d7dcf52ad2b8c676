"""Declarations that would give a user more than was named. `unsafe.py` lists these rules."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterator, Sequence

from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.links import LinkBase
from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.name_selection import (
    ROLE_RIGHTS,
    build_role_pattern,
)
from warren.components.settings.models.topology.topology import Topology, topology_in_region
from warren.components.settings.rabbitmq.names import MAX_PATTERN_BYTES
from warren.components.settings.validation.model import Finding
from warren.components.shared.argument_names import is_stack_shaped

_OBJECTS = {"write": "exchanges", "read": "queues"}
"""What each permission of a role is for."""


def find_excess_rights(settings: Settings) -> Iterator[Finding]:
    """Reports what depends on a stack's links and brokers."""
    yield from find_overlong_roles(settings.topology, settings.regions, settings.brokers)
    yield from find_exposed_queues(settings.links, settings.topology)


def find_unnamed_vhosts(topology: Topology) -> Iterator[Finding]:
    """Reports the users with a role of fixed rights that do not say which of several vhosts are theirs."""
    if len(topology.vhosts) < 2:
        return
    line = f"vhosts: {json.dumps(list(topology.vhosts), ensure_ascii=False)}"
    remedy = "without the vhosts that it does not need"
    if "users" not in topology.model_fields_set:
        users = ", ".join(f"{role}: {{role: {role}, {line}}}" for role in topology.users)
        yield (
            ("topology", "users"),
            "missing, so the default users would get every vhost, also each that is added later; "
            f"write users: {{{users}}}, each {remedy}",
        )
        return
    for name, user in topology.users.items():
        if user.role in (*ROLE_RIGHTS, "framework") and user.vhosts is None:
            yield (
                ("topology", "users", name, "vhosts"),
                f"missing, so this {user.role} would get every vhost, also each that is added later; "
                f"write {line}, {remedy}",
            )


def find_restricted_administrators(topology: Topology) -> Iterator[Finding]:
    """Reports administrators with `vhosts`: RabbitMQ's tag `administrator` is for the whole cluster."""
    for name, user in topology.users.items():
        if user.role == "administrator" and user.vhosts is not None:
            yield (
                ("topology", "users", name, "vhosts"),
                "does not restrict an administrator, who can give itself permissions in every vhost; "
                "remove it, or write role: application with permissions and tags: [management]",
            )


def find_overlong_roles(
    topology: Topology, regions: Collection[str], brokers: Collection[Broker]
) -> Iterator[Finding]:
    """Reports the users with a role whose permission has to list more names than RabbitMQ allows."""
    parts = [topology_in_region(topology, region) for region in regions]
    overlong = {
        (role, vhost): right
        for role in ROLE_RIGHTS.keys() & {user.role for user in topology.users.values()}
        for right in ROLE_RIGHTS[role]
        for part in parts
        for vhost in topology.vhosts
        if len(build_role_pattern(part, vhost, role, right, brokers).encode()) > MAX_PATTERN_BYTES
    }
    for name, vhosts in topology.vhosts_by_application_user().items():
        role = topology.users[name].role
        for vhost in (vhost for vhost in vhosts if (role, vhost) in overlong):
            objects = _OBJECTS[overlong[role, vhost]]
            example = ", ".join(f"{right}: '^orders'" for right in ROLE_RIGHTS[role])
            if is_stack_shaped():
                example = f"{json.dumps(vhost, ensure_ascii=False)}: {{{example}}}"
            yield (
                ("topology", "users", name, "role"),
                f"only a list tells the declared {objects} of vhost '{vhost}' from what other users may "
                f"declare or use there, and it exceeds RabbitMQ's {MAX_PATTERN_BYTES} bytes; write role: "
                f"application, with a pattern for its {objects}, such as permissions: "
                f"{{{example}}}",
            )


def find_exposed_queues(links: Sequence[LinkBase], topology: Topology) -> Iterator[Finding]:
    """Reports the queues with the name of a linked exchange: RabbitMQ's permissions apply to both."""
    exposed = {
        (link.vhost, name)
        for link in links
        if (vhost := topology.vhosts.get(link.vhost)) is not None
        for name in link.readable_exchanges(vhost)
        if name in vhost.queues and not vhost.queues[name].exposed_to_links
    }
    for vhost_name, name in sorted(exposed):
        yield (
            ("topology", "vhosts", vhost_name, "queues", name),
            "has the name of a federated exchange, so the link's user could read and purge this queue; "
            f"name a new queue otherwise, such as {name}.work. To keep the name, write "
            "exposed_to_links: true for the queue (docs/security.md#a-queue-named-like-a-linked-exchange)",
        )
