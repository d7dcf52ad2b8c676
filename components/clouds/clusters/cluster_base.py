"""The base of the components that create a Kubernetes cluster in a cloud."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, ClassVar

import pulumi
import pulumi_kubernetes as kubernetes

from warren.components.clouds.clusters.host import Host, get_hosts
from warren.components.clouds.clusters.lookups import ANSWERS, Lookup, Lookups
from warren.components.clouds.clusters.provider import create_kubernetes_provider
from warren.components.clouds.clusters.readers import Readers, grant_read_access
from warren.components.hold.outputs import hold_output, read_held_outputs
from warren.components.settings.keywords.validation import refuse_arguments
from warren.components.settings.models.clouds.base import ClusterSettings
from warren.components.settings.models.clouds.existing_network import ExistingNetwork
from warren.components.settings.validation.model import Finding
from warren.components.shared.context import Context
from warren.components.shared.inputs import as_input_list, join_lists
from warren.components.shared.pending import Pending
from warren.components.state.claims import get_declarations
from warren.components.state.later_lines import GrowingList


class ManagedCluster(pulumi.ComponentResource):
    """What `aws.Cluster`, `azure.Cluster` and `gcp.Cluster` share, also as regions of an estate."""

    _CLASS_NAME: ClassVar[str]
    """The class as programs name it, for errors."""

    _NETWORK_ARGUMENTS: ClassVar[Mapping[str, str]]
    """The argument for each key of a stack file's `network.existing` that has another name."""

    _WORKLOAD: ClassVar[str] = "Kubernetes"
    """Begins the descriptions of cloud resources."""

    provider: kubernetes.Provider
    kubeconfig: pulumi.Output[str]
    cluster_name: str
    _inside: pulumi.ResourceOptions
    _tags: Mapping[str, pulumi.Input[str]]
    _lookups: Lookups | None = None
    _broker_ports: GrowingList[int] | None = None

    def _ask(self, key: str, lookup: Lookup) -> pulumi.Output[Any]:
        return self._lookups.ask(key, lookup) if self._lookups else lookup()

    def _offer_hosting(
        self,
        settings: ClusterSettings,
        existing: ExistingNetwork | None,
        given: pulumi.ProviderResource | None,
        parts: object,
        egress: Sequence[pulumi.Input[str]],
        pods: Sequence[str] = (),
    ) -> None:
        """Lets `RabbitMQCluster` take this cluster. `given` is the caller's provider of the cloud."""
        host = Host(
            cloud=self._CLASS_NAME.partition(".")[0],
            title=f"{self._CLASS_NAME}({self.pulumi_resource_name!r})",
            settings=settings,
            existing=existing,
            arguments=self._NETWORK_ARGUMENTS,
            inside=self._inside.merge(pulumi.ResourceOptions(providers=[given] if given else None)),
            kubeconfig=self.kubeconfig,
            cluster_name=self.cluster_name,
            egress=egress,
            pods=pods,
            tags=self._tags,
            parts=parts,
            ports=self._broker_ports,
        )
        get_hosts()[self.provider] = host
        get_declarations().regions[self.pulumi_resource_name] = host.describe_region({}, {})

    def _connect_cluster(
        self,
        context: Context,
        kubeconfig: pulumi.Output[str],
        after: Sequence[pulumi.Resource],
        readers: Readers,
    ) -> None:
        """Registers the cluster's Kubernetes provider, whose objects wait for `after`, and its readers."""
        name = self.pulumi_resource_name
        self.kubeconfig = kubeconfig
        self.provider = create_kubernetes_provider(
            name,
            context=self.cluster_name,
            kubeconfig=kubeconfig,
            cluster_identifier=context.cluster_name(name),
            opts=pulumi.ResourceOptions(parent=self, depends_on=list(after)),
        )
        inside = pulumi.ResourceOptions(parent=self, provider=self.provider)
        grant_read_access(name, context, readers, inside)

    def _refuse_network(self, findings: Sequence[Finding]) -> None:
        """Raises an error for what a lookup has found wrong with the existing network."""
        arguments = self._NETWORK_ARGUMENTS
        refuse_arguments(
            self._CLASS_NAME,
            self.pulumi_resource_name,
            [(arguments.get(str(key), key), text) for key, text in findings],
        )

    def _register_attributes(self, **more: pulumi.Input[Any]) -> None:
        """Sets `more` as attributes, and registers them and those of all clusters as outputs."""
        described = ("egress", "pods", "volume_key")
        values = {**{name: getattr(self, name) for name in described}, **more}
        vars(self).update({name: hold_output(self, name, value) for name, value in values.items()})
        # It stays a plain mapping, since a preview has to know a Service's annotations by their keys.
        annotations = "load_balancer_annotations"
        vars(self)[annotations] = read_held_outputs(self).get(annotations, vars(self)[annotations])
        names = ("provider", "kubeconfig", "cluster_name", annotations, *values)
        answers = {ANSWERS: self._lookups.answers} if self._lookups else {}
        self.register_outputs({name: getattr(self, name) for name in names} | answers)


def join_ranges(ranges: Sequence[pulumi.Input[str]]) -> pulumi.Output[Sequence[str]]:
    """Returns address ranges, which may be settings that stand for Outputs, as one Output."""
    return join_lists([as_input_list(ranges)])


def label_items(values: Sequence[str]) -> dict[str, str]:
    """Returns settings by what tells their resources apart: the value, or for an Output its number."""
    outputs = [item for item in values if isinstance(item, Pending)]
    return {
        f"output-{outputs.index(item) + 1}" if isinstance(item, Pending) else item: item
        for item in values
    }
