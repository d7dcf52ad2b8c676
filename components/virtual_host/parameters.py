"""A `VirtualHost`'s own shovels and upstreams, which run within each of its clusters."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import pulumi

from warren.components.failover.group import describe_dummy_region
from warren.components.link_definitions import LinkContext, local
from warren.components.link_definitions.external_parameters import ExternalParameters
from warren.components.link_definitions.following import LINKED_PARAMETER
from warren.components.rabbitmq.cluster_reference import ClusterFacts
from warren.components.regions.region import RegionResources
from warren.components.regions.vhost_document import (
    add_shared_parameter,
    describe_region,
    drop_parameters,
)
from warren.components.settings.keywords.as_stack_file import StackArguments, describe_clusters
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.topology.parameters import ShovelEnd, VhostUpstream
from warren.components.settings.models.topology.topology import (
    Topology,
    list_parameters_in_region,
    needs_template,
)
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rules.disk_budget import default_backlog_bytes
from warren.components.settings.rules.primary_links import can_follow_primary
from warren.components.settings.validation.model import Finding, Loc
from warren.components.shared.names.link_templates import name_template_component
from warren.components.shared.sdk_internals import get_run_values

_Document = dict[str, Any]


@dataclass(frozen=True)
class Neighbour:
    """An earlier `VirtualHost`, which a shovel or an upstream may name.

    Attributes:
        vhosts: it, and those that its own shovels and upstreams name.
        parts: its resources.
    """

    vhosts: Mapping[str, Vhost]
    parts: Sequence[pulumi.Resource]


def get_neighbours(clusters: Collection[str]) -> dict[str, Neighbour]:
    """Returns the program's vhosts so far that have exactly these clusters, by their names in RabbitMQ."""
    return get_run_values().setdefault("neighbours", {}).setdefault(frozenset(clusters), {})


def select_neighbours(
    name: str, vhost: Vhost, clusters: Collection[str], parser: StackArguments
) -> list[Neighbour]:
    """Returns the other vhosts that a vhost's shovels and upstreams name.

    Raises:
        ArgumentError: an end is not in the clusters.
    """
    known = get_neighbours(clusters)
    parser.refuse(_find_unknown_ends(vhost, {name, *known}))
    named = {end.vhost for _, end in _list_ends(vhost)}
    return [neighbour for key, neighbour in known.items() if key in named]


def _list_ends(vhost: Vhost) -> Iterator[tuple[Loc, ShovelEnd | VhostUpstream]]:
    for name, shovel in vhost.shovels.items():
        yield ("shovels", name, "source"), shovel.source
        yield ("shovels", name, "destination"), shovel.destination
    for name, upstream in vhost.upstreams.items():
        yield ("upstreams", name), upstream


def _find_unknown_ends(vhost: Vhost, known: Collection[str]) -> Iterator[Finding]:
    for loc, end in _list_ends(vhost):
        if end.external is not None:
            link = "ShovelLink" if loc[0] == "shovels" else "FederationLink"
            text = f"names a stack file's cluster; write a {link} with an ExternalBroker"
            yield (*loc, "external"), text
        elif end.vhost is not None and end.vhost not in known:
            yield (
                (*loc, "vhost"),
                f"no VirtualHost '{end.vhost}' has the same clusters so far; create it before this one",
            )


def describe_roles(
    facts: Mapping[str, ClusterFacts],
    regions: Mapping[str, RegionResources],
    parser: StackArguments,
) -> dict[str, Any]:
    """Returns the clusters' settings with their roles, by which a shovel follows the primary.

    Args:
        regions: those of the clusters that are in this program.

    Returns:
        nothing if no cluster has a standby.

    Raises:
        ArgumentError: the clusters have several primaries.
    """
    members = {
        name: one
        for name, one in facts.items()
        if name in one.candidates
        and (name not in regions or can_follow_primary(regions[name].settings))
    }
    groups = {tuple(sorted(one.candidates)) for one in members.values()}
    if not groups:
        return {}
    if len(groups) > 1:
        text = "a vhost with shovels or upstreams can involve only one Failover; write a vhost for each"
        parser.refuse([("clusters", text)])
    candidates = groups.pop()
    exclusions = (regions[name].settings.dr.exclude for name in members if name in regions)
    specs = {
        name: describe_dummy_region(name, describe_region(name, one))
        for name, one in {**dict.fromkeys(candidates, members[min(members)]), **facts}.items()
    }
    dr = Dr(primary=candidates[0], standby=[*candidates[1:]], exclude=next(exclusions, []))
    return {**describe_clusters(specs), "dr": dr}


def select_vhost(topology: Topology, name: str) -> Topology:
    return topology.model_copy(update={"vhosts": {name: topology.vhosts[name]}})


def confine_users(topology: Topology, name: str) -> Topology:
    """Returns the topology in which no role reaches beyond one vhost."""
    if len(topology.vhosts) == 1:
        return topology
    users = {
        key: user
        if user.permissions or user.vhosts is not None
        else user.model_copy(update={"vhosts": [name]})
        for key, user in topology.users.items()
    }
    return topology.model_copy(update={"users": users})


def add_parameters(
    document: _Document,
    vhost: str,
    topology: Topology,
    region: str,
    facts: ClusterFacts,
    *,
    is_for_revision: bool = False,
) -> _Document:
    """Returns a cluster's document with a vhost's shovels and upstreams, and the queues of their backlogs.

    Args:
        topology: also has the other vhosts that they name.
        is_for_revision: leaves out the cluster's name and disk, so that each member computes the same.
    """
    own = topology.vhosts[vhost]
    if not (own.shovels or own.upstreams):
        return document
    vhosts = {**drop_parameters(topology).vhosts, vhost: own}
    topology = topology.model_copy(update={"vhosts": vhosts})
    sizes = default_backlog_bytes({region: describe_region(region, facts)}, [], topology)
    context = LinkContext(
        topology,
        upstreams={},
        cluster_names={region: "" if is_for_revision else facts.context.cluster_name(region)},
        max_backlog_bytes={region: 1} if is_for_revision else sizes,
    )
    parameters = [*document["parameters"]]
    for _, name, item in list_parameters_in_region(topology, region, primary=""):
        parameter = ExternalParameters({}, {}, facts.broker).define(vhost, name, item)
        if needs_template(item, can_be_primary=region in facts.candidates):
            parameter["component"] = name_template_component(parameter["component"])
        parameters.append(parameter)
    document = {**document, "parameters": parameters}
    for part in local.build_additions(region, context):
        for section in ("queues", "bindings", "policies"):
            document[section] = [*document[section], *getattr(part, section)]
    linked = [json.dumps(entry) for entry in local.list_replicated_backlogs(region, context)]
    if linked and region in facts.candidates and not is_for_revision:
        return add_shared_parameter(document, LINKED_PARAMETER, linked)
    return document
