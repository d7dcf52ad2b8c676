"""A cluster that the caller has a Kubernetes provider for."""

from __future__ import annotations

from collections.abc import Sequence

import pulumi

from warren.components.clouds.contract import Cloud
from warren.components.settings.models.clouds.existing import ExistingRegion
from warren.components.shared.inputs import as_input, drop_dependencies


class GivenCluster(Cloud):
    """The cluster of the caller's provider. This is not a resource, and creates none."""

    def __init__(
        self,
        settings: ExistingRegion,
        provider: pulumi.ProviderResource | None,
        after: Sequence[pulumi.Resource] = (),
    ) -> None:
        self.provider, self.after = provider, after
        self.storage_class = read_storage_class(settings)
        self.egress = settings.egress
        self.volumes_after, self.pods, self.addresses, self.fixed_annotations = (), (), (), ()
        self.service_annotations = {}
        self.kubeconfig = as_input(settings.kubeconfig)
        self.kube_context = as_input(settings.context)


def name_missing_context(region: str) -> str:
    """Returns what the outputs have as the context of a region that has only a provider."""
    return f"(the provider of {region})"


def read_storage_class(settings: ExistingRegion) -> pulumi.Input[str] | None:
    """Returns the name of the region's storage class. Replacing the class must not replace the brokers."""
    name = as_input(settings.storage_class.name)
    return None if name is None else drop_dependencies(name)
