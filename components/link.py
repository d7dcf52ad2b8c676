"""`FederationLink` and `ShovelLink`: links between the clusters of a program."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any, ClassVar, Unpack, cast

import pulumi

from warren.components.failover.agent import build_agent_configuration
from warren.components.guards.protection import allow_renewals
from warren.components.rabbitmq_cluster import RabbitMQCluster
from warren.components.regions.failover import Failover, describe_stand_in
from warren.components.regions.link_pair import LinkPair
from warren.components.settings.keywords.as_stack_file import StackArguments, describe_clusters
from warren.components.settings.models.arguments import FederationLinkArguments, ShovelLinkArguments
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.links import LinkBase
from warren.components.settings.models.links.base import PRIMARY, enumerate_links
from warren.components.settings.models.region import RegionBase
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.validation.model import Finding, Loc, Model
from warren.components.settings.validation.open_ranges import list_uncovered_ranges
from warren.components.shared.inputs import apply_inputs
from warren.components.shared.sdk_internals import list_children
from warren.components.state.claims import get_claims
from warren.components.state.identity import claim_identity
from warren.components.topology.owned import OwnedDefinitions, OwnedDefinitionsArgs, OwnerName
from warren.components.topology.owner_revision import build_link_revision
from warren.components.virtual_host import VirtualHost

if TYPE_CHECKING:
    from warren.components.types import FederationLinkKeywords, ShovelLinkKeywords

End = RabbitMQCluster | Failover

_KEY_NAMES = {
    "write to: primary": "pass the Failover as the target",
    "dr.exclude": "the Failover's exclude",
    "dr.replicate": "the replication",
}
"""What messages say in place of the stack file's keys."""


class Link(pulumi.ComponentResource):
    """The base of a link. The target runs the link, and connects to the source."""

    ARGUMENTS: ClassVar[type[Model]]

    user: pulumi.Output[str]

    def _create(
        self,
        name: str,
        ends: tuple[End, End, VirtualHost],
        arguments: Mapping[str, Any],
        opts: pulumi.ResourceOptions | None,
    ) -> None:
        self._source, self._target, self._vhost = source, target, vhost = ends
        given = cast("object", vhost)  # not validated yet
        root: Loc = ("links", len(given.links) if isinstance(given, VirtualHost) else 0)
        parser = StackArguments(
            type(self).__name__, name, self.ARGUMENTS, self._place(root), root=root
        )
        parser.refuse(_validate_ends(source, target, vhost))
        roles = _find_roles(source, target)
        parser.refuse(_validate_roles(roles, target, vhost))
        token = f"warren:index:{parser.component}"
        identity = claim_identity(token, name, opts, ("warren:certificates:Certificate", "-key"))
        name = identity.name
        links = self._parse(name, parser, arguments, roles or vhost.roles)
        clusters = {one.region: one for end in (source, target) for one in _list_clusters(end)}
        generation = arguments.get("key_generation", 1)
        pairs = [LinkPair(link, clusters, vhost.topology, generation) for link in links]
        parser.refuse(finding for pair in pairs for finding in pair.validate_user())
        admissions = [_check_admission(pair, parser) for pair in pairs]
        declared = _restore_primary(links[0])
        inputs = declared.model_dump(mode="json", by_alias=True, exclude_unset=True)
        after = pulumi.ResourceOptions(depends_on=vhost.parts)
        opts = identity.extend_options(allow_renewals(opts).merge(after))
        super().__init__(token, identity.given_name, inputs, opts)
        vhost.links[name], vhost.roles = declared, roles or vhost.roles
        self.watched = [pair.watched for pair in pairs]
        documents = {key: one for pair in pairs for key, one in pair.describe_candidates().items()}
        revision = build_link_revision(f"{declared.kind}/{vhost.vhost}/{name}", documents)
        for pair, admitted in zip(pairs, admissions, strict=True):
            pair.source.additions.links.append(pair.watched)
            pair.target.additions.links.append(pair.watched)
            pair.create(name, admitted, revision, self)
        self._tell_primary(name, revision)
        get_claims().additions += list_children(self)
        for cluster in clusters.values():
            cluster.additions.warn_if_unwatched(self)
        self._warn_of_fixed_source()
        self.user = pulumi.Output.from_input(pairs[0].user)
        self.register_outputs({"user": self.user, **identity.outputs})

    def _place(self, root: Loc) -> dict[str, Loc]:
        """Returns the path in a stack file of each argument."""
        return {key: (*root, key) for key in self.ARGUMENTS.model_fields if key != "key_generation"}

    def _describe_kind(self, name: str) -> dict[str, Any]:
        """Returns the keys that the link has in a stack file, besides its ends and the arguments."""
        raise NotImplementedError

    def _parse(
        self, name: str, parser: StackArguments, arguments: Mapping[str, Any], roles: Dr | None
    ) -> list[LinkBase]:
        """Validates the link together with its vhost's others, and returns it for each pair of clusters."""
        vhost, number = self._vhost, len(self._vhost.links)
        source, target = (
            PRIMARY if isinstance(end, Failover) else end.region
            for end in (self._source, self._target)
        )
        own = {**self._describe_kind(name), "from": source, "to": target, "vhost": vhost.vhost}
        regions = {
            key: _describe_region(key, vhost.clusters.get(key))
            for key in (*vhost.clusters, *(roles.candidates if roles else ()))
        }
        others = {
            **describe_clusters(regions),
            **({"dr": roles} if roles else {}),
            "topology": vhost.topology,
            "links": [*vhost.links.values(), own],
        }
        names = {f"links[{at}]": f"link '{one}'" for at, one in enumerate([*vhost.links, name])}
        settings = replace(parser, others=others, names=names | _KEY_NAMES).parse(arguments)
        return [link for at, link in enumerate_links(settings.links) if at == number]

    def _tell_primary(self, name: str, revision: Mapping[str, Any]) -> None:
        """Gives the primary the revision of a link from a lost member, which hears it there later."""
        source = self._source
        if (
            isinstance(source, Failover)
            or source.region not in source.context.lost
            or source.region not in revision["regions"]
        ):
            return
        primary = self._vhost.clusters.get(source.settings.dr.primary)
        if isinstance(primary, RabbitMQCluster) and primary.region not in revision["regions"]:
            args = OwnedDefinitionsArgs(
                owner=OwnerName("notice", [revision["group"]]),
                cluster=primary.as_reference,
                document=pulumi.Output.from_input({"owner": {"revision": revision}}),
                agent_configuration=build_agent_configuration(primary.region, Topology(), []),
            )
            OwnedDefinitions(
                f"{name}-notice-{primary.region}", args, primary.as_reference.build_options(self)
            )

    def _warn_of_fixed_source(self) -> None:
        source = self._source
        if isinstance(source, Failover) or source.settings.dr.shape != "active-passive":
            return
        if source.region in source.facts.candidates:
            pulumi.log.warn(
                f"carries only what is published in {source.region}, so nothing while another cluster is the "
                "primary. To follow a failover, pass the Failover as the source",
                self,
            )


