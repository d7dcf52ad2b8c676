"""How restic gets at a backup's storage: repository, workload identity and network.

Source: restic, "Preparing a new repository".
"""

from __future__ import annotations

import posixpath
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from components.kubernetes.network_rules import (
    EVERYWHERE,
    METADATA,
    Egress,
    allow_to,
    blocks,
    namespace,
    ports,
)
from components.settings.backup import S3, BackupStorage

VOLUME = "/warren/volume"

_POD_IDENTITY = "169.254.170.23/32"
"""The EKS Pod Identity Agent, on port 80."""
_GKE_METADATA = "169.254.169.252/32"
"""The GKE metadata server, on port 988; with Dataplane V2 it is `METADATA`, on port 80."""


@dataclass(frozen=True)
class Access:
    """What a pod needs for one repository.

    Attributes:
        environment: restic's variables that name it; nothing secret.
        annotations: of the ServiceAccount, for workload identity.
        labels: of the pod, for the same.
        egress: to the storage, and to who issues its tokens.
    """

    environment: Mapping[str, str]
    annotations: Mapping[str, str] = field(default_factory=dict[str, str])
    labels: Mapping[str, str] = field(default_factory=dict[str, str])
    egress: Sequence[Egress] = ()


def access(storage: BackupStorage, cluster_name: str) -> Access:
    """Of a region's repository, which is named after its cluster so that stacks can share a bucket."""
    folder = posixpath.join(storage.prefix or "", cluster_name)
    if storage.s3 is not None:
        return _s3(storage.s3, folder)
    if (azure := storage.azure) is not None:
        return Access(
            {
                "RESTIC_REPOSITORY": f"azure:{azure.container}:/{folder}",
                "AZURE_ACCOUNT_NAME": azure.account,
            },
            {"azure.workload.identity/client-id": azure.client_id},
            {"azure.workload.identity/use": "true"},
            [_outside(443)],
        )
    if (gcs := storage.gcs) is not None:
        account = gcs.service_account
        return Access(
            {"RESTIC_REPOSITORY": f"gs:{gcs.bucket}:/{folder}"},
            {"iam.gke.io/gcp-service-account": account} if account else {},
            egress=[
                _outside(443),
                allow_to(blocks([METADATA]), ports(80)),
                allow_to(blocks([_GKE_METADATA]), ports(988)),
            ],
        )
    return Access({"RESTIC_REPOSITORY": f"{VOLUME}/{folder}"})


def _s3(s3: S3, folder: str) -> Access:
    egress = [_outside(s3.port)]
    if s3.secret_name is None and s3.role_arn is None:
        egress.append(allow_to(blocks([_POD_IDENTITY]), ports(80)))
    if s3.namespace is not None:
        egress.append(allow_to([namespace(s3.namespace)], ports(s3.port)))
    return Access(
        {
            "RESTIC_REPOSITORY": f"s3:{s3.url}/{s3.bucket}/{folder}",
            "AWS_DEFAULT_REGION": s3.region,
        },
        {"eks.amazonaws.com/role-arn": s3.role_arn} if s3.role_arn else {},
        egress=egress,
    )


def _outside(port: int) -> Egress:
    """Object stores have no fixed addresses."""
    return allow_to(blocks([EVERYWHERE], without=[METADATA]), ports(port))
