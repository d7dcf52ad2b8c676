"""`FederationLink` and `ShovelLink`: links between two clusters of a program."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, replace
from typing import TYPE_CHECKING, Any, ClassVar, Unpack

import pulumi
from pulumi_kubernetes import core, meta

from warren.components.failover.agent import build_agent_configuration
from warren.components.guards.protection import allow_renewals
from warren.components.links import federation
from warren.components.links.assemble import build_link_definitions, describe_link_monitoring
from warren.components.links.contract import LinkContext, Upstream
from warren.components.links.stack import build_link_outputs
from warren.components.rabbitmq.broker.configuration import link_file_path
from warren.components.rabbitmq.broker.names import BROKER
from warren.components.rabbitmq.certificates import Certificate, CertificateArgs
from warren.components.rabbitmq_cluster import RabbitMQCluster
from warren.components.settings.keywords.as_stack_file import StackArguments, describe_clusters
from warren.components.settings.models.arguments import FederationLinkArguments, ShovelLinkArguments
from warren.components.settings.models.links import LinkBase
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.rules.disk_budget import default_backlog_bytes
from warren.components.settings.validation.model import Finding, Loc, Model
from warren.components.settings.validation.open_ranges import list_uncovered_ranges
from warren.components.settings.values import duration_seconds
from warren.components.shared.context import MAX_COMMON_NAME_LENGTH
from warren.components.shared.inputs import as_input_list
from warren.components.shared.kubernetes import (
    NetworkPolicyArgs,
    create_network_policy,
    encode_secret_data,
)
from warren.components.shared.kubernetes.network_rules import (
    METADATA_SERVICE,
    allow_to,
    select_ip_blocks,
    select_ports,
)
from warren.components.shared.kubernetes.uid import read_uid
from warren.components.shared.link_monitoring import WatchedLink
from warren.components.shared.pending import Pending
from warren.components.shared.stack_outputs import serialize_outputs
from warren.components.state.claims import get_claims
from warren.components.state.identity import claim_identity
from warren.components.topology.owned import (
    OwnedDefinitions,
    OwnedDefinitionsArgs,
    OwnerName,
    build_patch_metadata,
)
from warren.components.virtual_host import VirtualHost

if TYPE_CHECKING:
    from warren.components.types import FederationLinkKeywords, ShovelLinkKeywords

_SECTIONS = ("users", "permissions", "exchanges", "queues", "bindings", "parameters", "policies")


class Link(pulumi.ComponentResource):
    """The base of a link: its certificate, user, permissions and network rule.

    The target runs the link, and connects to the source. The update ends when the link is running.

    Attributes:
        user: the user that the link logs in as in the source.
    """

    ARGUMENTS: ClassVar[type[Model]]

    user: pulumi.Output[str]

    def _create(
        self,
        name: str,
        ends: tuple[RabbitMQCluster, RabbitMQCluster, VirtualHost],
        arguments: Mapping[str, Any],
        opts: pulumi.ResourceOptions | None,
    ) -> None:
        self._source, self._target, self._vhost = source, target, vhost = ends
        root: Loc = ("links", len(vhost.links) if isinstance(vhost, VirtualHost) else 0)
        parser = StackArguments(
            type(self).__name__, name, self.ARGUMENTS, self._place(root), root=root
        )
        parser.refuse(_validate_ends(source, target, vhost))
        token = f"warren:index:{parser.component}"
        identity = claim_identity(token, name, opts, ("warren:certificates:Certificate", "-key"))
        name = identity.name
        self._link = link = self._parse(name, parser, arguments)
        self._owner = OwnerName(link.kind, self._identify(name))
        self._stack = self._build_context(arguments.get("key_generation", 1))
        parser.refuse(self._validate_user())
        admitted = self._check_admission(parser)
        inputs = link.model_dump(mode="json", by_alias=True, exclude_unset=True)
        after = pulumi.ResourceOptions(depends_on=[vhost])
        opts = identity.extend_options(allow_renewals(opts).merge(after))
        super().__init__(token, identity.given_name, inputs, opts)
        get_claims().additions.append(self)
        watch = describe_link_monitoring(link, self._stack)
        self.watched = WatchedLink(link.name, link.kind, link.from_, link.to, watch)
        vhost.links[name] = link
        for cluster in (source, target):
            cluster.additions.links.append(self.watched)
            cluster.additions.warn_if_unwatched(self)
        ready: list[pulumi.Resource] = [self._create_key(name), *self._create_network_policy(name)]
        ready.append(self._add_definitions(name, source, admitted, []))
        self._add_definitions(name, target, admitted, ready)
        self.user = pulumi.Output.from_input(self._stack.link_user(link))
        self.register_outputs({"user": self.user, **identity.outputs})

    def _place(self, root: Loc) -> dict[str, Loc]:
        """Returns the path in a stack file of each argument."""
        return {key: (*root, key) for key in self.ARGUMENTS.model_fields if key != "key_generation"}

    def _describe_kind(self, name: str) -> dict[str, Any]:
        """Returns the keys that the link has in a stack file, besides its ends and the arguments."""
        raise NotImplementedError

    def _identify(self, name: str) -> list[str]:
        """Returns what tells the link from others of its kind in RabbitMQ."""
        raise NotImplementedError

    def _parse(self, name: str, parser: StackArguments, arguments: Mapping[str, Any]) -> LinkBase:
        """Validates the link together with those that its vhost has so far."""
        vhost = self._vhost
        ends = {"from": self._source.region, "to": self._target.region, "vhost": vhost.vhost}
        regions = {
            key: cluster.settings.regions[key]
            if isinstance(cluster, RabbitMQCluster) and not cluster.is_in_estate
            else self._source.settings.regions[self._source.region].model_copy(
                update={"context": key}
            )
            for key, cluster in vhost.clusters.items()
        }
        others = {
            **describe_clusters(regions),
            "topology": vhost.topology,
            "links": [*vhost.links.values(), {**self._describe_kind(name), **ends}],
        }
        names = {
            f"links[{number}]": f"link '{one}'" for number, one in enumerate([*vhost.links, name])
        }
        return replace(parser, others=others, names=names).parse(arguments).links[-1]

    def _build_context(self, generation: int) -> LinkContext:
        ends = {cluster.region: cluster for cluster in (self._source, self._target)}
        regions = {key: cluster.settings.regions[key] for key, cluster in ends.items()}
        topology = self._vhost.topology
        return LinkContext(
            topology,
            upstreams={},
            cluster_names={key: cluster.context.cluster_name(key) for key, cluster in ends.items()},
            max_backlog_bytes=default_backlog_bytes(regions, [self._link], topology),
            generations={self._link.to: generation},
            owner=self._owner.digest,
        )

    def _validate_user(self) -> Iterator[Finding]:
        user = self._stack.link_user(self._link)
        if len(user) > MAX_COMMON_NAME_LENGTH:
            yield (
                (),
                (
                    f"its certificate's common name, {user}, has {len(user)} characters, and a certificate "
                    f"allows {MAX_COMMON_NAME_LENGTH}; shorten the clusters' names"
                ),
            )

    def _check_admission(self, parser: StackArguments) -> pulumi.Output[object]:
        """Refuses a target that the source does not let in. For Outputs, the result fails once they are
        known.
        """
        source, target = self._source, self._target
        allowed, egress = source.facts.broker.service.allowed_sources, target.cloud.egress

        def check(ranges: Sequence[Any]) -> None:
            parser.refuse(
                (
                    "source",
                    f"{source.region} does not let in {missing}, the egress of {target.region}; add that "
                    f"range to the allowed_sources of RabbitMQCluster({source.region!r})",
                )
                for missing in list_uncovered_ranges(ranges[1], ranges[0])
            )

        if not any(isinstance(item, Pending) for item in (*allowed, *egress)):
            return pulumi.Output.from_input(check([allowed, egress]))
        return pulumi.Output.all(as_input_list(allowed), as_input_list(egress)).apply(check)

    def _create_key(self, name: str) -> pulumi.Resource:
        """Creates the link's certificate, and adds it to a Secret that the target's brokers have mounted."""
        target, tls, stem = (
            self._target,
            self._target.settings.tls,
            self._stack.link_file(self._link),
        )
        certificate = Certificate(
            f"{name}-key",
            CertificateArgs(
                authority=self._source.authority,
                common_name=self._stack.link_user(self._link),
                uses=["client_auth"],
                validity_hours=duration_seconds(tls.effective_link_validity) // 3600,
                keeps_validity=tls.link_validity is None,
                renewal_hours=duration_seconds(tls.renew_before) // 3600,
                generation=self._stack.generations[target.region],
            ),
            pulumi.ResourceOptions(parent=self),
        )
        files = {f"{stem}.crt": certificate.certificate, f"{stem}.key": certificate.private_key}
        uid = target.broker.links_secret.metadata.apply(read_uid)
        return core.v1.SecretPatch(
            f"{name}-key",
            metadata=build_patch_metadata(
                self._owner, f"{target.broker.names.name}-links", target.context.namespace, uid
            ),
            data=encode_secret_data(files),
            opts=target.as_reference.build_options(self).merge(
                pulumi.ResourceOptions(deleted_with=target)
            ),
        )

    def _create_network_policy(self, name: str) -> list[pulumi.Resource]:
        target = self._target
        if not target.facts.broker.network_policies:
            return []
        ranges, port = self._source.peer.load_balancer_ranges, self._source.endpoint.port
        policy = NetworkPolicyArgs(
            self._owner.object_name,
            target.context.namespace,
            BROKER.labels(target.context, target.region),
            meta.v1.LabelSelectorArgs(match_labels=BROKER.selector()),
            egress=[
                allow_to(select_ip_blocks(ranges, without=[METADATA_SERVICE]), select_ports(port))
            ],
        )
        return [create_network_policy(name, policy, target.as_reference.build_options(self))]

    def _add_definitions(
        self,
        name: str,
        cluster: RabbitMQCluster,
        admitted: pulumi.Output[object],
        after: Sequence[pulumi.Resource],
    ) -> OwnedDefinitions:
        link, region, is_target = self._link, cluster.region, cluster is self._target
        # The source's part has no address, and so is known in a first preview.
        hosts = self._source.broker.hosts if is_target else ()
        stem = self._stack.link_file(link)
        files = {f"link {stem}": link_file_path(stem, "crt")} if is_target else {}
        return OwnedDefinitions(
            f"{name}-{region}",
            OwnedDefinitionsArgs(
                owner=self._owner,
                cluster=cluster.as_reference,
                document=pulumi.Output.all(hosts, admitted).apply(
                    lambda known: self._build_document(region, known[0])
                ),
                agent_configuration=build_agent_configuration(
                    region, Topology(), [self.watched], files
                ),
                always={} if is_target else self._describe_upstream_queues(),
            ),
            cluster.as_reference.build_options(self).merge(
                pulumi.ResourceOptions(depends_on=after)
            ),
        )

    def _describe_upstream_queues(self) -> dict[str, Any]:
        """Returns the keys of `owner` by which the source's Job finds queues that the link has declared."""
        return {}

    def _select_shared(self, document: Mapping[str, Any]) -> Mapping[str, Any]:
        """Returns the objects of the link's document that other links need too."""
        del document
        return {}

    def _build_document(self, region: str, hosts: Sequence[str]) -> dict[str, Any]:
        link, broker = self._link, self._source.broker
        upstreams = {link.from_: Upstream(tuple(hosts), broker.port, broker.server_name)}
        definitions = build_link_definitions(
            region, [link], replace(self._stack, upstreams=upstreams)
        )
        document = {key: list(items) for key in _SECTIONS if (items := getattr(definitions, key))}
        states = self.watched.watch.states
        awaited = [asdict(state) for state in states if state.region == region and not state.ends]
        links = [serialize_outputs(build_link_outputs(self.watched, link.vhost))]
        owner = {"shared": self._select_shared(document), "awaited": awaited, "links": links}
        return {**document, "owner": owner}


