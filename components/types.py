# Generated from the settings' models by `python -m scripts.schema --write`. Do not edit.
"""The types of the components' keyword arguments. docs/configuration.md explains each key."""

# fmt: off

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Literal, Required, TypedDict

from pulumi import Input


class CertificateAuthorityKeywords(TypedDict, total=False):
    """Arguments of `CertificateAuthority`."""

    common_name: str | None
    validity: str
    certificate: Input[str] | None


class RabbitMQClusterKeywords(TypedDict, total=False):
    """Arguments of `RabbitMQCluster`."""

    domain: str | None
    storage_class: Input[str] | None
    allowed_sources: Input[Sequence[Input[str]]]
    egress: Input[Sequence[Input[str]]]
    namespace: str
    shared_namespace: bool
    tls: TlsArgs
    mesh: MeshArgs
    accept_loss: Sequence[str]
    backup: BackupArgs | None
    advertise: AdvertiseArgs | None
    management: ManagementIngressArgs | None
    existing_namespace: bool
    password_generations: Mapping[str, int]
    image: Input[str]
    version: str
    image_pull_policy: Literal["Always", "IfNotPresent", "Never"]
    image_pull_secrets: Sequence[Input[str]]
    replicas: int
    autoscaling: AutoscalingArgs | None
    storage: str
    resources: ResourcesArgs
    plugins: Sequence[str]
    authentication: AuthenticationArgs | None
    configuration: ConfigurationArgs
    placement: PlacementArgs
    pods: PodsArgs
    certificate: OwnCertificateArgs | None
    client_ca: ClientCaArgs | None
    service: ServiceArgs
    network_policies: bool
    resolvers: Sequence[str]
    cluster_domain: str
    drain_timeout: str
    update_strategy: Literal["RollingUpdate", "OnDelete"]
    cookie_generation: int
    liveness_probe: bool


class FailoverKeywords(TypedDict, total=False):
    """Arguments of `Failover`."""

    primary: Required[str]
    standby: Sequence[str]
    lost: Sequence[str]
    epoch: int
    hold_changes: bool
    exclude: Sequence[ExclusionArgs]
    ordered: Sequence[OrderedQueuesArgs]
    synchronous: SynchronousArgs | None
    without_quorum: Literal["closed", "open"]
    automatic: AutomaticFailoverArgs | None
    link_generations: Mapping[str, int]
    peers: Mapping[str, PeerRecordArgs]


class ExternalBrokerKeywords(TypedDict, total=False):
    """Arguments of `ExternalBroker`."""

    uri: Input[str] | None
    ca: Input[str] | None
    vhost: str | None
    user: str | None
    uris: Sequence[str]
    server_name: str | None
    heartbeat: int
    addresses: Sequence[str]
    namespace: str | None


class VirtualHostKeywords(TypedDict, total=False):
    """Arguments of `VirtualHost`."""

    vhost: str | None
    users: Mapping[str, UserArgs]
    force_destroy: bool
    password_generations: Mapping[str, int]
    description: str
    tags: Sequence[str]
    default_queue_type: Literal["quorum", "classic", "stream"]
    convert_classic_queues: bool
    exchanges: Mapping[str, ExchangeArgs]
    queues: Mapping[str, QueueArgs]
    bindings: Sequence[BindingArgs]
    policies: Mapping[str, PolicyArgs]
    operator_policies: Mapping[str, OperatorPolicyArgs]
    limits: VhostLimitsArgs | None


class FederationLinkKeywords(TypedDict, total=False):
    """Arguments of `FederationLink`."""

    key_generation: int
    exchanges: Required[str]
    prefetch: int
    ack_mode: Literal["on-confirm", "on-publish", "no-ack"]
    reconnect_delay: str
    message_ttl: str | None
    max_backlog: str | None
    max_hops: int
    heartbeat: int


class ShovelLinkKeywords(TypedDict, total=False):
    """Arguments of `ShovelLink`."""

    key_generation: int
    source_queue: str | None
    source_exchange: str | None
    source_offset: Literal["first", "last", "next"] | int | str | None
    destination_queue: str | None
    destination_exchange: str | None
    destination_routing_key: str | None
    mode: Required[Literal["move", "copy"]]
    delete_after: Literal["never", "queue-length"] | int
    shared: bool
    prefetch: int
    ack_mode: Literal["on-confirm", "on-publish", "no-ack"]
    reconnect_delay: str
    message_ttl: str | None
    max_backlog: str | None
    heartbeat: int


class MonitoringKeywords(TypedDict, total=False):
    """Arguments of `Monitoring`."""

    kind: Literal["operator", "own"]
    thresholds: ThresholdsArgs
    alerts: Mapping[str, AlertChangeArgs]
    receivers: Sequence[ReceiverArgs]
    runbooks: str
    dashboards: bool
    labels: Mapping[str, Input[str]]
    prometheus: PrometheusArgs | None
    alertmanager: AlertmanagerArgs | None
    image_pull_policy: Literal["IfNotPresent", "Always", "Never"]
    image_pull_secrets: Sequence[Input[str]]


class EstateKeywords(TypedDict, total=False):
    """Arguments of `Estate`."""

    prefixed: bool | None
    domain: str
    namespace: str
    shared_namespace: bool
    production: bool
    accept_loss: Sequence[str]
    regions: Mapping[str, ExistingRegionArgs | AwsRegionArgs | AzureRegionArgs | GcpRegionArgs]
    links: Sequence[FederationLinkArgs | CopyLinkArgs | QueueFederationLinkArgs | ShovelLinkArgs]
    topology: TopologyArgs
    external: Mapping[str, ExternalArgs]
    migration: MigrationArgs | None
    dr: DrArgs
    tls: TlsArgs
    broker: BrokerArgs
    naming: AwsNamingArgs | AzureNamingArgs | GcpNamingArgs | CorednsNamingArgs | None
    monitoring: MonitoringArgs
    backup: BackupArgs | None
    mesh: MeshArgs


