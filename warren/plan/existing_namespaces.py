"""Finds the regions with `existing_namespace` among a program's resources, by their markers."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from warren.components.shared.names.cluster import REGION_MARKER
from warren.plan.sdk.monitor import Registration
from warren.plan.state import StateEntry

NAMESPACE = "kubernetes:core/v1:Namespace"
_CONFIG_MAP = "kubernetes:core/v1:ConfigMap"


def find_existing_namespaces(registrations: Iterable[Registration]) -> dict[str, str]:
    """Returns the existing namespaces, by the URNs of their providers."""
    return {
        item.provider: item.inputs["metadata"]["namespace"]
        for item in registrations
        if item.type == _CONFIG_MAP and _read_metadata(item.inputs, "name") == REGION_MARKER
    }


def list_released_namespaces(
    before: Mapping[str, Mapping[str, Any]], after: Mapping[str, Mapping[str, Any]]
) -> list[str]:
    """Returns the URNs of the Namespaces that their regions now use as existing ones, and so leave.

    Args:
        before: the inputs of the deployed resources, by URN.
        after: the inputs of the program's resources, by URN.
    """
    wanted = {
        urn.replace(f"${_CONFIG_MAP}::", f"${NAMESPACE}::"): _read_metadata(inputs, "namespace")
        for urn, inputs in after.items()
        if _read_metadata(inputs, "name") == REGION_MARKER
    }
    return [
        urn
        for urn, name in wanted.items()
        if urn in before and urn not in after and _read_metadata(before[urn], "name") == name
    ]


def list_released_entries(
    entries: Mapping[str, StateEntry], registrations: Iterable[Registration]
) -> list[str]:
    """Returns `list_released_namespaces` for the embedded engine's state."""
    return list_released_namespaces(
        {urn: entry.inputs for urn, entry in entries.items()},
        {item.urn: item.inputs for item in registrations},
    )


def _read_metadata(inputs: Mapping[str, Any], key: str) -> Any:
    metadata: Any = inputs.get("metadata")
    return metadata.get(key) if hasattr(metadata, "get") else None
