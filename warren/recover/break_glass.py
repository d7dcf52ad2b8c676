"""Reads the stack's outputs from a region (`--break-glass`), without the stack's state."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

from warren.clients.kubernetes import Cluster
from warren.clients.stack.records import read_records
from warren.components.shared.kubeconfig import is_kubeconfig_content
from warren.components.shared.stack_outputs import OUTPUTS_SECRET, RegionOutputs, StackOutputs
from warren.errors import WarrenError


def read_outputs_from_region(
    context: str, kubeconfig: str | None, directory: Path, namespace: str | None = None
) -> StackOutputs[str]:
    """Returns the outputs that a region stores.

    Args:
        context: the Kubernetes context of its cluster.
        kubeconfig: the kubeconfig with the context; None for the user's.
        directory: to which a path is relative.
        namespace: the brokers' namespace; None for any.

    Raises:
        WarrenError: the cluster does not answer, or has no stack or several.
    """
    cluster = Cluster(kubeconfig, context, directory)
    cluster.check_reachable(attempts=2)
    records = read_records(cluster, namespace)
    if len(records) != 1:
        namespaces = ", ".join(record.outputs.namespace for record in records) or "none"
        raise WarrenError(
            f"The cluster of context '{context}' has {len(records)} estates instead of one (Secrets "
            f"{OUTPUTS_SECRET} in the namespaces: {namespaces}).",
            "Choose one with --namespace." if records else "Check the context.",
        )
    record = records[0]
    # The record has the deployer's way to this region, which may need a sign-in that only a runner has.
    if record.region:
        record = record.locate(context, kubeconfig)
    return replace(
        record.outputs,
        regions={
            name: _substitute_kubeconfig(region, kubeconfig, directory)
            for name, region in record.outputs.regions.items()
        },
    )


def _substitute_kubeconfig(
    region: RegionOutputs[str], kubeconfig: str | None, directory: Path
) -> RegionOutputs[str]:
    """Returns the region with the given kubeconfig, if its own is a file that does not exist here."""
    own = region.kubeconfig
    if own is None or is_kubeconfig_content(own) or (directory / Path(own).expanduser()).exists():
        return region
    return replace(region, kubeconfig=kubeconfig)
