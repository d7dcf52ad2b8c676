"""What a cloud's `Cluster` offers to the `RabbitMQCluster`s in it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, cast

import pulumi

from warren.components.settings.models.clouds.base import ClusterSettings
from warren.components.settings.models.clouds.existing_network import ExistingNetwork
from warren.components.settings.models.clouds.hosted import HostedRegion, derive_hosted_model
from warren.components.shared.sdk_internals import get_run_values
from warren.components.state.later_lines import GrowingList


@dataclass(frozen=True)
class Host:
    """A cloud's cluster.

    Attributes:
        cloud: its key in the registry.
        title: the call that has created it, for messages.
        existing: the caller's network; None for a new one.
        arguments: the argument for each key of `existing` that has another name.
        inside: the options of further resources in its cloud.
        parts: what its cloud's `region.py` needs besides.
        ports: the ports that brokers need, if its network keeps others closed.
    """

    cloud: str
    title: str
    settings: ClusterSettings
    existing: ExistingNetwork | None
    arguments: Mapping[str, str]
    inside: pulumi.ResourceOptions
    kubeconfig: pulumi.Output[str]
    cluster_name: str
    egress: Sequence[pulumi.Input[str]]
    pods: Sequence[str]
    tags: Mapping[str, pulumi.Input[str]]
    parts: Any
    ports: GrowingList[int] | None

    def describe_region(
        self, more: Mapping[str, object], network: Mapping[str, object]
    ) -> HostedRegion:
        """Returns the cluster as a region of a stack file, with further keys and keys of its network."""
        model, own = derive_hosted_model(self.cloud), vars(self.settings)
        kind = cast("Any", model.model_fields["network"].annotation)
        whole = kind.model_construct(
            set(), **{**vars(own["network"]), "existing": self.existing, **network}
        )
        # The `Cluster`'s `protect=False` must not turn the brokers' safeguard off.
        written = self.settings.model_fields_set - {"protect"}
        return model.model_construct(
            written, **{**own, **more, "cloud": self.cloud, "network": whole}
        )


def get_hosts() -> dict[pulumi.ProviderResource | None, Host]:
    """Returns the clusters of the running program, by their Kubernetes providers."""
    return get_run_values().setdefault("hosts", {})
