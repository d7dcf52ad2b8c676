"""Keeps imported shovels from losing messages, and removes what only left-out ones needed."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from warren.components.settings import Settings
from warren.components.settings.models.topology.routing import reachable_nodes
from warren.components.settings.rules.link_losses import (
    choose_on_restart,
    has_dropping_delivery_limit,
)
from warren.components.shared.json_types import JsonObject
from warren.setup.importing.definitions import section_items
from warren.setup.importing.external_clusters import ExternalClusters
from warren.setup.importing.notes import Notes
from warren.setup.importing.uris import LeftOutError, convert_uris
from warren.values import mapping_at


def settle_shovel_losses(values: JsonObject, settings: Settings, notes: Notes) -> bool:
    """Writes what `find_lossy_shovels` would ask for. Returns whether the values have changed."""
    topology, declared = settings.topology, mapping_at(values, "topology", "vhosts")
    noted = len(notes.entries)
    for own, vhost in topology.vhosts.items():
        for key, shovel in vhost.shovels.items():
            if outcome := choose_on_restart(topology, own, shovel):
                declared[own]["shovels"][key]["on_restart"] = outcome
                notes.add_change(
                    ("topology", "vhosts", own, "shovels", key),
                    f"may {outcome} messages after each disconnection, as in the old cluster",
                )
            name, queue = shovel.source.vhost or own, shovel.source.queue or ""
            if not shovel.has_external_source and has_dropping_delivery_limit(
                topology.vhosts[name], queue
            ):
                given = declared[name]["queues"][queue]
                given.get("arguments", {}).pop("x-delivery-limit", None)
                given["delivery_limit"] = -1
                notes.add_change(
                    ("topology", "vhosts", name, "queues", queue),
                    "without its delivery limit: a shovel consumes the queue, and each of its reconnects "
                    "counts as a delivery",
                )
    return len(notes.entries) > noted


def drop_shovels_without_reader(
    values: JsonObject,
    settings: Settings,
    definitions: JsonObject,
    clusters: ExternalClusters,
    notes: Notes,
) -> bool:
    """Leaves out each shovel into an exchange whose reader was left out. Returns whether there was one.

    Such a shovel would take messages from where they are safe, and the exchange would drop them.
    """
    declared = mapping_at(values, "topology", "vhosts")
    readers = list(_list_exchange_readers(definitions, clusters))
    feeders = list(_list_fed_exchanges(settings))
    has_dropped = False
    while True:
        lost = {
            place: name
            for own, name, place in readers
            if name not in mapping_at(declared, own, "shovels")
        }
        doomed = [
            (own, key, place)
            for own, key, places in feeders
            if key in declared[own]["shovels"]
            for place in sorted(places & lost.keys())[:1]
        ]
        if not doomed:
            return has_dropped
        for own, key, place in doomed:
            del declared[own]["shovels"][key]
            notes.add_omission(
                f"shovel '{key}' in vhost '{own}'",
                f"it feeds the exchange '{place[1]}', whose shovel '{lost[place]}' is left out, so its "
                "messages would be lost; declare both",
            )
        has_dropped = True


def note_unread_destinations(settings: Settings, notes: Notes) -> None:
    """Notes each shovel into an exchange that leads to no queue, shovel or upstream."""
    vhosts = settings.topology.vhosts
    read = {
        (end.vhost or own, end.exchange)
        for own, vhost in vhosts.items()
        for end in (*(item.source for item in vhost.shovels.values()), *vhost.upstreams.values())
        if end.external is None
    }
    read |= {(own, x.exchange) for own, vhost in vhosts.items() for x in vhost.bindings if x.queue}
    for own, key, places in _list_fed_exchanges(settings):
        if not places & read:
            notes.add_change(
                ("topology", "vhosts", own, "shovels", key),
                "no declared queue is bound to its destination, which drops messages until an application "
                "binds one",
            )


def _list_fed_exchanges(settings: Settings) -> Iterator[tuple[str, str, set[tuple[str, str]]]]:
    """Yields vhost and name of each shovel into an exchange of the stack, with the exchanges it reaches."""
    vhosts = settings.topology.vhosts
    for own, vhost in vhosts.items():
        for key, shovel in vhost.shovels.items():
            end = shovel.destination
            if end.external is None and end.exchange is not None:
                name = end.vhost or own
                nodes = reachable_nodes(vhosts[name], ("exchange", end.exchange))
                yield own, key, {(name, node) for kind, node in nodes if kind == "exchange"}


def _list_exchange_readers(
    definitions: JsonObject, clusters: ExternalClusters
) -> Iterator[tuple[str, str, tuple[str, str]]]:
    """Yields vhost and name of each exported shovel, with the vhost and exchange that it may have read."""
    for item in section_items(definitions, "parameters"):
        own, value = item.get("vhost", "/"), mapping_at(item, "value")
        if item["component"] != "shovel" or not value.get("src-exchange"):
            continue
        try:
            source = convert_uris(
                value.get("src-uri"), (), ExternalClusters(own=clusters.own), Notes()
            )
        except LeftOutError:
            yield own, item["name"], (own, str(value["src-exchange"]))
            continue
        if source.external is None:
            yield own, item["name"], (source.vhost or "/", str(value["src-exchange"]))


def drop_unused_clusters(values: JsonObject, clusters: ExternalClusters, notes: Notes) -> None:
    """Removes the external clusters, and the notes on changes, of shovels and upstreams that are left out."""
    vhosts = mapping_at(values, "topology", "vhosts")
    used = {mapping_at(values, "migration").get("from")}
    for vhost in vhosts.values():
        ends = [*vhost.get("upstreams", {}).values()]
        for shovel in vhost.get("shovels", {}).values():
            ends += (shovel["source"], shovel["destination"])
        used |= {end.get("external") for end in ends}
    for name in clusters.settings.keys() - used:
        clusters.remove(name)
    if not clusters.settings:
        values.pop("external", None)

    def is_stale(loc: tuple[Any, ...]) -> bool:
        if loc[:1] == ("external",):
            return loc[1] not in used
        is_parameter = loc[:2] == ("topology", "vhosts") and loc[3:4] in (
            ("shovels",),
            ("upstreams",),
        )
        return is_parameter and loc[4] not in mapping_at(vhosts, loc[2], loc[3])

    notes.entries[:] = [note for note in notes.entries if not is_stale(note.loc)]
