"""What all regions of a stack share, and what follows from it for each region."""

from __future__ import annotations

import functools
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

import pulumi

from warren.components.backup import BackupArgs, ManagedBucket
from warren.components.hold.stack_outputs import hold_client, hold_public_outputs, read_held_client
from warren.components.link_definitions import (
    LinkCertificates,
)
from warren.components.link_definitions.stack import (
    build_link_outputs,
    list_watched_links,
    list_watched_outside_links,
)
from warren.components.rabbitmq.certificates import Certificate, CertificateAuthority
from warren.components.regions.peer import Peer
from warren.components.roles.agent import (
    build_agent_configuration,
    certificate_files,
)
from warren.components.roles.fence import build_fence_configuration, list_observed_queues
from warren.components.settings import Settings, SettingsError
from warren.components.settings.models.dr import list_exclusions
from warren.components.settings.models.links.replication import ReplicationLink
from warren.components.settings.models.topology.topology import (
    topology_in_region,
)
from warren.components.shared.client_settings import PUBLIC_CA, ClientOutputs, Endpoint
from warren.components.shared.context import Context
from warren.components.shared.link_monitoring import WatchedLink
from warren.components.shared.stack_outputs import (
    NamesOutputs,
    RegionOutputs,
    StackOutputs,
    encode_outputs_copy,
    serialize_outputs,
)
from warren.components.topology import (
    Users,
)

_SecretOutputs = Mapping[str, pulumi.Output[str]]


@dataclass(frozen=True)
class SharedParts:
    """What each region is made from. A cluster by itself is a stack of one region.

    Attributes:
        authority: the CA that all regions trust.
        users: all users with a password.
        certificates: the certificates of all links; None without links.
        receivers: secrets of alert receivers, by their names.
        logins: secrets of brokers' logins, by their keys in rabbitmq.conf.
        external_passwords: the passwords for the clusters of `settings.external`, by cluster.
        backup_password: the password that encrypts the backups.
        buckets: the buckets of the regions whose backups have `managed` storage.
        external_certificates: client certificates with their keys (PEM), by external cluster.
        name_servers: addresses of the stack's own name servers, if the domain is not delegated to them.
        outputs_copy: the stack's outputs, which each region keeps for when the state is not available.
        has_topology: whether the regions' own documents declare the vhosts, and so need a revision. Those of
            a `RabbitMQCluster` leave all vhosts to other owners.
    """

    context: Context
    settings: Settings
    authority: CertificateAuthority
    users: Users
    certificates: LinkCertificates | None = None
    receivers: _SecretOutputs = field(default_factory=dict[str, pulumi.Output[str]])
    logins: _SecretOutputs = field(default_factory=dict[str, pulumi.Output[str]])
    external_passwords: _SecretOutputs = field(default_factory=dict[str, pulumi.Output[str]])
    backup_password: pulumi.Output[str] | None = None
    buckets: Mapping[str, ManagedBucket] = field(default_factory=dict[str, ManagedBucket])
    external_certificates: _SecretOutputs = field(default_factory=dict[str, pulumi.Output[str]])
    name_servers: Any = ()
    outputs_copy: pulumi.Output[str] | None = None
    has_topology: bool = True

    @functools.cached_property
    def watched_links(self) -> list[WatchedLink]:
        return list_watched_links(self.context, self.settings)

    @functools.cached_property
    def held_client(self) -> ClientOutputs[str] | None:
        """The deployed settings for clients, in a failover."""
        return read_held_client(self.context, self.settings.dr)

    def select_certificates(self, region: str) -> Mapping[str, Certificate]:
        """Returns the certificates of the links that a region runs, by file name."""
        links = self.settings.links
        return {} if self.certificates is None else self.certificates.for_downstream(region, links)

    def build_agent_configuration(self, region: str) -> Mapping[str, Any]:
        settings = self.settings
        links = self.watched_links
        topology = settings.narrow_to_region(region).topology
        return build_agent_configuration(
            region,
            topology_in_region(topology, region),
            [*links, *list_watched_outside_links(settings)],
            certificate_files(
                self.select_certificates(region),
                has_own_certificate=settings.regions[region].broker.certificate is not None,
                external=self.external_certificates,
            ),
            build_fence_configuration(region, settings, self.users.roles),
            backup=settings.backup is not None,
            exclusions=list_exclusions(settings.dr, settings.topology),
            observed=list_observed_queues(region, settings),
        )

    def build_backup_args(self, region: str) -> BackupArgs | None:
        """Returns a region's backups, or None."""
        settings = self.settings
        backup = self.settings.backup
        if backup is None:
            return None
        if self.backup_password is None:
            raise SettingsError("backup: needs a password; pass backup_password")
        replicas = {
            (link.to, link.from_)
            for link in settings.links
            if isinstance(link, ReplicationLink) and link.backed_up is not None
        }
        return BackupArgs(
            context=self.context,
            region=region,
            settings=backup,
            broker=settings.regions[region].broker,
            password=self.backup_password,
            sources={
                name: sorted(source for target, source in replicas if target == name)
                for name in settings.regions
            },
            places={name: spec.cloud_location() for name, spec in settings.regions.items()},
            buckets=self.buckets,
            replicas=sorted(source for target, source in replicas if target == region),
        )

    def build_public_outputs(
        self,
        regions: Mapping[str, RegionOutputs[pulumi.Input[str]]],
        declared_by: str | None,
        names: NamesOutputs[pulumi.Input[str]] | None = None,
    ) -> StackOutputs[pulumi.Input[str]]:
        """Returns what commands need to know of the stack, without passwords."""
        settings = self.settings
        links = zip(self.watched_links, settings.message_links, strict=True)
        wanted = StackOutputs[pulumi.Input[str]](
            domain=settings.domain,
            namespace=settings.namespace,
            primary=settings.dr.primary,
            epoch=settings.dr.epoch,
            regions=regions,
            links=[build_link_outputs(watched, link.vhost) for watched, link in links],
            names=names,
            ca=self.authority.certificate,
            users={},
            operators={},
            lost=settings.dr.lost,
            declared_by=declared_by,
        )
        return hold_public_outputs(self.context, settings.dr, wanted)

    def build_client_outputs(self, peers: Mapping[str, Peer]) -> ClientOutputs[pulumi.Input[str]]:
        """Returns what clients need to connect, except for credentials. `peers` has all regions."""
        settings = self.settings
        name = self.context.global_name
        primary = peers[settings.dr.primary].endpoint
        own_certificate = settings.regions[settings.dr.primary].broker.certificate
        if own_certificate is not None:
            name = own_certificate.host_names(name)[0]
        wanted = ClientOutputs[pulumi.Input[str]](
            global_=Endpoint(name, primary.port, name, primary.heartbeat, primary.protocols),
            regions={
                region: peer.endpoint
                for region, peer in peers.items()
                if region != settings.bare_witness
            },
            vhosts=settings.topology.vhosts_by_application_user(),
            # These servers answer only for the stack's own names.
            name_servers=self.name_servers if name == self.context.global_name else [],
            global_ca=None if own_certificate is None else own_certificate.ca or PUBLIC_CA,
        )
        return hold_client(self.held_client, settings.dr.primary, wanted)


def encode_public_outputs(outputs: StackOutputs[pulumi.Input[str]]) -> pulumi.Output[str]:
    """Returns the copy that a region keeps. It is secret, since it may have a kubeconfig."""
    encoded = pulumi.Output.from_input(serialize_outputs(outputs)).apply(encode_outputs_copy)
    return pulumi.Output.secret(encoded)
