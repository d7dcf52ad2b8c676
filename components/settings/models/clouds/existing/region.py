"""Settings of a region on an existing Kubernetes cluster."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Literal

from pydantic import Field

from warren.components.settings.models.region import RegionBase
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import CidrInputs, ClassNameInput, TextInput
from warren.components.shared.argument_names import name_key


class StorageClass(Model):
    """The storage class of the brokers' volumes."""

    name: ClassNameInput | None = Field(
        default=None,
        description="Name of an existing StorageClass; the cluster's default one if left out.",
    )


class ExistingRegion(RegionBase):
    """A region on an existing Kubernetes cluster."""

    cloud: Literal["existing"]  # pyright: ignore[reportIncompatibleVariableOverride] - frozen
    context: TextInput = Field(
        min_length=1,
        description="Context in the kubeconfig. It is required, so that the current context is never used "
        "by accident.",
    )
    kubeconfig: TextInput | None = Field(
        default=None,
        description="Path of the kubeconfig, relative to the project; $KUBECONFIG or ~/.kube/config by "
        "default.",
    )
    existing_namespace: bool = Field(
        default=False,
        description="Whether the namespace exists already. warren then neither creates, labels nor deletes "
        "the namespace, and needs no right outside it.",
    )
    storage_class: StorageClass = Field(default_factory=StorageClass, description="Broker volumes.")
    egress: CidrInputs = Field(
        default_factory=list,
        description="Address ranges (CIDR) of this cluster's outgoing connections, which the other regions "
        "allow.",
    )

    def has_existing_namespace(self) -> bool:
        return self.existing_namespace

    def find_warnings(self) -> Iterator[Finding]:
        """Reports a CPU limit that does not satisfy a quota."""
        if self.broker.resources.cpu_limit is not None and self.broker.pods.cpu_limit is None:
            yield (
                ("broker", "resources", "cpu_limit"),
                "limits only RabbitMQ's container, so a quota on limits.cpu would refuse the pods; to limit "
                f'the other containers too, write {name_key("broker.pods.cpu_limit")}: "1"',
            )

    def list_given_egress(self) -> list[str]:
        return self.egress

    def count_egress_ranges(self) -> int:
        return len(self.egress)
