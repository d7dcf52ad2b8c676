"""A link object with an `ExternalBroker` as one end. It is a stack file's shovel or upstream of a vhost."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from typing import Any, cast

import pulumi

from warren.components.link_definitions import federation
from warren.components.link_definitions.external_login import ExternalLogin
from warren.components.link_definitions.external_parameters import ExternalParameters
from warren.components.link_definitions.following import LINKED_PARAMETER
from warren.components.link_definitions.objects import (
    FEDERATION_POLICY_PREFIX,
    define_federation_policy,
)
from warren.components.link_definitions.outside import (
    define_outbound_objects,
    list_replicated_backlogs,
    watch_outside_link,
)
from warren.components.link_definitions.parameters import define_upstream_set
from warren.components.rabbitmq.broker.names import (
    LINKS_DIRECTORY,
    external_ca_file,
    external_client_file,
)
from warren.components.rabbitmq.broker.network_policy import allow_to_external
from warren.components.regions.link_access import add_link_files, allow_link_egress
from warren.components.regions.region import RegionResources
from warren.components.roles.agent import build_agent_configuration
from warren.components.settings.models.external import External
from warren.components.settings.models.links.outside import (
    OutsideFederation,
    OutsideLink,
    OutsideShovel,
)
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.rules.disk_budget import default_backlog_bytes
from warren.components.shared.inputs import apply_inputs, as_input, resolve_model
from warren.components.shared.json_types import Definition
from warren.components.shared.link_monitoring import WatchedLink
from warren.components.shared.names.link_templates import name_template_component
from warren.components.topology.owned import OwnedDefinitions, OwnedDefinitionsArgs, OwnerName
from warren.components.topology.owner_revision import build_link_revision
from warren.components.virtual_host.definitions import VhostDefinitions

_Document = dict[str, list[Definition]]


@dataclass(frozen=True)
class ExternalLink:
    """The resources of the link, in each cluster that may run it.

    Attributes:
        kind: federation or shovel.
        clusters: one cluster, or the members of a `Failover`, of which only the primary runs the link.
        is_inbound: whether the external broker is the source.
    """

    name: str
    kind: str
    broker: ExternalLogin
    clusters: Sequence[RegionResources]
    vhost: VhostDefinitions
    is_inbound: bool

    @property
    def owner(self) -> OwnerName:
        return OwnerName(self.kind, [self.vhost.vhost, "external", self.name])

    @property
    def key(self) -> str:
        """The broker's name in the link's settings. Each link has files of its own, which the key names."""
        return f"{self.kind}-{self.owner.digest}"

    def create(self, links: Sequence[OutsideLink], parent: pulumi.Resource) -> list[WatchedLink]:
        """Creates the resources for each cluster's link. The update ends when the link is running."""
        broker = self.broker
        settings = resolve_model(broker.settings)
        known = pulumi.Output.all(settings, broker.password, as_input(broker.vhost))
        documents = known.apply(lambda values: self._build_documents(links, *values))
        certificates: dict[str, str] = {}
        if broker.client_certificate is not None:
            file = external_client_file(self.key)
            certificates[f"external {self.key}"] = f"{LINKS_DIRECTORY}/{file}"
        watched = [watch_outside_link(link, self.vhost.topology) for link in links]
        for cluster, watched_link in zip(self.clusters, watched, strict=True):
            name = f"{self.name}-{cluster.region}"
            ready = self._create_access(name, cluster, settings, parent)
            args = OwnedDefinitionsArgs(
                owner=self.owner,
                cluster=cluster.as_reference,
                document=documents[cluster.region],
                agent_configuration=build_agent_configuration(
                    cluster.region, Topology(), [watched_link], certificates
                ),
                has_given_password=broker.password is not None,
            )
            options = cluster.as_reference.build_options(parent)
            after = pulumi.ResourceOptions(depends_on=ready)
            cluster.additions.jobs.append(OwnedDefinitions(name, args, options.merge(after)).job)
            cluster.additions.links.append(watched_link)
        return watched

    def _create_access(
        self,
        name: str,
        cluster: RegionResources,
        settings: pulumi.Input[External],
        parent: pulumi.Resource,
    ) -> list[pulumi.Resource]:
        """Creates the network rule and the certificates' files."""
        rule = apply_inputs(allow_to_external, settings)
        resources = allow_link_egress(
            name, self.owner, cluster, rule, parent, self.broker.settings.namespace
        )
        given = {
            external_ca_file(self.key): as_input(self.broker.settings.ca),
            external_client_file(self.key): self.broker.client_certificate,
        }
        files = {key: pulumi.Output.secret(text) for key, text in given.items() if text is not None}
        if files:
            resources.append(add_link_files(name, self.owner, cluster, files, parent))
        return resources

    def _build_documents(
        self,
        links: Sequence[OutsideLink],
        settings: External,
        password: str | None,
        remote_vhost: str | None,
    ) -> dict[str, Any]:
        def describe_login(cluster: RegionResources, secret: str) -> ExternalParameters:
            return ExternalParameters(
                {self.key: settings},
                {self.key: secret},
                cluster.facts.broker,
                has_shovel_user=False,
                remote_vhost=remote_vhost,
            )

        documents: dict[str, Any] = {}
        public: dict[str, _Document] = {}
        for cluster, link in zip(self.clusters, links, strict=True):
            sizes = default_backlog_bytes(cluster.settings.regions, [], self.vhost.topology)
            login = describe_login(cluster, password or "")
            objects = self._define_objects(link, login, sizes[link.region])
            owner = {
                "shared": _select_shared(objects),
                "awaited": self._list_awaited(cluster, link),
            }
            documents[link.region] = {**objects, "owner": owner}
            # A revision is not kept secret, so it says nothing of the password.
            public[link.region] = self._define_objects(link, describe_login(cluster, ""), 1)
        if len(links) > 1:
            revision = build_link_revision(f"{self.kind}/{self.vhost.vhost}/{self.name}", public)
            for document in documents.values():
                document["owner"]["revision"] = revision
        return documents

    def _define_objects(
        self, link: OutsideLink, login: ExternalParameters, backlog_bytes: int
    ) -> _Document:
        if isinstance(link, OutsideShovel):
            document = _define_shovel(link, login, self.vhost.topology, backlog_bytes)
        else:
            document = _define_federation(cast("OutsideFederation", link), login)
        if link.only_while_open:
            parameter = document["parameters"][0]
            parameter["component"] = name_template_component(parameter["component"])
        return document

    def _list_awaited(self, cluster: RegionResources, link: OutsideLink) -> list[dict[str, Any]]:
        """A failover waits for no external broker, which the same outage may have hit."""
        if cluster.context.lost:
            return []
        condition = {"primary": link.region} if link.only_while_open else {}
        remedy = f"Check the firewall of {self.broker.name}, and its user, queue or exchange"
        if isinstance(link, OutsideFederation):
            remedy += "; for an inequivalent arg see docs/links.md#the-queue-of-a-federation"
        probes = watch_outside_link(link, self.vhost.topology).watch.states
        return [{**asdict(probe), **condition, "remedy": remedy} for probe in probes]


