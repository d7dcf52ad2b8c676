"""The classes `FederationLink` and `ShovelLink`, and their base."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any, ClassVar, Unpack, cast

import pulumi

from warren.components.external_broker import ExternalBroker
from warren.components.failover.failover import Failover
from warren.components.failover.group import FailoverGroup
from warren.components.guards.objects import build_object_options
from warren.components.guards.protection import allow_renewals
from warren.components.hold.outage import get_outage
from warren.components.hold.outputs import hold_output
from warren.components.hold.purposes import Purpose, add_purpose
from warren.components.link.checks import check_link, refuse_fixed_source
from warren.components.link.clusters import (
    End,
    check_admission,
    describe_region,
    find_failover,
    find_roles,
    has_standby,
    list_clusters,
    restore_primary,
    unwrap_argument,
    validate_ends,
    validate_roles,
)
from warren.components.link.external import ExternalLink
from warren.components.link.external_arguments import (
    list_broker_warnings,
    parse_external_link,
)
from warren.components.link.sources import may_imply_primary
from warren.components.link.vhost_links import get_vhost_links
from warren.components.link_definitions.external_login import ExternalLogin
from warren.components.rabbitmq_cluster import RabbitMQCluster
from warren.components.regions.link_pair import LinkPair
from warren.components.regions.region import RegionResources
from warren.components.roles.agent import build_agent_configuration
from warren.components.settings import SettingsError
from warren.components.settings.keywords.as_stack_file import StackArguments, describe_clusters
from warren.components.settings.models.arguments import FederationLinkArguments, ShovelLinkArguments
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.links import LinkBase
from warren.components.settings.models.links.base import PRIMARY, enumerate_links
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.validation.model import Loc, Model
from warren.components.shared.inputs import as_input
from warren.components.shared.link_monitoring import WatchedLink
from warren.components.shared.sdk_internals import list_children
from warren.components.state.claims import get_claims, get_declarations
from warren.components.state.identity import Identity, claim_identity
from warren.components.state.resources import CERTIFICATE, OWNED_DEFINITIONS
from warren.components.topology.owned import OwnedDefinitions, OwnedDefinitionsArgs, OwnerName
from warren.components.topology.owner_revision import build_link_revision
from warren.components.types import FederationLinkKeywords, ShovelLinkKeywords
from warren.components.virtual_host import VirtualHost
from warren.components.virtual_host.definitions import VhostDefinitions

_CERTIFICATE = (CERTIFICATE, "-key")
_ONLY_IN_PROGRAMS = ("key_generation", "expires")
_KEY_NAMES = {
    "topology.users.": "the VirtualHost's users.",
    "dr.exclude": "the Failover's exclude",
}
"""What messages say in place of the stack file's keys."""


