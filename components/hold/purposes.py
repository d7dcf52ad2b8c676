"""The list of what a failover may change. It holds everything else."""

from __future__ import annotations

import re

from warren.components.hold.outage import Outage
from warren.components.state.claims import get_declarations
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
    r"CorednsNames/ConfigMap .*-(zone|follower)",
    r"OwnMonitoring/ConfigMap .*-prometheus-1",
    r"OperatorMonitoring/PrometheusRule .*",
)
"""What follows the roles: links from a lost region, clients' settings, CoreDNS' zone, and alerts' rules."""

_RECORDS = (r"Names/(Record|RecordSet|Profile) .*",)
"""A cloud's DNS records. Where health checks move the global name, a failover needs no DNS service."""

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
        *(_RECORDS if is_deployed and _has_records_by_role(outage) else ()),
        *(_DEFINITIONS if outage.applies_definitions else ()),
    ]
    return any(re.search(f"{pattern}$", _format_path(key)) for pattern in patterns)


def _has_records_by_role(outage: Outage) -> bool:
    zones = get_declarations().zones
    return outage.is_active_active or any(zone.is_moved_by_updates() for zone in zones)


def _format_path(key: ResourceKey) -> str:
    return f"{'/'.join(type_.rpartition(':')[2] for type_ in key.types)} {key.name}"