class CorednsDnsKeywords(TypedDict, total=False):
    """Arguments of `Dns`."""

    ttl: int
    health_check: HealthCheckArgs
    checker_ranges: Sequence[str]
    image: Input[str]
    image_pull_policy: Literal["IfNotPresent", "Always", "Never"]
    image_pull_secrets: Sequence[Input[str]]
    replicas: int
    resources: NameServerResourcesArgs
    service: NameServerServiceArgs


class AwsClusterKeywords(TypedDict, total=False):
    """An EKS cluster, in a new VPC or in yours."""

    api: ApiArgs | None
    protect: bool
    log_retention_days: Literal[1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731]
    tags: Mapping[str, Input[str]]
    account: Input[str] | None
    region: Input[str] | None
    zones: Sequence[str] | None
    kubernetes: str
    admins: Sequence[Input[str]] | None
    readers: Sequence[Input[str]]
    permissions_boundary: Input[str] | None
    network: EksNetworkArgs
    nodes: AwsNodesArgs
    vpc_id: Input[str] | None
    subnet_ids: Input[Sequence[Input[str]]] | None
    public_subnet_ids: Input[Sequence[Input[str]]] | None
    egress: Input[Sequence[Input[str]]] | None


class AwsStorageClassKeywords(TypedDict, total=False):
    """A class of EBS volumes."""

    type: Literal["gp3", "io2"]
    iops: int
    throughput: int | None
    reclaim: Literal["Retain", "Delete"]
    key: Input[str] | None
    tags: Mapping[str, Input[str]]


class AwsDnsKeywords(TypedDict, total=False):
    """Arguments of `Dns`."""

    ttl: int
    health_check: HealthCheckArgs
    checker_ranges: Sequence[str]
    account: Input[str] | None
    zone_id: Input[str] | None
    source_regions: Sequence[Literal["us-east-1", "us-west-1", "us-west-2", "eu-west-1", "ap-southeast-1", "ap-southeast-2", "ap-northeast-1", "sa-east-1"]]
    tags: Mapping[str, Input[str]]


class AzureClusterKeywords(TypedDict, total=False):
    """An AKS cluster, in a new virtual network or in yours."""

    api: ApiArgs | None
    protect: bool
    log_retention_days: Literal[1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731]
    tags: Mapping[str, Input[str]]
    subscription: Input[str] | None
    tenant: Input[str] | None
    location: Input[str] | None
    kubernetes: str
    upgrade_channel: Literal["patch", "stable", "node-image", "none"]
    maintenance: MaintenanceArgs
    admin_groups: Required[Input[Sequence[Input[str]]]]
    readers: Sequence[Input[str]]
    login: Literal["azurecli", "workloadidentity", "msi", "devicecode", "azd"]
    network: AksNetworkArgs
    nodes: AzureNodesArgs
    subnet_ids: Input[Sequence[Input[str]]] | None
    outbound_type: Literal["userAssignedNATGateway", "userDefinedRouting"] | None
    egress: Input[Sequence[Input[str]]] | None


class AzureStorageClassKeywords(TypedDict, total=False):
    """A class of managed disks."""

    sku: Literal["Premium_LRS", "Premium_ZRS", "PremiumV2_LRS"]
    iops: int | None
    throughput: int | None
    reclaim: Literal["Retain", "Delete"]
    key: Input[str] | None
    resource_group: Input[str] | None
    tags: Mapping[str, Input[str]]


class AzureDnsKeywords(TypedDict, total=False):
    """Arguments of `Dns`."""

    ttl: int
    health_check: HealthCheckArgs
    checker_ranges: Sequence[str]
    subscription: Input[str] | None
    tenant: Input[str] | None
    location: str
    resource_group: Input[str] | None
    tags: Mapping[str, Input[str]]


class GcpClusterKeywords(TypedDict, total=False):
    """A GKE cluster, in a new VPC network or in yours."""

    api: ApiArgs | None
    protect: bool
    log_retention_days: Literal[1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731]
    tags: Mapping[str, Input[str]]
    project: Input[str] | None
    project_number: Input[str] | None
    region: Input[str] | None
    zones: Sequence[str] | None
    release_channel: Literal["RAPID", "REGULAR", "STABLE", "EXTENDED"]
    maintenance: MaintenanceArgs
    readers: Sequence[Input[str]]
    network: GkeNetworkArgs
    nodes: GcpNodesArgs
    vpc_id: Input[str] | None
    subnet_id: Input[str] | None
    pods_range: Input[str] | None
    services_range: Input[str] | None
    control_plane: Input[str] | None
    egress: Input[Sequence[Input[str]]] | None


class GcpStorageClassKeywords(TypedDict, total=False):
    """A class of persistent disks."""

    type: Literal["pd-ssd", "pd-balanced", "hyperdisk-balanced"]
    iops: int | None
    throughput: int | None
    reclaim: Literal["Retain", "Delete"]
    key: Input[str] | None
    tags: Mapping[str, Input[str]]


class GcpDnsKeywords(TypedDict, total=False):
    """Arguments of `Dns`."""

    ttl: int
    health_check: HealthCheckArgs
    checker_ranges: Sequence[str]
    project: Input[str] | None
    zone: Input[str] | None
    dnssec: bool
    source_regions: Sequence[str]
    tags: Mapping[str, Input[str]]


class AdvertiseArgs(TypedDict, total=False):
    """Address at which other regions and clients reach the brokers, if there is no load balancer."""

    host: Required[Input[str]]
    port: int
    primary_port: int


class AffinityArgs(TypedDict, total=False):
    """A pod's `affinity`, as in Kubernetes."""

    nodeAffinity: NodeAffinityArgs | None
    podAffinity: PodAffinityArgs | None
    podAntiAffinity: PodAffinityArgs | None


class AksNetworkArgs(TypedDict, total=False):
    """Address ranges of an AKS cluster, and the ports and flow logs of a new virtual network."""

    cidr: Input[str]
    services: Input[str]
    pods: Input[str]
    public_ports: Sequence[int]
    network_watcher_group: Input[str]
    network_watcher: Input[str] | None


