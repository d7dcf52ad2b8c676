"""The interface of a kind of link: its module returns what it adds to each region's definitions, and how to
monitor it. `assemble.py` merges them.

Settings and registration are in `components/settings/models/links`.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from importlib import import_module
from typing import Any, Protocol, cast
from urllib.parse import quote, urlencode

from warren.components.rabbitmq.broker.configuration import link_file_path
from warren.components.rabbitmq.broker.names import LINKS_DIRECTORY
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.dr import Synchronous
from warren.components.settings.models.fence import Fence
from warren.components.settings.models.links import (
    LinkBase,
    certificate_file_stem,
    kind_of_link,
    link_user_name,
)
from warren.components.settings.models.topology.topology import Topology
from warren.components.shared.json_types import Definition
from warren.components.shared.link_monitoring import LinkMonitoring
from warren.components.shared.names.link_templates import name_template_component
from warren.components.topology.definitions import QueuePolicy

CONNECT_TIMEOUT_MS = 10_000
"""Connection timeout of a link. It is short, so that a link reconnects soon after a network failure."""


SEGMENT_BYTES = 500_000_000
"""Size of a stream's segment, RabbitMQ's default. A stream deletes whole segments, so a small stream has
smaller ones."""


@dataclass(frozen=True)
class Upstream:
    """How other regions reach a region.

    Attributes:
        hosts: IP addresses or DNS names of its AMQPS load balancer; any of them works.
        port: AMQPS port.
        server_name: name in its certificate.
    """

    hosts: tuple[str, ...]
    port: int
    server_name: str


@dataclass(frozen=True)
class LinkContext:
    """What links need to know about the stack.

    Attributes:
        topology: the stack's topology; only declared objects are linked.
        upstreams: how each region is reached, if known.
        cluster_names: RabbitMQ's `cluster_name` of each region.
        max_backlog_bytes: default maximum size of a link's queue in each upstream region, in bytes
            (`warren.components.settings.rules.disk_budget`).
        max_stream_bytes: maximum size of each history for backups in each downstream region, in bytes.
        generations: generations of links' certificates, by downstream region; 1 by default.
        fence: how regions exchange heartbeats about their roles; None without fencing.
        exclusions: what the replication of queues leaves out (`warren.components.settings.models.dr`).
        ordered: the queues that keep their order through a promotion, in the same form.
        synchronous: `dr.synchronous`.
        owner: for a link that is applied alone, what tells its user and key from those of other links; ""
            for the links of an estate, which share them by pair of regions.
        linked_queues: by vhost, patterns of the queues that links from the primary consume in the region
            whose definitions are built.
        brokers: the settings of the regions' brokers.
    """

    topology: Topology
    upstreams: Mapping[str, Upstream]
    cluster_names: Mapping[str, str]
    max_backlog_bytes: Mapping[str, int] = field(default_factory=dict)
    generations: Mapping[str, int] = field(default_factory=dict)
    max_stream_bytes: Mapping[str, int] = field(default_factory=dict)
    fence: Fence | None = None
    exclusions: Mapping[str, Sequence[str] | None] = field(default_factory=dict)
    ordered: Mapping[str, Sequence[str] | None] = field(default_factory=dict)
    synchronous: Synchronous | None = None
    owner: str = ""
    linked_queues: Mapping[str, Sequence[str]] = field(default_factory=dict)
    brokers: Sequence[Broker] = ()

    def choose_backlog_bytes(self, link: LinkBase) -> int:
        """Returns the default limit of a link's backlog, which has to fit into whichever source is open."""
        return min(self.max_backlog_bytes[region] for region in link.sources)

    def link_user(self, link: LinkBase) -> str:
        """Returns the user of a link in its upstream region, and its certificate's common name."""
        user = link_user_name(link.pair, self.generations.get(link.to, 1))
        return f"{user}:{self.owner}" if self.owner else user

    def link_file(self, link: LinkBase) -> str:
        """Returns the file name of a link's certificate and key, without `.crt` and `.key`."""
        stem = certificate_file_stem(link.pair, self.generations.get(link.to, 1))
        return f"{stem}.{self.owner}" if self.owner else stem

    def upstream_uri(self, link: LinkBase, heartbeat: int) -> str | list[str]:
        """Returns the upstream's URIs for a parameter. RabbitMQ picks one at random for each connection
        (RabbitMQ "Federation Reference", `uri`).
        """
        uris = self.upstream_uris(link, heartbeat)
        return uris[0] if len(uris) == 1 else uris

    def upstream_uris(self, link: LinkBase, heartbeat: int) -> list[str]:
        """Returns a URI for each host. They contain no secret, since the link logs in with its
        certificate.
        """
        upstream = self.upstreams[link.from_]
        file = self.link_file(link)
        query = urlencode(
            {
                "cacertfile": f"{LINKS_DIRECTORY}/ca.crt",
                "certfile": link_file_path(file, "crt"),
                "keyfile": link_file_path(file, "key"),
                "verify": "verify_peer",
                "server_name_indication": upstream.server_name,
                "auth_mechanism": "external",
                "heartbeat": heartbeat,
                "connection_timeout": CONNECT_TIMEOUT_MS,
            },
            safe="/",
        )
        hosts = (f"[{host}]" if ":" in host else host for host in upstream.hosts)
        rest = f":{upstream.port}/{quote(link.vhost, safe='')}?{query}"
        return [f"amqps://{host}{rest}" for host in hosts]


