"""`warren:clouds:AzureMetricsWriter`: the identity of a region's Prometheus for Azure Monitor."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import pulumi
from pulumi_azure_native import authorization, containerservice, managedidentity

from warren.components.clouds.azure.identity import create_pod_credential
from warren.components.clouds.azure.names import MONITORING_METRICS_PUBLISHER, role_definition_id
from warren.components.shared.names.prometheus import PROMETHEUS


@dataclass(frozen=True)
class AzureMetricsWriterArgs:
    """Arguments of the identity.

    Attributes:
        rules: the resource IDs of the workspaces' data collection rules.
        namespace: the namespace of Prometheus' ServiceAccount.
    """

    rules: Sequence[str]
    resource_group: pulumi.Input[str]
    cluster: containerservice.ManagedCluster
    namespace: str
    tags: Mapping[str, pulumi.Input[str]]


class AzureMetricsWriter(pulumi.ComponentResource):
    """A workload identity that may only publish metrics.

    Attributes:
        ready: what must exist before Prometheus starts.
    """

    client_id: pulumi.Output[str]
    ready: Sequence[pulumi.Resource]

    def __init__(
        self, name: str, args: AzureMetricsWriterArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:AzureMetricsWriter", name, None, opts)
        own, child = f"{name}-metrics", pulumi.ResourceOptions(parent=self)
        identity = managedidentity.UserAssignedIdentity(
            own, resource_group_name=args.resource_group, tags=dict(args.tags), opts=child
        )
        credential = create_pod_credential(
            own, identity, args.resource_group, args.cluster, (args.namespace, PROMETHEUS), child
        )
        assignments = [
            authorization.RoleAssignment(
                f"{own}-{hashlib.sha256(rule.encode()).hexdigest()[:8]}",
                principal_id=identity.principal_id,
                principal_type=authorization.PrincipalType.SERVICE_PRINCIPAL,
                role_definition_id=role_definition_id(
                    rule.split("/")[2], MONITORING_METRICS_PUBLISHER
                ),
                scope=rule,
                opts=child,
            )
            for rule in sorted(set(args.rules))
        ]
        self.client_id, self.ready = identity.client_id, [credential, *assignments]
        self.register_outputs({"client_id": self.client_id})