def _define_shovel(
    link: OutsideShovel, login: ExternalParameters, topology: Topology, backlog_bytes: int
) -> _Document:
    outbound = define_outbound_objects(link, topology, backlog_bytes)
    document = {
        "parameters": [login.define(*link.parameter, link.shovel)],
        "policies": list(outbound.policies),
    }
    if outbound.queues:
        document["queues"] = list(outbound.queues)
        document["bindings"] = list(outbound.bindings)
    if patterns := list_replicated_backlogs([link]).get(link.vhost):
        entries = [json.dumps([link.vhost, pattern]) for pattern in patterns]
        document["global_parameters"] = [{"name": LINKED_PARAMETER, "value": entries}]
    return document


def _define_federation(link: OutsideFederation, login: ExternalParameters) -> _Document:
    vhost, name = link.parameter
    parameters = [login.define(vhost, name, link.upstream)]
    policies: list[Definition] = []
    for exchange in link.exchanges:
        upstream_set = f"{FEDERATION_POLICY_PREFIX}{exchange}"
        parameters.append(define_upstream_set(vhost, upstream_set, [name]))
        policies.append(define_federation_policy(vhost, exchange, upstream_set))
    return {"parameters": parameters, "policies": policies}


def _select_shared(document: _Document) -> _Document:
    """Returns the objects that other links declare too."""
    if "global_parameters" in document:
        return {"global_parameters": document["global_parameters"]}
    sections = {key: document[key] for key in ("parameters", "policies")}
    return federation.select_shared_objects(sections)
