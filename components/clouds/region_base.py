"""What the regions have in common whose cluster warren creates."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, ClassVar, cast

import pulumi

from warren.components.clouds.clusters.cluster_base import ManagedCluster
from warren.components.clouds.clusters.host import Host
from warren.components.clouds.clusters.network_checks import refuse_network_of_region
from warren.components.clouds.contract import Cloud
from warren.components.clouds.storage_class import StorageClassSpec, create_storage_class
from warren.components.settings.models.region import RegionBase
from warren.components.settings.validation.model import Finding
from warren.components.shared.context import Context
from warren.components.shared.inputs import as_input_list
from warren.components.shared.kubernetes import Workload

CLASS_NAME = "warren-brokers"
"""Workloads name the class by this text and `depends_on`, not by one of its outputs: when Pulumi replaces the
class, it first deletes every StatefulSet whose `spec` depends on it."""

VOLUMES = Workload("rabbitmq", "storage")


class CloudSite(pulumi.ComponentResource, Cloud):
    """What brokers need in a cloud besides the cluster: a storage class, addresses, and identities.

    A `RabbitMQCluster` with `kubernetes=` has one as its child. An estate's region is one (`ManagedCloud`).

    Args:
        provider: the cluster's Kubernetes provider, and what its objects have to wait for.
    """

    _TYPE: ClassVar[str]

    pods = ()
    fixed_annotations = ()
    storage_class = CLASS_NAME
    _settings: Any
    _parts: Any

    def __init__(
        self,
        name: str,
        context: Context,
        settings: RegionBase,
        host: Host,
        provider: tuple[pulumi.ProviderResource | None, Sequence[pulumi.Resource]],
        parent: pulumi.Resource,
    ) -> None:
        opts = pulumi.ResourceOptions(parent=parent, providers=cast("Any", host.inside.providers))
        pulumi.ComponentResource.__init__(self, self._TYPE, name, None, opts)
        self._settings, self._tags, self._parts = settings, host.tags, host.parts
        self._inside = host.inside.merge(pulumi.ResourceOptions(parent=self))
        self.egress, self.pods = host.egress, host.pods
        self.kubeconfig, self.kube_context = host.kubeconfig, host.cluster_name
        self.provider, after = provider
        self.after = [*after, *self._reserve_addresses()]
        # A class belongs to no namespace, and several clusters of brokers may share the Kubernetes cluster.
        self.storage_class = f"{CLASS_NAME}-{context.namespace}".removesuffix("-rabbitmq")
        self._equip_region(context)
        self.register_outputs({})

    @staticmethod
    def choose_defaults(host: Host) -> Mapping[str, object]:
        """Returns the keys of the region's settings whose defaults do not suit this cluster."""
        del host
        return {}

    @staticmethod
    def warn_of_provider(host: Host) -> None:
        """Warns if the cloud's provider can't start while the cluster's region is lost."""

    def _reserve_addresses(self) -> Sequence[pulumi.Resource]:
        """Registers the load balancer's addresses, if it needs any."""
        raise NotImplementedError

    def _equip_region(self, context: Context) -> None:
        """Registers the storage class, and sets the addresses and annotations."""
        raise NotImplementedError

    def _create_class(
        self, context: Context, storage: StorageClassSpec, ignored_parameters: Sequence[str]
    ) -> None:
        name, self._namespace = self.pulumi_resource_name, context.namespace
        opts = pulumi.ResourceOptions(
            parent=self, provider=self.provider, depends_on=[*self.after] or None
        )
        labels, class_name = VOLUMES.labels(context, name), str(self.storage_class)
        self.volumes_after = [
            create_storage_class(name, class_name, storage, opts, labels, ignored_parameters)
        ]


class ManagedCloud(ManagedCluster, CloudSite):  # pyright: ignore[reportIncompatibleVariableOverride]
    """Makes a cloud's `Cluster` a region's `Cloud`, whose `egress` and `pods` are lists of inputs.

    A region keeps its own type token, and has its StorageClass as a direct child, since the URNs of running
    stacks contain both.
    """

    _WORKLOAD = "RabbitMQ"

    def _refuse_network(self, findings: Sequence[Finding]) -> None:
        refuse_network_of_region(self.pulumi_resource_name, findings)

    def _finish_region(self, context: Context) -> None:
        self.kube_context = self.cluster_name
        self._equip_region(context)
        self.register_outputs({"cluster": self.cluster_name, "egress": as_input_list(self.egress)})
