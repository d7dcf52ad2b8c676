"""The class `Estate`, with its arguments and outputs."""

from __future__ import annotations

import functools
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, ClassVar, Unpack

import pulumi

from warren.components.estate.named_sources import keep_named_sources
from warren.components.estate.resources import EstateResources
from warren.components.failover.failover import Failover
from warren.components.guards import Owner, guard_component
from warren.components.guards.in_effect import check_stack_topology
from warren.components.guards.outside.rules import check_outside_links
from warren.components.guards.sample_values import check_sample_values
from warren.components.guards.unsafe import refuse_unsafe_stack
from warren.components.hold.outputs import hold_output
from warren.components.rabbitmq.certificates import CertificateAuthority
from warren.components.rabbitmq_cluster import RabbitMQCluster
from warren.components.regions.deployed_series import read_deployed_series
from warren.components.regions.document_size import refuse_large
from warren.components.regions.estate_settings import (
    EstateArgs,
    Providers,
    Secrets,
    parse_estate_arguments,
)
from warren.components.regions.running_context import build_context
from warren.components.settings.keywords.providers import find_provider_outputs
from warren.components.settings.keywords.validation import refuse_arguments
from warren.components.settings.models.arguments import EstateArguments
from warren.components.settings.rules.primary_links import can_follow_primary
from warren.components.settings.series import names_series
from warren.components.settings.validation.model import Model
from warren.components.shared.inputs import resolve_mapping
from warren.components.shared.internals import HasInternals, get_internals
from warren.components.shared.stack_outputs import (
    serialize_outputs,
)
from warren.components.shared.state_format import FORMAT_OUTPUT, STATE_FORMAT
from warren.components.state.claims import get_declarations
from warren.components.state.deployed import keep_deployed_providers
from warren.components.state.identity import Identity, claim_identity
from warren.components.state.namespaces import claim_estate_namespaces
from warren.components.state.resources import ESTATE
from warren.components.topology.declared import DECLARED
from warren.components.topology.given_passwords import check_passwords
from warren.components.types import EstateKeywords, Input

__all__ = ["Estate", "EstateArgs", "build_context"]