class FederationLink(Link):
    """Exchange federation: the target gets a copy of each message that it has a binding for.

        FederationLink("orders", source=east, target=west, vhost=shop, exchanges="^orders$")

    Attributes:
        user: the user that the link logs in as in the source. With a `Failover` as an end each member has
            one, and this is that of the first by name.

    Raises:
        ArgumentError: the arguments are wrong, or the vhost's links would loop; nothing is registered.
    """

    ARGUMENTS: ClassVar[type[Model]] = FederationLinkArguments

    def __init__(
        self,
        name: str,
        *,
        source: RabbitMQCluster | Failover,
        target: RabbitMQCluster | Failover,
        vhost: VirtualHost,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[FederationLinkKeywords],
    ) -> None:
        """Creates the link, and waits until it is running.

        Args:
            source: the cluster in which messages are published. Its `allowed_sources` must let the target in.
                A `Failover` stands for whichever member is the primary.
            target: the cluster that runs the link, or a `Failover`. It needs the source's `authority`.
            vhost: a vhost of both clusters.
        """
        self._create(name, (source, target, vhost), arguments, opts)

    def _describe_kind(self, name: str) -> dict[str, Any]:
        del name
        return {"kind": "federation"}


class ShovelLink(Link):
    """A shovel: moves or copies the messages of one queue, stream or exchange to the target.

        ShovelLink(
            "billing", source=west, target=east, vhost=shop,
            mode="copy", source_exchange="billing", destination_queue="invoices",
        )

    Attributes:
        user: the user that the link logs in as in the source. With a `Failover` as an end each member has
            one, and this is that of the first by name.

    Raises:
        ArgumentError: the arguments are wrong, or the vhost's links would loop; nothing is registered.
    """

    ARGUMENTS: ClassVar[type[Model]] = ShovelLinkArguments

    def __init__(
        self,
        name: str,
        *,
        source: RabbitMQCluster | Failover,
        target: RabbitMQCluster | Failover,
        vhost: VirtualHost,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[ShovelLinkKeywords],
    ) -> None:
        """Creates the shovel, and waits until it is running.

        Args:
            name: also the shovel's name in RabbitMQ.
            source: the cluster that messages come from. Its `allowed_sources` must let the target in. A
                `Failover` stands for whichever member is the primary.
            target: the cluster that runs the shovel, or a `Failover`. It needs the source's `authority`.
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


def _list_clusters(end: End) -> list[RabbitMQCluster]:
    """Returns the clusters that an end stands for."""
    if isinstance(end, RabbitMQCluster):
        return [end]
    return [cast("RabbitMQCluster", end.clusters[name]) for name in sorted(end.dr.candidates)]


def _find_roles(source: End, target: End) -> Dr | None:
    """Returns the roles that the link's rules need: of an end that follows, or of a replicated target."""
    if isinstance(source, Failover):
        dr = source.dr
    elif isinstance(target, Failover):
        dr = target.dr
    elif target.region in target.facts.candidates:
        dr = target.settings.dr
    else:
        return None
    return Dr(
        primary=dr.primary,
        standby=dr.standby,
        shape="active-passive",
        replicate="queues",
        exclude=dr.exclude,
        fence=True,
    )


