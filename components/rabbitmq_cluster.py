"""`RabbitMQCluster`: one region's brokers, on any Kubernetes provider."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Any, ClassVar, Unpack, cast

import pulumi

from warren.components.clouds.existing.given import GivenCluster, name_missing_context
from warren.components.guards import Owner, guard_component
from warren.components.guards.stand_in_provider import choose_provider
from warren.components.links import LinkCertificates, LinkCertificatesArgs
from warren.components.rabbitmq.certificates import CertificateAuthority
from warren.components.rabbitmq.certificates.authority import (
    validate_authority,
)
from warren.components.rabbitmq.cluster_reference import (
    ClusterFacts,
    ClusterReference,
    FailoverKind,
)
from warren.components.regions.failover import Failover
from warren.components.regions.member import Member, describe_peer_record
from warren.components.regions.own_authority import create_own_authority
from warren.components.regions.region import RegionComponent, RegionParts
from warren.components.regions.running_context import build_context
from warren.components.regions.shared_parts import SharedParts, encode_public_outputs
from warren.components.settings import Settings
from warren.components.settings.keywords.as_stack_file import DEFAULT_DOMAIN, StackArguments
from warren.components.settings.keywords.validation import validate_secret_names
from warren.components.settings.models.arguments import ClusterArguments
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.clouds.existing import ExistingRegion
from warren.components.settings.models.fence import fenced_regions
from warren.components.settings.rules.warnings import list_warnings
from warren.components.settings.validation.model import Finding, Loc, Model
from warren.components.shared.client_settings import ClientOutputs
from warren.components.shared.context import Context
from warren.components.shared.inputs import resolve_mapping
from warren.components.shared.kubernetes.uid import read_uid
from warren.components.shared.providers import find_provider_in_options
from warren.components.shared.sdk_internals import list_children
from warren.components.shared.stack_outputs import serialize_outputs
from warren.components.state.identity import claim_identity
from warren.components.state.namespaces import claim_namespace
from warren.components.state.resources import CLUSTER, CONFIG_MAP, NAMESPACE, REGION
from warren.components.topology import Users, UsersArgs

if TYPE_CHECKING:
    from warren.components.types import RabbitMQClusterKeywords


class RabbitMQCluster(RegionComponent):
    """A RabbitMQ cluster in a namespace of its own, with TLS, network policies and an administrator.

    It uses the Kubernetes provider of its options. It refuses an update that would lose its messages.

        east = RabbitMQCluster("east", allowed_sources=["10.0.0.0/16"], opts=ResourceOptions(provider=mine))

    Attributes:
        host: the address of the load balancer, or the one in `advertise`.
        port: the AMQPS port at that address.
        server_name: the name to verify in the brokers' certificate, whatever the address.
        uri: the AMQPS URI, without credentials.
        ca: the CA certificate (PEM) that clients need to trust.
        namespace: the brokers' namespace.
        passwords: the passwords of the users `admin` and `monitoring`, for the management API; secret.
        reference: what another stack needs to add a vhost. It has no secret.
        peer: what another stack needs to add a standby: an entry of `Failover`'s `peers`. It has no secret.

    Raises:
        ArgumentError: the arguments are wrong; nothing is registered.
        RefusedError: the update would destroy something that `accept_loss` does not name.
    """

    ARGUMENTS: ClassVar[type[Model]] = ClusterArguments

    host: pulumi.Output[str]
    port: pulumi.Output[int]
    server_name: pulumi.Output[str]
    uri: pulumi.Output[str]
    ca: pulumi.Output[str]
    namespace: pulumi.Output[str]
    passwords: pulumi.Output[Mapping[str, str]]
    reference: pulumi.Output[Mapping[str, str]]
    peer: pulumi.Output[Mapping[str, Any]]
    failover: Failover | None = None

    def __init__(
        self,
        name: str,
        *,
        authority: CertificateAuthority | None = None,
        failover: Failover | None = None,
        logins: Mapping[str, pulumi.Input[str]] | None = None,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[RabbitMQClusterKeywords],
    ) -> None:
        """Creates the cluster.

        Args:
            name: also the first label of its host name, and its region in metrics. Those keep their first
                name if you rename the component with an alias.
            authority: the CA of its certificates; by default one of its own, or the one that it has from a
                removed cluster. Linked clusters need the same, and so do the members of a `Failover`.
            failover: makes it a primary, a standby or a witness, as the roles say of its name.
            logins: the secrets of `authentication`, by their keys in rabbitmq.conf.
        """
        self.failover = failover
        try:
            self._create(name, authority, logins or {}, opts, arguments)
        except Exception as error:
            if isinstance(failover, Failover):
                failover.abandon(error)
            raise

    def _create(
        self,
        name: str,
        authority: CertificateAuthority | None,
        logins: Mapping[str, pulumi.Input[str]],
        opts: pulumi.ResourceOptions | None,
        arguments: Mapping[str, Any],
    ) -> None:
        first_child = CONFIG_MAP if arguments.get("existing_namespace") else NAMESPACE
        self._identity = identity = claim_identity(CLUSTER, name, opts, (first_child, ""))
        region = identity.name
        parser = replace(_describe_arguments(region), name=name)
        parser.refuse(_validate_shape(arguments, authority, self.failover))
        own = parser.parse({key: value for key, value in arguments.items() if value is not None})
        needed = dict.fromkeys(own.login_secrets, "authentication.secrets lists it")
        parser.refuse(validate_secret_names("logins", logins, needed))
        provider = find_provider_in_options(opts, "kubernetes")
        parser.refuse(claim_namespace(name, own.namespace, provider))
        member = self.failover and Member(self.failover, parser, identity, own, authority, opts)
        settings, context = (
            (member.settings, member.context) if member else (own, build_context(own))
        )
        owner = Owner("RabbitMQCluster", name, authority, member and member.membership)
        opts = identity.extend_options(member.options if member else opts)
        with guard_component(owner, context, settings, opts) as guarded:
            super().__init__(CLUSTER, name, None, guarded)
            stack = self._create_own_stack(region, context, settings, authority, logins)
            chosen = choose_provider(region, provider, self, is_lost=region in settings.dr.lost)
            cloud = GivenCluster(cast("ExistingRegion", settings.regions[region]), *chosen)
            self._create_region(
                RegionParts(region, stack, cloud, member.describe_peers() if member else {}), member
            )
        for text in list_warnings(own):
            pulumi.log.warn(text.removeprefix(f"regions.{region}.").removeprefix("broker."), self)
        if member:
            member.complete(self)

    def _create_own_stack(
        self,
        region: str,
        context: Context,
        settings: Settings,
        authority: CertificateAuthority | None,
        logins: Mapping[str, pulumi.Input[str]],
    ) -> SharedParts:
        """Creates what the regions of an estate share: the CA, the users and the links' certificates."""
        child = pulumi.ResourceOptions(parent=self)
        authority = authority or create_own_authority(region, settings.tls.ca_validity, self)
        generations = settings.topology.password_generations
        users = Users(f"{region}-users", UsersArgs({}, [region], generations=generations), child)
        certificates = None
        if links := [link for link in settings.links if link.to == region]:
            args = LinkCertificatesArgs(links, authority, settings.tls)
            certificates = LinkCertificates(f"{region}-links", args, child)
        secrets = {key: pulumi.Output.secret(value) for key, value in logins.items()}
        return SharedParts(
            context, settings, authority, users, certificates, logins=secrets, has_topology=False
        )

    def _create_region(self, parts: RegionParts, member: Member | None = None) -> None:
        region, stack, settings = parts.region, parts.stack, parts.stack.settings
        spec = settings.regions[region]
        self._create_namespace(region, stack.context, spec, settings.mesh, parts.cloud)
        self._create_brokers(stack, parts.peers)
        peers = {**parts.peers, region: self.as_peer}
        client = stack.build_client_outputs(peers)
        if not self.is_in_estate:
            if settings.domain == DEFAULT_DOMAIN and client.global_ca is None:
                client = replace(client, global_=peers[settings.dr.primary].endpoint)
            own = self.outputs(settings.dr.role(region))
            outputs = stack.build_public_outputs(
                member.describe_outputs(own) if member else {region: own},
                "Failover" if member else "RabbitMQCluster",
            )
            copy = encode_public_outputs(replace(outputs, client=client))
            stack = replace(stack, outputs_copy=copy)
        self._create_services(stack, peers)
        self._publish_outputs(stack, client)

    def _publish_outputs(
        self, stack: SharedParts, client: ClientOutputs[pulumi.Input[str]]
    ) -> None:
        context, settings, broker = stack.context, stack.settings, self.broker
        self.settings, self.authority = settings, stack.authority
        self.host, self.ca = broker.host, stack.authority.certificate
        self.port = pulumi.Output.from_input(broker.port)
        self.server_name = pulumi.Output.from_input(broker.server_name)
        self.uri = pulumi.Output.from_input(self.outputs("active").amqps)
        self.namespace = pulumi.Output.from_input(context.namespace)
        self.passwords = pulumi.Output.secret(resolve_mapping(stack.users.operators[self.region]))
        self.peer = describe_peer_record(self, self.failover is not None)
        self.watched_links = stack.watched_links
        kind = _name_failover(settings, self.region)
        candidates = settings.dr.candidates if kind == "replicated" else ()
        self.facts = ClusterFacts(context, self.region, kind, self._spec.broker, candidates)
        entries: dict[str, pulumi.Input[str]] = {
            "cluster": self.facts.encode(),
            "ca": self.ca,
            "client": pulumi.Output.json_dumps(
                serialize_outputs(replace(client, vhosts={})), sort_keys=True
            ),
        }
        if isinstance(self.cloud, GivenCluster):
            # The caller's provider may replace the ConfigMap when it changes, without what others have added.
            entries["agent_config"] = self.agent.configuration.metadata.apply(read_uid)
        self.reference = resolve_mapping(entries)
        self.as_reference = ClusterReference(self.region, entries, provider=self.cloud.provider)
        self.as_reference.resource, self.as_reference.options = self, self.added_options
        self.as_reference.parts = list_children(self)
        # The encoded facts are unknown while an Output among the brokers' settings is.
        self.as_reference.facts = pulumi.Output.from_input(self.facts)
        names = ("host", "port", "server_name", "uri", "namespace")
        renamed = {} if self.is_in_estate else self._identity.outputs
        self.register_outputs({name: getattr(self, name) for name in names} | renamed)

    @property
    def is_deployed(self) -> bool:
        """Whether the stack's state has this cluster as a component of its own."""
        return not self.is_in_estate and bool(self._identity.urns)

    @property
    def is_in_estate(self) -> bool:
        return self.pulumi_resource_type == REGION


