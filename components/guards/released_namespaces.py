"""Keeps a namespace that warren has created when its region gets `existing_namespace`.

Pulumi deletes what a program no longer registers, unless the state says to retain it, and a program can't
read that option from the state. So the Namespace stays registered, with that option, while the state has it.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

import pulumi
from pulumi_kubernetes import core, meta

from warren.components.shared.engine_protocol import ALL_PROPERTIES
from warren.components.state.deployed import DeployedState
from warren.components.state.resources import (
    NAMESPACE,
    DeployedResources,
    PlannedResource,
    ResourceKey,
    is_region_marker,
    read_property,
)


def keep_released_namespaces(
    deployed: DeployedResources,
    planned: Mapping[ResourceKey, PlannedResource],
    state: DeployedState,
) -> DeployedResources:
    """Keeps the Namespaces that regions now use as existing ones, and returns the other resources."""
    released = dict(_list_released_namespaces(deployed, planned))
    if not state.skips_lost:  # the embedded engine takes them out of its state
        for key, marker in released.items():
            _retain_namespace(key, marker)
    return {key: outputs for key, outputs in deployed.items() if key not in released}


def _list_released_namespaces(
    deployed: DeployedResources, planned: Mapping[ResourceKey, PlannedResource]
) -> Iterator[tuple[ResourceKey, PlannedResource]]:
    """Yields each deployed Namespace in which its region now has a marker, with that marker."""
    for key, item in planned.items():
        if is_region_marker(key.type, item.inputs):
            namespace = ResourceKey((*key.types[:-1], NAMESPACE), key.name)
            name = read_property(deployed.get(namespace), "metadata", "name")
            if name and name == read_property(item.inputs, "metadata", "namespace"):
                yield namespace, item


def _retain_namespace(key: ResourceKey, marker: PlannedResource) -> None:
    """Registers a deployed Namespace so that Pulumi neither changes nor deletes it."""
    options = pulumi.ResourceOptions(
        parent=marker.parent,
        provider=marker.provider,
        retain_on_delete=True,
        ignore_changes=[ALL_PROPERTIES],
    )
    name = read_property(marker.inputs, "metadata", "namespace")
    labels = read_property(
        marker.inputs, "metadata", "labels"
    )  # which tell it from a caller's namespace
    core.v1.Namespace(
        key.name, metadata=meta.v1.ObjectMetaArgs(name=name, labels=labels), opts=options
    )
