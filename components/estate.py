"""`Estate`: all regions of a stack and the links between them."""

from __future__ import annotations

import functools
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any, ClassVar, Unpack

import pulumi

from warren.components import __version__
from warren.components.backup import create_buckets
from warren.components.clouds import Cloud, build_naming
from warren.components.clouds.dns import Naming, NamingArgs, PrimaryFollowing, order_regions
from warren.components.failover.failover import Failover
from warren.components.guards import Owner, Protection, guard_component
from warren.components.guards.sample_values import check_sample_values
from warren.components.links import LinkCertificates, LinkCertificatesArgs
from warren.components.rabbitmq.certificates import CertificateAuthority, CertificateAuthorityArgs
from warren.components.rabbitmq_cluster import EstateRegion, RabbitMQCluster
from warren.components.regions.deferred import DeferredOutputs
from warren.components.regions.document_size import refuse_large
from warren.components.regions.estate_settings import (
    NAMING,
    EstateArgs,
    Providers,
    Secrets,
    parse_estate_arguments,
)
from warren.components.regions.peer import describe_peer
from warren.components.regions.region import RegionParts, build_region_cloud
from warren.components.regions.running_context import build_context
from warren.components.regions.shared_parts import SharedParts, encode_public_outputs
from warren.components.settings.keywords.providers import find_provider_outputs
from warren.components.settings.keywords.validation import refuse_arguments
from warren.components.settings.load import complete_settings
from warren.components.settings.models.arguments import EstateArguments
from warren.components.settings.rules.primary_links import can_follow_primary
from warren.components.settings.validation.model import Model
from warren.components.settings.values import duration_seconds
from warren.components.shared.context import MAX_COMMON_NAME_LENGTH, shorten_name
from warren.components.shared.inputs import resolve_mapping
from warren.components.shared.stack_outputs import (
    NamesOutputs,
    StackOutputs,
    serialize_outputs,
)
from warren.components.state.claims import get_declarations
from warren.components.state.deployed import keep_deployed_providers
from warren.components.state.identity import claim_identity
from warren.components.state.namespaces import claim_estate_namespaces
from warren.components.state.resources import ESTATE
from warren.components.topology import Users, UsersArgs
from warren.components.topology.declared import DECLARED, Declared
from warren.components.topology.given_passwords import check_passwords
from warren.components.types import EstateKeywords

__all__ = ["Estate", "EstateArgs", "build_context"]