class EstateRegion(RabbitMQCluster):
    """A region of an estate, which has validated and guards it. It keeps the type that its URNs have."""

    def __init__(self, name: str, parts: RegionParts, opts: pulumi.ResourceOptions) -> None:
        RegionComponent.__init__(self, REGION, name, None, opts)
        self._create_region(parts)


def _describe_arguments(name: str) -> StackArguments:
    region: Loc = ("regions", name)
    places: dict[str, Loc] = {
        **{key: (*region, "broker", key) for key in Broker.model_fields},
        **{
            key: (*region, key)
            for key in ("egress", "advertise", "management", "existing_namespace")
        },
        **{
            key: (key,)
            for key in ("domain", "namespace", "shared_namespace", "tls", "mesh", "accept_loss")
        },
        "allowed_sources": (*region, "broker", "service", "allowed_sources"),
        "storage_class": (*region, "storage_class", "name"),
        "password_generations": ("topology", "password_generations"),
    }
    others = {
        "domain": DEFAULT_DOMAIN,
        "regions": {name: {"cloud": "existing", "context": name_missing_context(name)}},
        "dr": {"primary": name},
        "topology": {"users": {}},
    }
    return StackArguments(
        "RabbitMQCluster", name, ClusterArguments, places, others, (*region, "broker")
    )


def _validate_shape(
    arguments: Mapping[str, Any], authority: object, failover: object
) -> Iterator[Finding]:
    service = arguments.get("service")
    if (
        "allowed_sources" in arguments
        and isinstance(service, Mapping)
        and "allowed_sources" in service
    ):
        yield (
            ("service", "allowed_sources"),
            "is also an argument of its own; write the ranges once",
        )
    yield from validate_authority(authority)
    if not isinstance(failover, Failover | None):
        yield "failover", 'should be a Failover, such as Failover(primary="east", standby=["west"])'


def _name_failover(settings: Settings, region: str) -> FailoverKind:
    if region not in fenced_regions(settings.dr):
        return "none"
    return "replicated" if settings.dr.replicates_queues else "copied"
