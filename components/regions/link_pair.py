"""The resources of a link object between two clusters. One that follows the primary has several pairs."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, replace
from typing import Any

import pulumi

from warren.components.hold.held_changes import get_held_changes
from warren.components.link_definitions import federation
from warren.components.link_definitions.assemble import (
    build_link_definitions,
    describe_link_monitoring,
)
from warren.components.link_definitions.contract import LinkContext, Upstream
from warren.components.link_definitions.following import define_linked_parameter
from warren.components.link_definitions.stack import build_link_outputs
from warren.components.rabbitmq.broker.configuration import link_file_path
from warren.components.rabbitmq.certificates import Certificate, CertificateArgs
from warren.components.regions.link_access import add_link_files, allow_link_egress
from warren.components.regions.region import RegionResources
from warren.components.roles.agent import build_agent_configuration
from warren.components.settings.models.links import LinkBase, ShovelLink
from warren.components.settings.models.links.base import PARKING_QUEUE
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.rules.disk_budget import default_backlog_bytes
from warren.components.settings.validation.model import Finding
from warren.components.settings.values import duration_seconds
from warren.components.shared.context import MAX_COMMON_NAME_LENGTH
from warren.components.shared.kubernetes.network_rules import (
    METADATA_SERVICE,
    allow_to,
    select_ip_blocks,
    select_ports,
)
from warren.components.shared.link_monitoring import WatchedLink
from warren.components.shared.stack_outputs import serialize_outputs
from warren.components.state.deployed import read_state_once
from warren.components.state.resources import (
    OWNED_DEFINITIONS,
    SECRET,
    ResourceKey,
    Urn,
    read_property,
)
from warren.components.topology.owned import (
    OwnedDefinitions,
    OwnedDefinitionsArgs,
    OwnerName,
)

_SECTIONS = ("users", "permissions", "exchanges", "queues", "bindings", "parameters", "policies")


def _name_owner(link: LinkBase) -> OwnerName:
    own_name = [link.name_] if isinstance(link, ShovelLink) else []
    return OwnerName(link.kind, [link.vhost, link.pair, *own_name])


def list_own_prefixes(name: str, link: LinkBase) -> dict[str, str]:
    """Returns what the names of a pair's resources begin with, by the end that follows the primary."""
    return {"": name, "from": f"{name}.{link.from_}", "to": f"{name}.{link.to}"}


def list_deployed_prefixes(link: LinkBase) -> set[str]:
    """Returns the names of a pair's resources in the state, without the target's name at their end."""
    state = read_state_once()
    object_name = _name_owner(link).object_name
    return {
        Urn.parse(urn).name.removesuffix(f"-{link.to}")
        for urn, outputs in (state.outputs if state else {}).items()
        if read_property(outputs, "metadata", "name") == object_name
    }


def _share_disk(source: RegionResources) -> int:
    """Returns the default size of a backlog in a cluster, in bytes."""
    settings, added = source.settings, source.additions
    vhosts = {**settings.topology.vhosts, **added.vhosts}
    return default_backlog_bytes(
        {source.region: settings.regions[source.region]},
        [*settings.links, *added.outgoing],
        settings.topology.model_copy(update={"vhosts": vhosts}),
    )[source.region]


