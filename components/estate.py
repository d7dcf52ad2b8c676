"""`warren:estate:Estate`: all regions of a stack and the links between them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any, cast

import pulumi

from warren.components import __version__
from warren.components.backup import create_buckets
from warren.components.certificates import CertificateAuthority, CertificateAuthorityArgs
from warren.components.context import MAX_COMMON_NAME_LENGTH, Context, shorten_name
from warren.components.cross_region import Joined
from warren.components.dns import (
    Naming,
    NamingArgs,
    PrimaryFollowing,
    build_naming,
    order_regions,
)
from warren.components.document_size import refuse_large
from warren.components.guards import Protection
from warren.components.links import LinkCertificates, LinkCertificatesArgs
from warren.components.outputs import (
    NamesOutputs,
    StackOutputs,
    encode_outputs_copy,
    serialize_outputs,
)
from warren.components.region import Region, RegionArgs
from warren.components.settings import Settings
from warren.components.settings.values import duration_seconds
from warren.components.topology import Users, UsersArgs
from warren.components.topology.declared import Declared


def build_context(settings: Settings) -> Context:
    """Returns the context of the stack that the program runs for."""
    return Context(
        project=pulumi.get_project(),
        stack=pulumi.get_stack(),
        domain=settings.domain,
        namespace=settings.namespace,
        **({"record": settings.naming.record} if settings.naming else {}),
        lost=tuple(settings.dr.lost),
    )


@dataclass(frozen=True)
class EstateArgs:
    """Arguments of all regions of a stack.

    Attributes:
        passwords: the passwords of users with `password: given`, by name; secret.
        receivers: secrets of alert receivers, by their names.
        logins: secrets of `broker.authentication`, by their keys in rabbitmq.conf.
        external_passwords: the passwords for the clusters of `settings.external`, by cluster.
        backup_password: the password that encrypts the backups.
    """

    context: Context
    settings: Settings
    passwords: Mapping[str, pulumi.Output[str]] = field(default_factory=dict)
    receivers: Mapping[str, pulumi.Output[str]] = field(default_factory=dict)
    logins: Mapping[str, pulumi.Output[str]] = field(default_factory=dict)
    external_passwords: Mapping[str, pulumi.Output[str]] = field(
        default_factory=dict[str, pulumi.Output[str]]
    )
    backup_password: pulumi.Output[str] | None = None


class Estate(pulumi.ComponentResource):
    """Regions, links, users and certificates.

    Each region owns its resources; this connects them, with `Joined`. It runs each of `Region`'s steps for
    all regions before the next.

    Attributes:
        users: the users, with their passwords.
        authority: the stack's CA.
        naming: the DNS zone, or None.

    Raises:
        SettingsError: a region's definitions are too large for a Secret; nothing is registered.
    """

    regions: Mapping[str, Region]
    users: Users
    authority: CertificateAuthority
    naming: Naming | None

    def __init__(
        self, name: str, args: EstateArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        refuse_large(args.context, args.settings)
        super().__init__("warren:estate:Estate", name, None, opts)
        settings = args.settings
        self._args = args
        child = pulumi.ResourceOptions(parent=self)
        self.authority = CertificateAuthority(
            "ca",
            CertificateAuthorityArgs(
                common_name=shorten_name(
                    f"{args.context.project} {args.context.stack} CA", MAX_COMMON_NAME_LENGTH
                ),
                validity_hours=duration_seconds(settings.tls.ca_validity) // 3600,
            ),
            child,
        )
        declared = {"topology": settings.topology, "links": settings.links, "dr": settings.dr}
        Declared(name, declared, child)
        self.users = Users(
            "users",
            UsersArgs(
                declared=settings.topology.users,
                regions=list(settings.regions),
                given=args.passwords,
                generations=settings.topology.password_generations,
            ),
            child,
        )
        certificates = LinkCertificates(
            "links",
            LinkCertificatesArgs(links=settings.links, authority=self.authority, tls=settings.tls),
            child,
        )
        self.regions = {
            region: Region(region, RegionArgs(args.context, spec, settings.mesh), child)
            for region, spec in settings.regions.items()
        }
        self._joined = Joined(
            args.context,
            settings,
            self.regions,
            self.authority,
            self.users,
            certificates,
            args.receivers,
            args.logins,
            args.external_passwords,
            args.backup_password,
            create_buckets(
                args.context, settings, {key: one.cloud for key, one in self.regions.items()}
            ),
        )
        for region in settings.regions:
            self.regions[region].start_brokers(self._joined.brokers(region))
        self.naming = self._create_naming()
        for region in settings.regions:
            self.regions[region].add_services(self._joined.services(region, self._name_servers()))
        # It has no passwords, but may have a kubeconfig.
        public_outputs = serialize_outputs(
            replace(self.outputs(), users={}, operators={}, client=None, version=None)
        )
        outputs_copy = pulumi.Output.secret(
            pulumi.Output.from_input(public_outputs).apply(encode_outputs_copy)
        )
        for region in self.regions.values():
            region.store_outputs_copy(outputs_copy)
        self._add_protection(certificates)
        self.register_outputs({"regions": sorted(self.regions)})

    def _add_protection(self, certificates: LinkCertificates) -> None:
        parts: list[pulumi.Resource | None] = [self.authority, self.users, certificates]
        for region in self.regions.values():
            parts += [region, cast("pulumi.Resource", region.cloud)]
        parts.append(cast("pulumi.Resource | None", self.naming))
        protect = any(region.protect for region in self._args.settings.regions.values())
        protected = [part for part in parts if protect and part is not None]
        Protection(
            "all-messages-and-passwords",
            pulumi.ResourceOptions(parent=self, protect=protect, depends_on=protected),
        )

    def _create_naming(self) -> Naming | None:
        settings = self._args.settings
        if settings.naming is None:
            return None
        return build_naming(
            "names",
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
            pulumi.ResourceOptions(parent=self),
        )

    def _build_primary_following(self) -> PrimaryFollowing | None:
        dr = self._args.settings.dr
        if not dr.fence:
            return None
        pages = {name: self.regions[name].primary_endpoint for name in dr.candidates}
        return PrimaryFollowing(dr.primary, pages, self.authority.certificate)

    def exports(self) -> dict[str, pulumi.Input[Any]]:
        """Returns the outputs to export, by their names; all passwords are secret.

        `users` also has the primary's operators, for programs from before each region had different ones.
        """
        exported: dict[str, Any] = serialize_outputs(self.outputs())
        exported["users"] |= self.users.operators[self._args.settings.dr.primary]
        secret = {key: pulumi.Output.secret(exported[key]) for key in ("users", "operators")}
        return {**exported, **secret}

    def outputs(self) -> StackOutputs[pulumi.Input[str]]:
        """Returns the stack's outputs, which `warren status` and clients use."""
        settings = self._args.settings
        return StackOutputs[pulumi.Input[str]](
            domain=settings.domain,
            namespace=settings.namespace,
            primary=settings.dr.primary,
            epoch=settings.dr.epoch,
            regions={
                name: region.outputs(settings.dr.role(name))
                for name, region in self.regions.items()
            },
            links=[self._joined.link_outputs(link) for link in settings.message_links],
            names=NamesOutputs(self.naming.global_name, self.naming.name_servers)
            if self.naming
            else None,
            ca=self.authority.certificate,
            users=self.users.shared,
            operators=self.users.operators,
            client=self._joined.client_outputs(self._name_servers()),
            lost=settings.dr.lost,
            version=__version__,
        )

    def _name_servers(self) -> Any:
        """Returns the addresses of the stack's own name servers, if the domain is not delegated to them."""
        naming = self._args.settings.naming
        if self.naming is None or naming is None or not naming.can_be_queried_directly():
            return []
        return self.naming.name_servers
