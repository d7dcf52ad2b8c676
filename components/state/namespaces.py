"""Keeps two components of a program out of one namespace, where each would overwrite the other's brokers."""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Mapping

import pulumi

from warren.components.settings import Settings
from warren.components.settings.models.clouds.existing import ExistingRegion
from warren.components.settings.validation.model import Finding
from warren.components.shared.inputs import as_input
from warren.components.state.claims import get_claims


def claim_namespace(
    name: str, namespace: str, provider: pulumi.ProviderResource | None
) -> Iterator[Finding]:
    """Claims the namespace of a `RabbitMQCluster`, and reports another component that has it.

    Args:
        provider: None for the default provider.
    """
    config = pulumi.Config("kubernetes")
    cluster = provider or (config.get("kubeconfig"), config.get("context"))
    if other := _find_other_owner(f"the cluster '{name}'", cluster, namespace):
        yield (
            "namespace",
            (
                f"{other} has '{namespace}' with the same Kubernetes provider; give the new one of the "
                "two another provider in opts, or another namespace"
            ),
        )


def claim_estate_namespaces(
    name: str, settings: Settings, providers: Mapping[str, pulumi.ProviderResource]
) -> Iterator[Finding]:
    """Claims an estate's namespace in each existing cluster, and reports other components that have it."""
    for region, spec in settings.regions.items():
        if not isinstance(spec, ExistingRegion):
            continue
        cluster = providers.get(region) or (as_input(spec.kubeconfig), as_input(spec.context))
        if other := _find_other_owner(f"the estate '{name}'", cluster, settings.namespace):
            yield (
                "namespace",
                (
                    f"{other} has '{settings.namespace}' in the Kubernetes cluster of the region "
                    f"'{region}'; give the new one of the two another namespace, or another cluster"
                ),
            )


def _find_other_owner(owner: str, cluster: Hashable, namespace: str) -> str | None:
    first = get_claims().namespaces.setdefault((cluster, namespace), owner)
    return None if first == owner else first
