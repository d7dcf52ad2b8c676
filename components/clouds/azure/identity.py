"""`warren:clouds:AzureIdentity`: the managed identities of a region, and their role assignments.

Identities are created before the resources that use them, so that their roles can be assigned first. Each
role applies to one resource, never to the whole subscription. No identity has a secret.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

import pulumi
from pulumi_azure_native import authorization, containerservice, managedidentity

from warren.components.clouds.azure.names import role_definition_id
from warren.components.shared.inputs import (
    apply_inputs,
)

_AUDIENCE = "api://AzureADTokenExchange"
"""The audience of the tokens that AKS' webhook projects into pods."""


@dataclass(frozen=True)
class AzureIdentityArgs:
    """Arguments of the identities.

    Attributes:
        subscription: the subscription in which roles are looked up.
        flow_logs: whether the region has flow logs, which need an identity.
        protect: retain the disks' identity, without which retained disks can't be read.
    """

    subscription: pulumi.Input[str]
    resource_group: pulumi.Input[str]
    tags: Mapping[str, pulumi.Input[str]]
    flow_logs: bool = True
    protect: bool = False


class AzureIdentity(pulumi.ComponentResource):
    """Identities of control plane, disk encryption and flow logs.

    Attributes:
        cluster: the identity of the AKS control plane.
        disks: the identity of the disk encryption set.
        flow_logs: the identity of the flow logs; only set with the argument `flow_logs`.
    """

    cluster: managedidentity.UserAssignedIdentity
    disks: managedidentity.UserAssignedIdentity
    flow_logs: managedidentity.UserAssignedIdentity

    def __init__(
        self, name: str, args: AzureIdentityArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:AzureIdentity", name, None, opts)
        self._args = args
        self.cluster = self._create_identity(f"{name}-control-plane")
        self.disks = self._create_identity(f"{name}-disks", retain=args.protect)
        if args.flow_logs:
            self.flow_logs = self._create_identity(f"{name}-flow-logs")
        self.register_outputs({"cluster": self.cluster.id})

    def _create_identity(
        self, name: str, *, retain: bool = False
    ) -> managedidentity.UserAssignedIdentity:
        return managedidentity.UserAssignedIdentity(
            name,
            resource_group_name=self._args.resource_group,
            tags=dict(self._args.tags),
            opts=pulumi.ResourceOptions(parent=self, retain_on_delete=retain or None),
        )

    def assign_role(
        self,
        name: str,
        identity: managedidentity.UserAssignedIdentity,
        role: str,
        scope: pulumi.Input[str],
        parent: pulumi.Resource,
        *,
        retain: bool = False,
    ) -> authorization.RoleAssignment:
        """Assigns an identity one built-in role on one resource."""
        return authorization.RoleAssignment(
            name,
            principal_id=identity.principal_id,
            principal_type=authorization.PrincipalType.SERVICE_PRINCIPAL,
            role_definition_id=apply_inputs(role_definition_id, self._args.subscription, role),
            scope=scope,
            opts=pulumi.ResourceOptions(parent=parent, retain_on_delete=retain or None),
        )


def identity_id_list(identity: managedidentity.UserAssignedIdentity) -> pulumi.Output[list[str]]:
    """Returns the identity's ID in a list, which is unknown as a whole until the identity exists.

    Azure takes a list of identities and returns a mapping. A preview would return a list with an unknown
    item as it is, and the SDK would fail to read that as the mapping.
    """
    return identity.id.apply(lambda identity_id: [identity_id])


def create_pod_credential(
    name: str,
    identity: managedidentity.UserAssignedIdentity,
    resource_group: pulumi.Input[str],
    cluster: containerservice.ManagedCluster,
    service_account: tuple[str, str],
    opts: pulumi.ResourceOptions,
) -> managedidentity.FederatedIdentityCredential:
    """Lets the pods of one ServiceAccount, given by namespace and name, log in as an identity."""
    namespace, account = service_account
    # The profile is an input too, so a preview has it without the issuer of a new cluster.
    profile = cluster.id.apply(lambda _: cluster.oidc_issuer_profile)
    return managedidentity.FederatedIdentityCredential(
        name,
        resource_group_name=resource_group,
        resource_name_=identity.name,
        federated_identity_credential_resource_name=account,
        issuer=profile.apply(lambda resolved: resolved.issuer_url if resolved else ""),
        subject=f"system:serviceaccount:{namespace}:{account}",
        audiences=[_AUDIENCE],
        opts=opts,
    )
