"""Creates the regions of an `Estate`, and what they share."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

import pulumi

from warren.components import __version__
from warren.components.backup import create_buckets
from warren.components.clouds import Cloud, build_naming
from warren.components.clouds.dns import Naming, NamingArgs, PrimaryFollowing, order_regions
from warren.components.estate.region import EstateRegion
from warren.components.guards import Protection
from warren.components.hold.outage import get_outage
from warren.components.hold.outputs import DeployedEntries, warn_of_held_login
from warren.components.hold.stack_outputs import read_held_logins
from warren.components.link_definitions import LinkCertificates, LinkCertificatesArgs
from warren.components.rabbitmq.certificates import CertificateAuthority, CertificateAuthorityArgs
from warren.components.rabbitmq_cluster import RabbitMQCluster
from warren.components.regions.deferred import DeferredOutputs
from warren.components.regions.estate_settings import (
    NAMING,
    EstateArgs,
)
from warren.components.regions.peer import describe_peer
from warren.components.regions.region import build_region_cloud
from warren.components.regions.shared_parts import SharedParts, encode_public_outputs
from warren.components.settings.values import duration_seconds
from warren.components.shared.context import MAX_COMMON_NAME_LENGTH, shorten_name
from warren.components.shared.inputs import resolve_mapping
from warren.components.shared.internals import get_internals
from warren.components.shared.stack_outputs import (
    NamesOutputs,
    StackOutputs,
)
from warren.components.topology import Users, UsersArgs
from warren.components.topology.declared import Declared


class EstateResources:
    """The children of an estate.

    Args:
        name: the name that the estate was first deployed under.
        declared_by: "Estate" in a program of the user's own; None for a stack file.
    """

    def __init__(
        self,
        component: pulumi.ComponentResource,
        name: str,
        args: EstateArgs,
        declared_by: str | None,
    ) -> None:
        self._component = component
        self._args = args
        self._declared_by = declared_by
        child = pulumi.ResourceOptions(parent=component)
        context, settings = args.context, args.settings
        self.authority = args.authority or self._create_authority()
        declared = {"topology": settings.topology, "links": settings.links, "dr": settings.dr}
        Declared(name, declared, child)
        self.users = Users(
            context.resource_name("users"),
            UsersArgs(
                declared=settings.topology.users,
                regions=list(settings.regions),
                given=args.passwords,
                generations=settings.topology.password_generations,
            ),
            child,
        )
        certificates = LinkCertificates(
            context.resource_name("links"),
            LinkCertificatesArgs(links=settings.links, authority=self.authority, tls=settings.tls),
            child,
        )
        self._create_regions(certificates)
        self._add_protection(certificates)

    def _create_regions(self, certificates: LinkCertificates) -> None:
        args = self._args
        context, settings = args.context, args.settings
        clouds = {
            region: build_region_cloud(
                region, context, spec, args.providers.get(region), self._component
            )
            for region, spec in settings.regions.items()
        }
        with DeferredOutputs() as later:
            has_name_servers = settings.naming and settings.naming.can_be_queried_directly()
            self._stack = stack = SharedParts(
                context,
                settings,
                self.authority,
                self.users,
                certificates,
                args.receivers,
                args.logins,
                args.external_passwords,
                args.backup_password,
                create_buckets(context, settings, clouds),
                args.external_certificates,
                name_servers=later.create() if has_name_servers else [],
                outputs_copy=later.create(),
            )
            self.clusters = self._create_clusters(clouds, later)
            self._regions = {
                name: get_internals(cluster) for name, cluster in self.clusters.items()
            }
            self.naming = self._create_naming()
            if self.naming and has_name_servers:
                later.resolve(stack.name_servers, self.naming.name_servers)
            copy = self._build_public_outputs()
            if self._declared_by:
                peers = {name: region.as_peer for name, region in self._regions.items()}
                copy = replace(copy, client=stack.build_client_outputs(peers))
            later.resolve(stack.outputs_copy, encode_public_outputs(copy))

    def _create_clusters(
        self, clouds: Mapping[str, Cloud], later: DeferredOutputs
    ) -> dict[str, RabbitMQCluster]:
        """Creates each region whole. The addresses of the regions after it are deferred Outputs."""
        context, clusters = self._stack.context, dict[str, RabbitMQCluster]()
        peers = {
            name: describe_peer(
                context.host(name), spec, clouds[name], later.create(), later.create()
            )
            for name, spec in self._stack.settings.regions.items()
        }
        for name, peer in peers.items():
            child = pulumi.ResourceOptions(parent=self._component)
            clusters[name] = EstateRegion(name, self._stack, clouds[name], peers, child)
            broker = get_internals(clusters[name]).broker
            later.resolve(peer.endpoint.host, broker.host)
            later.resolve(peer.hosts, broker.hosts)
        return clusters

    def _create_authority(self) -> CertificateAuthority:
        context = self._args.context
        name = f"{context.project} {context.stack} {context.resource_name('CA')}"
        return CertificateAuthority(
            context.resource_name("ca"),
            CertificateAuthorityArgs(
                common_name=shorten_name(name, MAX_COMMON_NAME_LENGTH),
                validity_hours=duration_seconds(self._args.settings.tls.ca_validity) // 3600,
            ),
            pulumi.ResourceOptions(parent=self._component),
        )

    def list_references(self) -> dict[str, pulumi.Input[Mapping[str, Any]]]:
        witness = self._args.settings.bare_witness
        return {
            name: region.as_reference.entries
            for name, region in self._regions.items()
            if name != witness
        }

    def _add_protection(self, certificates: LinkCertificates) -> None:
        parts: list[object] = [self.authority, self.users, certificates]
        for region in self._regions.values():
            parts += [region.component, region.cloud]
        parts.append(self.naming)
        protect = any(region.protect for region in self._args.settings.regions.values())
        protected = [part for part in parts if protect and isinstance(part, pulumi.Resource)]
        Protection(
            self._args.context.resource_name("all-messages-and-passwords"),
            pulumi.ResourceOptions(
                parent=self._component, protect=protect or None, depends_on=protected
            ),
        )

    def _create_naming(self) -> Naming | None:
        settings = self._args.settings
        if settings.naming is None:
            return None
        given = self._args.providers.get(NAMING)
        return build_naming(
            self._args.context.resource_name("names"),
            settings.naming,
            NamingArgs(
                context=self._args.context,
                regions={
                    name: region.address(settings.naming) for name, region in self._regions.items()
                },
                order=order_regions(settings.naming, settings.dr),
                by_role=(settings.dr.primary, *settings.dr.standby),
                protect=any(region.protect for region in settings.regions.values()),
                clusters={name: region.cluster() for name, region in self._regions.items()},
                following=self._build_primary_following(),
            ),
            pulumi.ResourceOptions(parent=self._component, providers=[given] if given else None),
        )

    def _build_primary_following(self) -> PrimaryFollowing | None:
        dr = self._args.settings.dr
        if not dr.replicates_queues:
            return None
        pages = {name: self._regions[name].primary_endpoint for name in dr.candidates}
        return PrimaryFollowing(dr.primary, pages, self.authority.certificate)

    def outputs(self) -> StackOutputs[pulumi.Input[str]]:
        """Returns the stack's outputs, which `warren status` and clients use."""
        peers = {name: region.as_peer for name, region in self._regions.items()}
        return replace(
            self._build_public_outputs(),
            users=self._select_running_passwords(),
            operators=self.users.operators,
            client=self._stack.build_client_outputs(peers),
            version=__version__,
        )

    def build_passwords(self) -> pulumi.Output[Mapping[str, str]]:
        """Returns the passwords of applications' users, by name; secret."""
        declared = pulumi.Output.secret(resolve_mapping(self.users.shared))
        if not get_outage().holds_definitions:
            return declared
        both = pulumi.Output.all(self._select_running_passwords(), declared)
        return both.apply(lambda tables: DeployedEntries(*tables, warn=warn_of_held_login))

    def _select_running_passwords(self) -> Mapping[str, pulumi.Input[str]]:
        declared = self.users.shared
        if not get_outage().holds_definitions:
            return declared
        return {
            user: declared[user] if user in declared else pulumi.Output.secret(secret["password"])
            for user, secret in read_held_logins(self._args.context, self._args.settings.dr).items()
            if "password" in secret
        }

    def _build_public_outputs(self) -> StackOutputs[pulumi.Input[str]]:
        dr, naming = self._args.settings.dr, self.naming
        return self._stack.build_public_outputs(
            {name: region.outputs(dr.role(name)) for name, region in self._regions.items()},
            self._declared_by,
            NamesOutputs(naming.global_name, naming.name_servers) if naming else None,
        )
