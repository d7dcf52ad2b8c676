"""Reads and deletes the definitions of one history."""

from __future__ import annotations

from typing import Any

from tests.brokers.cluster import Cluster
from tests.brokers.waiting import wait_until


def export_definitions(cluster: Cluster, prefix: str) -> list[tuple[str, dict[str, Any]]]:
    """Returns each object with its kind."""
    return [
        (kind, item)
        for kind, items in cluster.get("definitions").items()
        if isinstance(items, list)
        for item in items
        if item.get("vhost", item.get("name")).startswith(prefix)
    ]


def delete_definitions(cluster: Cluster, prefix: str) -> None:
    def delete_remaining() -> bool:
        roots = [
            (kind.replace("_", "-"), item["name"])
            for kind, item in export_definitions(cluster, prefix)
            if "vhost" not in item
        ]
        for kind, name in roots:
            if kind == "vhosts":
                cluster.request("DELETE", kind, name, "deletion", "protection")
            cluster.request("DELETE", kind, name)
        return not roots

    wait_until(delete_remaining, lambda: export_definitions(cluster, prefix))