class Estate(pulumi.ComponentResource, HasInternals[EstateResources]):
    """RabbitMQ in several regions, with links, replication, failover, DNS, monitoring and backups.

    The arguments are the keys of a stack file. An update that would lose messages is refused, and the
    regions restart one after another.

        estate = Estate(
            "shop",
            domain="mq.example.com",
            regions={"east": {"cloud": "existing"}, "west": {"cloud": "existing"}},
            providers={"east": east_provider, "west": west_provider},
            broker={"service": {"allowed_sources": ["10.0.0.0/8"]}},
            dr={"primary": "east", "standby": ["west"]},
        )

    Raises:
        ArgumentError: the arguments are wrong; nothing is registered.
        RefusedError: the update would destroy something that `accept_loss` does not name.
    """

    _ARGUMENTS: ClassVar[type[Model]] = EstateArguments

    regions: Mapping[str, RabbitMQCluster]
    """The brokers of each region."""
    authority: CertificateAuthority
    """The CA of all regions, to pass to a cluster that is linked with one of them."""
    ca: pulumi.Output[str]
    """The CA certificate (PEM) that clients need to trust."""
    global_name: pulumi.Output[str]
    """The name that follows the primary. It resolves only with `naming`."""
    name_servers: pulumi.Output[Sequence[str]]
    """The name servers to delegate the domain to; empty without a new zone."""
    passwords: pulumi.Output[Mapping[str, str]]
    """The passwords of applications' users, by name; secret."""
    reference: pulumi.Output[Mapping[str, Mapping[str, str]]]
    """What another stack needs to add a vhost, by region. It has no secret."""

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
        backup_password: Input[str] | None = None,
        **arguments: Unpack[EstateKeywords],
    ) -> None:
        """Creates all regions.

        Args:
            args: instead of the keyword arguments, for warren's own programs.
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
        identity = claim_identity(ESTATE, name, opts, (DECLARED, ""))
        declared_by = "Estate" if args is None else None
        if args is None:
            args = parse_estate_arguments(name, given, opts, identity.name)
        else:
            text = "has no effect beside EstateArgs; pass all settings as keyword arguments"
            refuse_arguments("Estate", name, ((key, text) for key in given))
            args = _complete_args(args, identity, opts)
            refuse_arguments("Estate", name, _find_unasked_upgrades(args))
        args = _check_passwords(name, args, passwords or args.passwords)
        taken = claim_estate_namespaces(name, args.settings, args.providers)
        refuse_arguments("Estate", name, taken)
        check_sample_values("Estate", name, arguments)
        args = replace(args, settings=check_outside_links(args.context, args.settings))
        check_stack_topology(args.context, args.settings, declared_by)
        refuse_large(args.context, args.settings)

        owner = Owner("Estate", name, args.authority)
        opts = identity.extend_options(opts)
        with guard_component(owner, args.context, args.settings, opts) as guarded:
            refuse_unsafe_stack(args.settings, args.context, name if declared_by else None)
            args = replace(args, settings=keep_named_sources(args.context, args.settings))
            self._args = args
            get_declarations().add_settings(args.settings, args.context.prefix)
            # The policies read a stack file's key from the config.
            is_marked = args.settings.production and declared_by
            super().__init__(ESTATE, name, {"production": True} if is_marked else None, guarded)
            self._internals = EstateResources(self, identity.name, args, declared_by)
        self._publish_outputs(identity)

    def _publish_outputs(self, identity: Identity) -> None:
        naming = self._internals.naming
        self.regions = self._internals.clusters
        self.authority = self._internals.authority
        self.ca = self.authority.certificate
        self.global_name = hold_output(self, "global_name", self._args.context.global_name)
        self.name_servers = hold_output(self, "name_servers", naming.name_servers if naming else [])
        self.passwords = self._internals.build_passwords()
        self.reference = resolve_mapping(self._internals.list_references())
        self.register_outputs(
            {
                "regions": sorted(self.regions),
                "global_name": self.global_name,
                "name_servers": self.name_servers,
                FORMAT_OUTPUT: STATE_FORMAT,
                **identity.outputs,
            }
        )

    @functools.cached_property
    def failover(self) -> Failover:
        """The estate's primary, whichever region that is, as the source or the target of a link.

        Raises:
            ArgumentError: the estate has no standby with replicated queues.
        """
        settings = self._args.settings
        if not can_follow_primary(settings):
            text = (
                "has no primary for a link to follow; write standby without shape, or link a region"
            )
            refuse_arguments("Estate", self.pulumi_resource_name, [("dr", text)])
        dr = settings.dr
        exclude: Any = dr.exclude
        roles = Failover(primary=dr.primary, standby=dr.standby, exclude=exclude)
        get_internals(roles).clusters.update({name: self.regions[name] for name in dr.candidates})
        return roles

    def exports(self) -> dict[str, Input[Any]]:
        """Returns the outputs to export, by their names; all passwords are secret.

        `users` also has the primary's operators.
        """
        exported: dict[str, Any] = serialize_outputs(self._internals.outputs())
        exported["users"] |= self._internals.users.operators[self._args.settings.dr.primary]
        secret = {key: pulumi.Output.secret(exported[key]) for key in ("users", "operators")}
        return {**exported, **secret, "reference": self._internals.list_references()}


def _complete_args(
    args: EstateArgs, identity: Identity, opts: pulumi.ResourceOptions | None
) -> EstateArgs:
    """Fits the arguments of a stack file, or of another language's program, to what is deployed."""
    context = keep_deployed_providers(args.context, opts)
    if context.prefix == f"{identity.given_name}-":
        context = replace(context, prefix=f"{identity.name}-")
    return replace(args, context=context)


def _find_unasked_upgrades(args: EstateArgs) -> Iterator[tuple[str, str]]:
    """Settings that a program has parsed by itself know of no deployed series."""
    for name, region in args.settings.regions.items():
        broker = region.broker
        if not names_series({key: getattr(broker, key) for key in broker.model_fields_set}):
            deployed = read_deployed_series(f"{args.context.prefix}{name}")
            if deployed not in (None, broker.version):
                yield (
                    f"regions.{name}.broker.version",
                    f'missing, so the brokers would leave RabbitMQ {deployed}; write "{deployed}" to keep it',
                )


def _check_passwords(name: str, args: EstateArgs, passwords: Secrets) -> EstateArgs:
    brokers = [region.broker for region in args.settings.regions.values()]
    checked = check_passwords("Estate", name, passwords, args.settings.topology.users, brokers)
    return replace(args, passwords=checked)
