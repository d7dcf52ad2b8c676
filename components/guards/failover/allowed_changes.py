"""The list of what a failover may change. It holds everything else."""

from __future__ import annotations

import re

from warren.components.state.failover import Outage
from warren.components.state.resources import ResourceKey

# Each pattern matches the end of a path: the last parts of the types, with the resource's name.
_ALWAYS = (
    r"Promotion/\w+ .*",
    r"Topology/Job .*",
    r"Topology/Secret .*-definitions",
    r"Topology/ConfigMap .*-reconcile",
    r"(RabbitMQCluster|Region)/Secret .*-estate",
    r"Link/OwnedDefinitions/\w+ .*-notice-.*",
)
"""What carries roles, and is created if a region lacks it. `held_definitions.py` chooses the documents."""

_IF_DEPLOYED = (
    r"OwnedDefinitions/(Secret|Job) .*",
    r"Topology/Secret .*-user-(?!admin$).*",
    r"Names/(Record|RecordSet|PrivateRecordSet|Endpoint|Profile) .*",
    r"CorednsNames/ConfigMap .*-(zone|follower)",
    r"OwnMonitoring/ConfigMap .*-prometheus-1",
    r"OperatorMonitoring/PrometheusRule .*",
)
"""What follows the roles: links from a lost region, clients' settings, DNS records, and the alerts' rules."""

_DEFINITIONS = (
    r"(OwnedDefinitions|NetworkPolicies)/\w+ .*",
    r"(Link|LinkCertificates)/\S+ .*",
    r"Topology/Secret .*-user-(?!admin$).*",
    r"Broker/Secret .*-links",
    r"Warden/ConfigMap .*-warden-orders",
)
"""What the program's definitions need to work. None of it restarts a broker."""


def is_change_allowed(key: ResourceKey, outage: Outage, *, is_deployed: bool) -> bool:
    """Returns whether a failover registers a resource as the program says.

    Args:
        key: with the types of all its parents among warren's components.
    """
    if not is_deployed and key.type.startswith("random:"):
        return True  # it exists only in the state
    patterns = [
        *_ALWAYS,
        *(_IF_DEPLOYED if is_deployed else ()),
        *(_DEFINITIONS if outage.applies_definitions else ()),
    ]
    return any(re.search(f"{pattern}$", _format_path(key)) for pattern in patterns)


def is_removal_allowed(key: ResourceKey, outage: Outage) -> bool:
    """Returns whether a failover deletes a resource that the program no longer has."""
    path = _format_path(key)
    is_of_lost_region = any(f"-{name}-" in f"-{key.name}-" for name in outage.lost)
    return "Promotion/" in path or ("Names/" in path and is_of_lost_region)


def _format_path(key: ResourceKey) -> str:
    return f"{'/'.join(type_.rpartition(':')[2] for type_ in key.types)} {key.name}"