AlertChangeArgs = TypedDict("AlertChangeArgs", {
    "for": str | None,
    "severity": Literal["critical", "warning"] | None,
}, total=False)


class AlertmanagerArgs(TypedDict, total=False):
    """The Alertmanager of each region, for kind own."""

    image: Input[str]
    storage: str
    resources: MonitoringResourcesArgs


class ApiArgs(TypedDict, total=False):
    """Access to the cluster's Kubernetes API."""

    authorized: Required[Input[Sequence[Input[str]]]]
    public: bool


class AuthenticationArgs(TypedDict, total=False):
    """Logins of users that RabbitMQ does not keep itself. Their rights come from the same backend."""

    backends: Required[Sequence[Literal["ldap", "oauth2", "http"]]]
    servers: Required[Sequence[str]]
    ports: Required[Sequence[int]]
    ca: str | None
    secrets: Sequence[str]


class AuthorizationArgs(TypedDict, total=False):
    """A login by a bearer token."""

    secret_name: Required[str]


class AutomaticFailoverArgs(TypedDict, total=False):
    """A standby replaces a lost primary without a person, if a majority of the voters agrees."""

    witness: str | None
    lease: str
    max_lag: str
    max_stall: str
    hold_down: str


class AutoscalingArgs(TypedDict, total=False):
    """Adds brokers under load. It never removes any, since brokers hold members of queues."""

    max_replicas: Required[int]
    cpu: float | None
    memory: float | None
    sustained: str
    pause: str


class AwsExistingNetworkArgs(TypedDict, total=False):
    """An existing VPC with subnets in three zones."""

    cidr: Required[Input[str]]
    egress: Required[Input[Sequence[Input[str]]]]
    vpc: Required[Input[str]]
    private_subnets: Required[Input[Sequence[Input[str]]]]
    public_subnets: Input[Sequence[Input[str]]] | None


class AwsNamingArgs(TypedDict, total=False):
    """A zone on Route 53. The global name consists of failover records with health checks."""

    cloud: Required[Literal["aws"]]
    record: str
    ttl: int
    health_check: HealthCheckArgs
    checker_ranges: Sequence[str]
    account: Required[Input[str]]
    zone_id: Input[str] | None
    source_regions: Sequence[Literal["us-east-1", "us-west-1", "us-west-2", "eu-west-1", "ap-southeast-1", "ap-southeast-2", "ap-northeast-1", "sa-east-1"]]
    tags: Mapping[str, Input[str]]


class AwsNetworkArgs(TypedDict, total=False):
    """Address ranges of an AWS region."""

    cidr: Input[str]
    services: Input[str]
    security_group_rules: int
    existing: AwsExistingNetworkArgs | None


class AwsNodesArgs(TypedDict, total=False):
    """Nodes of an AWS region: a managed node group in each zone."""

    machine_type: str
    per_zone: int
    disk_gb: int
    spot: bool
    release_version: str | None


class AwsRegionArgs(TypedDict, total=False):
    """A region on AWS: a VPC and an EKS cluster."""

    cloud: Required[Literal["aws"]]
    broker: BrokerArgs
    protect: bool
    advertise: AdvertiseArgs | None
    management: ManagementIngressArgs | None
    api: Required[ApiArgs]
    log_retention_days: Literal[1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731]
    tags: Mapping[str, Input[str]]
    account: Required[Input[str]]
    region: Required[str]
    zones: Sequence[str] | None
    kubernetes: str
    admins: Required[Sequence[Input[str]]]
    readers: Sequence[Input[str]]
    permissions_boundary: Input[str] | None
    network: AwsNetworkArgs
    nodes: AwsNodesArgs
    storage: AwsStorageArgs


class AwsStorageArgs(TypedDict, total=False):
    """EBS volumes of the brokers."""

    type: Literal["gp3", "io2"]
    iops: int
    throughput: int | None
    reclaim: Literal["Retain", "Delete"]


class AzureAdArgs(TypedDict, total=False):
    """A login to an Azure Monitor workspace, by Microsoft Entra Workload ID."""

    data_collection_rule: str | None
    client_id: Input[str] | None


class AzureBlobArgs(TypedDict, total=False):
    """An existing container of Azure Blob Storage."""

    account: Required[Input[str]]
    container: Required[Input[str]]
    client_id: Required[Input[str]]
    endpoint_suffix: Literal["core.windows.net", "core.chinacloudapi.cn", "core.usgovcloudapi.net"] | None


class AzureExistingNetworkArgs(TypedDict, total=False):
    """An existing virtual network in the region's subscription and location."""

    cidr: Required[Input[str]]
    egress: Required[Input[Sequence[Input[str]]]]
    resource_group: Required[Input[str]]
    virtual_network: Required[Input[str]]
    subnets: Required[Input[Sequence[Input[str]]]]
    outbound_type: Literal["userAssignedNATGateway", "userDefinedRouting"]


class AzureNamingArgs(TypedDict, total=False):
    """A zone on Azure DNS. The global name is a Traffic Manager profile with priority routing."""

    cloud: Required[Literal["azure"]]
    record: str
    ttl: int
    health_check: HealthCheckArgs
    checker_ranges: Sequence[str]
    subscription: Required[Input[str]]
    tenant: Required[Input[str]]
    location: str
    resource_group: Input[str] | None
    tags: Mapping[str, Input[str]]


class AzureNetworkArgs(TypedDict, total=False):
    """Address ranges of an Azure region."""

    cidr: Input[str]
    services: Input[str]
    pods: Input[str]
    public_ports: Sequence[int]
    network_watcher_group: Input[str]
    network_watcher: Input[str] | None
    existing: AzureExistingNetworkArgs | None


class AzureNodesArgs(TypedDict, total=False):
    """Nodes of an Azure region: a node pool in each zone, and a system node pool for AKS' own pods."""

    machine_type: str
    per_zone: int
    disk_gb: int
    system_machine_type: str
    spot: bool


