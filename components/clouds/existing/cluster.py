"""`warren:clouds:ExistingCluster`: uses the given context, and creates nothing."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field

import pulumi

from warren.components.clouds.clusters.provider import create_kubernetes_provider
from warren.components.clouds.contract import Cloud
from warren.components.shared.inputs import as_input_list


@dataclass(frozen=True)
class ExistingClusterArgs:
    """Arguments of the cluster.

    Attributes:
        kubeconfig: path or content; None for the user's own.
        cluster_identifier: stable name of the cluster in this stack.
        storage_class: existing class for broker volumes; None for the cluster's default.
        egress: the address ranges of the cluster's outgoing connections.
    """

    context: pulumi.Input[str]
    kubeconfig: pulumi.Input[str] | None
    cluster_identifier: str
    storage_class: pulumi.Input[str] | None = None
    egress: Sequence[str] = field(default_factory=tuple)


class ExistingCluster(pulumi.ComponentResource, Cloud):
    def __init__(
        self, name: str, args: ExistingClusterArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:ExistingCluster", name, None, opts)
        if (given := self.get_provider("kubernetes:index:Provider")) is not None:
            pulumi.log.warn(
                f"{name} names a context of the kubeconfig, so your provider "
                f"'{given.pulumi_resource_name}' is not used for it. To use yours, pass it to Estate in "
                "`providers`: see docs/components.md",
                self,
            )
        self.provider = create_kubernetes_provider(
            name,
            context=args.context,
            kubeconfig=args.kubeconfig,
            cluster_identifier=args.cluster_identifier,
            opts=pulumi.ResourceOptions(parent=self),
        )
        self.storage_class = args.storage_class
        self.volumes_after = ()
        self.egress = list(args.egress)
        self.pods, self.addresses, self.fixed_annotations = (), (), ()
        self.service_annotations = {}
        self.kubeconfig = args.kubeconfig
        self.kube_context = args.context
        self.register_outputs(
            {"storage_class": self.storage_class, "egress": as_input_list(self.egress)}
        )
