"""Connects regions: what each one needs to know about the others, and what they share.

It registers no resources. It gives the arguments of each region's steps (`components/regions/steps.py`).
"""

from __future__ import annotations

import functools
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

import pulumi

from warren.components.backup import BackupArgs, ManagedBucket
from warren.components.clouds.dns import health_checker_ranges
from warren.components.failover.agent import (
    FenceConfiguration,
    build_agent_configuration,
    certificate_files,
)
from warren.components.failover.agent.configuration import list_agent_designs
from warren.components.links import (
    LinkCertificates,
    LinkContext,
    describe_link_monitoring,
    list_linked_regions,
    list_upstream_regions,
)
from warren.components.links.roles import PROBE_QUEUE, incoming_role_queue, outgoing_role_queue
from warren.components.prometheus.contract import MonitoringArgs, build_monitoring_args
from warren.components.rabbitmq.certificates import Certificate, CertificateAuthority
from warren.components.regions.services import RegionServicesArgs, build_link_context
from warren.components.regions.steps import BrokersArgs, RegionSteps
from warren.components.settings import Settings, SettingsError
from warren.components.settings.load import complete_settings
from warren.components.settings.models.dr import list_exclusions
from warren.components.settings.models.fence import (
    Fence,
    build_fence,
    fenced_regions,
    fenced_users,
    has_watchdog,
    list_application_only_exchanges,
)
from warren.components.settings.models.links import LinkBase
from warren.components.settings.models.links.replication import VHOST, ReplicationLink
from warren.components.settings.models.topology.topology import (
    has_classic_queues,
    topology_in_region,
)
from warren.components.settings.rules.protection import list_expiring_queues
from warren.components.shared.client_settings import PUBLIC_CA, ClientOutputs, Endpoint
from warren.components.shared.context import Context
from warren.components.shared.link_monitoring import WatchedLink
from warren.components.shared.stack_outputs import LinkOutputs
from warren.components.topology import Users


def list_watched_links(context: Context, settings: Settings) -> list[WatchedLink]:
    """Returns the links of a stack that carry messages, with their monitoring data."""
    link_context = build_link_context(context, settings)
    return [
        WatchedLink(
            link.name, link.kind, link.from_, link.to, describe_link_monitoring(link, link_context)
        )
        for link in settings.message_links
    ]