def _validate_roles(roles: Dr | None, target: End, vhost: VirtualHost) -> Iterator[Finding]:
    if roles is None:
        return
    if isinstance(target, RabbitMQCluster) and (
        target.region in {*target.facts.candidates} - {*roles.candidates}
    ):
        yield "target", "has a standby of its own, and a link can involve only one Failover"
    if vhost.roles is not None and roles != vhost.roles:
        yield (
            "vhost",
            f"its links already depend on the roles of {' and '.join(vhost.roles.candidates)}, and the links "
            "of a vhost can involve only one Failover",
        )


def _restore_primary(link: LinkBase) -> LinkBase:
    """Returns a link as a stack file would declare it."""
    field = {"from": "from_", "to": "to"}.get(link.primary_end)
    return link if field is None else link.model_copy(update={field: PRIMARY})


def _describe_region(name: str, cluster: object) -> RegionBase:
    """Returns a cluster as the rules between regions need it; a stand-in for one of another stack."""
    if not isinstance(cluster, RabbitMQCluster):
        return describe_stand_in(name)
    spec = cluster.settings.regions[name]
    if not cluster.is_in_estate:
        return spec
    # The estate has checked its cloud and its load balancer.
    service = describe_stand_in(name).broker.service
    broker = spec.broker.model_copy(update={"service": service})
    is_reachable = spec.broker.service.type == "LoadBalancer" or spec.advertise is not None
    unreachable = {} if is_reachable else {"advertise": None}
    return describe_stand_in(name).model_copy(update={"broker": broker, **unreachable})


def _check_admission(pair: LinkPair, parser: StackArguments) -> pulumi.Output[object]:
    """Refuses a target that the source does not let in. For Outputs, the result fails once they are known."""
    source, target = pair.source, pair.target
    owner = f"RabbitMQCluster({source.region!r})"
    if cast("RabbitMQCluster", source).is_in_estate:
        owner = f"the estate's region {source.region}"

    def check(allowed: Sequence[str], egress: Sequence[str]) -> None:
        parser.refuse(
            (
                "source",
                f"{source.region} does not let in {missing}, the egress of {target.region}; add that range "
                f"to the allowed_sources of {owner}",
            )
            for missing in list_uncovered_ranges(egress, allowed)
        )

    ranges = (list(source.admitted), list(target.cloud.egress))
    return pulumi.Output.from_input(apply_inputs(check, *ranges))


def _validate_ends(source: object, target: object, vhost: object) -> Iterator[Finding]:
    if not isinstance(vhost, VirtualHost):
        yield "vhost", "should be a VirtualHost of both clusters"
        return
    ends = {"source": source, "target": target}
    if unusable := [item for key, end in ends.items() for item in _validate_end(key, end)]:
        yield from unusable
        return
    if isinstance(source, Failover) and isinstance(target, Failover):
        yield "target", "only one end can follow a primary; pass a RabbitMQCluster as the other"
        return
    sources, targets = (_list_clusters(cast("End", end)) for end in (source, target))
    for key, clusters in (("source", sources), ("target", targets)):
        for cluster in clusters:
            if cluster not in vhost.clusters.values():
                yield (
                    key,
                    f"{cluster.region} lacks the vhost '{vhost.vhost}'; add it to the vhost's `clusters`",
                )
    if sources[0].authority is not targets[0].authority:
        yield "target", _describe_other_authority(sources[0], targets[0])


def _validate_end(key: str, end: object) -> Iterator[Finding]:
    if isinstance(end, Failover):
        for name in end.dr.candidates:
            if name not in end.clusters:
                yield (
                    key,
                    f"the member {name} is not in this program so far, and a link that follows the primary "
                    "needs all members; create them first, and in this stack",
                )
    elif not isinstance(end, RabbitMQCluster):
        yield (
            key,
            "should be a RabbitMQCluster or a Failover of this program, whose CA signs the link's "
            "certificate. An Estate has both, as `regions` and `failover`",
        )


def _describe_other_authority(source: RabbitMQCluster, target: RabbitMQCluster) -> str:
    # A running cluster has to keep its CA, which its clients trust.
    kept, other = sorted(
        (source, target), key=lambda one: not (one.is_deployed or one.is_in_estate)
    )
    variable = "estate" if kept.is_in_estate else kept.pulumi_resource_name.replace("-", "_")
    taker = f"RabbitMQCluster({other.pulumi_resource_name!r})"
    advice = f"pass authority={variable}.authority to {'the other Estate' if other.is_in_estate else taker}"
    if other.is_deployed:
        advice += f". The clients of {other.region} then need the CA certificate of {kept.region}"
    return f"{target.region} and {source.region} have different CAs; {advice}"