class AzureRegionArgs(TypedDict, total=False):
    """A region on Azure: a resource group, a virtual network and an AKS cluster."""

    cloud: Required[Literal["azure"]]
    broker: BrokerArgs
    protect: bool
    advertise: AdvertiseArgs | None
    management: ManagementIngressArgs | None
    api: Required[ApiArgs]
    log_retention_days: Literal[1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731]
    tags: Mapping[str, Input[str]]
    subscription: Required[Input[str]]
    tenant: Required[Input[str]]
    location: Required[str]
    kubernetes: str
    upgrade_channel: Literal["patch", "stable", "node-image", "none"]
    maintenance: MaintenanceArgs
    admin_groups: Required[Input[Sequence[Input[str]]]]
    readers: Sequence[Input[str]]
    login: Literal["azurecli", "workloadidentity", "msi", "devicecode", "azd"]
    network: AzureNetworkArgs
    nodes: AzureNodesArgs
    storage: AzureStorageArgs


class AzureStorageArgs(TypedDict, total=False):
    """Managed disks of the brokers."""

    sku: Literal["Premium_LRS", "Premium_ZRS", "PremiumV2_LRS"]
    iops: int | None
    throughput: int | None
    reclaim: Literal["Retain", "Delete"]
    resource_group: Literal["region", "nodes"]


class BackupArgs(TypedDict, total=False):
    """Backups of definitions and messages, encrypted with the stack's secret `warren:backup-
    password`."""

    to: Required[BackupStorageArgs]
    regions: Mapping[str, BackupStorageArgs]
    schedule: str | None
    keep: str
    queues: str | None
    exchanges: str | None
    image: Input[str]
    image_pull_policy: Literal["IfNotPresent", "Always", "Never"]


class BackupStorageArgs(TypedDict, total=False):
    """Where backups are stored: one of `managed`, `s3`, `azure`, `gcs` and `volume`."""

    managed: ManagedBucketsArgs | None
    s3: S3Args | None
    azure: AzureBlobArgs | None
    gcs: CloudStorageArgs | None
    volume: BackupVolumeArgs | None
    prefix: str | None


class BackupVolumeArgs(TypedDict, total=False):
    """An existing volume."""

    claim: Required[Input[str]]


class BasicAuthArgs(TypedDict, total=False):
    """A login by user and password."""

    username: Required[str]
    secret_name: Required[str]


class BindingArgs(TypedDict, total=False):
    """A binding from an exchange to a queue or another exchange."""

    exchange: Required[str]
    queue: str | None
    to_exchange: str | None
    routing_key: str
    arguments: Mapping[str, str | int | float | bool]
    regions: Sequence[str] | None


class BrokerArgs(TypedDict, total=False):
    """A RabbitMQ cluster of one region."""

    image: Input[str]
    version: str
    image_pull_policy: Literal["Always", "IfNotPresent", "Never"]
    image_pull_secrets: Sequence[Input[str]]
    replicas: int
    autoscaling: AutoscalingArgs | None
    storage: str
    resources: ResourcesArgs
    plugins: Sequence[str]
    authentication: AuthenticationArgs | None
    configuration: ConfigurationArgs
    placement: PlacementArgs
    pods: PodsArgs
    certificate: OwnCertificateArgs | None
    client_ca: ClientCaArgs | None
    service: ServiceArgs
    network_policies: bool
    resolvers: Sequence[str]
    cluster_domain: str
    drain_timeout: str
    update_strategy: Literal["RollingUpdate", "OnDelete"]
    cookie_generation: int
    liveness_probe: bool


class ClientCaArgs(TypedDict, total=False):
    """CAs of applications' client certificates. A certificate logs in as the user of its common name,
    but never as one of warren's own users or as an administrator."""

    secret_name: Required[Input[str]]
    key: str


class CloudStorageArgs(TypedDict, total=False):
    """An existing bucket of Google Cloud Storage."""

    bucket: Required[Input[str]]
    service_account: Input[str] | None


class ConfigurationArgs(TypedDict, total=False):
    """Settings of rabbitmq.conf, with RabbitMQ's names and units."""

    vm_memory_high_watermark: float
    disk_free_limit: str
    heartbeat: int
    channel_max: int
    queue_leader_locator: Literal["balanced", "client-local"] | None
    partition_handling: Literal["pause_minority", "autoheal", "ignore"]
    log_level: Literal["debug", "info", "warning", "error", "critical", "none"]
    log_format: Literal["text", "json"]
    collect_statistics_interval: int
    consumer_timeout: int
    max_message_size: int
    additional: Mapping[str, str | int | float | bool]


CopyLinkArgs = TypedDict("CopyLinkArgs", {
    "kind": Required[Literal["copy"]],
    "from": Required[str],
    "to": Required[str],
    "vhost": str,
    "max_age": str,
    "max_bytes": str | None,
    "prefetch": int,
    "reconnect_delay": str,
    "message_ttl": str | None,
    "max_backlog": str | None,
    "heartbeat": int,
    "exchanges": Required[str],
}, total=False)


class CorednsNamingArgs(TypedDict, total=False):
    """A zone that CoreDNS serves in every region."""

    cloud: Required[Literal["coredns"]]
    record: str
    ttl: int
    health_check: HealthCheckArgs
    checker_ranges: Sequence[str]
    image: Input[str]
    image_pull_policy: Literal["IfNotPresent", "Always", "Never"]
    image_pull_secrets: Sequence[Input[str]]
    replicas: int
    resources: NameServerResourcesArgs
    service: NameServerServiceArgs


class DrArgs(TypedDict, total=False):
    """Roles of the regions, and what is replicated between them."""

    primary: Required[str]
    standby: Sequence[str]
    lost: Sequence[str]
    epoch: int
    hold_changes: bool
    shape: Literal["active-passive", "active-active", "none"]
    replicate: Literal["exchanges", "queues", "both"] | None
    exclude: Sequence[ExclusionArgs]
    ordered: Sequence[OrderedQueuesArgs]
    synchronous: SynchronousArgs | None
    copies: Sequence[DrCopiesArgs]
    fence: bool | None
    without_quorum: Literal["closed", "open"]
    automatic: AutomaticFailoverArgs | None


