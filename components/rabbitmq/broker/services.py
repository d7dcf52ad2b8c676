"""The brokers' Services: headless for the nodes, in-cluster for clients, and the load balancer."""

from __future__ import annotations

from collections.abc import Mapping

import pulumi
from pulumi_kubernetes import core, meta

from warren.components.hold.outage import get_outage
from warren.components.rabbitmq.broker.arguments import BrokerArgs
from warren.components.rabbitmq.broker.names import (
    AGENT_PORT,
    AMQPS_PORT,
    DISTRIBUTION_PORT,
    EPMD_PORT,
    MANAGEMENT_PORT,
    METRICS_PORT,
    PRIMARY_PORT,
    BrokerNames,
)
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.broker.broker import enabled_protocol_ports as more_ports
from warren.components.settings.models.broker.service import Service
from warren.components.settings.models.clouds.load_balancer import (
    choose_internal_annotations,
    has_private_address,
    has_same_scheme,
    is_internal_load_balancer,
    list_internal_address_annotations,
    list_scheme_annotations,
)
from warren.components.shared.inputs import as_input, as_input_list
from warren.components.shared.kubernetes import await_annotations, load_balancer_address
from warren.components.shared.kubernetes.load_balancer import build_replacement_options
from warren.components.state.deployed import read_broker_part
from warren.components.state.placeholders import read_placeholder
from warren.components.state.resources import read_fields, read_property

_NODE_PORTS = {
    "epmd": EPMD_PORT,
    "distribution": DISTRIBUTION_PORT,
    "amqps": AMQPS_PORT,
    "management": MANAGEMENT_PORT,
    "metrics": METRICS_PORT,
    "warden": AGENT_PORT,
}
_CLIENT_PORTS = {
    "amqps": AMQPS_PORT,
    "management": MANAGEMENT_PORT,
    "metrics": METRICS_PORT,
    "warden": AGENT_PORT,
}


def _build_named_ports(ports: Mapping[str, int]) -> list[core.v1.ServicePortArgs]:
    return [
        core.v1.ServicePortArgs(name=name, port=port, target_port=name)
        for name, port in ports.items()
    ]


def _build_protocol_ports(broker: Broker) -> list[core.v1.ServicePortArgs]:
    """Returns the ports of protocols that plugins speak, and the extra ones."""
    return [
        core.v1.ServicePortArgs(name=name, port=port, target_port=port)
        for name, port in more_ports(broker).items()
    ] + [
        core.v1.ServicePortArgs(name=name, port=item.port, target_port=item.listener_port)
        for name, item in sorted(broker.service.extra_ports.items())
    ]


def _build_primary_port(node_port: int | None = None) -> core.v1.ServicePortArgs:
    """Returns the port of `/primary`. Its target is a number, since naming the container's port would
    change the pod template and restart the brokers.
    """
    return core.v1.ServicePortArgs(
        name="primary", port=PRIMARY_PORT, target_port=PRIMARY_PORT, node_port=node_port
    )


def create_nodes_service(
    name: str, names: BrokerNames, labels: Mapping[str, str], opts: pulumi.ResourceOptions
) -> core.v1.Service:
    """Creates the headless Service. It includes nodes that are not ready, since they have to find one
    another to become ready.
    """
    return core.v1.Service(
        f"{name}-nodes",
        metadata=meta.v1.ObjectMetaArgs(
            name=names.nodes_service,
            namespace=names.namespace,
            labels=dict(labels),
            annotations=await_annotations(),
        ),
        spec=core.v1.ServiceSpecArgs(
            cluster_ip="None",
            publish_not_ready_addresses=True,
            selector=dict(labels),
            ports=_build_named_ports(_NODE_PORTS),
        ),
        opts=opts,
    )


def create_client_service(
    name: str,
    broker: Broker,
    names: BrokerNames,
    labels: Mapping[str, str],
    fenced: bool,
    opts: pulumi.ResourceOptions,
) -> core.v1.Service:
    """Creates the Service for clients inside the cluster, the topology Job and Prometheus."""
    ports = [
        *_build_named_ports(_CLIENT_PORTS),
        *([_build_primary_port()] if fenced else []),
        *_build_protocol_ports(broker),
    ]
    return core.v1.Service(
        f"{name}-client",
        metadata=meta.v1.ObjectMetaArgs(
            name=names.client_service,
            namespace=names.namespace,
            labels=dict(labels),
            annotations=await_annotations(),
        ),
        spec=core.v1.ServiceSpecArgs(selector=dict(labels), ports=ports),
        opts=opts,
    )


