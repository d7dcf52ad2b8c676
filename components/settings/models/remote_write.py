"""Settings of the servers to which a region's own Prometheus sends its samples."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Annotated
from urllib.parse import urlsplit

from pydantic import Field

from warren.components.settings.models.clouds.aws.backup import RoleArn
from warren.components.settings.models.clouds.values import UUID_DUMMY, accept_output
from warren.components.settings.models.receivers import Url
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import CaCertificates, Label, ObjectRef, StringFormat

_WORKSPACE = re.compile(
    r"https://(?:[\w.-]+\.)?aps-workspaces(?:-fips)?\.(?P<region>[a-z0-9-]+)\.[\w.-]+"
    r"/workspaces/(?P<id>ws-[\w-]+)/api/v1/remote_write"
)
"""The address of a workspace of Amazon Managed Service for Prometheus, also by a VPC endpoint."""

_UUID = "[0-9A-Fa-f-]{36}"
_LOGINS = ("basic_auth", "authorization", "sigv4", "azuread")


class BasicAuth(Model):
    """A login by user and password."""

    username: Annotated[str, Field(min_length=1, max_length=254)] = Field(description="The user.")
    secret_name: ObjectRef = Field(
        description="An existing Secret in the brokers' namespace, with the key `password`."
    )


class Authorization(Model):
    """A login by a bearer token."""

    secret_name: ObjectRef = Field(
        description="An existing Secret in the brokers' namespace, with the key `token`."
    )


class SigV4(Model):
    """A login to Amazon Managed Service for Prometheus, by the pod's identity."""

    role_arn: RoleArn | None = Field(
        default=None,
        description="Your own role, by IAM roles for service accounts. Without it Prometheus uses EKS Pod "
        "Identity, whose role warren creates in a region with `cloud: aws`.",
    )


class AzureAd(Model):
    """A login to an Azure Monitor workspace, by Microsoft Entra Workload ID."""

    data_collection_rule: (
        Annotated[
            str,
            StringFormat(
                rf"^/subscriptions/{_UUID}/resource[Gg]roups/[^/\s]+/providers/[Mm]icrosoft\.[Ii]nsights"
                r"/dataCollectionRules/[^/\s]+$",
                "the resource ID of a data collection rule, which begins with /subscriptions/",
                400,
            ),
        ]
        | None
    ) = Field(
        default=None,
        description="Resource ID of the workspace's data collection rule. In a region with `cloud: azure`, "
        "warren creates an identity that may publish to it.",
    )
    client_id: (
        Annotated[
            str,
            StringFormat(f"^{_UUID}$", "a client ID, which is a UUID", 36),
            accept_output(UUID_DUMMY),
        ]
        | None
    ) = Field(default=None, description="In its place: the client ID of your own managed identity.")

    def find_errors(self) -> Iterator[Finding]:
        if self.data_collection_rule is None and self.client_id is None:
            yield "data_collection_rule", "missing; write it, or the client_id of your own identity"
        elif self.data_collection_rule is not None and self.client_id is not None:
            yield "client_id", "takes the place of data_collection_rule; remove one of them"


class RemoteWrite(Model):
    """A server that receives Prometheus' samples, so that they outlive their region."""

    url: Url = Field(description="Its remote write endpoint.")
    regions: list[Label] = Field(
        default_factory=list[str], description="The regions that write to it; all by default."
    )
    basic_auth: BasicAuth | None = Field(default=None, description="Logs in by a password.")
    authorization: Authorization | None = Field(default=None, description="Logs in by a token.")
    sigv4: SigV4 | None = Field(
        default=None, description="Logs in to Amazon Managed Service for Prometheus; write `{}`."
    )
    azuread: AzureAd | None = Field(default=None, description="Logs in to Azure Monitor.")
    ca: CaCertificates | None = Field(
        default=None, description="CA certificates (PEM) of the server; the public ones by default."
    )
    namespace: Label | None = Field(
        default=None,
        description="The server's namespace, if it runs in the region's Kubernetes cluster: network policies "
        "then allow connections to the pods there.",
    )

    def find_errors(self) -> Iterator[Finding]:
        logins = [key for key in _LOGINS if getattr(self, key) is not None]
        parts = urlsplit(self.url)
        if len(logins) > 1:
            yield logins[1], f"Prometheus takes one login, and this has {logins[0]} too; remove one"
        elif parts.scheme != "https" and (logins or self.ca):
            yield "url", f"needs TLS for {(*logins, 'ca')[0]}; write https://"
        elif str(parts.hostname).endswith("monitoring.googleapis.com"):
            yield (
                "url",
                "Google Cloud's Managed Service for Prometheus does not accept Prometheus' remote write; "
                "write another server",
            )
        elif self.sigv4 is not None and self.workspace is None:
            yield (
                "url",
                "is not that of a workspace, which sigv4 needs; write "
                "https://aps-workspaces.REGION.amazonaws.com/workspaces/ID/api/v1/remote_write",
            )

    def applies_to(self, region: str) -> bool:
        return not self.regions or region in self.regions

    @property
    def port(self) -> int:
        parts = urlsplit(self.url)
        return parts.port or (443 if parts.scheme == "https" else 80)

    @property
    def workspace(self) -> tuple[str, str] | None:
        """The AWS region and the ID of the workspace at `url`; None for any other server."""
        match = _WORKSPACE.fullmatch(self.url)
        return (match["region"], match["id"]) if match else None