@dataclass(frozen=True)
class LinkPermission:
    """Permissions of a link's user in the upstream region, as patterns of full names without anchors.

    RabbitMQ has one permission for each user and vhost, so those of all links are merged.

    Attributes:
        selected: the declared names that it may read too, by the link's pattern that selects them.
    """

    user: str
    vhost: str
    configure: Sequence[str] = ()
    write: Sequence[str] = ()
    read: Sequence[str] = ()
    selected: Mapping[str, Sequence[str]] = field(default_factory=dict)


@dataclass(frozen=True)
class DefinitionAdditions:
    """What the links of a kind add to a region's definitions document, mostly in RabbitMQ's format.

    Attributes:
        permissions: permissions of links' users, if this region is upstream.
        parameters: upstreams, upstream sets, shovels.
        policies: on exchanges and on the links' own queues.
        queue_policies: keys for the policies of declared queues, which have one policy each.
        vhosts: names of warren's own vhosts.
    """

    permissions: Sequence[LinkPermission] = ()
    exchanges: Sequence[Definition] = ()
    queues: Sequence[Definition] = ()
    bindings: Sequence[Definition] = ()
    parameters: Sequence[Definition] = ()
    policies: Sequence[Definition] = ()
    queue_policies: Sequence[QueuePolicy] = ()
    vhosts: Sequence[str] = ()
    global_parameters: Sequence[Definition] = ()


class LinkModule(Protocol):
    """The functions that a kind's module must have. `links` have the model of the kind's entry."""

    def build_additions(
        self, region: str, links: Sequence[Any], stack: LinkContext
    ) -> DefinitionAdditions:
        """Returns what all links of the kind add to the definitions of `region`, as upstream or
        downstream.
        """
        ...

    def describe_monitoring(self, link: Any, stack: LinkContext) -> LinkMonitoring:
        """Returns the monitoring data of a link. Does not need `Estate.upstreams`."""
        ...


def choose_component(link: LinkBase, component: str) -> str:
    """Returns the component of a link's parameter: a template's, if only the open region may run it."""
    return name_template_component(component) if link.primary_end == "to" else component


def import_link_module(link: LinkBase) -> LinkModule:
    """Returns the module of a link's kind."""
    return cast("LinkModule", import_module(kind_of_link(link).component))