class LinkPair:
    """A link from one cluster to another: its certificate, user, permissions and network rule.

    Args:
        link: with the names of two clusters as its ends.
        clusters: all that the link object joins, by name.
        topology: that of the link's vhost.
        generation: that of the link's key.

    Attributes:
        user: the user that the link logs in as in the source.
        watched: what monitoring needs to know.
    """

    def __init__(
        self,
        link: LinkBase,
        clusters: Mapping[str, RegionResources],
        topology: Topology,
        generation: int,
    ) -> None:
        self._link = link
        self.source = clusters[link.from_]
        self.target = clusters[link.to]
        self._sources = [clusters[name] for name in link.sources]
        self._owner = _name_owner(link)
        self._stack = LinkContext(
            topology,
            upstreams={},
            cluster_names={
                key: cluster.context.cluster_name(key) for key, cluster in clusters.items()
            },
            generations={link.to: generation},
            owner=self._owner.digest,
            brokers=[cluster.facts.broker for cluster in clusters.values()],
        )
        self.user = self._stack.link_user(link)
        watch = describe_link_monitoring(link, self._stack)
        self.watched = WatchedLink(link.name, link.kind, link.from_, link.to, watch)

    def validate_user(self) -> Iterator[Finding]:
        if len(self.user) > MAX_COMMON_NAME_LENGTH:
            yield (
                (),
                (
                    f"its certificate's common name, {self.user}, has {len(self.user)} characters, and a "
                    f"certificate allows {MAX_COMMON_NAME_LENGTH}; shorten the clusters' names"
                ),
            )

    def describe_candidates(self) -> dict[str, Any]:
        """Returns the definitions of each end that can become primary, without addresses and sizes."""
        source = self._link.from_
        sizes = dict.fromkeys(self._stack.cluster_names, 1)
        stack = replace(
            self._stack, upstreams={source: Upstream((source,), 0, source)}, max_backlog_bytes=sizes
        )
        ends = (end for end in (self.source, self.target) if end.region in end.facts.candidates)
        return {end.region: self._define_objects(end.region, stack) for end in ends}

    def create(
        self,
        name: str,
        admitted: pulumi.Output[object],
        revision: Mapping[str, Any],
        parent: pulumi.Resource,
    ) -> None:
        """Creates the resources. The update ends when the link is running.

        Args:
            name: the link object's.
            admitted: fails if the source does not let the target in.
            revision: that of all the link object's pairs.
        """
        name = self._choose_name(name)
        self.source.additions.outgoing.append(self._link)
        # The SDK calls this once the program ends or waits, so the links that come later count too.
        self._sizes = pulumi.Output.from_input(None).apply(
            lambda _: {one.region: _share_disk(one) for one in self._sources}
        )
        if self.source.is_left_out or self.target.is_left_out:
            get_held_changes().add_resource(
                ResourceKey((OWNED_DEFINITIONS, SECRET), f"{name}-{self.target.region}")
            )
            return
        self._revision = revision
        ready = [self._create_key(name, parent), *self._create_network_policy(name, parent)]
        sending = self._add_definitions(name, self.source, admitted, parent, [])
        receiving = self._add_definitions(name, self.target, admitted, parent, [*ready, sending])
        for end in (self.source, self.target):
            end.additions.jobs += [sending.job, receiving.job]

    def _choose_name(self, name: str) -> str:
        """Returns what the resources' names begin with.

        A pair keeps its deployed resources when its link object begins or ceases to follow the primary.
        Otherwise the deletion of the former ones would remove what the new ones have declared.
        """
        link = self._link
        deployed, by_end = list_deployed_prefixes(link), list_own_prefixes(name, link)
        return next(
            (prefix for prefix in by_end.values() if prefix in deployed), by_end[link.primary_end]
        )

    def _create_key(self, name: str, parent: pulumi.Resource) -> pulumi.Resource:
        """Creates the link's certificate, and adds it to a Secret that the target's brokers have mounted."""
        target = self.target
        stem = self._stack.link_file(self._link)
        tls = target.settings.tls
        certificate = Certificate(
            f"{name}-key",
            CertificateArgs(
                authority=self.source.authority,
                common_name=self.user,
                uses=["client_auth"],
                validity_hours=duration_seconds(tls.effective_link_validity) // 3600,
                keeps_validity=tls.link_validity is None,
                renewal_hours=duration_seconds(tls.renew_before) // 3600,
                generation=self._stack.generations[target.region],
            ),
            pulumi.ResourceOptions(parent=parent),
        )
        files = {f"{stem}.crt": certificate.certificate, f"{stem}.key": certificate.private_key}
        return add_link_files(name, self._owner, target, files, parent, {stem: certificate})

    def _create_network_policy(self, name: str, parent: pulumi.Resource) -> list[pulumi.Resource]:
        source = self.source.as_peer
        peers = select_ip_blocks(source.load_balancer_ranges, without=[METADATA_SERVICE])
        rule = allow_to(peers, select_ports(source.port))
        return allow_link_egress(name, self._owner, self.target, rule, parent)

    def _add_definitions(
        self,
        name: str,
        cluster: RegionResources,
        admitted: pulumi.Output[object],
        parent: pulumi.Resource,
        after: Sequence[pulumi.Resource],
    ) -> OwnedDefinitions:
        link = self._link
        region = cluster.region
        is_target = cluster is self.target
        # The source's part has no address, and so is known in a first preview.
        hosts = self.source.broker.hosts if is_target else ()
        stem = self._stack.link_file(link)
        files = {f"link {stem}": link_file_path(stem, "crt")} if is_target else {}
        return OwnedDefinitions(
            f"{name}-{region}",
            OwnedDefinitionsArgs(
                owner=self._owner,
                cluster=cluster.as_reference,
                document=pulumi.Output.all(hosts, self._sizes, admitted).apply(
                    lambda known: self._build_document(region, known[0], known[1])
                ),
                agent_configuration=build_agent_configuration(
                    region, Topology(), [self.watched], files
                ),
                always={} if is_target else self._describe_upstream_queues(),
            ),
            cluster.as_reference.build_options(parent).merge(
                pulumi.ResourceOptions(depends_on=after)
            ),
        )

    def _describe_upstream_queues(self) -> dict[str, Any]:
        """Returns the keys of `owner` by which the source's Job finds queues that the link has declared."""
        if isinstance(self._link, ShovelLink):
            return {}
        cluster = re.escape(self._stack.cluster_names[self._link.to])
        pattern = f"^{federation.upstream_queue_name('.+', cluster)}$"
        return {"fetched": {"vhost": self._link.vhost, "pattern": pattern}}

    def _define_objects(self, region: str, stack: LinkContext) -> dict[str, Any]:
        definitions = build_link_definitions(region, [self._link], stack)
        return {key: list(items) for key in _SECTIONS if (items := getattr(definitions, key))}

    def _build_document(
        self, region: str, hosts: Sequence[str], sizes: Mapping[str, int]
    ) -> dict[str, Any]:
        link = self._link
        broker = self.source.broker
        upstreams = {link.from_: Upstream(tuple(hosts), broker.port, broker.server_name)}
        stack = replace(self._stack, upstreams=upstreams, max_backlog_bytes=sizes)
        document = self._define_objects(region, stack)
        linked = define_linked_parameter(region, link, self._stack)
        added = {"global_parameters": linked} if linked else {}
        owner = {
            "shared": {**self._select_shared(document), **added},
            "awaited": self._list_awaited(region),
            "links": [serialize_outputs(build_link_outputs(self.watched, link.vhost))],
            **({"revision": self._revision} if region in self._revision["regions"] else {}),
        }
        return {**document, **added, "owner": owner}

    def _select_shared(self, document: Mapping[str, Any]) -> Mapping[str, Any]:
        """Returns the objects of the link's document that other links or pairs need too."""
        if not isinstance(self._link, ShovelLink):
            return federation.select_shared_objects(document)
        if self._link.primary_end == "to":
            outbound = ("queues", "bindings", "policies")
            return {key: document[key] for key in outbound if key in document}
        parking = [queue for queue in document.get("queues", ()) if queue["name"] == PARKING_QUEUE]
        return {"queues": parking} if parking else {}

    def _list_awaited(self, region: str) -> list[dict[str, Any]]:
        """Returns the states that a region's Job waits for. A link from a lost cluster can't run."""
        if self.source.region in self.source.context.lost:
            return []
        watch = self.watched.watch
        condition = {"primary": region} if watch.only_while_open else {}
        return [
            {**asdict(state), **condition}
            for state in watch.states
            if state.region == region and not state.ends
        ]