class Link(pulumi.ComponentResource):
    """The base of a link. The target runs the link, and connects to the source."""

    _ARGUMENTS: ClassVar[type[Model]]

    user: pulumi.Output[str]
    """The user that the link logs in as in the source. With a `Failover` as an end each member has one, and
    this is that of the first by name. With an `ExternalBroker`, that broker's user."""

    def _create(
        self,
        name: str,
        ends: tuple[object, object, VirtualHost],
        arguments: Mapping[str, Any],
        opts: pulumi.ResourceOptions | None,
    ) -> None:
        source, target, vhost = map(unwrap_argument, ends)
        parser = self._describe_arguments(name, vhost)
        parser.refuse(validate_ends(source, target, vhost))
        self._vhost: VhostDefinitions = vhost
        if isinstance(source, ExternalLogin) or isinstance(target, ExternalLogin):
            self._create_external(parser, source, target, arguments, opts)
        else:
            self._source: End = source
            self._target: End = target
            self._create_between_clusters(parser, arguments, opts)

    def _describe_arguments(self, name: str, vhost: object) -> StackArguments:
        root: Loc = ("links", len(vhost.links) if isinstance(vhost, VhostDefinitions) else 0)
        places = self._locate_arguments(root)
        return StackArguments(
            type(self).__name__, name, self._ARGUMENTS, places, root=root, names=_KEY_NAMES
        )

    def _create_between_clusters(
        self,
        parser: StackArguments,
        arguments: Mapping[str, Any],
        opts: pulumi.ResourceOptions | None,
    ) -> None:
        vhost = self._vhost
        roles = find_roles(self._source, self._target)
        parser.refuse(validate_roles(roles, self._target, vhost))
        identity = claim_identity(self._token, parser.name, opts, _CERTIFICATE)
        source = self._source
        links = self._follow_primary(identity.name, parser, arguments)
        if not links:
            if has_standby(source, self._target):
                arguments = {**arguments, "follow_primary": False}
            links = self._parse_arguments(identity.name, parser, arguments, roles or vhost.roles)
        warnings = check_link(*self._parsed, vhost)
        get_vhost_links(vhost).add_own(links, parser, is_deployed=bool(identity.urns))

        clusters = [*list_clusters(self._source), *list_clusters(self._target)]
        by_region = {cluster.region: cluster for cluster in clusters}
        generation = arguments.get("key_generation", 1)
        pairs = [LinkPair(link, by_region, vhost.topology, generation) for link in links]
        parser.refuse(finding for pair in pairs for finding in pair.validate_user())
        admissions = [check_admission(pair, parser) for pair in pairs]

        declared = restore_primary(links[0])
        if isinstance(source, RegionResources):
            declared = declared.model_copy(update={"from_": source.region})
        inputs = declared.model_dump(mode="json", by_alias=True, exclude_unset=True)
        self._register_component(identity, inputs, opts)
        vhost.links[identity.name] = declared
        vhost.roles = roles or vhost.roles
        self._watched = [pair.watched for pair in pairs]
        get_declarations().links += zip(self._watched, links, strict=True)
        self._create_pairs(identity.name, declared.kind, pairs, admissions)
        for text in warnings:
            pulumi.log.warn(text, self)
        self._finish_component(identity, clusters, pairs[0].user)

    def _follow_primary(
        self, name: str, parser: StackArguments, arguments: Mapping[str, Any]
    ) -> list[LinkBase]:
        """Takes the source's Failover as the source, if it has one, and returns the links; otherwise none."""
        source, target = self._source, self._target
        is_single_run = arguments.get("delete_after") not in (None, "never")
        if is_single_run or arguments.get("follow_primary") is False:
            return []
        if isinstance(source, FailoverGroup) or not has_standby(source, target):
            return []
        links: list[LinkBase] = []
        if group := find_failover(source, target, self._vhost):
            # The second parse reports what is wrong with the arguments.
            with suppress(SettingsError):
                links = self._parse_arguments(name, parser, arguments, find_roles(group, target))
        if group and links and links[0].primary_end:
            if not may_imply_primary(name, source.region, links, parser):
                return []
            self._source = group
            return links
        self._parse_arguments(
            name, parser, {**arguments, "follow_primary": False}, self._vhost.roles
        )
        refuse_fixed_source(parser, source.region)
        return []

    def _create_pairs(
        self,
        name: str,
        kind: str,
        pairs: Sequence[LinkPair],
        admissions: Sequence[pulumi.Output[object]],
    ) -> None:
        documents: dict[str, Any] = {}
        for pair in pairs:
            documents |= pair.describe_candidates()
        revision = build_link_revision(f"{kind}/{self._vhost.vhost}/{name}", documents)
        for pair, admitted in zip(pairs, admissions, strict=True):
            pair.source.additions.links.append(pair.watched)
            pair.target.additions.links.append(pair.watched)
            pair.create(name, admitted, revision, self)
        self._tell_primary(name, revision)

    def _create_external(
        self,
        parser: StackArguments,
        source: End | ExternalLogin,
        target: End | ExternalLogin,
        arguments: Mapping[str, Any],
        opts: pulumi.ResourceOptions | None,
    ) -> None:
        is_inbound = isinstance(source, ExternalLogin)
        broker = cast("ExternalLogin", source if is_inbound else target)
        clusters = list_clusters(cast("End", target if is_inbound else source))
        first_child = (OWNED_DEFINITIONS, f"-{clusters[0].region}")
        identity = claim_identity(self._token, parser.name, opts, first_child)
        kind = self._describe_kind(identity.name)["kind"]
        external = ExternalLink(identity.name, kind, broker, clusters, self._vhost, is_inbound)
        settings, links = parse_external_link(external, parser, arguments)
        links = get_vhost_links(self._vhost).add_external(external, links, settings, parser)

        inputs = {"from" if is_inbound else "to": broker.name, **arguments}
        self._register_component(identity, inputs, opts)
        self._watched = external.create(links, self)
        for text in list_broker_warnings(external, settings):
            pulumi.log.warn(text, self)
        self._finish_component(identity, clusters, as_input(broker.settings.user or ""))

    @property
    def _token(self) -> str:
        return f"warren:index:{type(self).__name__}"

    def _register_component(
        self, identity: Identity, inputs: Mapping[str, Any], opts: pulumi.ResourceOptions | None
    ) -> None:
        after_vhost = pulumi.ResourceOptions(depends_on=self._vhost.parts)
        guarded = add_purpose(
            build_object_options(allow_renewals(opts)).merge(after_vhost), Purpose.DEFINITIONS
        )
        super().__init__(self._token, identity.given_name, inputs, identity.extend_options(guarded))

    def _finish_component(
        self, identity: Identity, clusters: Sequence[RegionResources], user: pulumi.Input[str]
    ) -> None:
        get_claims().additions += list_children(self)
        for cluster in clusters:
            cluster.additions.warn_if_unwatched(self)
        self.user = (
            hold_output(self, "user", user)
            if get_outage().holds_definitions
            else pulumi.Output.from_input(user)
        )
        self.register_outputs({"user": self.user, **identity.outputs})

    def _locate_arguments(self, root: Loc) -> dict[str, Loc]:
        """Returns the path in a stack file of each argument."""
        return {
            key: (*root, key)
            for key in self._ARGUMENTS.model_fields
            if key not in _ONLY_IN_PROGRAMS
        }

    def _describe_kind(self, name: str) -> dict[str, Any]:
        """Returns the keys that the link has in a stack file, besides its ends and the arguments."""
        raise NotImplementedError

    def _parse_arguments(
        self, name: str, parser: StackArguments, arguments: Mapping[str, Any], roles: Dr | None
    ) -> list[LinkBase]:
        """Validates the link together with its vhost's others, and returns it for each pair of clusters."""
        if arguments.get("expires") is not None:
            text = "is only for an ExternalBroker, where warren can't delete the queue; remove it"
            parser.refuse([("expires", text)])
        vhost = self._vhost
        number = len(vhost.links)
        source = PRIMARY if isinstance(self._source, FailoverGroup) else self._source.region
        target = PRIMARY if isinstance(self._target, FailoverGroup) else self._target.region
        own = {**self._describe_kind(name), "from": source, "to": target, "vhost": vhost.vhost}
        regions = {
            key: describe_region(key, vhost.regions.get(key))
            for key in (*vhost.clusters, *(roles.candidates if roles else ()))
        }
        others = {
            **describe_clusters(regions),
            **({"dr": roles} if roles else {}),
            "topology": vhost.with_neighbours,
            "links": [*vhost.links.values(), own],
        }
        names = {f"links[{at}]": f"link '{link}'" for at, link in enumerate([*vhost.links, name])}
        # A cluster's `Firewall` counts the ranges of all its links.
        counted = [
            ("regions", key, "broker", "service", "allowed_sources")
            for key, region in regions.items()
            if region.cloud != "existing"
        ]
        parser = replace(parser, unreported=[*parser.unreported, *counted])
        parser = replace(parser, others=others, names=names | _KEY_NAMES)
        settings = parser.parse(arguments)
        self._parsed = parser, settings
        return [link for at, link in enumerate_links(settings.links) if at == number]

    def _tell_primary(self, name: str, revision: Mapping[str, Any]) -> None:
        """Gives the primary the revision of a link from a lost member, which hears it there later."""
        source = self._source
        if (
            isinstance(source, FailoverGroup)
            or source.region not in source.context.lost
            or source.region not in revision["regions"]
        ):
            return
        primary = self._vhost.regions.get(source.settings.dr.primary)
        if primary and primary.region not in revision["regions"]:
            args = OwnedDefinitionsArgs(
                owner=OwnerName("notice", [revision["group"]]),
                cluster=primary.as_reference,
                document=pulumi.Output.from_input({"owner": {"revision": revision}}),
                agent_configuration=build_agent_configuration(primary.region, Topology(), []),
            )
            options = add_purpose(primary.as_reference.build_options(self), Purpose.NEEDED)
            OwnedDefinitions(f"{name}-notice-{primary.region}", args, options)


