"""`warren:clouds:GcpBackupBucket`: the Cloud Storage bucket of a region's backups, and the rights on it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import pulumi
from pulumi_gcp import storage

from warren.components.settings.models.backup import OLD_VERSION_DAYS, PlannedBucket
from warren.components.shared.inputs import (
    format_input,
)
from warren.components.shared.names.backup import BACKUP_OBJECT_NAME

_WRITER_ROLES = ("objectUser", "legacyBucketReader")
"""restic reads the bucket's own attributes when it creates a repository."""


@dataclass(frozen=True)
class GcpBackupBucketArgs:
    """Arguments of the bucket.

    Attributes:
        cluster: the cluster whose backups it takes. A project has no identity pool before its first cluster.
        namespace: the namespace of the backups' ServiceAccount.
    """

    bucket: PlannedBucket
    project: str
    project_number: str
    cluster: pulumi.Resource
    namespace: str
    protect: bool
    labels: Mapping[str, pulumi.Input[str]]


class GcpBackupBucket(pulumi.ComponentResource):
    """A retained bucket with versioning; implements `BucketComponent`.

    The Kubernetes ServiceAccount is the identity, and is the same one in all clusters of a project.
    """

    client_id: pulumi.Input[str] | None = None

    def __init__(
        self, name: str, args: GcpBackupBucketArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:GcpBackupBucket", name, None, opts)
        self._own, self._args = f"{name}-backup", args
        self._storage = [] if args.bucket.exists else [self._create_bucket()]
        self.register_outputs({"bucket": args.bucket.name})

    def _create_bucket(self) -> pulumi.Resource:
        args = self._args
        return storage.Bucket(
            self._own,
            name=args.bucket.name,
            location=args.bucket.location.upper(),
            uniform_bucket_level_access=True,
            public_access_prevention="enforced",
            versioning=storage.BucketVersioningArgs(enabled=True),
            # The identity's role can delete versions, but can't end their soft delete.
            soft_delete_policy=storage.BucketSoftDeletePolicyArgs(
                retention_duration_seconds=7 * 24 * 3600
            ),
            lifecycle_rules=[
                {
                    "action": {"type": "Delete"},
                    "condition": {"days_since_noncurrent_time": OLD_VERSION_DAYS},
                }
            ],
            labels=dict(args.labels),
            opts=pulumi.ResourceOptions(
                parent=self, protect=args.protect or None, retain_on_delete=True
            ),
        )

    def grant_access(self, peers: Mapping[str, GcpBackupBucket]) -> Sequence[pulumi.Resource]:
        """Lets its own project's ServiceAccount write, and those of the peers' projects read."""
        readers = {peer._args.project: peer._args for peer in peers.values()}
        for project in readers.keys() - {self._args.project}:
            self._grant_role(f"reader.{project}", "objectViewer", readers[project])
        return [self._grant_role(role, role, self._args) for role in _WRITER_ROLES]

    def _grant_role(self, name: str, role: str, holder: GcpBackupBucketArgs) -> pulumi.Resource:
        return storage.BucketIAMMember(
            f"{self._own}-{name}",
            bucket=self._args.bucket.name,
            role=f"roles/storage.{role}",
            member=format_input(
                "principal://iam.googleapis.com/projects/{}/locations/global/workloadIdentityPools"
                "/{}.svc.id.goog/subject/ns/{}/sa/{}",
                holder.project_number,
                holder.project,
                holder.namespace,
                BACKUP_OBJECT_NAME,
            ),
            opts=pulumi.ResourceOptions(parent=self, depends_on=[*self._storage, holder.cluster]),
        )
