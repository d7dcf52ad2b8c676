"""Describes the roles, regions and links of a program of components, which need not export them."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from warren.components.settings.declarations import Declarations, DeclaredCluster, DeclaredLink
from warren.components.settings.models.stack import Settings


def describe_declarations(declared: Declarations) -> dict[str, Any]:
    """Returns the keys that a stack file's description has from its outputs and settings.

    A program may have several primaries, so `clusters` has the roles as each cluster knows them.
    """
    clusters = {name: _describe_cluster(item) for name, item in declared.clusters.items()}
    links = _describe_links(declared.links)
    links += [link for cluster in clusters.values() for link in cluster["links"]]
    local = {link["name"]: link for link in links if {link["from"], link["to"]} <= clusters.keys()}
    members = [cluster["facts"] for cluster in clusters.values() if cluster["facts"]["primary"]]
    facts = members or [cluster["facts"] for cluster in clusters.values()]
    return {
        "clusters": clusters,
        "facts": facts[0] if facts.count(facts[0]) == len(facts) else dict.fromkeys(facts[0]),
        "regions": {name: _describe_region(item) for name, item in declared.clusters.items()},
        "links": list(local.values()),
    }


def describe_protection(settings: Settings | None) -> dict[str, Any]:
    """Returns what a failover protects, and keeps in order; None without settings."""
    # Imported late, so that it is the module of the compared commit.
    from warren.components.settings.rules.protection import judge_protection

    if settings is None:
        return {"protection": None, "ordered": None, "converting": None, "synchronous": None}
    protection = judge_protection(settings.dr, settings.links, settings.topology)
    ordered = [[item.vhost, item.queues or ""] for item in settings.dr.ordered]
    converting = {
        # The compared commit may be 0.11.0, which has only the key.
        name: getattr(vhost, "converts_classic_queues", vhost.convert_classic_queues)
        for name, vhost in settings.topology.vhosts.items()
        if settings.dr.replicates_queues
    }
    synchronous = settings.dr.synchronous
    return {
        "protection": protection.to_json(),
        "ordered": ordered,
        "converting": converting,
        "synchronous": synchronous and synchronous.model_dump(),
    }


def _describe_cluster(cluster: DeclaredCluster) -> dict[str, Any]:
    settings = cluster.settings
    dr = settings.dr
    vhosts = {**settings.topology.vhosts, **cluster.vhosts}
    topology = settings.topology.model_copy(update={"vhosts": vhosts})
    return {
        "facts": {
            "domain": settings.domain,
            "namespace": settings.namespace,
            "primary": dr.primary if dr.standby else None,
            "epoch": dr.epoch if dr.standby else None,
        },
        "lost": sorted(dr.lost),
        "regions": {name: {"role": dr.role(name)} for name in settings.regions},
        "links": _describe_links(cluster.links, cluster.prefix),
        **describe_protection(settings.model_copy(update={"topology": topology})),
    }


def _describe_region(cluster: DeclaredCluster) -> dict[str, Any]:
    settings = cluster.settings
    return {
        "cloud": cluster.cloud,
        "role": settings.dr.role(cluster.region) if len(settings.regions) > 1 else "active",
        "replicas": settings.regions[cluster.region].broker.replicas,
    }


def _describe_links(links: Iterable[DeclaredLink], prefix: str = "") -> list[dict[str, str]]:
    return [
        {
            "name": prefix + watched.name,
            "kind": watched.kind,
            "from": prefix + watched.source,
            "to": prefix + watched.target,
            "vhost": link.vhost,
        }
        for watched, link in links
    ]
