"""Creates and deletes what carries a migration's messages: queue federation, and shovels either way.

Deleting them loses nothing: what they have not acknowledged returns to its queue.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Sequence
from typing import Literal

from warren.clients.rabbitmq import Management
from warren.clients.stack.queues import Shovels, delete_shovel, list_shovels
from warren.clients.stack.region import api_path
from warren.components.shared.json_types import JsonMapping
from warren.components.shared.names.external import MIGRATION_UPSTREAM, fenced_local_uri
from warren.components.shared.names.link_templates import name_template_component
from warren.setup.migration.clusters import MigrationClusters

Direction = Literal["in", "back"]

UPSTREAM_SET = "federation-upstream-set"
CONSUMER_ARGUMENT = "x-warren-migration"
"""Argument that tells the shovels' consumers from those of applications."""

_TEMPLATES = name_template_component("shovel")


def shovel_name(direction: Direction, queue: str) -> str:
    """Name of a queue's shovel and of its exchange. With the queue's own name it could be too long."""
    return f"{MIGRATION_UPSTREAM}.{direction}.{hashlib.sha256(queue.encode()).hexdigest()[:16]}"


def list_federated_vhosts(management: Management) -> set[str]:
    parameters: Sequence[JsonMapping] = management.get(api_path("parameters", UPSTREAM_SET)) or ()
    return {item["vhost"] for item in parameters if item["name"] == MIGRATION_UPSTREAM}


def set_federated_vhosts(clusters: MigrationClusters, vhosts: Iterable[str]) -> None:
    """Turns federation on in these vhosts, and off in the others.

    In standbys too, where it rests without consumers: it then goes on after a failover.
    """
    wanted = set(vhosts)
    for region in clusters.regions.values():
        with region.management() as management:
            present = list_federated_vhosts(management)
            for vhost in sorted(wanted - present):
                value = {"value": [{"upstream": MIGRATION_UPSTREAM}]}
                management.put(
                    api_path("parameters", UPSTREAM_SET, vhost, MIGRATION_UPSTREAM), value
                )
            for vhost in sorted(present - wanted):
                management.delete(api_path("parameters", UPSTREAM_SET, vhost, MIGRATION_UPSTREAM))


def add_shovels_and_exchanges(
    clusters: MigrationClusters, direction: Direction, queues: Sequence[tuple[str, str]]
) -> None:
    """Has the primary move the messages of queues, by vhost and name, until `remove_shovels_and_exchanges`.

    With the replication of queues each standby gets the shovels too, and runs them once it is promoted.
    """
    if direction == "back":
        with clusters.old.management() as management:
            for vhost, queue in queues:
                _add_exchange(management, vhost, shovel_name(direction, queue), queue)
    primaries = clusters.list_possible_primaries()
    component = _TEMPLATES if primaries else "shovel"
    for region in primaries or [clusters.primary]:
        with region.management() as management:
            for vhost, queue in queues:
                # A queue of some regions only.
                if management.get(api_path("queues", vhost, queue)) is None:
                    continue
                name = shovel_name(direction, queue)
                if direction == "in":
                    _add_exchange(management, vhost, name, queue)
                value = _define_shovel(direction, clusters.old.uris[vhost], vhost, queue)
                management.put(api_path("parameters", component, vhost, name), {"value": value})


def _add_exchange(management: Management, vhost: str, name: str, queue: str) -> None:
    """Through an exchange of their own, messages keep their routing keys and reach no other queue."""
    management.put(api_path("exchanges", vhost, name), {"type": "fanout", "durable": True})
    management.post(api_path("bindings", vhost, "e", name, "q", queue), {"routing_key": ""})


def _define_shovel(
    direction: Direction, old: str | list[str], vhost: str, queue: str
) -> JsonMapping:
    new = fenced_local_uri(vhost)
    return {
        "src-uri": old if direction == "in" else new,
        "src-queue": queue,
        "src-predeclared": True,
        # Applications come first.
        "src-consumer-args": {"x-priority": -1, CONSUMER_ARGUMENT: True},
        "dest-uri": new if direction == "in" else old,
        "dest-exchange": shovel_name(direction, queue),
        "ack-mode": "on-confirm",
        "reconnect-delay": 5,
    }


def list_migration_shovels(management: Management) -> Shovels:
    """Returns the vhost and name of a region's shovels, with those that it has yet to start."""
    return list_shovels(management) | _list_templates(management)


def _list_templates(management: Management) -> Shovels:
    found: Sequence[JsonMapping] = management.get(api_path("parameters", _TEMPLATES)) or ()
    return frozenset((str(item["vhost"]), str(item["name"])) for item in found)


def remove_shovels_and_exchanges(clusters: MigrationClusters, direction: Direction) -> None:
    """Deletes the shovels of one direction in all regions, and their exchanges there."""
    for region in clusters.regions.values():
        with region.management() as management:
            for vhost, name in list_migration_shovels(management):
                if name.startswith(f"{MIGRATION_UPSTREAM}.{direction}."):
                    # First, or an open region would start the shovel again.
                    management.delete(api_path("parameters", _TEMPLATES, vhost, name))
                    delete_shovel(management, vhost, name)
            remove_exchanges(management, direction)


def connection_name(connection: JsonMapping) -> str:
    """The name that a client gave its connection. Those of links and shovels have their own in it."""
    return str((connection.get("client_properties") or {}).get("connection_name"))


def close_orphaned_connections(old: Management, directions: Iterable[Direction]) -> None:
    """Closes what federation and these directions' shovels left in the old cluster. All must be off.

    A link or shovel that is stopped while it starts leaves its connection open, a link's with any messages
    that it has fetched. RabbitMQ restarts links as it stops them, and shovels when their region closes.
    """
    marks = [f"Shovel {MIGRATION_UPSTREAM}.{direction}." for direction in directions]
    marks.append(f"(upstream: {MIGRATION_UPSTREAM},")
    for item in old.get("/api/connections") or ():
        if any(mark in connection_name(item) for mark in marks):
            old.delete(api_path("connections", item["name"]))


def remove_exchanges(management: Management, direction: Direction) -> None:
    """Deletes the exchanges of shovels that are gone."""
    for item in management.get("/api/exchanges?columns=vhost,name") or ():
        if item["name"].startswith(f"{MIGRATION_UPSTREAM}.{direction}."):
            management.delete(api_path("exchanges", item["vhost"], item["name"]))
