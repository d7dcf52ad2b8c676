"""A StorageClass of block volumes; only driver and parameters depend on the cloud.

Volumes are created when their pod is scheduled, in its zone. They can be expanded, and by default are
retained when their PersistentVolumeClaim is deleted. A StorageClass can't be changed, so a change replaces
it, and existing volumes keep their parameters.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import pulumi
from pulumi_kubernetes import meta, storage

from warren.components.guards.objects import build_object_options
from warren.components.settings.keywords.providers import refuse_provider_outputs
from warren.components.settings.keywords.validation import (
    find_unknown_arguments,
    parse_arguments,
    refuse_arguments,
    validate_by_model,
)
from warren.components.settings.validation.model import Model
from warren.components.shared.inputs import as_input

_OBJECT_NAME = r"(?=.{1,253}$)[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*"


@dataclass(frozen=True)
class StorageClassSpec:
    """The part of a StorageClass that depends on the cloud.

    Attributes:
        provisioner: the CSI driver; in-tree provisioners are gone from Kubernetes.
        reclaim: Retain or Delete.
    """

    provisioner: str
    parameters: Mapping[str, pulumi.Input[str]]
    reclaim: str


def create_storage_class(
    name: str,
    class_name: str,
    spec: StorageClassSpec,
    opts: pulumi.ResourceOptions,
    labels: Mapping[str, str] | None = None,
    ignored_parameters: Sequence[str] = (),
) -> storage.v1.StorageClass:
    """Registers a StorageClass that is called `class_name` in its cluster.

    An existing class keeps the parameters in `ignored_parameters`. This is for tags: a new class would not
    tag existing volumes.
    """
    class_options = pulumi.ResourceOptions(
        delete_before_replace=True,
        # Kubernetes refuses to change these, and the provider would try to.
        replace_on_changes=["reclaimPolicy", "volumeBindingMode"],
        ignore_changes=[f"parameters.{key}" for key in ignored_parameters] or None,
    )
    return storage.v1.StorageClass(
        name,
        metadata=meta.v1.ObjectMetaArgs(name=class_name, labels=labels),
        provisioner=spec.provisioner,
        parameters={key: as_input(value) for key, value in spec.parameters.items()},
        reclaim_policy=spec.reclaim,
        volume_binding_mode="WaitForFirstConsumer",
        allow_volume_expansion=True,
        opts=pulumi.ResourceOptions.merge(opts, class_options),
    )


def parse_storage_arguments[SomeModel: Model](
    component: str, name: str, model: type[SomeModel], arguments: Mapping[str, Any]
) -> SomeModel:
    """Validates the name and the arguments of a storage class. None stands for an argument that is left out.

    Args:
        component: the class as programs name it, such as `aws.StorageClass`.

    Raises:
        ArgumentError: the name or the arguments are wrong.
    """
    findings = [*find_unknown_arguments(arguments, model.model_fields)]
    if not re.fullmatch(_OBJECT_NAME, name):
        text = "it names the class in Kubernetes; write lower-case letters, digits, '-' and '.'"
        findings.append(("name", text))
    refuse_arguments(component, name, findings)
    values = {key: value for key, value in arguments.items() if value is not None}
    return parse_arguments(component, name, values, validate_by_model(model))


class StorageClassComponent(pulumi.ComponentResource):
    """What `aws.StorageClass`, `azure.StorageClass` and `gcp.StorageClass` share."""

    name: pulumi.Output[str]

    def __init__(
        self, type_: str, name: str, spec: StorageClassSpec, opts: pulumi.ResourceOptions | None
    ) -> None:
        refuse_provider_outputs(".".join(type_.split(":")[1:]), name, opts)
        super().__init__(type_, name, None, build_object_options(opts))
        created = create_storage_class(name, name, spec, pulumi.ResourceOptions(parent=self))
        # From the URN, which has the dependency, and unlike the metadata is known in every preview.
        self.name = created.urn.apply(lambda _: name)
        self.register_outputs({"name": self.name})
