"""The interface of a stack's DNS zone, on any cloud."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Protocol

import pulumi

from warren.components.settings.models.broker.placement import Toleration
from warren.components.settings.models.broker.pods import Pods
from warren.components.settings.models.broker.service import Service
from warren.components.shared.context import Context


@dataclass(frozen=True)
class RegionAddress:
    """The address of a region.

    Attributes:
        host: IP address or host name of its load balancer.
        type: the record type, A or CNAME.
        addresses: its reserved addresses, if `host` is a host name.
        location: the region's location if it is on the same cloud as the zone; Cloud DNS sorts backups by it.
    """

    host: pulumi.Input[str]
    type: pulumi.Input[str]
    addresses: Sequence[pulumi.Input[str]] = ()
    location: str | None = None


@dataclass(frozen=True)
class RegionCluster:
    """A region's Kubernetes cluster, for a zone that has name servers or a port for health checks there.

    Attributes:
        inside: options of resources in the cluster: provider and dependencies.
        namespace: the brokers' namespace; that of the context by default.
        allowed_sources: address ranges that may connect to the region's brokers.
        network_policies: whether the brokers' namespace denies all traffic by default.
        image: the brokers' image, which contains Erlang.
        image_pull_secrets: names of the Secrets in the brokers' namespace that pull the image.
        pods: the region's settings of all pods.
        service: the settings of the brokers' Service, whose class and IP families apply to others too.
        address_annotations: the annotations of the Service that has the region's address; none if the region
            advertises another address.
        broker_labels: the labels of the brokers' pods.
    """

    inside: pulumi.ResourceOptions
    allowed_sources: Sequence[pulumi.Input[str]]
    network_policies: bool = True
    image: str = ""
    image_pull_policy: str = "IfNotPresent"
    image_pull_secrets: Sequence[str] = ()
    tolerations: Sequence[Toleration] = ()
    pods: Pods = field(default_factory=Pods)
    namespace: str | None = None
    service: Service = field(default_factory=Service)
    address_annotations: Mapping[str, pulumi.Input[str]] = field(
        default_factory=dict[str, pulumi.Input[str]]
    )
    broker_labels: Mapping[str, str] = field(default_factory=dict[str, str])


@dataclass(frozen=True)
class HttpsAddress:
    """The address of an HTTPS endpoint.

    Attributes:
        server_name: name to verify in the certificate.
    """

    host: pulumi.Input[str]
    port: int
    server_name: str


@dataclass(frozen=True)
class PrimaryEndpoint:
    """A region's endpoint `/primary`, which answers 200 only on the primary.

    Attributes:
        external: its address for other regions.
        internal: its address inside the region's cluster.
        ranges: address ranges of the region's load balancer; 0.0.0.0/0 if unknown.
    """

    external: HttpsAddress
    internal: HttpsAddress
    ranges: Sequence[pulumi.Input[str]]


@dataclass(frozen=True)
class PrimaryFollowing:
    """What the stack's own name servers need to follow the primary.

    Attributes:
        primary: the declared primary, which the global name points to until another region answers.
        endpoints: the `/primary` endpoints of the regions that can become primary, by region.
        authority: the CA that signs their certificates (PEM).
    """

    primary: str
    endpoints: Mapping[str, PrimaryEndpoint]
    authority: pulumi.Input[str]


@dataclass(frozen=True)
class NamingArgs:
    """Arguments of the DNS zone.

    Attributes:
        regions: the address of each region.
        order: the regions that the global name can point to, in order of preference (`plan.order_regions`).
        protect: whether to protect the zone from deletion.
        clusters: the Kubernetes cluster of each region.
        following: how to ask the regions for their role; None without fencing.
        has_roles: whether `order` comes from a primary and its standbys.
        by_role: the primary and then its standbys, which is `order` if updates move the global name.
    """

    context: Context
    regions: Mapping[str, RegionAddress]
    order: Sequence[str]
    protect: bool = True
    clusters: Mapping[str, RegionCluster] = field(default_factory=dict[str, RegionCluster])
    following: PrimaryFollowing | None = None
    has_roles: bool = True
    by_role: Sequence[str] = ()


class Naming(Protocol):
    """A zone with its records.

    Attributes:
        global_name: the name that follows the primary.
        name_servers: name servers to delegate the domain to; empty for an existing zone. Names, or addresses
            of the stack's own name servers.
    """

    global_name: str
    name_servers: pulumi.Output[Sequence[str]]