class DrCopiesArgs(TypedDict, total=False):
    """Standby copies of one vhost."""

    max_age: str
    max_bytes: str | None
    prefetch: int
    reconnect_delay: str
    message_ttl: str | None
    max_backlog: str | None
    heartbeat: int
    vhost: str
    exchanges: str | None


class EksNetworkArgs(TypedDict, total=False):
    """Address ranges of an EKS cluster."""

    cidr: Input[str]
    services: Input[str]
    security_group_rules: int


class ExchangeArgs(TypedDict, total=False):
    """An exchange. It is declared in every region, unless `regions` lists some."""

    type: Literal["direct", "fanout", "topic", "headers", "x-consistent-hash", "x-local-random", "x-random", "x-modulus-hash", "x-recent-history", "x-delayed-message"]
    durable: bool
    auto_delete: bool
    internal: bool
    alternate_exchange: str | None
    arguments: Mapping[str, str | int | float | bool]
    regions: Sequence[str] | None


class ExclusionArgs(TypedDict, total=False):
    """Queues that are not replicated."""

    vhost: str
    queues: str | None


class ExistingRegionArgs(TypedDict, total=False):
    """A region on an existing Kubernetes cluster."""

    cloud: Required[Literal["existing"]]
    broker: BrokerArgs
    protect: bool
    advertise: AdvertiseArgs | None
    management: ManagementIngressArgs | None
    context: Input[str]
    kubeconfig: Input[str] | None
    existing_namespace: bool
    storage_class: StorageClassArgs
    egress: Input[Sequence[Input[str]]]


class ExternalArgs(TypedDict, total=False):
    """A RabbitMQ cluster outside the stack. The stack's brokers connect to it, never the other way
    round."""

    uri: str | None
    uris: Sequence[str]
    user: str | None
    client_certificate: bool
    sasl: Literal["external", "anonymous"]
    ca: str | None
    server_name: str | None
    tls_versions: Sequence[Literal["tlsv1.2", "tlsv1.3"]]
    heartbeat: int
    management: str | None
    addresses: Sequence[str]
    namespace: str | None


class ExtraPortArgs(TypedDict, total=False):
    """A TCP port for clients: that of a plugin which warren does not know, or a second one of a
    protocol."""

    port: Required[int]
    target_port: int | None


FederationLinkArgs = TypedDict("FederationLinkArgs", {
    "kind": Literal["federation"],
    "from": Required[str],
    "to": Required[str],
    "vhost": str,
    "exchanges": Required[str],
    "prefetch": int,
    "ack_mode": Literal["on-confirm", "on-publish", "no-ack"],
    "reconnect_delay": str,
    "message_ttl": str | None,
    "max_backlog": str | None,
    "max_hops": int,
    "heartbeat": int,
}, total=False)


class GcpExistingNetworkArgs(TypedDict, total=False):
    """An existing VPC network or Shared VPC, with a subnet in the region."""

    cidr: Required[Input[str]]
    egress: Required[Input[Sequence[Input[str]]]]
    host_project: Input[str] | None
    vpc: Required[Input[str]]
    subnet: Required[Input[str]]
    pods_range: Required[Input[str]]
    pods_cidr: Required[Input[str]]
    services_range: Input[str] | None
    control_plane: Input[str] | None


class GcpNamingArgs(TypedDict, total=False):
    """A zone on Cloud DNS. The global name is a failover routing policy."""

    cloud: Required[Literal["gcp"]]
    record: str
    ttl: int
    health_check: HealthCheckArgs
    checker_ranges: Sequence[str]
    project: Required[Input[str]]
    zone: Input[str] | None
    dnssec: bool
    source_regions: Sequence[str]
    tags: Mapping[str, Input[str]]


class GcpNetworkArgs(TypedDict, total=False):
    """Address ranges of a Google Cloud region."""

    cidr: Input[str]
    nat_addresses: int
    existing: GcpExistingNetworkArgs | None


class GcpNodesArgs(TypedDict, total=False):
    """Nodes of a Google Cloud region: a node pool in each zone."""

    machine_type: str
    per_zone: int
    disk_gb: int
    spot: bool


class GcpRegionArgs(TypedDict, total=False):
    """A region on Google Cloud: a VPC network and a GKE cluster."""

    cloud: Required[Literal["gcp"]]
    broker: BrokerArgs
    protect: bool
    advertise: AdvertiseArgs | None
    management: ManagementIngressArgs | None
    api: Required[ApiArgs]
    log_retention_days: Literal[1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731]
    tags: Mapping[str, Input[str]]
    project: Required[Input[str]]
    project_number: Required[Input[str]]
    region: Required[str]
    zones: Sequence[str] | None
    release_channel: Literal["RAPID", "REGULAR", "STABLE", "EXTENDED"]
    maintenance: MaintenanceArgs
    readers: Sequence[Input[str]]
    network: GcpNetworkArgs
    nodes: GcpNodesArgs
    storage: GcpStorageArgs


class GcpStorageArgs(TypedDict, total=False):
    """Persistent disks of the brokers."""

    type: Literal["pd-ssd", "pd-balanced", "hyperdisk-balanced"]
    iops: int | None
    throughput: int | None
    reclaim: Literal["Retain", "Delete"]


class GkeNetworkArgs(TypedDict, total=False):
    """Address ranges of a new VPC network."""

    cidr: Input[str]
    nat_addresses: int


class HealthCheckArgs(TypedDict, total=False):
    """The DNS service's health check of each region, which decides where the global name points."""

    enabled: bool | None
    kind: Literal["tcp", "https"] | None
    port: int | None
    path: str
    interval: Literal[10, 30]
    failures: int


class IssuerArgs(TypedDict, total=False):
    """An existing issuer of cert-manager, as in a Certificate's `issuerRef`."""

    name: Required[Input[str]]
    kind: str
    group: str


class IstioArgs(TypedDict, total=False):
    """DestinationRule and VirtualService for Istio 1.22 or later, by which its sidecars and gateways
    reach the brokers."""

    max_connections: int
    connect_timeout: str
    keepalive_time: str
    keepalive_interval: str
    keepalive_probes: int
    failures: int
    failure_interval: str
    ejection_time: str
    max_ejected: float
    gateway: str | None