class FederationLink(Link):
    """Exchange federation: the target gets a copy of each message that it has a binding for.

        FederationLink("orders", source=east, target=west, vhost=shop, exchanges="^orders$")

    Attributes:
        user: the user that the link logs in as in the source.

    Raises:
        ArgumentError: the arguments are wrong, or the vhost's links would loop; nothing is registered.
    """

    ARGUMENTS: ClassVar[type[Model]] = FederationLinkArguments

    def __init__(
        self,
        name: str,
        *,
        source: RabbitMQCluster,
        target: RabbitMQCluster,
        vhost: VirtualHost,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[FederationLinkKeywords],
    ) -> None:
        """Creates the link, and waits until it is running.

        Args:
            source: the cluster in which messages are published. Its `allowed_sources` must let the target in.
            target: the cluster that runs the link. It needs the source's `authority`.
            vhost: a vhost of both clusters.
        """
        self._create(name, (source, target, vhost), arguments, opts)

    def _describe_kind(self, name: str) -> dict[str, Any]:
        del name
        return {"kind": "federation"}

    def _identify(self, name: str) -> list[str]:
        del name
        return [self._link.vhost, self._link.pair]

    def _describe_upstream_queues(self) -> dict[str, Any]:
        cluster = re.escape(self._stack.cluster_names[self._link.to])
        pattern = f"^{federation.upstream_queue_name('.+', cluster)}$"
        return {"fetched": {"vhost": self._link.vhost, "pattern": pattern}}

    def _select_shared(self, document: Mapping[str, Any]) -> Mapping[str, Any]:
        return federation.select_shared_objects(document)


