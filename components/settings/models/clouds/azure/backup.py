"""Backups in Azure Blob Storage."""

from __future__ import annotations

from typing import Annotated, Literal

from pydantic import Field

from warren.components.settings.models.clouds.azure.facts import azure_environment
from warren.components.settings.models.clouds.object_storage import (
    BackupFacts,
    Bucket,
    ObjectStorage,
    Repository,
    require_format,
)
from warren.components.settings.models.clouds.values import UUID_DUMMY, accept_output

CONTAINER = "backups"
"""The container in a managed storage account."""

_SUFFIXES = {"china": "core.chinacloudapi.cn", "usgovernment": "core.usgovcloudapi.net"}
"""The endpoint suffix of each Azure cloud; restic defaults to that of the public one."""


class AzureBlob(ObjectStorage):
    """An existing container of Azure Blob Storage."""

    account: Annotated[
        str,
        require_format("[a-z0-9]{3,24}", "3 to 24 lower-case letters and digits"),
        accept_output("output{}"),
    ] = Field(description="Name of the storage account.")
    container: Bucket = Field(description="Name of the container.")
    client_id: Annotated[
        str,
        require_format("[0-9A-Fa-f-]{36}", "the identity's client ID, a UUID"),
        accept_output(UUID_DUMMY),
    ] = Field(description="Client ID of the managed identity, for Microsoft Entra Workload ID.")
    endpoint_suffix: (
        Literal["core.windows.net", "core.chinacloudapi.cn", "core.usgovcloudapi.net"] | None
    ) = Field(
        default=None,
        description="Domain of the account; by default that of the region's location, or the global one.",
    )

    def describe_repository(self, folder: str, location: str) -> Repository:
        suffix = self.endpoint_suffix or _SUFFIXES.get(azure_environment(location))
        return _describe_container(self.account, self.container, self.client_id, suffix, folder)


def _describe_managed(name: str, location: str, client_id: object, folder: str) -> Repository:
    suffix = _SUFFIXES.get(azure_environment(location))
    return _describe_container(name, CONTAINER, client_id, suffix, folder)


def _describe_container(
    account: str, container: str, client_id: object, suffix: str | None, folder: str
) -> Repository:
    return Repository(
        {
            "RESTIC_REPOSITORY": f"azure:{container}:/{folder}",
            "AZURE_ACCOUNT_NAME": account,
            **({"AZURE_ENDPOINT_SUFFIX": suffix} if suffix else {}),
        },
        {"azure.workload.identity/client-id": client_id},
        {"azure.workload.identity/use": "true"},
    )


BACKUP = BackupFacts("azure", "azure", _describe_managed, ("AZURE_ACCOUNT_NAME",))