class LabelSelectorArgs(TypedDict, total=False):
    """Selects pods or namespaces."""

    matchLabels: Mapping[str, str] | None
    matchExpressions: Sequence[RequirementArgs] | None


class LimitsArgs(TypedDict, total=False):
    """Limits of all users and vhosts that have none of their own."""

    users: UserLimitsArgs
    vhosts: VhostLimitsArgs
    links: LinkLimitsArgs | None


class LinkLimitsArgs(TypedDict, total=False):
    """Limits of a link's user in the upstream region. The links from one region to another share a
    user."""

    connections_per_exchange: int
    channels_per_connection: int


class MaintenanceArgs(TypedDict, total=False):
    """Weekly maintenance window for upgrades of control plane and nodes. Use a different day for each
    region."""

    day: Literal["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"]
    start: str
    hours: int


class ManagedBucketsArgs(TypedDict, total=False):
    """A bucket for each region, which warren creates in that region's cloud, with identity and
    rights."""

    aws: str | None
    azure: str | None
    gcp: str | None
    exists: bool


class ManagementIngressArgs(TypedDict, total=False):
    """An Ingress for RabbitMQ's management UI, with TLS and from the given address ranges only."""

    host: Required[Input[str]]
    ingress_class: str
    controller_namespace: str
    tls_secret: Required[Input[str]]
    allowed_sources: Required[Input[Sequence[Input[str]]]]
    annotations: Mapping[str, Input[str]]
    sources_enforced_by: Literal["ingress-nginx", "own"] | None


class MeshArgs(TypedDict, total=False):
    """An existing service mesh."""

    istio: IstioArgs | None


MigrationArgs = TypedDict("MigrationArgs", {
    "from": Required[str],
    "federated": str,
}, total=False)


class MonitoringArgs(TypedDict, total=False):
    """Monitoring of each region, and receivers of alerts."""

    kind: Literal["none", "operator", "own"]
    thresholds: ThresholdsArgs
    alerts: Mapping[str, AlertChangeArgs]
    receivers: Sequence[ReceiverArgs]
    runbooks: str
    dashboards: bool
    labels: Mapping[str, Input[str]]
    prometheus: PrometheusArgs | None
    alertmanager: AlertmanagerArgs | None
    image_pull_policy: Literal["IfNotPresent", "Always", "Never"]
    image_pull_secrets: Sequence[Input[str]]


class MonitoringResourcesArgs(TypedDict, total=False):
    """CPU and memory of a pod (Kubernetes quantities)."""

    cpu_request: str
    memory: str


class NameServerResourcesArgs(TypedDict, total=False):
    """CPU and memory of one name server (Kubernetes quantities)."""

    cpu_request: str
    memory: str


class NameServerServiceArgs(TypedDict, total=False):
    """Service of a region's name servers: port 53, UDP and TCP."""

    type: Literal["LoadBalancer", "ClusterIP"]
    annotations: Mapping[str, Input[str]]
    allowed_sources: Input[Sequence[Input[str]]]


class NodeAffinityArgs(TypedDict, total=False):
    """Nodes of the brokers."""

    requiredDuringSchedulingIgnoredDuringExecution: NodeSelectorArgs | None
    preferredDuringSchedulingIgnoredDuringExecution: Sequence[WeightedNodeTermArgs] | None


class NodeSelectorArgs(TypedDict, total=False):
    """Selects the nodes of any term."""

    nodeSelectorTerms: Required[Sequence[NodeTermArgs]]


class NodeTermArgs(TypedDict, total=False):
    """Selects the nodes that meet all conditions."""

    matchExpressions: Sequence[RequirementArgs] | None
    matchFields: Sequence[RequirementArgs] | None


class OperatorPolicyArgs(TypedDict, total=False):
    """An operator policy: limits that override those of a queue's own policy and arguments if they are
    lower."""

    pattern: Required[str]
    apply_to: Literal["queues", "quorum_queues", "classic_queues", "streams", "all"]
    priority: int
    definition: Required[Mapping[str, str | int | float | bool]]
    regions: Sequence[str] | None


class OrderedQueuesArgs(TypedDict, total=False):
    """Quorum queues that keep their order through a promotion."""

    vhost: str
    queues: str | None


class OwnCertificateArgs(TypedDict, total=False):
    """The certificate that applications get when they connect by one of `names`. All other connections
    get one from the stack's CA."""

    secret_name: Input[str] | None
    issuer: IssuerArgs | None
    names: Sequence[str]
    ca: str | None


class PeerRecordArgs(TypedDict, total=False):
    """A member in another stack, as that cluster's output `peer` describes it. It has no secret."""

    host: Required[str]
    cluster_name: Required[str]
    port: int
    primary_port: int
    egress: Sequence[str]
    replicas: int
    domain: str | None
    namespace: str | None
    ca_digest: str | None
    primary: str | None
    epoch: int
    allowed_sources: Sequence[str] | None


class PermissionArgs(TypedDict, total=False):
    """Permissions of a user in one vhost: regular expressions on names."""

    configure: str
    write: str
    read: str


class PlacementArgs(TypedDict, total=False):
    """Scheduling of broker pods."""

    host: Literal["required", "preferred"]
    zone: Literal["required", "preferred"]
    node_selector: Mapping[str, Input[str]]
    tolerations: Sequence[TolerationArgs]
    priority_class: Input[str] | None
    affinity: AffinityArgs
    spread: Sequence[SpreadConstraintArgs]


class PodAffinityArgs(TypedDict, total=False):
    """Pods that brokers run beside, or apart from."""

    requiredDuringSchedulingIgnoredDuringExecution: Sequence[PodTermArgs] | None
    preferredDuringSchedulingIgnoredDuringExecution: Sequence[WeightedPodTermArgs] | None


class PodTermArgs(TypedDict, total=False):
    """Selects the domains in which certain pods run."""

    topologyKey: Required[str]
    labelSelector: LabelSelectorArgs | None
    matchLabelKeys: Sequence[str] | None
    mismatchLabelKeys: Sequence[str] | None
    namespaces: Sequence[str] | None
    namespaceSelector: LabelSelectorArgs | None


