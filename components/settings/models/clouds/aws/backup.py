"""Backups in Amazon S3, or in a compatible server."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated
from urllib.parse import urlsplit

from pydantic import Field

from warren.components.settings.models.clouds.aws.facts import POD_IDENTITY_AGENT, arn_partition
from warren.components.settings.models.clouds.object_storage import (
    BackupFacts,
    Bucket,
    ObjectStorage,
    Repository,
    require_format,
)
from warren.components.settings.models.clouds.values import accept_output
from warren.components.settings.validation.model import Finding
from warren.components.settings.values import CaCertificates, Label, ObjectRefInput

_S3_DOMAINS = {"aws-cn": "amazonaws.com.cn", "aws-eusc": "amazonaws.eu"}
_KEY_VARIABLES = ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")

Endpoint = Annotated[
    str,
    require_format(
        r"https://[A-Za-z0-9.-]+(:[1-9][0-9]{0,3}|:[1-5][0-9]{4})?/?",
        "https://, host and port alone, such as https://s3.example.com:9000",
    ),
]
RoleArn = Annotated[
    str,
    require_format(
        r"arn:[a-z-]+:iam::[0-9]{12}:role/\S+",
        "a role's ARN, such as arn:aws:iam::111122223333:role/backup",
    ),
    accept_output("arn:aws:iam::999999999999:role/output-{}"),
]


class S3(ObjectStorage):
    """An existing bucket of Amazon S3, or of a compatible server."""

    bucket: Bucket = Field(description="Name of the bucket.")
    region: Label = Field(default="us-east-1", description="Region of the bucket.")
    role_arn: RoleArn | None = Field(
        default=None,
        description="Role to assume, by IAM roles for service accounts. Leave it out with EKS Pod Identity.",
    )
    endpoint: Endpoint | None = Field(
        default=None, description="URL of a compatible server; Amazon's by default."
    )
    ca: Annotated[CaCertificates, accept_output("output-{}")] | None = Field(
        default=None,
        description="CA certificates (PEM) of `endpoint`; the public ones by default.",
    )
    secret_name: ObjectRefInput | None = Field(
        default=None,
        description="For an `endpoint` without workload identity: a Secret in the brokers' namespace with "
        "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.",
    )
    namespace: Label | None = Field(
        default=None,
        description="Namespace of `endpoint`, if it runs in the region's Kubernetes cluster: network "
        "policies then allow connections to the pods there.",
    )

    def find_errors(self) -> Iterator[Finding]:
        for key in ("ca", "secret_name", "namespace"):
            if self.endpoint is None and getattr(self, key) is not None:
                yield key, "is only for a server other than Amazon's; write endpoint, or remove it"

    @property
    def uses_pod_identity(self) -> bool:
        """Whether it names no other way to log in than EKS Pod Identity."""
        return self.secret_name is None and self.role_arn is None

    @property
    def url(self) -> str:
        domain = _S3_DOMAINS.get(arn_partition(self.region), "amazonaws.com")
        return (self.endpoint or f"https://s3.{self.region}.{domain}").removesuffix("/")

    @property
    def needs_workload_identity(self) -> bool:
        return self.secret_name is None

    @property
    def cluster_login(self) -> str | None:
        return "EKS Pod Identity" if self.uses_pod_identity else None

    def warn_of_existing_cluster(self, region: str) -> str | None:
        if not self.uses_pod_identity:
            return None
        return (
            f"works only if {region} is an EKS cluster with a Pod Identity association; otherwise write "
            "role_arn, or endpoint and secret_name"
        )

    def describe_repository(self, folder: str, location: str) -> Repository:  # noqa: ARG002
        secret = self.secret_name
        return Repository(
            {
                "RESTIC_REPOSITORY": f"s3:{self.url}/{self.bucket}/{folder}",
                "AWS_DEFAULT_REGION": self.region,
                # Without it restic asks the global STS, which knows no role in China or GovCloud.
                **({"AWS_REGION": self.region} if self.role_arn else {}),
            },
            {"eks.amazonaws.com/role-arn": self.role_arn} if self.role_arn else {},
            port=urlsplit(self.url).port or 443,
            token_services=[(POD_IDENTITY_AGENT, 80)] if self.uses_pod_identity else (),
            namespace=self.namespace,
            ca=self.ca,
            secret_variables=dict.fromkeys(_KEY_VARIABLES, secret) if secret else {},
        )


def _describe_managed(name: str, location: str, _: object, folder: str) -> Repository:
    return S3(bucket=name, region=location).describe_repository(folder, location)


BACKUP = BackupFacts("s3", "s3", _describe_managed)
