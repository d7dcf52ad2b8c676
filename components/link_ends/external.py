"""A link object with an `ExternalBroker` as one end. It is a stack file's shovel or upstream of a vhost."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, replace
from typing import Any, cast

import pulumi

from warren.components.external_broker import ExternalBroker
from warren.components.failover.failover import describe_stand_in
from warren.components.links import federation
from warren.components.links.external_parameters import ExternalParameters
from warren.components.links.objects import FEDERATION_POLICY_PREFIX, define_federation_policy
from warren.components.links.shovel_parameters import shovel_state_probe
from warren.components.rabbitmq.broker.names import (
    LINKS_DIRECTORY,
    external_ca_file,
    external_client_file,
)
from warren.components.rabbitmq.broker.network_policy import allow_to_external
from warren.components.rabbitmq_cluster import RabbitMQCluster
from warren.components.regions.link_access import add_link_files, allow_link_egress
from warren.components.regions.vhost_document import describe_region
from warren.components.roles.agent import build_agent_configuration
from warren.components.settings import Settings
from warren.components.settings.keywords.as_stack_file import StackArguments, describe_clusters
from warren.components.settings.models.external import External
from warren.components.settings.models.links import FederationLink
from warren.components.settings.models.topology.parameters import VhostShovel, VhostUpstream
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.rules.external_warnings import list_external_warnings
from warren.components.settings.validation.model import Finding, Loc
from warren.components.shared.argument_names import Wording, use_wording
from warren.components.shared.inputs import apply_inputs, as_input, resolve_model
from warren.components.shared.names.external import LINK_PREFIX
from warren.components.shared.names.link_templates import name_template_component
from warren.components.topology.owned import OwnedDefinitions, OwnedDefinitionsArgs, OwnerName
from warren.components.topology.owner_revision import build_link_revision
from warren.components.virtual_host import VirtualHost

_OF_SHOVELS = (
    "source_queue",
    "source_exchange",
    "destination_queue",
    "destination_exchange",
    "destination_routing_key",
    "prefetch",
    "reconnect_delay",
)
_OF_UPSTREAMS = ("exchanges", "prefetch", "reconnect_delay", "max_hops", "message_ttl")


class ExternalLink:
    """The link in each cluster that may run it.

    Args:
        clusters: one cluster, or the members of a `Failover`, of which only the primary runs the link.
        is_inbound: whether the external broker is the source.

    Attributes:
        declared: the shovel or upstream, once it is parsed.
    """

    declared: VhostShovel | VhostUpstream

    def __init__(
        self,
        name: str,
        broker: ExternalBroker,
        clusters: Sequence[RabbitMQCluster],
        vhost: VirtualHost,
        *,
        is_inbound: bool,
    ) -> None:
        self._name, self._broker, self._clusters, self._vhost = name, broker, clusters, vhost
        self._is_inbound, self._exchanges = is_inbound, list[str]()

    def parse(self, kind: str, parser: StackArguments, arguments: Mapping[str, Any]) -> list[str]:
        """Validates the arguments of a link of this kind, and returns its warnings."""
        self._owner = OwnerName(kind, [self._vhost.vhost, "external", self._name])
        # Each link has files of its own, which this key names.
        self._key = f"{kind}-{self._owner.digest}"
        given = {key: value for key, value in arguments.items() if value is not None}
        usable = (*_OF_SHOVELS, "mode", "shared") if kind == "shovel" else _OF_UPSTREAMS
        parser.refuse(
            (
                key,
                f"has no effect with an ExternalBroker; remove it. Such a link takes {', '.join(usable)}",
            )
            for key in given
            if key not in usable and key in parser.model.model_fields
        )
        others = {
            **describe_clusters(
                {one.region: describe_region(one.region, one.facts) for one in self._clusters}
            ),
            "external": {self._key: self._broker.settings},
        }
        others["regions"] = {key: describe_stand_in(key) for key in self._vhost.clusters} | others[
            "regions"
        ]
        parse = self._parse_shovel if kind == "shovel" else self._parse_upstream
        settings = parse(replace(parser, others=others), given)
        names = {
            f"external.{self._key}.": f"ExternalBroker({self._broker.name!r}): ",
            "broker.": "cluster's ",
        }
        with use_wording(Wording(parser.component, names)):
            warnings = list(list_external_warnings(settings))
        if "source_exchange" in given:
            warnings.append(
                "source_exchange: what is published while the shovel is disconnected is not copied. To keep "
                'it, bind a queue to the exchange, and write that source_queue with mode="move"'
            )
        return warnings

    def _parse_shovel(self, parser: StackArguments, given: Mapping[str, Any]) -> Settings:
        vhost = self._vhost.vhost
        root: Loc = ("topology", "vhosts", vhost, "shovels", self._name)
        places = {
            key: (*root, *key.split("_", 1))
            if key.startswith(("source_", "destination_"))
            else (*root, key)
            for key in _OF_SHOVELS
        }
        far = {"external": self._key, "vhost": self._broker.vhost}
        shovel: dict[str, Any] = {
            "source": {},
            "destination": {},
            "regions": [one.region for one in self._clusters],
        }
        shovel["source" if self._is_inbound else "destination"] = far
        declared = self._vhost.topology.vhosts[vhost]
        fields = {key: getattr(declared, key) for key in declared.model_fields_set}
        topology = {"vhosts": {vhost: {**fields, "shovels": {self._name: shovel}}}}
        settings = replace(
            parser, places=places, root=root, others={**parser.others, "topology": topology}
        ).parse(given)
        parser.refuse(self._validate_mode(given))
        self.declared = settings.topology.vhosts[vhost].shovels[self._name]
        return settings

    def _validate_mode(self, given: Mapping[str, Any]) -> Iterator[Finding]:
        queues = {} if self._is_inbound else self._vhost.topology.vhosts[self._vhost.vhost].queues
        queue = queues.get(given.get("source_queue", ""))
        if queue is not None and queue.type == "stream":
            yield (
                "source_queue",
                "is a stream, in which a shovel loses its place when it reconnects; write a queue",
            )
        elif "source_exchange" in given:
            if given.get("mode") != "copy":
                yield "mode", 'a shovel can only copy from an exchange; write mode="copy"'
        elif given.get("mode") != "move":
            yield "mode", 'a shovel removes the messages from its source_queue; write mode="move"'

    def _parse_upstream(self, parser: StackArguments, given: Mapping[str, Any]) -> Settings:
        """The rules are those of a link from another cluster."""
        if not self._is_inbound:
            text = "federation runs in its target, which warren does not manage; use a ShovelLink"
            parser.refuse([("target", text)])
        vhost, root = self._vhost, ("links", 0)
        others = {
            **parser.others,
            "regions": {**parser.others["regions"], "external": describe_stand_in("external")},
            "topology": vhost.topology,
            "links": [
                {
                    "kind": "federation",
                    "from": "external",
                    "to": self._clusters[0].region,
                    "vhost": vhost.vhost,
                }
            ],
        }
        places = {key: (*root, key) for key in _OF_UPSTREAMS}
        settings = replace(parser, places=places, root=root, others=others).parse(given)
        link = cast("FederationLink", settings.links[0])
        self._exchanges = list(link.readable_exchanges(vhost.topology.vhosts[vhost.vhost]))
        options = {key: value for key, value in given.items() if key != "exchanges"}
        self.declared = VhostUpstream(
            external=self._key, vhost=self._broker.vhost, queue_type="quorum", **options
        )
        return settings

    def create(self, parent: pulumi.Resource) -> None:
        """Creates the resources. The update ends when the link is running."""
        broker, key = self._broker, self._key
        settings = resolve_model(broker.settings)
        given = {
            external_ca_file(key): as_input(broker.settings.ca),
            external_client_file(key): broker.client_certificate,
        }
        files = {
            name: pulumi.Output.secret(text) for name, text in given.items() if text is not None
        }
        watched = {
            f"external {key}": f"{LINKS_DIRECTORY}/{name}"
            for name in files
            if name == external_client_file(key)
        }
        documents = pulumi.Output.all(settings, broker.password).apply(
            lambda known: self._build_documents(*known)
        )
        for cluster in self._clusters:
            name = f"{self._name}-{cluster.region}"
            ready = allow_link_egress(
                name, self._owner, cluster, apply_inputs(allow_to_external, settings), parent
            )
            if files:
                ready.append(add_link_files(name, self._owner, cluster, files, parent))
            agents = build_agent_configuration(cluster.region, Topology(), [], watched)
            applied = OwnedDefinitions(
                name,
                OwnedDefinitionsArgs(
                    self._owner, cluster.as_reference, documents[cluster.region], agents
                ),
                cluster.as_reference.build_options(parent).merge(
                    pulumi.ResourceOptions(depends_on=ready)
                ),
            )
            cluster.additions.jobs.append(applied.job)

    def _build_documents(self, settings: External, password: str | None) -> dict[str, Any]:
        owner: dict[str, Any] = {}
        if len(self._clusters) > 1:
            # A revision is not kept secret, so it says nothing of the password.
            public = {one.region: self._define_objects(one, settings, "") for one in self._clusters}
            owner["revision"] = build_link_revision(
                f"{self._owner.kind}/{self._vhost.vhost}/{self._name}", public
            )
        documents: dict[str, Any] = {}
        for cluster in self._clusters:
            objects = self._define_objects(cluster, settings, password or "")
            shared = federation.select_shared_objects(objects)
            documents[cluster.region] = {
                **objects,
                "owner": {**owner, "shared": shared, "awaited": self._list_awaited(cluster)},
            }
        return documents

    def _define_objects(
        self, cluster: RabbitMQCluster, settings: External, password: str
    ) -> dict[str, Any]:
        vhost, name = self._vhost.vhost, f"{LINK_PREFIX}{self._name}"
        parameters = ExternalParameters(
            {self._key: settings},
            {self._key: password},
            cluster.facts.broker,
            has_shovel_user=False,
        )
        own = parameters.define(vhost, name, self.declared)
        if len(self._clusters) > 1:
            own["component"] = name_template_component(own["component"])
        sets = {exchange: f"{FEDERATION_POLICY_PREFIX}{exchange}" for exchange in self._exchanges}
        return {
            "parameters": [
                own,
                *(federation.define_upstream_set(vhost, one, [name]) for one in sets.values()),
            ],
            "policies": [define_federation_policy(vhost, *item) for item in sets.items()],
        }

    def _list_awaited(self, cluster: RabbitMQCluster) -> list[dict[str, Any]]:
        """A failover waits for no external broker, which the same outage may have hit."""
        if cluster.context.lost:
            return []
        region, vhost, name = cluster.region, self._vhost.vhost, f"{LINK_PREFIX}{self._name}"
        probes = [federation.build_state_probe(region, vhost, name, one) for one in self._exchanges]
        condition = {"primary": region} if len(self._clusters) > 1 else {}
        remedy = f"Check the firewall of {self._broker.name}, and its user, queue or exchange"
        return [
            {**asdict(probe), **condition, "remedy": remedy}
            for probe in probes or [shovel_state_probe(region, vhost, name, f"shovel {self._name}")]
        ]
