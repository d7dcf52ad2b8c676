"""`RabbitMQCluster`: one region's brokers, on any Kubernetes provider."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any, ClassVar, Unpack, cast

import pulumi

from warren.components.clouds import Cloud
from warren.components.clouds.clusters.cluster_base import ManagedCluster
from warren.components.clouds.clusters.host import get_hosts
from warren.components.clouds.existing.given import GivenCluster
from warren.components.failover.failover import Failover
from warren.components.failover.lost_clusters import mark_if_lost
from warren.components.failover.member import Member, describe_peer_record
from warren.components.guards import Owner, guard_component
from warren.components.guards.sample_values import check_sample_values
from warren.components.guards.stand_in_provider import choose_provider
from warren.components.links import LinkCertificates, LinkCertificatesArgs
from warren.components.rabbitmq.certificates import CertificateAuthority
from warren.components.rabbitmq.cluster_reference import (
    ClusterFacts,
    ClusterReference,
    FailoverKind,
)
from warren.components.regions.backups import create_backups, validate_password
from warren.components.regions.cluster_arguments import (
    describe_arguments,
    validate_kubernetes,
    validate_shape,
)
from warren.components.regions.firewall import Firewall
from warren.components.regions.hosting import Hosting
from warren.components.regions.own_authority import create_own_authority
from warren.components.regions.peer import Peer
from warren.components.regions.region import RegionComponent, RegionParts
from warren.components.regions.running_context import build_context
from warren.components.regions.shared_parts import SharedParts, encode_public_outputs
from warren.components.regions.vhosts_and_links import Additions
from warren.components.settings import Settings
from warren.components.settings.declarations import DeclaredCluster
from warren.components.settings.keywords.as_stack_file import DEFAULT_DOMAIN
from warren.components.settings.keywords.validation import validate_secret_names
from warren.components.settings.models.arguments import ClusterArguments
from warren.components.settings.models.clouds.existing import ExistingRegion
from warren.components.settings.models.clouds.hosted import HostedRegion
from warren.components.settings.models.fence import fenced_regions
from warren.components.settings.models.region import RegionBase
from warren.components.settings.rules.warnings import list_warnings
from warren.components.settings.validation.model import Finding, Model
from warren.components.shared.argument_names import use_wording
from warren.components.shared.client_settings import ClientOutputs
from warren.components.shared.context import Context
from warren.components.shared.inputs import resolve_mapping
from warren.components.shared.kubernetes.uid import read_uid
from warren.components.shared.providers import find_provider_in_options
from warren.components.shared.sdk_internals import list_children
from warren.components.shared.stack_outputs import serialize_outputs
from warren.components.state.claims import get_declarations
from warren.components.state.identity import claim_identity
from warren.components.state.namespaces import claim_namespace
from warren.components.state.resources import CLUSTER, CONFIG_MAP, NAMESPACE, REGION
from warren.components.topology import Users, UsersArgs
from warren.components.types import RabbitMQClusterKeywords


class RabbitMQCluster(RegionComponent):
    """A RabbitMQ cluster in a namespace of its own, with TLS, network policies and an administrator.

    It runs in `kubernetes`, or where the provider of its options leads. It refuses an update that would lose
    its messages.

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
        kubernetes: ManagedCluster | None = None,
        authority: CertificateAuthority | None = None,
        failover: Failover | None = None,
        logins: Mapping[str, pulumi.Input[str]] | None = None,
        backup_password: pulumi.Input[str] | None = None,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[RabbitMQClusterKeywords],
    ) -> None:
        """Creates the cluster.

        Args:
            name: also the first label of its host name, and its region in metrics. Those keep their first
                name if you rename the component with an alias.
            kubernetes: an `aws.Cluster`, `azure.Cluster` or `gcp.Cluster`. The brokers get a storage class
                and reserved addresses there, and their firewall lets in their links and a `Dns`' checks.
            authority: the CA of its certificates; by default one of its own, or the one that it has from a
                removed cluster. Linked clusters need the same, and so do the members of a `Failover`.
            failover: makes it a primary, a standby or a witness, as the roles say of its name.
            logins: the secrets of `authentication`, by their keys in rabbitmq.conf.
            backup_password: the password that encrypts the backups; the same for all members.
        """
        self.failover, self._kubernetes, self._given_authority = failover, kubernetes, authority
        self._logins, self._backup_password = logins or {}, backup_password
        self._arguments: Mapping[str, Any] = arguments
        try:
            self._create(name, opts)
        except Exception as error:
            if isinstance(failover, Failover):
                failover.abandon(error)
            raise

    def _register_component(
        self, type_: str, name: str, opts: pulumi.ResourceOptions | None
    ) -> None:
        super().__init__(type_, name, None, opts)

    def _create(self, name: str, opts: pulumi.ResourceOptions | None) -> None:
        arguments, authority, logins = self._arguments, self._given_authority, self._logins
        first_child = CONFIG_MAP if arguments.get("existing_namespace") else NAMESPACE
        self._identity = identity = claim_identity(CLUSTER, name, opts, (first_child, ""))
        region = identity.name
        parser = replace(describe_arguments(region), name=name)
        parser.refuse([*validate_shape(arguments, authority), *_validate_failover(self.failover)])
        parser.refuse(validate_password(arguments, self._backup_password))
        parser.refuse(validate_kubernetes(self._kubernetes, arguments, opts))
        if self._kubernetes is not None:
            opts = pulumi.ResourceOptions.merge(
                opts, pulumi.ResourceOptions(providers=[self._kubernetes.provider])
            )
        provider = find_provider_in_options(opts, "kubernetes")
        given = {key: value for key, value in arguments.items() if value is not None}
        # The rules for backups depend on the cloud.
        later = {"backup": given.pop("backup", None)} if self._kubernetes else {}
        own = parser.parse(given)
        check_sample_values("RabbitMQCluster", name, arguments)
        host = get_hosts().get(provider)
        hosting = host and Hosting(host, parser, own, is_member=self.failover is not None)
        if hosting and self._kubernetes:
            own, parser = hosting.parse_settings(later), hosting.parser
        needed = dict.fromkeys(own.login_secrets, "authentication.secrets lists it")
        parser.refuse(validate_secret_names("logins", logins, needed))
        parser.refuse(claim_namespace(name, own.namespace, provider))
        member = self.failover and Member(self.failover, parser, identity, own, authority, opts)
        settings = member.settings if member else mark_if_lost(own)
        context = member.context if member else build_context(settings)
        owner = Owner("RabbitMQCluster", name, authority, member and member.membership)
        opts = identity.extend_options(member.options if member else opts)
        with guard_component(owner, context, settings, opts) as guarded:
            self._register_component(CLUSTER, name, guarded)
            stack = self._create_own_stack(region, context, settings, authority, logins)
            cloud, additions = self._choose_cloud(stack, provider, hosting)
            peers = member.describe_peers() if member else {}
            self._member = member
            self._create_region(
                RegionParts(region, stack, cloud, peers, additions), identity.outputs
            )
        get_declarations().add_settings(own)
        with use_wording(describe_arguments(region).wording):
            self._warn_of_settings(own, hosting)
        if member:
            member.complete(self)
        self._stack = stack
        if member is None or member.membership.is_last:
            together = cast(
                "list[RabbitMQCluster]", member.list_local_members() if member else [self]
            )
            create_backups([(one, one._stack) for one in together])

    def _choose_cloud(
        self, stack: SharedParts, provider: pulumi.ProviderResource | None, hosting: Hosting | None
    ) -> tuple[Cloud, Additions]:
        region, settings = self._identity.name, stack.settings
        spec = settings.regions[region]
        chosen = choose_provider(region, provider, self, is_lost=region in settings.dr.lost)
        if hosting is None or not isinstance(spec, HostedRegion):
            additions = Additions(cloud_region=hosting.describe_region() if hosting else None)
            return GivenCluster(cast("ExistingRegion", spec), *chosen), additions
        site = hosting.create_site(stack.context, spec, chosen, self)
        members = self.failover.describe_regions if self.failover else dict[str, RegionBase]
        return site, Additions(
            firewall=Firewall(region, settings, hosting.parser, site.egress, members)
        )

    def _warn_of_settings(self, own: Settings, hosting: Hosting | None) -> None:
        texts = [
            *list_warnings(own),
            *(hosting.list_warnings() if hosting and not self._kubernetes else ()),
        ]
        if own.backup and self.failover is None and own.backup.queue_pattern:
            texts.append(
                "backup: has no messages, since a standby backs those up; add one by `failover`, or write "
                "queues: None in backup"
            )
        for text in texts:
            pulumi.log.warn(text, self)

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
        password = (
            None if self._backup_password is None else pulumi.Output.secret(self._backup_password)
        )
        return SharedParts(
            context,
            settings,
            authority,
            users,
            certificates,
            logins=secrets,
            backup_password=password,
            has_topology=False,
        )

    def _create_region(self, parts: RegionParts, renamed: Mapping[str, Any]) -> None:
        region, stack, settings = parts.region, parts.stack, parts.stack.settings
        spec, self.additions = settings.regions[region], parts.additions
        self._create_namespace(region, stack.context, spec, settings.mesh, parts.cloud)
        self._create_brokers(stack, parts.peers)
        peers = {**parts.peers, region: self.as_peer}
        stack, client = self._add_outputs_copy(stack, peers)
        self._create_services(stack, peers)
        self._publish_outputs(stack, client)
        _declare_cluster(parts)
        names = ("host", "port", "server_name", "uri", "namespace")
        self.register_outputs({**{name: getattr(self, name) for name in names}, **renamed})

    def _add_outputs_copy(
        self, stack: SharedParts, peers: Mapping[str, Peer]
    ) -> tuple[SharedParts, ClientOutputs[pulumi.Input[str]]]:
        """Returns the parts with the outputs that commands read from the cluster, and those for clients."""
        settings, member, client = stack.settings, self._member, stack.build_client_outputs(peers)
        if settings.domain == DEFAULT_DOMAIN and client.global_ca is None:
            client = replace(client, global_=peers[settings.dr.primary].endpoint)
        own = self.outputs(settings.dr.role(self.region))
        outputs = stack.build_public_outputs(
            member.describe_outputs(own) if member else {self.region: own},
            "Failover" if member else "RabbitMQCluster",
        )
        key = "warren:dr" if self.failover and self.failover.is_from_config else None
        copy = encode_public_outputs(replace(outputs, client=client, roles_key=key))
        return replace(stack, outputs_copy=copy), client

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
        if isinstance(self.cloud, GivenCluster) or isinstance(self._spec, HostedRegion):
            # The caller's provider may replace the ConfigMap when it changes, without what others have added.
            entries["agent_config"] = self.agent.configuration.metadata.apply(read_uid)
        self.reference = resolve_mapping(entries)
        self.as_reference = ClusterReference(self.region, entries, provider=self.cloud.provider)
        self.as_reference.resource, self.as_reference.options = self, self.added_options
        self.as_reference.parts = list_children(self)
        # The encoded facts are unknown while an Output among the brokers' settings is.
        self.as_reference.facts = pulumi.Output.from_input(self.facts)

    @property
    def is_deployed(self) -> bool:
        """Whether the stack's state has this cluster as a component of its own."""
        return bool(self._identity.urns)