def is_correction_postponed(name: str, service: Service, cloud: str) -> bool:
    """Returns whether a region's running load balancer stays public, although warren would make it internal.

    That would replace it, and a failover must not take the address from clients, even if it holds nothing.
    """
    kind = service.load_balancer_class
    return bool(
        choose_internal_annotations(service.annotations, cloud, kind)
        and get_outage().may_promote
        and choose_internal_annotations(read_load_balancer_annotations(name) or {}, cloud, kind)
    )


def _build_annotations(name: str, args: BrokerArgs) -> Mapping[str, str]:
    """Returns the user's annotations, and the cloud's own if those ask for an internal load balancer."""
    service = args.settings.service
    if service.type != "LoadBalancer" or is_correction_postponed(name, service, args.cloud):
        return service.annotations
    return service.annotations | choose_internal_annotations(
        service.annotations, args.cloud, service.load_balancer_class
    )


def _list_fixed_annotations(name: str, args: BrokerArgs) -> list[str]:
    """Returns the annotations that replace the Service on any cloud, whether they come or go.

    The controller in EKS makes a load balancer internal or public only when it creates one
    (cloud-provider-aws, `ensureLoadBalancerv2`). The others do so in place, but Pulumi would take the
    Service's former address for the one that it waits for, and links and records would keep that address.
    """
    service = args.settings.service
    if service.type != "LoadBalancer":
        return []
    wanted = _build_annotations(name, args)
    deployed = read_load_balancer_annotations(name)
    # Another spelling of the same scheme must not cost the address.
    keeps_scheme = (
        deployed is not None
        and has_same_scheme(deployed, wanted)
        # With only another cloud's annotation, the deployed one is public.
        and not (
            is_internal_load_balancer(wanted)
            and choose_internal_annotations(deployed, args.cloud, service.load_balancer_class)
            and not is_correction_postponed(name, service, args.cloud)
        )
    )
    return [
        *(() if keeps_scheme else list_scheme_annotations()),
        *(list_internal_address_annotations() if has_private_address(wanted) else ()),
    ]


def read_load_balancer_annotations(name: str) -> Mapping[str, str] | None:
    """Returns the annotations of a region's deployed Service; None if the state does not have them."""
    service = read_broker_part("kubernetes:core/v1:Service", f"{name}-amqps")
    if not service or read_placeholder(service):
        return None
    return read_fields(read_property(service, "metadata", "annotations"))


def create_load_balancer_service(
    name: str,
    args: BrokerArgs,
    names: BrokerNames,
    labels: Mapping[str, str],
    opts: pulumi.ResourceOptions,
) -> core.v1.Service:
    """Creates the Service for clients outside the cluster: AMQPS, plugins' protocols and, in a fenced
    region, `/primary`.

    Management and metrics are not exposed. The broker terminates TLS, not the load balancer, since links log
    in with their certificate.
    """
    broker = args.settings
    fixed = [*args.fixed_annotations, *_list_fixed_annotations(name, args)]
    opts = opts.merge(build_replacement_options(fixed))
    is_load_balancer = broker.service.type == "LoadBalancer"
    primary = [_build_primary_port(broker.service.primary_node_port)] if args.fenced else []
    return core.v1.Service(
        f"{name}-amqps",
        metadata=meta.v1.ObjectMetaArgs(
            name=names.load_balancer_service,
            namespace=names.namespace,
            labels=dict(labels),
            annotations={
                **await_annotations(broker.service.type),
                **args.service_annotations,
                **{key: as_input(value) for key, value in _build_annotations(name, args).items()},
            },
        ),
        spec=core.v1.ServiceSpecArgs(
            type=broker.service.type,
            load_balancer_class=broker.service.load_balancer_class,
            load_balancer_ip=args.load_balancer_ip,
            ip_family_policy=broker.service.ip_family_policy,
            # Without it nodes rewrite client addresses, and no rule on addresses would match.
            external_traffic_policy=(
                None
                if broker.service.type == "ClusterIP"
                else broker.service.external_traffic_policy
            ),
            selector=dict(labels),
            ports=[
                core.v1.ServicePortArgs(
                    name="amqps",
                    port=AMQPS_PORT,
                    target_port="amqps",
                    node_port=broker.service.node_port,
                ),
                *primary,
                *_build_protocol_ports(broker),
            ],
            load_balancer_source_ranges=as_input_list(args.allowed_sources)
            if is_load_balancer
            else None,
        ),
        opts=opts,
    )


def load_balancer_host(service: core.v1.Service, fallback: str) -> pulumi.Output[str]:
    """Returns the load balancer's address: an IP address, or a host name on AWS."""
    return load_balancer_address(service).apply(lambda address: address or fallback)