class PodsArgs(TypedDict, total=False):
    """Settings of every pod in a region: brokers with their agent, jobs, name servers, Prometheus and
    Alertmanager. A change restarts the brokers one by one."""

    annotations: Mapping[str, Input[str]]
    labels: Mapping[str, Input[str]]
    env: Mapping[str, Input[str] | VariableSourceArgs]
    cpu_limit: str | None
    security_context: Literal["image", "platform"] | SecurityContextArgs


class PolicyArgs(TypedDict, total=False):
    """A policy. At most one applies to each object: the one with the highest priority."""

    pattern: Required[str]
    apply_to: Literal["queues", "quorum_queues", "classic_queues", "streams", "exchanges", "all"]
    priority: int
    definition: Required[Mapping[str, str | int | float | bool]]
    regions: Sequence[str] | None


class PrometheusArgs(TypedDict, total=False):
    """The Prometheus of each region, for kind own."""

    image: Input[str]
    retention: str
    storage: str
    resources: MonitoringResourcesArgs
    remote_write: Sequence[RemoteWriteArgs]


class QueueArgs(TypedDict, total=False):
    """A queue. Most of these keys are set by a policy, so that you can change them later."""

    type: Literal["quorum", "classic", "stream"]
    converted: bool
    durable: bool
    auto_delete: bool
    max_length: int | None
    max_length_bytes: int | None
    overflow: Literal["drop-head", "reject-publish"] | None
    message_ttl: str | None
    dead_letter_exchange: str | None
    dead_letter_routing_key: str | None
    delivery_limit: int | None
    max_priority: int | None
    single_active_consumer: bool
    arguments: Mapping[str, str | int | float | bool]
    regions: Sequence[str] | None


QueueFederationLinkArgs = TypedDict("QueueFederationLinkArgs", {
    "kind": Required[Literal["queue-federation"]],
    "from": Required[str],
    "to": Required[str],
    "vhost": str,
    "queues": Required[str],
    "prefetch": int,
    "ack_mode": Literal["on-confirm", "on-publish", "no-ack"],
    "reconnect_delay": str,
    "heartbeat": int,
}, total=False)


class ReceiverArgs(TypedDict, total=False):
    """A receiver of alerts."""

    name: Required[str]
    kind: Required[Literal["email", "webhook", "slack", "pagerduty"]]
    severities: Sequence[Literal["critical", "warning", "none"]]
    group_wait: str
    group_interval: str
    repeat_interval: str
    url: str | None
    channel: str | None
    to: str | None
    sender: str | None
    smarthost: str | None
    username: str | None


class RemoteWriteArgs(TypedDict, total=False):
    """A server that receives Prometheus' samples, so that they outlive their region."""

    url: Required[str]
    regions: Sequence[str]
    basic_auth: BasicAuthArgs | None
    authorization: AuthorizationArgs | None
    sigv4: SigV4Args | None
    azuread: AzureAdArgs | None
    ca: str | None
    namespace: str | None


class RequirementArgs(TypedDict, total=False):
    """A condition on a label."""

    key: Required[str]
    operator: Required[Literal["In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt"]]
    values: Sequence[str] | None


class ResourcesArgs(TypedDict, total=False):
    """CPU and memory of one broker pod (Kubernetes quantities)."""

    cpu_request: str
    cpu_limit: str | None
    memory: str


class S3Args(TypedDict, total=False):
    """An existing bucket of Amazon S3, or of a compatible server."""

    bucket: Required[Input[str]]
    region: str
    role_arn: Input[str] | None
    endpoint: str | None
    ca: Input[str] | None
    secret_name: Input[str] | None
    namespace: str | None


class SecurityContextArgs(TypedDict, total=False):
    """User and groups of all pods. The images need not know them."""

    run_as_user: Required[int]
    run_as_group: int | None
    fs_group: int | None
    supplemental_groups: Sequence[int]


class ServiceArgs(TypedDict, total=False):
    """How clients and the other regions reach the brokers over AMQPS (port 5671)."""

    type: Literal["LoadBalancer", "NodePort", "ClusterIP"]
    annotations: Mapping[str, Input[str]]
    load_balancer_class: str | None
    ip_family_policy: Literal["SingleStack", "PreferDualStack", "RequireDualStack"] | None
    allowed_sources: Input[Sequence[Input[str]]]
    pods: Input[Sequence[Input[str]]]
    management_api: bool
    external_traffic_policy: Literal["Local", "Cluster"]
    deregistration_delay: str
    node_port: int | None
    primary_node_port: int | None
    extra_ports: Mapping[str, ExtraPortArgs]


class ShovelDestinationArgs(TypedDict, total=False):
    """Destination of a shovel in `to`."""

    queue: str | None
    exchange: str | None
    routing_key: str | None


class ShovelEndArgs(TypedDict, total=False):
    """The source or destination of a vhost's shovel: a queue, an exchange, or an address of AMQP
    1.0."""

    external: str | None
    vhost: str | None
    queue: str | None
    exchange: str | None
    routing_key: str | None
    address: str | None


ShovelLinkArgs = TypedDict("ShovelLinkArgs", {
    "kind": Required[Literal["shovel"]],
    "from": Required[str],
    "to": Required[str],
    "vhost": str,
    "name": Required[str],
    "mode": Required[Literal["move", "copy"]],
    "source": Required['ShovelSourceArgs'],
    "destination": Required['ShovelDestinationArgs'],
    "delete_after": Literal["never", "queue-length"] | int,
    "shared": bool,
    "prefetch": int,
    "ack_mode": Literal["on-confirm", "on-publish", "no-ack"],
    "reconnect_delay": str,
    "message_ttl": str | None,
    "max_backlog": str | None,
    "heartbeat": int,
}, total=False)


class ShovelSourceArgs(TypedDict, total=False):
    """Source of a shovel in `from`: a queue, a stream, or an exchange (with mode: copy)."""

    queue: str | None
    exchange: str | None
    offset: Literal["first", "last", "next"] | int | str | None