def get_watched_links(link: Link) -> Sequence[WatchedLink]:
    """Returns what monitoring needs to know of a link, for each cluster or pair of clusters that has it."""
    return link._watched  # pyright: ignore[reportPrivateUsage]


class FederationLink(Link):
    """Exchange federation: the target gets a copy of each message that it has a binding for.

        FederationLink("orders", source=east, target=west, vhost=shop, exchanges="^orders$")

    Raises:
        ArgumentError: the arguments are wrong, or the vhost's links would loop; nothing is registered.
    """

    _ARGUMENTS: ClassVar[type[Model]] = FederationLinkArguments

    def __init__(
        self,
        name: str,
        *,
        source: RabbitMQCluster | Failover | ExternalBroker,
        target: RabbitMQCluster | Failover,
        vhost: VirtualHost,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[FederationLinkKeywords],
    ) -> None:
        """Creates the link, and waits until it is running.

        Args:
            source: the cluster in which messages are published. Its `allowed_sources` must let the target in.
                A `Failover`, or a member of one, stands for whichever member is the primary.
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

    Raises:
        ArgumentError: the arguments are wrong, or the vhost's links would loop; nothing is registered.
    """

    _ARGUMENTS: ClassVar[type[Model]] = ShovelLinkArguments

    def __init__(
        self,
        name: str,
        *,
        source: RabbitMQCluster | Failover | ExternalBroker,
        target: RabbitMQCluster | Failover | ExternalBroker,
        vhost: VirtualHost,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[ShovelLinkKeywords],
    ) -> None:
        """Creates the shovel, and waits until it is running.

        Args:
            name: also the shovel's name in RabbitMQ.
            source: the cluster that messages come from. Its `allowed_sources` must let the target in. A
                `Failover`, or a member of one, stands for whichever member is the primary.
            target: the cluster that runs the shovel, or a `Failover`. It needs the source's `authority`.
                A shovel to an `ExternalBroker` runs in its source.
            vhost: a vhost of both clusters.
        """
        self._create(name, (source, target, vhost), arguments, opts)

    def _locate_arguments(self, root: Loc) -> dict[str, Loc]:
        return {
            key: (*root, *key.split("_", 1))
            if key.startswith(("source_", "destination_"))
            else place
            for key, place in super()._locate_arguments(root).items()
        }

    def _describe_kind(self, name: str) -> dict[str, Any]:
        return {"kind": "shovel", "name": name, "source": {}, "destination": {}}