class ShovelLink(Link):
    """A shovel: moves or copies the messages of one queue, stream or exchange to the target.

        ShovelLink(
            "billing", source=west, target=east, vhost=shop,
            mode="copy", source_exchange="billing", destination_queue="invoices",
        )

    Attributes:
        user: the user that the link logs in as in the source.

    Raises:
        ArgumentError: the arguments are wrong, or the vhost's links would loop; nothing is registered.
    """

    ARGUMENTS: ClassVar[type[Model]] = ShovelLinkArguments

    def __init__(
        self,
        name: str,
        *,
        source: RabbitMQCluster,
        target: RabbitMQCluster,
        vhost: VirtualHost,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[ShovelLinkKeywords],
    ) -> None:
        """Creates the shovel, and waits until it is running.

        Args:
            name: also the shovel's name in RabbitMQ.
            source: the cluster that messages come from. Its `allowed_sources` must let the target in.
            target: the cluster that runs the shovel. It needs the source's `authority`.
            vhost: a vhost of both clusters.
        """
        self._create(name, (source, target, vhost), arguments, opts)

    def _place(self, root: Loc) -> dict[str, Loc]:
        return {
            key: (*root, *key.split("_", 1))
            if key.startswith(("source_", "destination_"))
            else place
            for key, place in super()._place(root).items()
        }

    def _describe_kind(self, name: str) -> dict[str, Any]:
        return {"kind": "shovel", "name": name, "source": {}, "destination": {}}

    def _identify(self, name: str) -> list[str]:
        return [self._link.vhost, self._link.pair, name]


