"""Backups in Google Cloud Storage."""

from __future__ import annotations

from typing import Annotated

from pydantic import Field

from warren.components.settings.models.clouds.object_storage import (
    BackupFacts,
    Bucket,
    ObjectStorage,
    Repository,
    require_format,
)
from warren.components.settings.models.clouds.values import accept_output

_METADATA_SERVERS = (("169.254.169.254/32", 80), ("169.254.169.252/32", 988))
"""Where the GKE metadata server is, with and without Dataplane V2."""


class CloudStorage(ObjectStorage):
    """An existing bucket of Google Cloud Storage."""

    bucket: Bucket = Field(description="Name of the bucket.")
    service_account: (
        Annotated[
            str, require_format(r"\S+@\S+", "its email address"), accept_output("output-{}@invalid")
        ]
        | None
    ) = Field(
        default=None,
        description="Google service account to impersonate. Leave it out if the Kubernetes "
        "ServiceAccount has the rights itself.",
    )

    def describe_repository(self, folder: str, location: str) -> Repository:  # noqa: ARG002
        account = self.service_account
        return Repository(
            {"RESTIC_REPOSITORY": f"gs:{self.bucket}:/{folder}"},
            {"iam.gke.io/gcp-service-account": account} if account else {},
            token_services=_METADATA_SERVERS,
        )


def _describe_managed(name: str, location: str, _: object, folder: str) -> Repository:
    return CloudStorage(bucket=name).describe_repository(folder, location)


BACKUP = BackupFacts("gcs", "gs", _describe_managed)