class EstateRegion(RabbitMQCluster):
    """A region of an estate, which has validated and guards it. It keeps the type that its URNs have."""

    def __init__(self, name: str, parts: RegionParts, opts: pulumi.ResourceOptions) -> None:
        self._parts = parts
        super().__init__(name, opts=opts)

    def _create(self, name: str, opts: pulumi.ResourceOptions | None) -> None:
        self._register_component(REGION, name, opts)
        self._create_region(self._parts, {})

    def _add_outputs_copy(
        self, stack: SharedParts, peers: Mapping[str, Peer]
    ) -> tuple[SharedParts, ClientOutputs[pulumi.Input[str]]]:
        """The estate's parts have the copy already."""
        return stack, stack.build_client_outputs(peers)

    @property
    def is_deployed(self) -> bool:
        return False


def _validate_failover(failover: object) -> Iterator[Finding]:
    if not isinstance(failover, Failover | None):
        yield "failover", 'should be a Failover, such as Failover(primary="east", standby=["west"])'


def _declare_cluster(parts: RegionParts) -> None:
    settings = parts.stack.settings
    prefix = parts.stack.context.prefix
    get_declarations().clusters[prefix + parts.region] = DeclaredCluster(
        region=parts.region,
        prefix=prefix,
        cloud=(parts.additions.cloud_region or settings.regions[parts.region]).cloud,
        settings=settings,
        links=list(zip(parts.stack.watched_links, settings.message_links, strict=True)),
        vhosts=parts.additions.vhosts,
    )


def _name_failover(settings: Settings, region: str) -> FailoverKind:
    if region not in fenced_regions(settings.dr):
        return "none"
    return "replicated" if settings.dr.replicates_queues else "copied"