class SigV4Args(TypedDict, total=False):
    """A login to Amazon Managed Service for Prometheus, by the pod's identity."""

    role_arn: Input[str] | None


class SpreadConstraintArgs(TypedDict, total=False):
    """One of a pod's `topologySpreadConstraints`, as in Kubernetes."""

    topologyKey: Required[str]
    labelSelector: LabelSelectorArgs | None
    matchLabelKeys: Sequence[str] | None
    maxSkew: int
    whenUnsatisfiable: Literal["DoNotSchedule", "ScheduleAnyway"]
    minDomains: int | None
    nodeAffinityPolicy: Literal["Honor", "Ignore"] | None
    nodeTaintsPolicy: Literal["Honor", "Ignore"] | None


class StorageClassArgs(TypedDict, total=False):
    """The storage class of the brokers' volumes."""

    name: Input[str] | None


class SynchronousArgs(TypedDict, total=False):
    """A publisher gets its confirm only when a standby has the message too."""

    queues: Required[Sequence[SynchronousQueuesArgs]]
    without_standby: Required[Literal["refuse", "continue"]]
    timeout: str


class SynchronousQueuesArgs(TypedDict, total=False):
    """Quorum queues whose confirms wait for a standby."""

    vhost: str
    queues: str | None


class ThresholdsArgs(TypedDict, total=False):
    """Thresholds of the alerts in docs/alerts.md."""

    link_lag: str
    mark_age: str
    clock_difference: str
    queue_age: str
    queue_ready: int
    queue_unacknowledged: int
    queue_filling: float
    connections: float
    connection_churn: int
    backup_age: str
    drill_age: str | None
    certificate: str
    certificate_critical: str


class TlsArgs(TypedDict, total=False):
    """Lifetimes of the certificates of the stack's own CA."""

    ca_validity: str
    certificate_validity: str
    link_validity: str | None
    link_generations: Mapping[str, int]
    server_generations: Mapping[str, int]
    renew_before: str
    nodes_ca: Literal["region", "both"]


class TolerationArgs(TypedDict, total=False):
    """A toleration of broker pods, as in Kubernetes."""

    key: str | None
    operator: Literal["Equal", "Exists"]
    value: str | None
    effect: Literal["NoSchedule", "PreferNoSchedule", "NoExecute"] | None
    tolerationSeconds: int | None


class TopicPermissionArgs(TypedDict, total=False):
    """Regular expressions on the routing keys that a user may use with a topic exchange, in addition to
    its permissions. RabbitMQ replaces `{username}`, `{vhost}` and, for MQTT, `{client_id}` in them."""

    write: str
    read: str


class TopologyArgs(TypedDict, total=False):
    """Vhosts and users. They are the same in every region, except objects with the key `regions`."""

    vhosts: Mapping[str, VhostArgs]
    users: Mapping[str, UserArgs]
    password_generations: Mapping[str, int]
    limits: LimitsArgs


class UserArgs(TypedDict, total=False):
    """A RabbitMQ user of an application, or of an operator."""

    role: Required[Literal["producer", "consumer", "application", "monitoring", "administrator"]]
    vhosts: Sequence[str] | None
    permissions: Mapping[str, PermissionArgs]
    topics: Mapping[str, Mapping[str, TopicPermissionArgs]]
    password: Literal["generated", "given", "hashed"]
    tags: Sequence[str]
    limits: UserLimitsArgs | None
    fenced: bool


class UserLimitsArgs(TypedDict, total=False):
    """Limits of an application's user, per region."""

    max_connections: int
    max_channels: int


class VariableSourceArgs(TypedDict, total=False):
    """Where Kubernetes reads the value of an environment variable when a container starts."""

    secret_name: Input[str] | None
    config_map: Input[str] | None
    key: str | None
    field: str | None


class VhostArgs(TypedDict, total=False):
    """A virtual host."""

    description: str
    tags: Sequence[str]
    default_queue_type: Literal["quorum", "classic", "stream"]
    convert_classic_queues: bool
    exchanges: Mapping[str, ExchangeArgs]
    queues: Mapping[str, QueueArgs]
    bindings: Sequence[BindingArgs]
    policies: Mapping[str, PolicyArgs]
    operator_policies: Mapping[str, OperatorPolicyArgs]
    shovels: Mapping[str, VhostShovelArgs]
    upstreams: Mapping[str, VhostUpstreamArgs]
    limits: VhostLimitsArgs | None


class VhostLimitsArgs(TypedDict, total=False):
    """Limits of a vhost, per region."""

    max_connections: int
    max_queues: int


class VhostShovelArgs(TypedDict, total=False):
    """A shovel within a region's cluster, or from or to a cluster outside the stack."""

    source: Required[ShovelEndArgs]
    destination: Required[ShovelEndArgs]
    prefetch: int
    consumer_arguments: Mapping[str, str | int | float | bool]
    publish_properties: Mapping[str, str | int | float | bool]
    properties: Mapping[str, str]
    application_properties: Mapping[str, str]
    message_annotations: Mapping[str, str]
    forward_headers: bool
    timestamp_header: bool
    reconnect_delay: str
    regions: Sequence[str] | None


class VhostUpstreamArgs(TypedDict, total=False):
    """A federation upstream. Policies name it by `federation-upstream` or `federation-upstream-
    pattern`."""

    external: str | None
    vhost: str | None
    exchange: str | None
    queue: str | None
    prefetch: int
    max_hops: int
    expires: str | None
    message_ttl: str | None
    queue_type: Literal["classic", "quorum"] | None
    reconnect_delay: str
    trust_user_id: bool
    regions: Sequence[str] | None


class WeightedNodeTermArgs(TypedDict, total=False):
    """Nodes that the scheduler prefers."""

    weight: Required[int]
    preference: Required[NodeTermArgs]


class WeightedPodTermArgs(TypedDict, total=False):
    """A term that the scheduler follows if it can."""

    weight: Required[int]
    podAffinityTerm: Required[PodTermArgs]
