"""Resources that stand in the state for objects of a lost region. Pulumi only reads them.

Pulumi never updates or deletes what a program reads, and creates the object when the program registers it
again.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

import pulumi

from warren.components.shared.kubernetes.workload import INSTANCE
from warren.components.state.application_objects import ApplicationObject, OtherResources
from warren.components.state.resources import (
    RELEASE,
    Urn,
    read_fields,
    read_instance,
    read_property,
)

POSTPONED = "warren.dev/postponed"
"""The annotation of a placeholder, with one of the two values below."""
ABSENT = "true"
"""The object was declared while its region was lost, or the region's loss was accepted."""
UNSETTLED = "unsettled"
"""An update has left the object unfinished, so it may or may not exist."""

FIELD_MANAGER = "warren.dev/field-manager"
"""The annotation of a placeholder with the name under which the provider has applied the object."""

APPLICATION = "warren.dev/application"
"""The annotation of a placeholder for an object of the user's, whose parent may be one of warren's."""

_OWN_DATA = "warren.dev/own-data"
"""The annotation of a placeholder whose `data` has only the entries that its resource has applied."""

_COMPONENT = re.compile(r"kubernetes:(helm\.sh/v\d:Chart|(yaml|kustomize)(/v\d)?:\w+)")
"""The types of the package's components, which need not have outputs."""

Placeholder = tuple[str, dict[str, Any]]
"""The ID and the properties with which a placeholder is read."""


def read_placeholder(outputs: object) -> str | None:
    """Returns `ABSENT` or `UNSETTLED`; None for an object that Pulumi manages."""
    return read_property(outputs, "metadata", "annotations", POSTPONED)


def is_postponed(outputs: object) -> bool:
    """Returns whether a resource of the state stands for an object that does not exist."""
    return read_placeholder(outputs) == ABSENT


def fill_placeholders(deployment: Mapping[str, Any]) -> bool:
    """Gives the placeholders of an export their inputs as outputs, where they have none. Returns if any had.

    A provider without a cluster answers a read with the state that it was sent, and Pulumi's CLI 3.271.0 to
    3.274.0 sends none.
    """
    resources: list[dict[str, Any]] = deployment.get("resources") or []
    empty = [
        resource
        for resource in resources
        if resource.get("external")
        and resource["type"].startswith("kubernetes:")
        and resource.get("inputs")
        and not resource.get("outputs")
    ]
    for resource in empty:
        resource["outputs"] = resource["inputs"]
    return bool(empty)


def has_empty_placeholder(own: Mapping[str, Mapping[str, Any]], others: OtherResources) -> bool:
    """Returns whether the engine has told a Kubernetes object without outputs, which only a read leaves."""
    return any(
        not (own[urn] if urn in own else others.read_outputs(urn))
        for urn in (*own, *others.readers)
        if (type_ := Urn.parse(urn).types[-1]).startswith("kubernetes:")
        and not _COMPONENT.fullmatch(type_)
    )


def describe_placeholder(type_: str, deployed: Mapping[str, Any], kind: str) -> Placeholder:
    """Returns the ID and the properties of a placeholder, with what the guards and other regions need.

    Args:
        deployed: the outputs in the state. With another ID than theirs, Pulumi would delete the object.
    """
    metadata = read_fields(deployed.get("metadata"))
    place = deployed if type_ == RELEASE and not metadata else metadata
    kept = {key: place[key] for key in ("namespace", "name", "uid", "labels") if place.get(key)}
    if instance := read_instance(deployed):
        kept.setdefault("labels", {INSTANCE: instance})
    annotations = {
        key: value
        for key, value in read_fields(metadata.get("annotations")).items()
        if key.startswith("warren")
    }
    if manager := deployed.get("__fieldManager"):
        annotations[FIELD_MANAGER] = manager
    properties: dict[str, Any] = {
        "metadata": {**kept, "annotations": {**annotations, POSTPONED: kind}}
    }
    if type_.endswith(":Service"):  # for its address
        properties |= {key: deployed.get(key) for key in ("spec", "status")}
    elif kind == UNSETTLED:
        properties |= {
            key: pulumi.Output.secret(deployed[key]) for key in ("spec", "data") if key in deployed
        }
        if own := _select_own_data(deployed):
            properties["data"] = pulumi.Output.secret(own)
            properties["metadata"]["annotations"][_OWN_DATA] = "true"
    return "/".join(kept[key] for key in ("namespace", "name") if key in kept), properties


def has_only_own_data(outputs: object) -> bool:
    """Returns whether a placeholder is known to have no entry that somebody else has applied."""
    return bool(read_property(outputs, "metadata", "annotations", _OWN_DATA))


def _select_own_data(deployed: Mapping[str, Any]) -> dict[str, Any]:
    """An object's outputs and those of its patches all have the entries of the whole object."""
    inputs = read_fields(deployed.get("__inputs"))
    own = {*read_fields(inputs.get("data")), *read_fields(inputs.get("stringData"))}
    return {name: text for name, text in read_fields(deployed.get("data")).items() if name in own}


def describe_application_placeholder(
    type_: str, deployed: Mapping[str, Any], kind: str | None, item: ApplicationObject | None
) -> Placeholder:
    """Returns a placeholder with all outputs of an object of the user's, since the program may read any.

    Args:
        kind: None for an object that is unfinished, or that the program only reads.
        item: None if the export has failed. Then any output may be secret.
    """
    kind = kind or (ABSENT if item and item.is_read else UNSETTLED)
    id_, properties = describe_placeholder(type_, deployed, kind)
    metadata = {**properties["metadata"], **read_fields(deployed.get("metadata"))}
    marks = {**properties["metadata"]["annotations"], APPLICATION: "true"}
    outputs = {**deployed, "metadata": {**metadata, "annotations": metadata["annotations"] | marks}}
    return item.id if item else id_, {
        key: value if item and key in item.public else pulumi.Output.secret(value)
        for key, value in outputs.items()
        if not key.startswith("__")
    }
