"""Tells warren's resources from those of others, which may have one of warren's components as parent."""

from __future__ import annotations

from collections.abc import Collection

import pulumi

from warren.components.shared.kubernetes.workload import COMPONENT, NAME
from warren.components.shared.sdk_internals import is_remote
from warren.components.shared.stack_outputs import OUTPUTS_COMPONENT
from warren.components.state.placeholders import APPLICATION
from warren.components.state.resources import (
    AUTHORITY,
    ESTATE,
    OWN_AUTHORITY,
    PROVIDER,
    REGION,
    Urn,
    read_fields,
    read_property,
)

STAND_IN = "-while-lost"
"""What the name of a lost region's provider adds to the region's."""

_WARREN = "warren:"
_DIRECT_CHILDREN = ("namespace", "broker", OUTPUTS_COMPONENT)
"""The component labels of the objects whose parent is a cluster or a link."""


def is_public_type(type_: str) -> bool:
    """Returns whether programs create components of this type."""
    is_of_cloud = type_.startswith(_WARREN) and type_.endswith(
        (":Dns", ":Cluster", ":StorageClass")
    )
    return is_of_cloud or type_ == ESTATE or type_.startswith("warren:index:")


def may_be_own(urn: Urn) -> bool:
    """Returns False if the URN alone shows that a resource is somebody else's."""
    return any(type_.startswith(_WARREN) for type_ in urn.types[-2:])


def is_own_resource(urn: Urn, outputs: object, urns: Collection[str]) -> bool:
    """Returns whether warren has made a resource of the state. `urns` are all in the state."""
    parent, type_ = ("", *urn.types)[-2:]
    if parent == OWN_AUTHORITY and not type_.startswith(_WARREN):
        return str(urn._replace(types=urn.types[:-1])) in urns
    return _is_own(parent, type_, urn.name, outputs)


def is_own_registration(args: pulumi.ResourceTransformationArgs) -> bool:
    """Returns whether warren makes a resource. Transformations also get what a caller adds as children."""
    parent = args.opts.parent
    parent_type = "" if parent is None or is_remote(parent) else parent.pulumi_resource_type
    return _is_own(parent_type, args.type_, args.name, args.props)


def _is_own(parent: str, type_: str, name: str, properties: object) -> bool:
    if type_.startswith(_WARREN):
        return True
    if parent in (AUTHORITY, OWN_AUTHORITY):
        return type_.endswith((":PrivateKey", ":SelfSignedCert"))
    if not (
        parent in (ESTATE, REGION) or parent.startswith("warren:index:") or parent.endswith(":Dns")
    ):
        return parent.startswith(_WARREN)
    labels, annotations = (
        read_fields(read_property(properties, "metadata", key)) for key in ("labels", "annotations")
    )
    return APPLICATION not in annotations and (
        (type_ == PROVIDER and name.endswith(STAND_IN))
        or (labels.get(NAME) == "rabbitmq" and labels.get(COMPONENT) in _DIRECT_CHILDREN)
        or any(key.startswith("warren.dev/") for key in annotations)
    )
