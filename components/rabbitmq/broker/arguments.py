"""The arguments of a region's brokers."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

import pulumi

from warren.components.rabbitmq.certificates import Certificate, CertificateAuthority
from warren.components.settings.models.broker.broker import Broker as BrokerSettings
from warren.components.settings.models.external import External
from warren.components.settings.models.region import Advertise
from warren.components.settings.models.region import ManagementIngress as ManagementSettings
from warren.components.settings.models.stack import Tls
from warren.components.shared.context import Context
from warren.components.shared.kubernetes import Sidecar, SourcePlugin


@dataclass(frozen=True)
class BrokerArgs:
    """Arguments of a region's broker.

    Attributes:
        authority: the CA that signs the server certificate; inter-node TLS has a separate one.
        boot_definitions: RabbitMQ definitions (JSON, secret) that a new cluster imports: the administrator
            with a password hash.
        links: certificates of the links that this region runs, by link name.
        storage_class: the volumes' StorageClass; None for the cluster's default.
        addresses: reserved addresses of the AMQPS load balancer, if any.
        service_annotations: the annotations that the cloud's load balancer needs.
        cloud: the region's `cloud`, whose annotation makes a load balancer internal.
        fixed_annotations: annotations whose change replaces the Service.
        load_balancer_ip: the address to ask for in the Service's `spec`; None for none.
        allowed_sources: address ranges that may connect by AMQPS.
        pods: ranges that are used inside the cluster only, if its cloud knows them.
        upstreams: address ranges of the regions that this one's links connect to.
        upstream_ports: AMQPS ports of the regions that this one's links connect to.
        advertise: address to use instead of the load balancer's.
        management: the Ingress of the management UI, or None.
        protect: whether to protect the resources that hold messages from deletion.
        owns_namespace: whether warren has created the namespace, which then has no other workloads.
        companions: sidecars of each broker.
        logins: secrets of `broker.authentication`, by their keys in rabbitmq.conf.
        external: clusters outside the stack that the brokers connect to, by name.
        external_certificates: client certificates with their keys (PEM), by external cluster.
        fenced: whether brokers refuse connections when they start (`configuration.render_rabbitmq_conf`),
            and the load balancer also serves the page /primary.
        classic_queues: whether the region's topology may have any; they are then spread over the brokers.
        volumes_after: resources that must exist before a volume is claimed, such as the storage class.
        plugin: a plugin that each pod compiles and enables; a change of its source restarts the brokers.
            Its ConfigMap (`create_plugin_config_map`) must be among the dependencies of a companion.
        maintenance: whether the region has the Jobs of `maintenance.py`.
        accepts_broker_loss: whether brokers may leave although messages are lost with them.
    """

    context: Context
    region: str
    settings: BrokerSettings
    authority: CertificateAuthority
    tls: Tls
    boot_definitions: pulumi.Input[str]
    links: Mapping[str, Certificate] = field(default_factory=dict)
    storage_class: pulumi.Input[str] | None = None
    service_annotations: Mapping[str, pulumi.Input[str]] = field(
        default_factory=dict[str, pulumi.Input[str]]
    )
    cloud: str = "existing"
    fixed_annotations: Sequence[str] = ()
    load_balancer_ip: pulumi.Input[str | None] = None
    addresses: Sequence[pulumi.Input[str]] = ()
    allowed_sources: Sequence[pulumi.Input[str]] = field(default_factory=tuple)
    pods: Sequence[str] = ()
    upstreams: Sequence[pulumi.Input[str]] = ()
    upstream_ports: Sequence[pulumi.Input[int]] = ()
    advertise: Advertise | None = None
    management: ManagementSettings | None = None
    protect: bool = False
    owns_namespace: bool = True
    companions: Sequence[Sidecar] = ()
    fenced: bool = False
    logins: Mapping[str, pulumi.Input[str]] = field(default_factory=dict[str, pulumi.Input[str]])
    external: Mapping[str, External] = field(default_factory=dict[str, External])
    classic_queues: bool = True
    volumes_after: Sequence[pulumi.Resource] = ()
    plugin: SourcePlugin | None = None
    external_certificates: Mapping[str, pulumi.Input[str]] = field(
        default_factory=dict[str, pulumi.Input[str]]
    )
    maintenance: bool = False
    accepts_broker_loss: bool = False
