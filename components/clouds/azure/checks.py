"""Changes that AKS refuses for an existing cluster, other than its version."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from warren.components.clouds.clusters.cluster_checks import NETWORK_CHANGE_REMEDY

_PROFILE = "apiServerAccessProfile"


def validate_api_access(
    type_: str, inputs: Mapping[str, Any], running: Mapping[str, Any] | None
) -> Iterator[str]:
    """Yields an error if an existing cluster would become private. AKS supports this only if the API
    server is in the region's network ("API Server VNet Integration", "Enable or disable private cluster
    mode").
    """
    del type_
    if running is None:
        return
    current = running.get(_PROFILE) or {}
    private = (inputs.get(_PROFILE) or {}).get("enablePrivateCluster")
    if (
        private
        and not current.get("enablePrivateCluster")
        and not current.get("enableVnetIntegration")
    ):
        yield (
            "api.public: AKS can't make an existing cluster private; write true. Only a new region "
            "can have false (docs/clouds.md)"
        )


def validate_system_vm_size(
    type_: str, inputs: Mapping[str, Any], running: Mapping[str, Any] | None
) -> Iterator[str]:
    """Yields an error if the VM size of the system node pool would change."""
    del type_
    sizes = [_read_system_pool_property(side, "vmSize") for side in (inputs, running or {})]
    if all(sizes) and sizes[0] != sizes[1]:
        yield (
            "nodes.system_machine_type: AKS can't change the VM size of the system node pool, "
            f"which is {sizes[1]}; write that, or remove the key"
        )


def validate_subnet(
    type_: str, inputs: Mapping[str, Any], running: Mapping[str, Any] | None
) -> Iterator[str]:
    """Yields an error if the system node pool would move to another subnet. Azure's IDs ignore case."""
    del type_
    wanted, current = (
        str(_read_system_pool_property(side, "vnetSubnetID")).lower()
        for side in (inputs, running or {})
    )
    # The ID of a new subnet is unknown in a preview.
    if wanted != current and all("/subnets/" in item for item in (wanted, current)):
        yield (
            f"network.existing: the cluster runs in {current}, and AKS can't move it; "
            f"{NETWORK_CHANGE_REMEDY}"
        )


def _read_system_pool_property(cluster: Mapping[str, Any], key: str) -> str | None:
    pools = cluster.get("agentPoolProfiles") or []
    return next((pool.get(key) for pool in pools if pool.get("name") == "system"), None)
