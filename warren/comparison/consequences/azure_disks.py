"""Where the brokers' disks are on Azure, which decides whether they outlive their cluster."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from warren.comparison.consequences.model import Consequence

Resource = Mapping[str, Any]

CLUSTER_DELETED = (
    "The Kubernetes cluster is deleted with all its brokers, and with every disk in its node resource "
    "group, even with reclaim policy Retain. Only disks in the region's resource group stay, while that "
    "group does. docs/clouds.md#disks-on-azure shows where yours are."
)

_GROUP = "resourceGroup"


def describe_disk_groups(
    before: Sequence[Resource], after: Sequence[Resource]
) -> Iterator[Consequence]:
    """Tells what `storage.resource_group` does to existing storage classes.

    Without the key a class keeps its group, so the inputs of two versions don't show every change.
    """
    classes = {
        item["urn"]: item
        for item in before
        if item["inputs"].get("provisioner") == "disk.csi.azure.com"
    }
    for new in after:
        if (old := classes.get(new["urn"])) is None:
            continue
        had, has = (_GROUP in side["inputs"]["parameters"] for side in (old, new))
        was_kept, is_kept = (
            f"parameters.{_GROUP}" in side.get("ignored", ()) for side in (old, new)
        )
        name = new["name"]
        if is_kept and not had and not was_kept:
            yield Consequence(
                f"{name}: its disks stay in AKS' node resource group, and are deleted with the cluster "
                "even with reclaim policy Retain. After this update, write storage.resource_group: region "
                "for new disks (docs/clouds.md#disks-on-azure)."
            )
        elif not is_kept and has and (was_kept or not had):
            yield Consequence(
                f"{name}: new disks go to the region's resource group; a storage class that has another "
                "is replaced. Existing disks stay where they are, and those in AKS' node resource group "
                "are still deleted with the cluster."
            )
        elif not is_kept and had and not has:
            yield Consequence(
                f"{name}: new disks go to AKS' node resource group, and are deleted with the cluster even "
                "with reclaim policy Retain. Existing disks stay where they are.",
                is_dangerous=True,
            )
