"""The definitions that a `VirtualHost` applies in one cluster."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from warren.components.link_definitions import LinkContext, build_link_definitions
from warren.components.rabbitmq.cluster_reference import ClusterFacts
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.clouds.existing import ExistingRegion
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.models.topology.users import BUILT_IN_USERS
from warren.components.topology.definitions import build_definitions
from warren.components.topology.users import add_builtin_users


def describe_region(name: str, facts: ClusterFacts) -> ExistingRegion:
    """Returns a region with the cluster's brokers, for the rules. Its Service does not concern a vhost."""
    service = facts.broker.service.model_copy(update={"type": "ClusterIP"})
    broker = facts.broker.model_copy(update={"service": service})
    return ExistingRegion.model_construct(cloud="existing", context=name, broker=broker)


def build_vhost_document(
    topology: Topology,
    facts: ClusterFacts,
    passwords: Mapping[str, str],
    hashes: Mapping[str, str],
    borrowed: Collection[str],
    brokers: Collection[Broker],
) -> dict[str, Any]:
    """Returns the vhost's definitions. The cluster's users and the `borrowed` ones get only permissions.

    Args:
        brokers: those of all the vhost's clusters.
    """
    region = facts.region
    others = (*BUILT_IN_USERS, *borrowed)
    links = LinkContext(
        drop_parameters(topology),
        upstreams={},
        cluster_names={region: facts.context.cluster_name(region)},
    )
    document = build_definitions(
        topology,
        add_builtin_users(topology.users),
        {**dict.fromkeys(others, ""), **passwords},
        build_link_definitions(region, [], links),
        hashes=hashes,
        brokers=brokers,
    )
    users = [user for user in document["users"] if user["name"] not in others]
    return {**document, "users": users}


def drop_parameters(topology: Topology) -> Topology:
    """Returns the topology without the vhosts' own shovels and upstreams."""
    none: dict[str, Any] = {"shovels": {}, "upstreams": {}}
    vhosts = {name: vhost.model_copy(update=none) for name, vhost in topology.vhosts.items()}
    return topology.model_copy(update={"vhosts": vhosts})


def add_conversion(document: Mapping[str, Any], vhost: str) -> dict[str, Any]:
    """Returns the document with the vhost among those that convert classic queues."""
    return add_shared_parameter(document, "warren_converting", [vhost])


def add_shared_parameter(
    document: Mapping[str, Any], name: str, entries: list[str]
) -> dict[str, Any]:
    """Returns the document with entries of a list that all share, for `warren_replication_config.erl`."""
    parameter = {"name": name, "value": entries}
    shared = {"global_parameters": [*document.get("global_parameters", ()), parameter]}
    return {**document, **shared, "owner": {**document.get("owner", {}), "shared": shared}}