def _validate_ends(source: object, target: object, vhost: object) -> Iterator[Finding]:
    if not isinstance(vhost, VirtualHost):
        yield "vhost", "should be a VirtualHost of both clusters"
        return
    for key, cluster in (("source", source), ("target", target)):
        if not isinstance(cluster, RabbitMQCluster):
            yield (
                key,
                "should be a RabbitMQCluster of this program, whose CA signs the link's certificate",
            )
        elif cluster.is_in_estate:
            yield (
                key,
                f"{cluster.region} is a region of an Estate; declare the link in the estate's `links`",
            )
        elif cluster not in vhost.clusters.values():
            yield (
                key,
                f"{cluster.region} lacks the vhost '{vhost.vhost}'; add it to the vhost's `clusters`",
            )
    if not (isinstance(source, RabbitMQCluster) and isinstance(target, RabbitMQCluster)):
        return
    if source.authority is not target.authority:
        # A running cluster has to keep its CA, which its clients trust.
        kept, other = sorted((source, target), key=lambda cluster: not cluster.is_deployed)
        variable = kept.pulumi_resource_name.replace("-", "_")
        advice = f"pass authority={variable}.authority to RabbitMQCluster({other.pulumi_resource_name!r})"
        if other.is_deployed:
            advice += (
                f". The clients of {other.region} then need the CA certificate of {kept.region}"
            )
        yield "target", f"{target.region} and {source.region} have different CAs; {advice}"
