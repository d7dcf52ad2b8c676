"""What the vhosts' own shovels and upstreams, and a migration, add to a region's definitions."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from warren.components.link_definitions.external_parameters import ExternalParameters
from warren.components.link_definitions.outside import define_outbound_objects
from warren.components.settings import Settings
from warren.components.settings.models.topology.topology import (
    list_parameters_in_region,
    needs_template,
    topology_in_region,
)
from warren.components.settings.rules.disk_budget import default_backlog_bytes
from warren.components.settings.rules.outside_links import list_outbound_copies, list_outside_links
from warren.components.settings.rules.primary_links import can_follow_primary
from warren.components.shared.json_types import Definition
from warren.components.shared.names.external import (
    MIGRATION_KEY,
    MIGRATION_UPSTREAM,
    OWN_PARAMETERS_KEY,
    SHOVEL_USER,
)
from warren.components.shared.names.link_templates import name_template_component
from warren.components.topology.definitions import LinkDefinitions, QueuePolicy
from warren.components.topology.passwords import ALGORITHM


def add_external_definitions(
    links: LinkDefinitions,
    region: str,
    settings: Settings,
    passwords: Mapping[str, str],
    backlog_bytes: int | None = None,
) -> LinkDefinitions:
    """Adds the definitions for external clusters and a migration to those of a region's links.

    Args:
        backlog_bytes: the default size of an outbound queue, in place of its share of the disk.
    """
    external = ExternalParameters(settings.external, passwords, settings.regions[region].broker)
    topology, primary = settings.topology, settings.dr.primary
    parameters: list[Definition] = []
    for vhost, name, item in list_parameters_in_region(topology, region, primary):
        parameters.append(parameter := external.define(vhost, name, item))
        if needs_template(item, can_be_primary=region in settings.dr.candidates):
            parameter["component"] = name_template_component(parameter["component"])
    moves_with_up = any(
        item.has_external_source and item.regions is None
        for _, _, item in list_parameters_in_region(topology, primary, primary)
    )
    global_values: dict[str, Definition] = {}
    if parameters or moves_with_up:
        names = [{key: item[key] for key in ("vhost", "component", "name")} for item in parameters]
        global_values[OWN_PARAMETERS_KEY] = {
            "primary": primary if moves_with_up else "",
            "declared": names,
        }
    policies: list[QueuePolicy] = []
    if (migration := settings.migration) is not None:
        old = settings.external[migration.from_]
        global_values[MIGRATION_KEY] = {
            "from": migration.from_,
            "management": old.management,
            "ca": old.ca or "",
            **(
                {"primaries": sorted(settings.dr.candidates)}
                if can_follow_primary(settings)
                else {}
            ),
        }
        parameters += [
            external.define_migration_upstream(vhost, migration.from_) for vhost in topology.vhosts
        ]
        here = topology_in_region(topology, region).vhosts
        # The set does not exist until `warren migrate start` creates it.
        policies = [
            QueuePolicy(vhost, queue, {"federation-upstream-set": MIGRATION_UPSTREAM})
            for vhost, queue in migration.list_federated_queues(topology, settings.links)
            if queue in here[vhost].queues
        ]
    links = replace(
        links,
        parameters=[*links.parameters, *parameters],
        queue_policies=[*links.queue_policies, *policies],
        global_parameters=[
            *links.global_parameters,
            *({"name": name, "value": value} for name, value in global_values.items()),
        ],
    )
    if not settings.external:
        return links
    links = _add_outbound_queues(links, region, settings, backlog_bytes)
    return _add_shovel_user(links, settings, is_fenced=region != settings.dr.witness)


def _add_outbound_queues(
    links: LinkDefinitions, region: str, settings: Settings, backlog_bytes: int | None
) -> LinkDefinitions:
    copies = list_outbound_copies(list_outside_links(settings))
    shares = default_backlog_bytes(settings.regions, [*settings.links, *copies], settings.topology)
    for copy in copies:
        if copy.region != region:
            continue
        added = define_outbound_objects(copy, settings.topology, backlog_bytes or shares[region])
        links = replace(
            links,
            queues=[*links.queues, *added.queues],
            bindings=[*links.bindings, *added.bindings],
            policies=[*links.policies, *added.policies],
        )
    return links


def _add_shovel_user(
    links: LinkDefinitions, settings: Settings, *, is_fenced: bool
) -> LinkDefinitions:
    user = {
        "name": SHOVEL_USER,
        "password_hash": "",
        "hashing_algorithm": ALGORITHM,
        "tags": ["impersonator"],  # messages keep their user-id
        "limits": {"max-connections": -1, "max-channels": -1},
    }
    rights = [
        {"user": SHOVEL_USER, "vhost": vhost, "configure": "^$", "write": ".+", "read": ".+"}
        for vhost in settings.topology.vhosts
    ]
    return replace(
        links,
        users=[*links.users, user],
        permissions=[*links.permissions, *rights],
        fenced_users=[user] if is_fenced else [],
    )