class Estate(pulumi.ComponentResource):
    """RabbitMQ in several regions, with links, replication, failover, DNS, monitoring and backups.

    The arguments are the keys of a stack file. An update that would lose messages is refused, and the
    regions restart one after another.

        estate = Estate(
            "shop",
            domain="mq.example.com",
            regions={"east": {"cloud": "existing"}, "west": {"cloud": "existing"}},
            providers={"east": east_provider, "west": west_provider},
            broker={"service": {"allowed_sources": ["10.0.0.0/8"]}},
            dr={"primary": "east", "standby": ["west"], "shape": "active-passive", "replicate": "queues"},
        )

    Attributes:
        regions: the brokers of each region.
        ca: the CA certificate (PEM) that clients need to trust.
        global_name: the name that follows the primary. It resolves only with `naming`.
        name_servers: the name servers to delegate the domain to; empty without a new zone.
        passwords: the passwords of applications' users, by name; secret.
        reference: what another stack needs to add a vhost, by region. It has no secret.

    Raises:
        ArgumentError: the arguments are wrong; nothing is registered.
        RefusedError: the update would destroy something that `accept_loss` does not name.
    """

    ARGUMENTS: ClassVar[type[Model]] = EstateArguments

    regions: Mapping[str, RabbitMQCluster]
    ca: pulumi.Output[str]
    global_name: pulumi.Output[str]
    name_servers: pulumi.Output[Sequence[str]]
    passwords: pulumi.Output[Mapping[str, str]]
    reference: pulumi.Output[Mapping[str, Mapping[str, str]]]

    def __init__(
        self,
        name: str,
        args: EstateArgs | None = None,
        opts: pulumi.ResourceOptions | None = None,
        *,
        providers: Providers | None = None,
        authority: CertificateAuthority | None = None,
        passwords: Secrets | None = None,
        receivers: Secrets | None = None,
        logins: Secrets | None = None,
        external_passwords: Secrets | None = None,
        external_certificates: Secrets | None = None,
        backup_password: pulumi.Input[str] | None = None,
        **arguments: Unpack[EstateKeywords],
    ) -> None:
        """Creates all regions.

        Args:
            args: instead of the keyword arguments, for the stack file's program and those of earlier
                releases.
            providers: your provider for each region, and under `naming` for the DNS zone. A region on an
                existing cluster takes a Kubernetes provider in place of `context`. A cloud's provider in
                `opts` serves all other regions of that cloud.
            authority: the CA of all regions; a new one by default.
            passwords: the passwords of users with `password: given`, and the hashes of those with `hashed`.
            receivers: the secrets of alert receivers, by the receivers' names.
            logins: the secrets of `broker.authentication`, by their keys in rabbitmq.conf.
            external_passwords: the passwords for the clusters in `external`, by their names.
            external_certificates: the certificate and private key (PEM) for each cluster in `external` with
                `client_certificate`.
            backup_password: the password that encrypts the backups.
        """
        objects = {
            "providers": providers,
            "authority": authority,
            "passwords": passwords,
            "receivers": receivers,
            "logins": logins,
            "external_passwords": external_passwords,
            "external_certificates": external_certificates,
            "backup_password": backup_password,
        }
        given = {**arguments, **{key: value for key, value in objects.items() if value is not None}}
        refuse_arguments("Estate", name, find_provider_outputs(("providers",), providers))
        self._identity = identity = claim_identity(ESTATE, name, opts, (DECLARED, ""))
        self._declared_by = "Estate" if args is None else None
        if args is None:
            args = parse_estate_arguments(name, given, opts, identity.name)
        else:
            text = "has no effect beside EstateArgs; pass all settings as keyword arguments"
            refuse_arguments("Estate", name, ((key, text) for key in given))
            context = keep_deployed_providers(args.context, opts)
            if context.prefix == f"{name}-":
                context = replace(context, prefix=f"{identity.name}-")
            settings = complete_settings(args.settings, context.stack, context.project)
            args = replace(args, context=context, settings=settings)
        brokers = [region.broker for region in args.settings.regions.values()]
        users, passwords = args.settings.topology.users, passwords or args.passwords
        args = replace(args, passwords=check_passwords("Estate", name, passwords, users, brokers))
        taken = claim_estate_namespaces(name, args.settings, args.providers)
        refuse_arguments("Estate", name, taken)
        check_sample_values("Estate", name, arguments)
        refuse_large(args.context, args.settings)
        self._args = args
        get_declarations().add_settings(args.settings, args.context.prefix)
        owner, opts = Owner("Estate", name, args.authority), identity.extend_options(opts)
        with guard_component(owner, args.context, args.settings, opts) as guarded:
            # The policies read a stack file's key from the config.
            is_marked = args.settings.production and self._declared_by
            super().__init__(ESTATE, name, {"production": True} if is_marked else None, guarded)
            self._create_regions()
        self._publish_outputs()

    def _create_regions(self) -> None:
        args, child = self._args, pulumi.ResourceOptions(parent=self)
        context, settings = args.context, args.settings
        self.authority = args.authority or self._create_authority()
        declared = {"topology": settings.topology, "links": settings.links, "dr": settings.dr}
        Declared(self._identity.name, declared, child)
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
        clouds = {
            region: build_region_cloud(region, context, spec, args.providers.get(region), self)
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
            self.regions = self._create_clusters(clouds, later)
            self.naming = self._create_naming()
            if self.naming and has_name_servers:
                later.resolve(stack.name_servers, self.naming.name_servers)
            copy = self._build_public_outputs()
            if self._declared_by:
                peers = {name: region.as_peer for name, region in self.regions.items()}
                copy = replace(copy, client=stack.build_client_outputs(peers))
            later.resolve(stack.outputs_copy, encode_public_outputs(copy))
        self._add_protection(certificates)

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
            clusters[name] = cluster = EstateRegion(
                context.resource_name(name),
                RegionParts(name, self._stack, clouds[name], peers),
                pulumi.ResourceOptions(parent=self),
            )
            later.resolve(peer.endpoint.host, cluster.broker.host)
            later.resolve(peer.hosts, cluster.broker.hosts)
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
            pulumi.ResourceOptions(parent=self),
        )

    def _publish_outputs(self) -> None:
        self.ca = self.authority.certificate
        self.global_name = pulumi.Output.from_input(self._args.context.global_name)
        self.name_servers = (
            self.naming.name_servers if self.naming else pulumi.Output.from_input([])
        )
        self.passwords = pulumi.Output.secret(resolve_mapping(self.users.shared))
        self.reference = resolve_mapping(self._list_references())
        self.register_outputs({"regions": sorted(self.regions), **self._identity.outputs})

    def _list_references(self) -> dict[str, pulumi.Input[Mapping[str, Any]]]:
        witness = self._args.settings.bare_witness
        return {
            name: one.as_reference.entries for name, one in self.regions.items() if name != witness
        }

    def _add_protection(self, certificates: LinkCertificates) -> None:
        parts: list[object] = [self.authority, self.users, certificates]
        for region in self.regions.values():
            parts += [region, region.cloud]
        parts.append(self.naming)
        protect = any(region.protect for region in self._args.settings.regions.values())
        protected = [part for part in parts if protect and isinstance(part, pulumi.Resource)]
        Protection(
            self._args.context.resource_name("all-messages-and-passwords"),
            pulumi.ResourceOptions(parent=self, protect=protect or None, depends_on=protected),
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
                    name: region.address(settings.naming) for name, region in self.regions.items()
                },
                order=order_regions(settings.naming, settings.dr),
                protect=any(region.protect for region in settings.regions.values()),
                clusters={name: region.cluster() for name, region in self.regions.items()},
                following=self._build_primary_following(),
            ),
            pulumi.ResourceOptions(parent=self, providers=[given] if given else None),
        )

    def _build_primary_following(self) -> PrimaryFollowing | None:
        dr = self._args.settings.dr
        if not dr.fence:
            return None
        pages = {name: self.regions[name].primary_endpoint for name in dr.candidates}
        return PrimaryFollowing(dr.primary, pages, self.authority.certificate)

    @functools.cached_property
    def failover(self) -> Failover:
        """The estate's primary, whichever region that is, as the source or the target of a link.

        Raises:
            ArgumentError: the estate has no standby with replicated queues.
        """
        settings = self._args.settings
        if not can_follow_primary(settings):
            text = (
                "has no primary for a link to follow; write shape: active-passive with replicate: queues, "
                "or give the link one of the estate's regions"
            )
            refuse_arguments("Estate", self.pulumi_resource_name, [("dr", text)])
        dr = settings.dr
        exclude: Any = dr.exclude
        roles = Failover(primary=dr.primary, standby=dr.standby, exclude=exclude)
        roles.clusters.update({name: self.regions[name] for name in dr.candidates})
        return roles

    def exports(self) -> dict[str, pulumi.Input[Any]]:
        """Returns the outputs to export, by their names; all passwords are secret.

        `users` also has the primary's operators, for programs from before each region had different ones.
        """
        exported: dict[str, Any] = serialize_outputs(self.outputs())
        exported["users"] |= self.users.operators[self._args.settings.dr.primary]
        secret = {key: pulumi.Output.secret(exported[key]) for key in ("users", "operators")}
        return {**exported, **secret, "reference": self._list_references()}

    def outputs(self) -> StackOutputs[pulumi.Input[str]]:
        """Returns the stack's outputs, which `warren status` and clients use."""
        peers = {name: region.as_peer for name, region in self.regions.items()}
        return replace(
            self._build_public_outputs(),
            users=self.users.shared,
            operators=self.users.operators,
            client=self._stack.build_client_outputs(peers),
            version=__version__,
        )

    def _build_public_outputs(self) -> StackOutputs[pulumi.Input[str]]:
        dr, naming = self._args.settings.dr, self.naming
        return self._stack.build_public_outputs(
            {name: region.outputs(dr.role(name)) for name, region in self.regions.items()},
            self._declared_by,
            NamesOutputs(naming.global_name, naming.name_servers) if naming else None,
        )
