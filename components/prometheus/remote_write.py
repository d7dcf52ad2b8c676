"""What `remote_write` adds to a region's own Prometheus: configuration, identity and network rules.

The format is that of Prometheus, "Configuration", `<remote_write>`.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Protocol, runtime_checkable

import pulumi

from warren.components.settings.models.clouds.aws.facts import POD_IDENTITY_AGENT
from warren.components.settings.models.remote_write import RemoteWrite
from warren.components.shared.kubernetes.network_rules import (
    EVERYWHERE,
    METADATA_SERVICE,
    Egress,
    allow_to,
    allow_to_namespace,
    select_ip_blocks,
    select_ports,
)

SECRETS_DIRECTORY = "/etc/warren-remote-write"
"""It has a directory for each Secret with a password or a token."""

_AZURE_CLOUDS = {".azure.cn": "AzureChina", ".azure.us": "AzureGovernment"}
"""Prometheus' names of Azure's other clouds, by the domain of their endpoints."""


@dataclass(frozen=True)
class WriterIdentity:
    """The workload identity of a region's Prometheus.

    Attributes:
        annotations: the annotations of its ServiceAccount.
        labels: the labels of its pod.
        ready: what must exist before the pod starts.
    """

    annotations: Mapping[str, pulumi.Input[str]] = field(
        default_factory=dict[str, pulumi.Input[str]]
    )
    labels: Mapping[str, str] = field(default_factory=dict[str, str])
    ready: Sequence[pulumi.Resource] = ()


@runtime_checkable
class MetricsWriterHost(Protocol):
    """A `Cloud` that can create an identity for its managed Prometheus."""

    def create_metrics_writer(
        self, servers: Sequence[RemoteWrite]
    ) -> tuple[pulumi.Input[str] | None, Sequence[pulumi.Resource]]:
        """Registers an identity that may write to the servers. Returns its client ID, if the
        ServiceAccount has to name one, and what must exist before its first use.
        """
        ...


def create_writer_identity(servers: Sequence[RemoteWrite], cloud: object) -> WriterIdentity | None:
    """Has the cloud create the identity that the settings don't name. Returns None if none is needed."""
    aws = [server.sigv4 for server in servers if server.sigv4 is not None]
    azure = [server.azuread for server in servers if server.azuread is not None]
    if not aws and not azure:
        return None
    role = aws[0].role_arn if aws else None
    client_id: pulumi.Input[str] | None = azure[0].client_id if azure else None
    ready: Sequence[pulumi.Resource] = ()
    if role is None and client_id is None and isinstance(cloud, MetricsWriterHost):
        client_id, ready = cloud.create_metrics_writer(servers)
    annotations = {
        "eks.amazonaws.com/role-arn": role,
        "azure.workload.identity/client-id": client_id,
    }
    return WriterIdentity(
        {key: value for key, value in annotations.items() if value is not None},
        {"azure.workload.identity/use": "true"} if azure else {},
        ready,
    )


def render_remote_write(server: RemoteWrite) -> dict[str, Any]:
    """Returns an item of `remote_write` in Prometheus' configuration."""
    item: dict[str, Any] = {"url": server.url}
    if server.ca is not None:
        item["tls_config"] = {"ca": server.ca}
    if (basic := server.basic_auth) is not None:
        file = f"{SECRETS_DIRECTORY}/{basic.secret_name}/password"
        item["basic_auth"] = {"username": basic.username, "password_file": file}
    if (bearer := server.authorization) is not None:
        item["authorization"] = {
            "credentials_file": f"{SECRETS_DIRECTORY}/{bearer.secret_name}/token"
        }
    if server.sigv4 is not None and server.workspace is not None:
        item["sigv4"] = {"region": server.workspace[0]}
    if server.azuread is not None:
        clouds = (name for domain, name in _AZURE_CLOUDS.items() if f"{domain}/" in server.url)
        # The SDK reads the variables of AKS' webhook. The key `workload_identity` needs Prometheus 3.7.
        item["azuread"] = {"cloud": next(clouds, "AzurePublic"), "sdk": {}}
    return item


def list_login_secrets(servers: Sequence[RemoteWrite]) -> list[str]:
    """Returns the names of the user's Secrets that Prometheus mounts."""
    logins = (login for server in servers for login in (server.basic_auth, server.authorization))
    return sorted({login.secret_name for login in logins if login is not None})


def list_egress_rules(servers: Sequence[RemoteWrite]) -> Iterator[Egress]:
    """Yields the rules that allow connections to the servers, and to the services that issue their tokens."""
    ports = {server.port for server in servers}
    if any(server.sigv4 is not None or server.azuread is not None for server in servers):
        ports.add(443)
    if ports:
        anywhere = select_ip_blocks([EVERYWHERE], without=[METADATA_SERVICE])
        yield allow_to(anywhere, select_ports(*sorted(ports)))
    if any(server.sigv4 is not None and server.sigv4.role_arn is None for server in servers):
        yield allow_to(select_ip_blocks([POD_IDENTITY_AGENT]), select_ports(80))
    for server in servers:
        if server.namespace is not None:
            yield allow_to_namespace(server.namespace)