@dataclass(frozen=True)
class CrossRegion:
    """Connected regions.

    Attributes:
        regions: all of `settings.regions`, by name.
        authority: the CA that all regions trust.
        users: all users with a password.
        certificates: the certificates of all links; None without links.
        receivers: secrets of alert receivers, by their names.
        logins: secrets of brokers' logins, by their keys in rabbitmq.conf.
        external_passwords: the passwords for the clusters of `settings.external`, by cluster.
        backup_password: the password that encrypts the backups.
        buckets: the buckets of the regions whose backups have `managed` storage.
        external_certificates: client certificates with their keys (PEM), by external cluster.
    """

    context: Context
    settings: Settings
    regions: Mapping[str, RegionSteps]
    authority: CertificateAuthority
    users: Users
    certificates: LinkCertificates | None
    receivers: Mapping[str, pulumi.Output[str]] = field(
        default_factory=dict[str, pulumi.Output[str]]
    )
    logins: Mapping[str, pulumi.Output[str]] = field(default_factory=dict[str, pulumi.Output[str]])
    external_passwords: Mapping[str, pulumi.Output[str]] = field(
        default_factory=dict[str, pulumi.Output[str]]
    )
    backup_password: pulumi.Output[str] | None = None
    buckets: Mapping[str, ManagedBucket] = field(default_factory=dict[str, ManagedBucket])
    external_certificates: Mapping[str, pulumi.Output[str]] = field(
        default_factory=dict[str, pulumi.Output[str]]
    )

    def __post_init__(self) -> None:
        complete = complete_settings(self.settings, self.context.stack, self.context.project)
        object.__setattr__(self, "settings", complete)

    def _select_certificates(self, name: str) -> Mapping[str, Certificate]:
        links = self.settings.links
        return {} if self.certificates is None else self.certificates.for_downstream(name, links)

    def brokers(self, name: str) -> BrokersArgs:
        """Returns the arguments for `start_brokers` of the region `name`. All regions must exist."""
        settings = self.settings.narrow_to_region(name)
        linked = list_linked_regions(name, settings.links)
        load_balancers = [self.regions[peer].load_balancer_ranges for peer in linked]
        return BrokersArgs(
            authority=self.authority,
            tls=settings.tls,
            boot_definitions=self.users.boot_definitions[name],
            links=self._select_certificates(name),
            peers=[
                *(range_ for peer in linked for range_ in self.regions[peer].cloud.egress),
                *health_checker_ranges(settings.naming),
            ],
            upstreams=list(
                dict.fromkeys(range_ for ranges, _ in load_balancers for range_ in ranges)
            ),
            upstream_ports=sorted({port for _, port in load_balancers}),
            warden_orders=self._build_agent_configuration(name),
            logins={key: self.logins[key] for key in settings.regions[name].broker.login_secrets},
            fenced=name in fenced_regions(settings.dr),
            external=settings.external,
            external_certificates={
                key: self.external_certificates[key]
                for key, cluster in settings.external.items()
                if cluster.client_certificate
            },
            classic_queues=has_classic_queues(settings.topology, name),
            replicated=settings.dr.replicates_queues and name in settings.dr.candidates,
            watchdog=has_watchdog(settings.dr, name, settings.regions[name].broker),
        )

    def _build_agent_configuration(self, name: str) -> Mapping[str, Any]:
        """Returns the configuration of a region's agents."""
        links = list_watched_links(self.context, self.settings)
        topology = self.settings.narrow_to_region(name).topology
        return build_agent_configuration(
            name,
            topology_in_region(topology, name),
            links,
            certificate_files(
                self._select_certificates(name),
                has_own_certificate=self.settings.regions[name].broker.certificate is not None,
                external=self.external_certificates,
            ),
            self._build_fence_configuration(name),
            backup=self.settings.backup is not None,
            left_out=[
                item
                for design in list_agent_designs()
                for item in design.list_left_out(name, topology, self.settings.dr, links)
            ],
            expiring=list_expiring_queues(name, topology),
            exclusions=list_exclusions(self.settings.dr, self.settings.topology),
            observed=self._list_observed_queues(name),
        )

    @functools.cached_property
    def _fence(self) -> Fence | None:
        return build_fence(self.settings.dr, self.settings.links, self.settings.regions)

    def _list_observed_queues(self, name: str) -> dict[str, list[tuple[str, str]]]:
        routes = self._fence.observer_routes if self._fence else ()
        return {
            "out": [(VHOST, outgoing_role_queue(x.target)) for x in routes if x.source == name],
            "in": [(VHOST, incoming_role_queue(x.source)) for x in routes if x.target == name],
        }

    def _build_fence_configuration(self, name: str) -> FenceConfiguration | None:
        dr, fence = self.settings.dr, self._fence
        if fence is None or name not in fence.members:
            return None
        exempt = self.users.roles.keys() - fenced_users(self.users.roles).keys()
        return FenceConfiguration(
            dr.candidates,
            dr.without_quorum,
            outgoing_queues=[
                (link.vhost, outgoing_role_queue(to))
                for to, link in fence.outbound_links(name).items()
            ],
            incoming_queues=[
                (link.vhost, incoming_role_queue(source))
                for source, link in fence.inbound_links(name).items()
            ],
            probe=(fence.probe_vhost(name), PROBE_QUEUE),
            exchanges=list_application_only_exchanges(
                topology_in_region(self.settings.topology, name),
                [link for link in self.settings.links if link.to == name],
            )
            if name != dr.witness
            else (),
            exempt=list(exempt)
            if has_watchdog(dr, name, self.settings.regions[name].broker)
            else None,
            automatic=dr.automatic,
        )

    def services(self, name: str, name_servers: Any = ()) -> RegionServicesArgs:
        """Returns the arguments for `add_services` of the region `name`. All regions' brokers must
        have been started.

        Args:
            name_servers: addresses of the stack's own name servers, if the domain is not delegated to them.
        """
        return RegionServicesArgs(
            settings=self.settings.narrow_to_region(name),
            dialled={
                source: self.regions[source].broker
                for source in list_upstream_regions(name, self.settings.links)
            },
            users=self.users,
            certificate_authority=self.authority.certificate,
            client=self.client_outputs(name_servers),
            monitoring=self._build_monitoring_args(name),
            external_passwords=self.external_passwords,
            backup=self._build_backup_args(name),
        )

    def _build_backup_args(self, name: str) -> BackupArgs | None:
        """Returns a region's backups, or None."""
        settings, backup = self.settings, self.settings.backup
        if backup is None:
            return None
        if self.backup_password is None:
            raise SettingsError("backup: needs a password; pass backup_password")
        copied = {
            (copy.target, copy.source)
            for link in list_watched_links(self.context, settings)
            for copy in link.watch.copies
            if backup.includes_exchange(copy.exchange)
        }
        replicas = {
            (link.to, link.from_)
            for link in settings.links
            if isinstance(link, ReplicationLink) and link.backed_up is not None
        }
        return BackupArgs(
            context=self.context,
            region=name,
            settings=backup,
            broker=settings.regions[name].broker,
            password=self.backup_password,
            copies=[
                copy
                for copy in self._build_agent_configuration(name)["copies"]
                if copy["target"] == name and backup.includes_exchange(copy["exchange"])
            ],
            sources={
                region: sorted(source for target, source in copied | replicas if target == region)
                for region in settings.regions
            },
            places={region: spec.cloud_location() for region, spec in settings.regions.items()},
            buckets=self.buckets,
            replicas=sorted(source for target, source in replicas if target == name),
        )

    def _build_monitoring_args(self, name: str) -> MonitoringArgs | None:
        """Returns a region's monitoring, or None."""
        settings = self.settings
        if settings.monitoring.kind == "none":
            return None
        links = list_watched_links(self.context, settings)
        cloud = self.regions[name].cloud
        return build_monitoring_args(
            name, self.context, settings, links, cloud, self.authority, self.receivers
        )

    def client_outputs(self, name_servers: Any = ()) -> ClientOutputs[pulumi.Input[str]]:
        """Returns what clients need to connect, except for credentials. All brokers must have been
        started.

        Args:
            name_servers: addresses of the stack's own name servers, if the domain is not delegated to them.
        """
        primary, name = self.regions[self.settings.dr.primary].endpoint, self.context.global_name
        own_certificate = self.settings.regions[self.settings.dr.primary].broker.certificate
        if own_certificate is not None:
            name = own_certificate.host_names(name)[0]
        return ClientOutputs(
            global_=Endpoint(name, primary.port, name, primary.heartbeat, primary.protocols),
            regions={
                region: item.endpoint
                for region, item in self.regions.items()
                if region != self.settings.bare_witness
            },
            vhosts=self.settings.topology.vhosts_by_application_user(),
            # These servers answer only for the stack's own names.
            name_servers=name_servers if name == self.context.global_name else [],
            global_ca=None if own_certificate is None else own_certificate.ca or PUBLIC_CA,
        )

    @functools.cached_property
    def _link_context(self) -> LinkContext:
        return build_link_context(self.context, self.settings)

    def link_outputs(self, link: LinkBase) -> LinkOutputs:
        """Returns a link as in the stack's outputs, with its monitoring data."""
        watched = describe_link_monitoring(link, self._link_context)
        return LinkOutputs(
            name=link.name,
            kind=link.kind,
            from_=link.from_,
            to=link.to,
            vhost=link.vhost,
            watch=watched,
            upstream_queues=[item.queue for item in watched.backlog if item.region == link.from_],
        )


Joined = CrossRegion
"""The name in programs of releases up to 0.5.0."""
