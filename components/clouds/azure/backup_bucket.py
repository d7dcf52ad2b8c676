"""`warren:clouds:AzureBackupBucket`: the storage account of a region's backups, and their identity."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import pulumi
from pulumi_azure_native import authorization, containerservice, managedidentity, resources, storage

from warren.components.clouds.azure.identity import create_pod_credential
from warren.components.clouds.azure.names import (
    STORAGE_BLOB_DATA_CONTRIBUTOR,
    STORAGE_BLOB_DATA_READER,
    role_definition_id,
)
from warren.components.settings.models.backup import OLD_VERSION_DAYS, PlannedBucket
from warren.components.settings.models.clouds.azure.backup import CONTAINER
from warren.components.shared.names.backup import BACKUP_OBJECT_NAME


@dataclass(frozen=True)
class AzureBackupBucketArgs:
    """Arguments of the storage account.

    Attributes:
        resource_group: the region's own group, for the identity.
        namespace: the namespace of the backups' ServiceAccount.
    """

    bucket: PlannedBucket
    subscription: str
    resource_group: pulumi.Input[str]
    cluster: containerservice.ManagedCluster
    namespace: str
    protect: bool
    tags: Mapping[str, pulumi.Input[str]]


class AzureBackupBucket(pulumi.ComponentResource):
    """A retained container with versioning, and a workload identity; implements `BucketComponent`."""

    client_id: pulumi.Input[str] | None

    def __init__(
        self, name: str, args: AzureBackupBucketArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:AzureBackupBucket", name, None, opts)
        self._own, self._args = f"{name}-backup", args
        self._storage = [] if args.bucket.exists else self._create_container()
        child = pulumi.ResourceOptions(parent=self)
        self._identity = managedidentity.UserAssignedIdentity(
            self._own, resource_group_name=args.resource_group, tags=dict(args.tags), opts=child
        )
        account = (args.namespace, BACKUP_OBJECT_NAME)
        self._credential = create_pod_credential(
            self._own, self._identity, args.resource_group, args.cluster, account, child
        )
        self.client_id = self._identity.client_id
        self.register_outputs({"account": args.bucket.name})

    def _create_container(self) -> list[pulumi.Resource]:
        args, bucket = self._args, self._args.bucket
        retained = pulumi.ResourceOptions(parent=self, retain_on_delete=True)
        protected = pulumi.ResourceOptions(
            parent=self, retain_on_delete=True, protect=args.protect or None
        )
        # Not the region's group, which is deleted with all that is in it.
        group = resources.ResourceGroup(
            self._own,
            resource_group_name=bucket.name,
            location=bucket.location,
            tags=dict(args.tags),
            opts=protected,
        )
        account = storage.StorageAccount(
            self._own,
            resource_group_name=group.name,
            account_name=bucket.name,
            location=bucket.location,
            kind=storage.Kind.STORAGE_V2,
            sku=storage.SkuArgs(name=storage.SkuName.STANDARD_LRS),
            minimum_tls_version=storage.MinimumTlsVersion.TLS1_2,
            enable_https_traffic_only=True,
            allow_blob_public_access=False,
            allow_cross_tenant_replication=False,
            allow_shared_key_access=False,
            tags=dict(args.tags),
            opts=protected,
        )
        # The identity's role can delete versions and the container, but can't end their soft delete.
        soft_delete = storage.DeleteRetentionPolicyArgs(enabled=True, days=OLD_VERSION_DAYS)
        versioning = storage.BlobServiceProperties(
            self._own,
            resource_group_name=group.name,
            account_name=account.name,
            blob_services_name="default",
            is_versioning_enabled=True,
            delete_retention_policy=soft_delete,
            container_delete_retention_policy=soft_delete,
            opts=retained,
        )
        storage.ManagementPolicy(
            self._own,
            resource_group_name=group.name,
            account_name=account.name,
            management_policy_name="default",
            policy={
                "rules": [
                    {
                        "name": "oldversions",
                        "type": storage.RuleType.LIFECYCLE,
                        "enabled": True,
                        "definition": {
                            "filters": {"blob_types": ["blockBlob"]},
                            # Azure counts from when a version was written. Soft delete keeps it afterwards.
                            "actions": {
                                "version": {"delete": {"days_after_creation_greater_than": 1}}
                            },
                        },
                    }
                ]
            },
            opts=pulumi.ResourceOptions(
                parent=self, retain_on_delete=True, depends_on=[versioning]
            ),
        )
        container = storage.BlobContainer(
            self._own,
            resource_group_name=group.name,
            account_name=account.name,
            container_name=CONTAINER,
            public_access=storage.PublicAccess.NONE,
            opts=protected,
        )
        return [versioning, container]

    def grant_access(self, peers: Mapping[str, AzureBackupBucket]) -> Sequence[pulumi.Resource]:
        """Lets its own identity write to the container, and those of the peers read it."""
        for name, peer in peers.items():
            self._assign_role(
                f"{self._own}-reader.{name}", peer._identity, STORAGE_BLOB_DATA_READER
            )
        writer = self._assign_role(self._own, self._identity, STORAGE_BLOB_DATA_CONTRIBUTOR)
        return [self._credential, writer]

    def _assign_role(
        self, name: str, identity: managedidentity.UserAssignedIdentity, role: str
    ) -> pulumi.Resource:
        subscription, account = self._args.subscription, self._args.bucket.name
        return authorization.RoleAssignment(
            name,
            principal_id=identity.principal_id,
            principal_type=authorization.PrincipalType.SERVICE_PRINCIPAL,
            role_definition_id=role_definition_id(subscription, role),
            scope=f"/subscriptions/{subscription}/resourceGroups/{account}/providers/Microsoft.Storage"
            f"/storageAccounts/{account}/blobServices/default/containers/{CONTAINER}",
            opts=pulumi.ResourceOptions(parent=self, depends_on=self._storage),
        )
