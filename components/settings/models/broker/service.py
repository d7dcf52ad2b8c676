"""Settings of the brokers' Services and their extra ports."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated, Literal

from pydantic import Field

from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import CidrInputs, Label, LabelKey, Seconds, TextInput

_Port = Annotated[int, Field(ge=1, le=65535)]

OWN_PORTS = {
    "amqps": 5671,
    "management": 15671,
    "metrics": 15691,
    "warden": 15681,
    "primary": 15682,
}
"""Ports that the Services have anyway (`components/rabbitmq/broker/names.py`)."""

_BETWEEN_NODES = frozenset((4369, 25672, *range(6000, 6501), *range(35672, 35683)))


class ExtraPort(Model):
    """A TCP port for clients: that of a plugin which warren does not know, or a second one of a protocol."""

    port: _Port = Field(description="Port of the Services.")
    target_port: _Port | None = Field(
        default=None, description="Port that brokers listen on; `port` by default."
    )

    @property
    def listener_port(self) -> int:
        return self.target_port or self.port


class Service(Model):
    """How clients and the other regions reach the brokers over AMQPS (port 5671)."""

    type: Literal["LoadBalancer", "NodePort", "ClusterIP"] = Field(
        default="LoadBalancer", description="Type of the Kubernetes Service."
    )
    annotations: dict[LabelKey, TextInput] = Field(
        default_factory=dict,
        description="Annotations of the Service, in addition to those that the region's cloud needs.",
    )
    load_balancer_class: LabelKey | None = Field(
        default=None,
        description="`loadBalancerClass` of the Service, and of the name servers' Service; the cluster's "
        "default load balancer if left out. A change replaces the load balancer and its address.",
    )
    ip_family_policy: Literal["SingleStack", "PreferDualStack", "RequireDualStack"] | None = Field(
        default=None,
        description="`ipFamilyPolicy` of the Service, and of the name servers' Service; SingleStack if left "
        "out.",
    )
    allowed_sources: CidrInputs = Field(
        default_factory=list,
        description="Address ranges (CIDR) that clients connect from. If empty, only the other regions may "
        "connect.",
    )
    pods: CidrInputs = Field(
        default_factory=list,
        description="Pod CIDRs of this cluster, excluded from allowed_sources: its pods may connect only "
        'if their namespace has the label warren/client: "true". Known on AKS and GKE. On EKS '
        "pods share the subnets of other machines, so there is nothing to exclude.",
    )
    management_api: bool = Field(
        default=False,
        description="Opens the management API (HTTPS, port 15671) to pods in namespaces with the label "
        'warren/client: "true", for applications that need it, such as NServiceBus. Their users need a tag '
        "such as `management`. Load balancers never have this port: for applications outside the cluster, "
        "write regions.<name>.management.",
    )
    external_traffic_policy: Literal["Local", "Cluster"] = Field(
        default="Local",
        description="Local preserves client addresses, which network policies and logs need. Cluster is "
        "for load balancers that can't target only nodes with brokers; then only the load "
        "balancer checks source ranges.",
    )
    deregistration_delay: Seconds = Field(
        default="25s",
        description="How long a stopping broker goes on accepting connections, so that the load balancer "
        "can take its node out first. Write more than the interval of the load balancer's health checks "
        "times their number of failures. A single broker does not wait.",
    )
    # Kubernetes' default range of node ports, here and below.
    node_port: Annotated[int, Field(ge=30000, le=32767)] | None = Field(
        default=None, description="Fixed node port, with type: NodePort."
    )
    primary_node_port: Annotated[int, Field(ge=30000, le=32767)] | None = Field(
        default=None,
        description="Fixed node port of the page /primary, which the Service also serves with a standby.",
    )
    extra_ports: dict[Label, ExtraPort] = Field(
        default_factory=dict,
        # Each port is a listener of a cloud's load balancer, which has a quota of them.
        max_length=20,
        description="Further ports for clients, by name. Those of MQTT, STOMP and streams follow from "
        "`plugins`.",
    )


def validate_keys_of_type(service: Service) -> Iterator[Finding]:
    """Reports keys that belong to another type of Service."""
    types = {
        "node_port": "NodePort",
        "primary_node_port": "NodePort",
        "load_balancer_class": "LoadBalancer",
    }
    for key, needed in types.items():
        if getattr(service, key) is not None and service.type != needed:
            yield (
                ("service", key),
                f"only allowed with type: {needed}; remove it, or write that type",
            )


def validate_extra_ports(service: Service, protocol_ports: dict[str, int]) -> Iterator[Finding]:
    """Reports extra ports that are taken, or lead to what is not for clients."""
    taken = OWN_PORTS | protocol_ports
    closed = _BETWEEN_NODES | {OWN_PORTS[name] for name in ("management", "metrics", "warden")}
    for name, item in service.extra_ports.items():
        loc = ("service", "extra_ports", name)
        if item.listener_port in closed:
            yield (
                loc,
                f"port {item.listener_port} is for brokers and operators, not for clients; remove it. "
                "For the management API, write service.management_api: true, or regions.<name>.management",
            )
        elif name in taken or item.port in taken.values():
            yield loc, "the Services have a port of this name or number; write another"
        taken.setdefault(name, item.port)


def find_extra_port_warnings(service: Service, protocol_ports: dict[str, int]) -> Iterator[Finding]:
    """Reports extra ports whose listener warren does not configure."""
    for name, item in service.extra_ports.items():
        if item.listener_port not in (*OWN_PORTS.values(), *protocol_ports.values()):
            yield (
                ("service", "extra_ports", name),
                f"warren sets neither TLS nor fencing for port {item.listener_port}; check the plugin "
                "that listens there",
            )
