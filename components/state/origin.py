"""Finds the project and the stack that a component was first deployed in.

Both names are in selectors, in RabbitMQ's `cluster_name` and in the names of cloud resources. So a component
keeps them after `pulumi stack rename` or `pulumi state move`. Its labels and tags tell them.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Any, NamedTuple

import pulumi

from warren.components.shared.kubernetes.workload import INSTANCE, PART_OF
from warren.components.state.deployed import read_state_once
from warren.components.state.ownership import is_public_type
from warren.components.state.resources import (
    Urn,
    is_namespace_or_marker,
    read_fields,
    read_property,
)

_TAGS = ("tags", "labels", "resourceLabels", "metadata")
"""Where the clouds' resources have `Context.tags`."""
_UNSHORTENED = 32
"""How many characters of a cloud resource's name `shorten_name` leaves."""


class Origin(NamedTuple):
    """The names that a component's objects begin with."""

    project: str
    stack: str


def get_running_origin() -> Origin:
    return Origin(pulumi.get_project(), pulumi.get_stack())


def find_regions_origin(regions: Collection[str]) -> Origin:
    """Returns the origin of regions that belong together, by their names in the state.

    New regions get that of the stack's other brokers, whose policies know linked clusters by it.
    """
    origins = {
        name: origin for urn, name, origin in _list_origins() if not _is_of_cloud_component(urn)
    }
    running = get_running_origin()
    others = [] if running in origins.values() else list(origins.values())
    return next((origins[name] for name in regions if name in origins), (*others, running)[0])


def find_cloud_origin(type_: str, name: str) -> Origin:
    """Returns the origin of a cloud's `Cluster` or `Dns`; the running stack for a new one."""
    for urn, region, origin in _list_origins():
        is_named = (
            f"{urn.name}-".startswith(f"{name}-") if type_.endswith(":Dns") else region == name
        )
        if type_ in urn.types and is_named and _is_of_cloud_component(urn):
            return origin
    return get_running_origin()


def _is_of_cloud_component(urn: Urn) -> bool:
    public = [type_ for type_ in urn.types if is_public_type(type_)]
    if any(type_.startswith("warren:clouds:") and type_.endswith("Site") for type_ in urn.types):
        return True  # it has the tags of its `Cluster`
    return bool(public) and public[-1].endswith((":Cluster", ":Dns", ":StorageClass"))


def _list_origins() -> Iterator[tuple[Urn, str, Origin]]:
    """Yields each deployed resource that tells its origin, with its region's name in the state."""
    state = read_state_once()
    for text, outputs in (state.outputs if state else {}).items():
        urn = Urn.parse(text)
        is_object = urn.types[-1].startswith("kubernetes:")
        for region, origin in _read_labels(urn, outputs) if is_object else _read_tags(outputs):
            yield urn, region, origin


def _read_labels(urn: Urn, outputs: Mapping[str, Any]) -> Iterator[tuple[str, Origin]]:
    is_name_server = urn.types[-1].endswith(":Deployment") and _is_of_cloud_component(urn)
    if not (is_name_server or is_namespace_or_marker(urn.types[-1], outputs)):
        return
    region = urn.name.removesuffix("-names") if is_name_server else urn.name
    labels = read_fields(read_property(outputs, "metadata", "labels"))
    project = str(labels.get(PART_OF))
    instance = str(labels.get(INSTANCE))
    stack = instance.removeprefix(f"{project}-").removesuffix(f"-{region}")
    if instance == f"{project}-{stack}-{region}":
        yield region, Origin(project, stack)


def _read_tags(outputs: Mapping[str, Any]) -> Iterator[tuple[str, Origin]]:
    """A caller's transformation may overwrite tags, so they count only where a name agrees with them.

    A zone is named after its domain, and has the region `global`.
    """
    for tags in (read_fields(outputs.get(key)) for key in _TAGS):
        if tags.keys() >= {"project", "stack", "region"}:
            start = f"{tags['project']}-{tags['stack']}-"[:_UNSHORTENED]
            if tags["region"] == "global" or any(
                isinstance(value, str) and value.startswith(start) for value in outputs.values()
            ):
                yield tags["region"], Origin(tags["project"], tags["stack"])
