"""The port at which Cloud DNS asks a region for `/primary`.

Cloud DNS' probes come from no fixed addresses (Cloud DNS, "DNS routing policies and health checks"), and a
Service's source ranges apply to all its ports. So a second Service, open to all, shares the address of the
brokers' one (GKE, "Considerations for sharing a common IP address").
"""

from __future__ import annotations

from collections.abc import Iterator

import pulumi
from pulumi_kubernetes import core, meta

from warren.components.clouds.dns.contract import NamingArgs, RegionCluster
from warren.components.clouds.gcp.load_balancer import ADDRESS_ANNOTATION, BACKEND_ANNOTATION
from warren.components.rabbitmq.broker.names import BROKER, PRIMARY_PORT
from warren.components.settings.models.clouds.gcp import GcpNaming
from warren.components.settings.models.clouds.load_balancer import is_public_load_balancer
from warren.components.shared.kubernetes import (
    NetworkPolicyArgs,
    await_annotations,
    create_network_policy,
)
from warren.components.shared.kubernetes.load_balancer import build_replacement_options
from warren.components.shared.kubernetes.network_rules import (
    EVERYWHERE,
    allow_from,
    select_ip_blocks,
    select_ports,
)

HEALTH_PORT = 61682
"""It is above all protocols' ports, since the brokers' forwarding rule may take the whole range from its
lowest port to its highest."""

_NAME = "rabbitmq-health-check"
_SHARED_ANNOTATIONS = (ADDRESS_ANNOTATION, BACKEND_ANNOTATION, "cloud.google.com/network-tier")


def find_obstacles(settings: GcpNaming, args: NamingArgs) -> Iterator[str]:
    """Yields why the health port can't be opened. One health check asks all regions at the same port."""
    check = settings.health_check
    if check.kind != "https":
        yield "tcp checks go to the brokers' own port (https checks need a standby)"
    elif check.port != PRIMARY_PORT:
        yield f"health_check.port is {check.port}"
    for region in args.order:
        cluster = args.clusters.get(region)
        if cluster is None:
            yield f"{region} is in another stack"
        elif not is_public_load_balancer(cluster.service) or not _has_reserved_address(cluster):
            yield f"{region} has no reserved public address on GKE ({ADDRESS_ANNOTATION})"
        elif any(item.port >= HEALTH_PORT for item in cluster.service.extra_ports.values()):
            yield f"{region} has an extra port of {HEALTH_PORT} or above"


def _has_reserved_address(cluster: RegionCluster) -> bool:
    return ADDRESS_ANNOTATION in cluster.address_annotations


def open_health_port(
    name: str, region: str, args: NamingArgs, parent: pulumi.Resource
) -> list[pulumi.Resource]:
    """Opens a region's page `/primary`, and nothing else, to all addresses."""
    cluster = args.clusters[region]
    opts = cluster.inside.merge(pulumi.ResourceOptions(parent=parent))
    namespace, labels = cluster.namespace or args.context.namespace, cluster.broker_labels
    given = cluster.address_annotations
    service = core.v1.Service(
        name,
        metadata=meta.v1.ObjectMetaArgs(
            name=_NAME,
            namespace=namespace,
            labels=dict(labels),
            annotations={
                **await_annotations("LoadBalancer"),
                **{key: given[key] for key in _SHARED_ANNOTATIONS if key in given},
            },
        ),
        spec=core.v1.ServiceSpecArgs(
            type="LoadBalancer",
            load_balancer_class=cluster.service.load_balancer_class,
            external_traffic_policy=cluster.service.external_traffic_policy,
            selector=dict(labels),
            ports=[
                core.v1.ServicePortArgs(name="primary", port=HEALTH_PORT, target_port=PRIMARY_PORT)
            ],
            load_balancer_source_ranges=[EVERYWHERE],
        ),
        opts=opts.merge(build_replacement_options()),
    )
    if not cluster.network_policies:
        return [service]
    policy = NetworkPolicyArgs(
        _NAME,
        namespace,
        labels,
        meta.v1.LabelSelectorArgs(match_labels=BROKER.selector()),
        ingress=[allow_from(select_ip_blocks([EVERYWHERE]), select_ports(PRIMARY_PORT))],
    )
    return [service, create_network_policy(name, policy, opts)]
