"""What the regions have in common whose cluster warren creates."""

from __future__ import annotations

from collections.abc import Sequence

import pulumi

from warren.components.clouds.clusters.cluster_base import ManagedCluster
from warren.components.clouds.clusters.network_checks import refuse_network_of_region
from warren.components.clouds.contract import Cloud
from warren.components.clouds.storage_class import StorageClassSpec, create_storage_class
from warren.components.settings.validation.model import Finding
from warren.components.shared.context import Context
from warren.components.shared.inputs import as_input_list
from warren.components.shared.kubernetes import Workload

CLASS_NAME = "warren-brokers"
"""Workloads name the class by this text and `depends_on`, not by one of its outputs: when Pulumi replaces the
class, it first deletes every StatefulSet whose `spec` depends on it."""

VOLUMES = Workload("rabbitmq", "storage")


class ManagedCloud(ManagedCluster, Cloud):  # pyright: ignore[reportIncompatibleVariableOverride]
    """Makes a cloud's `Cluster` a region's `Cloud`, whose `egress` and `pods` are lists of inputs.

    A region keeps its own type token, and has its StorageClass as a direct child, since the URNs of running
    stacks contain both.
    """

    _WORKLOAD = "RabbitMQ"

    pods = ()
    fixed_annotations = ()
    storage_class = CLASS_NAME

    def _refuse_network(self, findings: Sequence[Finding]) -> None:
        refuse_network_of_region(self.pulumi_resource_name, findings)

    def _finish_region(
        self, context: Context, storage: StorageClassSpec, ignored_parameters: Sequence[str]
    ) -> None:
        """Registers the brokers' storage class and the component's outputs."""
        name, self.kube_context = self.pulumi_resource_name, self.cluster_name
        opts = pulumi.ResourceOptions(parent=self, provider=self.provider)
        labels = VOLUMES.labels(context, name)
        self.volumes_after = [
            create_storage_class(name, CLASS_NAME, storage, opts, labels, ignored_parameters)
        ]
        self.register_outputs({"cluster": self.cluster_name, "egress": as_input_list(self.egress)})
