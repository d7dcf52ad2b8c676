# Generated from the settings' models by `python -m scripts.schema --write`. Do not edit.
"""The types of the components' keyword arguments, with the meaning and the default of each key."""

# fmt: off

from collections.abc import Awaitable, Mapping, Sequence
from typing import Literal, Required, TypeAlias, TypedDict, TypeVar

from pulumi import Output

_T = TypeVar("_T")

Input: TypeAlias = _T | Awaitable[_T] | Output[_T]
"""The same type as `pulumi.Input`, whose forward reference `typing.get_type_hints` can't resolve."""


class AdvertiseArgs(TypedDict, total=False):
    """Address at which other regions and clients reach the brokers, if there is no load balancer."""

    host: Required[Input[str]]
    """IP address or DNS name, without scheme and port."""

    port: int
    """AMQPS port. Default: `5671`."""

    primary_port: int
    """Port of the page /primary, which health checks request in a stack with a standby. Default: `15682`."""


class AksNetworkArgs(TypedDict, total=False):
    """Address ranges of an AKS cluster, and the ports and flow logs of a new virtual network."""

    cidr: Input[str]
    """Address range of the virtual network, /16 to /20; it may not overlap another region's. Default:
    `"10.0.0.0/16"`."""

    services: Input[str]
    """Address range of Kubernetes Services, used inside the cluster only. Default: `"172.20.0.0/16"`."""

    pods: Input[str]
    """Address range of the pods' overlay network, used inside the cluster only. Default:
    `"172.21.0.0/16"`."""

    public_ports: Sequence[int]
    """TCP ports that the network security group opens to the internet, for load balancers. Default: empty."""

    network_watcher_group: Input[str]
    """Resource group of the subscription's Network Watcher, for the flow logs. Default:
    `"NetworkWatcherRG"`."""

    network_watcher: Input[str] | None
    """Name of the Network Watcher; by default NetworkWatcher_<location>, which Azure creates itself.
    Default: `None`."""


_AlertChangeArgs = TypedDict("_AlertChangeArgs", {"for": str | None}, total=False)


class AlertChangeArgs(_AlertChangeArgs, total=False):
    """Changes to an alert of docs/alerts.md.

    `for`: How long the condition must hold before the alert fires; 0s: at once. Default: `None`."""

    severity: Literal["critical", "warning"] | None
    """Severity label, by which receivers choose alerts: critical pages somebody. Default: `None`."""


class MonitoringResourcesArgs(TypedDict, total=False):
    """CPU and memory of a pod (Kubernetes quantities)."""

    cpu_request: str
    """CPU request. Default: `"100m"`."""

    memory: str
    """Memory request and limit. Default: `"1Gi"`."""


class ApiArgs(TypedDict, total=False):
    """Access to the cluster's Kubernetes API."""

    authorized: Required[Input[Sequence[Input[str]]]]
    """Address ranges (CIDR) of operators and CI runners, the only ones that may connect."""

    public: bool
    """Whether the API has a public endpoint, restricted to the authorized ranges. With false, you can only
    deploy from inside the region's network. Default: `True`."""


class AuthenticationArgs(TypedDict, total=False):
    """Logins of users that RabbitMQ does not keep itself. Their rights come from the same backend."""

    backends: Required[Sequence[Literal["ldap", "oauth2", "http"]]]
    """RabbitMQ's backends that are asked, in this order, for users that its internal one does not let in.
    Their keys, such as `auth_ldap.*`, go under `configuration.additional`. LDAP needs
    `auth_ldap.queries.vhost_access`, and HTTP needs `auth_http.http_method`."""

    servers: Required[Sequence[str]]
    """Address ranges (CIDR) of the servers, to which network policies let brokers connect."""

    ports: Required[Sequence[int]]
    """Ports of the servers. On 636, LDAP uses TLS by default."""

    ca: str | None
    """CA certificates (PEM) that the servers are verified with; those of the image by default. Default:
    `None`."""

    secrets: Sequence[str]
    """Keys of rabbitmq.conf that hold a password, such as auth_ldap.dn_lookup_bind.password. Each value is
    in the stack's secret `warren:login-<key>` (pulumi config set --secret). Default: empty."""


class AuthorizationArgs(TypedDict, total=False):
    """A login by a bearer token."""

    secret_name: Required[str]
    """An existing Secret in the brokers' namespace, with the key `token`."""


class AutomaticFailoverArgs(TypedDict, total=False):
    """A standby replaces a lost primary without a person, if a majority of the voters agrees."""

    witness: str | None
    """The third voter, for a stack with one standby. It is never primary. Unless it is the end of a link,
    it gets none of the topology, and has one broker unless its own `broker.replicas` says otherwise.
    Default: `None`."""

    lease: str
    """For how long a majority promises the primary to open no other region. The primary closes a tenth of
    it earlier, at least 1s. An outage lasts about this long and a few seconds more; a shorter one may
    not outlast the loss of one broker. 5s to 5m. Default: `"15s"`."""

    max_lag: str
    """A standby whose replica is further behind is not promoted, and an alert calls a person. 5s to 10m.
    Default: `"30s"`."""

    max_stall: str
    """A primary that the voters still hear is replaced only after it has confirmed nothing for this long.
    It is never replaced for a memory or disk alarm, nor by a standby that has an alarm. 30s to 7d.
    Default: `"5m"`."""

    hold_down: str
    """Time after an automatic promotion in which a stalled primary (`max_stall`) is not replaced. A lost
    primary is replaced at any time. 10s to 7d. Default: `"10m"`."""


class AutoscalingArgs(TypedDict, total=False):
    """Adds brokers under load. It never removes any, since brokers hold members of queues."""

    max_replicas: Required[int]
    """Maximum number of brokers: odd, and more than `replicas`, which is the minimum."""

    cpu: float | None
    """Average use of `resources.cpu_request` above which a broker is added, as a fraction. Default: `0.7`."""

    memory: float | None
    """The same for `resources.memory`. Off by default, since Kubernetes counts the page cache too, which
    adding brokers does not reduce. Default: `None`."""

    sustained: str
    """How long the load must last before a broker is added; up to 1h. Default: `"5m"`."""

    pause: str
    """Time between two added brokers; 1m to 30m. A new broker takes effect only once it has joined and
    clients have connected to it. Default: `"10m"`."""


class AwsExistingNetworkArgs(TypedDict, total=False):
    """An existing VPC with subnets in three zones."""

    cidr: Required[Input[str]]
    """Address range that contains the nodes' subnets. The ranges that warren allocates may not overlap it."""

    egress: Required[Input[Sequence[Input[str]]]]
    """Address ranges (CIDR) of the nodes' outgoing connections, such as those of your NAT gateways. Linked
    regions allow them."""

    vpc: Required[Input[str]]
    """ID of the VPC."""

    private_subnets: Required[Input[Sequence[Input[str]]]]
    """IDs of three subnets in different zones, for nodes, pods and an internal load balancer. Another
    order replaces the node groups."""

    public_subnets: Input[Sequence[Input[str]]] | None
    """IDs of three subnets in the same zones with a route to an internet gateway; required for a public
    load balancer. Default: `None`."""


class HealthCheckArgs(TypedDict, total=False):
    """The DNS service's health check of each region, which decides where the global name points."""

    enabled: bool | None
    """Whether the DNS service checks the regions. Without checks, each update points the global name to
    the primary. By default false if the primary and all standbys have an internal load balancer or
    advertise a private IP address. Default: `None`."""

    kind: Literal["tcp", "https"] | None
    """Protocol; by default https with a standby, otherwise tcp. Default: `None`."""

    port: int | None
    """Port; by default 15682 for https, 5671 for tcp. Cloud DNS reaches 15682 by port 61682. Default:
    `None`."""

    path: str
    """Path of the page; https only. Default: `"/primary"`."""

    interval: Literal[10, 30]
    """Interval in seconds. Default: `10`."""

    failures: int
    """Failed checks in a row after which the global name leaves a region; with https and dr.automatic the
    default is 2. With 1, a single silent broker can move the name. Default: `3`."""


class AwsNodesArgs(TypedDict, total=False):
    """Nodes of an AWS region: a managed node group in each zone."""

    machine_type: str
    """EC2 instance type: 4 vCPU, 16 GiB. Default: `"m7i.xlarge"`."""

    per_zone: int
    """Nodes in each of the three zones. Default: `1`."""

    disk_gb: int
    """Root volume in GiB. Default: `50`."""

    spot: bool
    """Uses spot nodes, which cost less, but which the cloud can evict at any time, also all at once. A
    change replaces the node pools. Default: `False`."""

    release_version: str | None
    """Release of the nodes' image, such as 1.36.1-20261210. Raise it to patch the nodes, which replaces
    them. Without it, existing nodes keep their image. Default: `None`."""


class ManagementIngressArgs(TypedDict, total=False):
    """An Ingress for RabbitMQ's management UI, with TLS and from the given address ranges only."""

    host: Required[Input[str]]
    """Host name of the management UI."""

    ingress_class: str
    """Ingress class. Default: `"nginx"`."""

    controller_namespace: str
    """Namespace of the ingress controller, which network policies let connect to the UI. Default:
    `"ingress-nginx"`."""

    tls_secret: Required[Input[str]]
    """TLS Secret in the brokers' namespace, from a CA that browsers trust. cert-manager writes it if
    `annotations` name an issuer; the controller may then reach its HTTP-01 solver."""

    allowed_sources: Required[Input[Sequence[Input[str]]]]
    """Address ranges (CIDR) of the operators. 0.0.0.0/0 is refused."""

    annotations: Mapping[str, Input[str]]
    """Additional annotations; they override warren's. Default: empty."""

    sources_enforced_by: Literal["ingress-nginx", "own"] | None
    """What enforces allowed_sources. ingress-nginx: warren's annotations, which only that controller
    reads; the default if `ingress-nginx` is in the name of the class or of the controller's namespace.
    own: you have given the ranges to another controller, or to a firewall in front of it. An Ingress
    with neither is refused. Default: `None`."""


class AwsStorageArgs(TypedDict, total=False):
    """EBS volumes of the brokers."""

    type: Literal["gp3", "io2"]
    """EBS volume type. Default: `"gp3"`."""

    iops: int
    """IOPS. Default: `3000`."""

    throughput: int | None
    """Throughput in MiB/s; gp3 only. Default: `125`."""

    reclaim: Literal["Retain", "Delete"]
    """Reclaim policy of the volumes. Default: `"Retain"`."""


class AzureAdArgs(TypedDict, total=False):
    """A login to an Azure Monitor workspace, by Microsoft Entra Workload ID."""

    data_collection_rule: str | None
    """Resource ID of the workspace's data collection rule. In a region with `cloud: azure`, warren creates
    an identity that may publish to it. Default: `None`."""

    client_id: Input[str] | None
    """In its place: the client ID of your own managed identity. Default: `None`."""


class AzureBlobArgs(TypedDict, total=False):
    """An existing container of Azure Blob Storage."""

    account: Required[Input[str]]
    """Name of the storage account."""

    container: Required[Input[str]]
    """Name of the container."""

    client_id: Required[Input[str]]
    """Client ID of the managed identity, for Microsoft Entra Workload ID."""

    endpoint_suffix: Literal["core.windows.net", "core.chinacloudapi.cn", "core.usgovcloudapi.net"] | None
    """Domain of the account; by default that of the region's location, or the global one. Default: `None`."""


class AzureExistingNetworkArgs(TypedDict, total=False):
    """An existing virtual network in the region's subscription and location."""

    cidr: Required[Input[str]]
    """Address range that contains the nodes' subnets. The ranges that warren allocates may not overlap it."""

    egress: Required[Input[Sequence[Input[str]]]]
    """Address ranges (CIDR) of the nodes' outgoing connections, such as those of your NAT gateways. Linked
    regions allow them."""

    resource_group: Required[Input[str]]
    """Resource group of the virtual network."""

    virtual_network: Required[Input[str]]
    """Name of the virtual network."""

    subnets: Required[Input[Sequence[Input[str]]]]
    """Names of the nodes' subnets: one for all zones, or three for zones 1, 2 and 3."""

    outbound_type: Literal["userAssignedNATGateway", "userDefinedRouting"]
    """AKS' outbound type: the subnets have a NAT gateway, or a route table with a default route to your
    firewall. Default: `"userAssignedNATGateway"`."""


class AzureNodesArgs(TypedDict, total=False):
    """Nodes of an Azure region: a node pool in each zone, and a system node pool for AKS' own pods."""

    machine_type: str
    """VM size: 4 vCPU, 16 GiB. Default: `"Standard_D4s_v5"`."""

    per_zone: int
    """Nodes in each of the three zones. Default: `1`."""

    disk_gb: int
    """OS disk in GiB. Default: `64`."""

    system_machine_type: str
    """VM size of the system node pool, with 4 or more vCPUs, as AKS requires. AKS can't change it: without
    this key an existing cluster keeps its size. Default: `"Standard_D4s_v5"`."""

    spot: bool
    """Uses spot nodes, which cost less, but which the cloud can evict at any time, also all at once. A
    change replaces the node pools. Default: `False`."""


class MaintenanceArgs(TypedDict, total=False):
    """Weekly maintenance window for upgrades of control plane and nodes. Use a different day for each
    region."""

    day: Literal["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"]
    """Day of the week. Default: `"Sunday"`."""

    start: str
    """Start as hh:mm in UTC. Default: `"00:00"`."""

    hours: int
    """Length in hours. GKE requires 48 hours in 32 days, so 12 per week. Default: `12`."""


class AzureStorageArgs(TypedDict, total=False):
    """Managed disks of the brokers."""

    sku: Literal["Premium_LRS", "Premium_ZRS", "PremiumV2_LRS"]
    """Disk type. ZRS survives the loss of a zone; with V2 you set the IOPS. Default: `"Premium_LRS"`."""

    iops: int | None
    """IOPS; PremiumV2_LRS only. Default: `None`."""

    throughput: int | None
    """Throughput in MB/s; PremiumV2_LRS only. Default: `None`."""

    reclaim: Literal["Retain", "Delete"]
    """Reclaim policy of the disks. Default: `"Retain"`."""

    resource_group: Literal["region", "nodes"]
    """Resource group of new disks: the region's, or the one of AKS' nodes, which is deleted with the
    cluster. Without this key an existing storage class keeps its group. Default: `"region"`."""


class ManagedBucketsArgs(TypedDict, total=False):
    """A bucket for each region, which warren creates in that region's cloud, with identity and rights."""

    aws: str | None
    """AWS region of the buckets of regions on AWS; not their own. Default: `None`."""

    azure: str | None
    """Location of the storage accounts of regions on Azure; not their own. Default: `None`."""

    gcp: str | None
    """Google Cloud region of the buckets of regions on Google Cloud; not their own. Default: `None`."""

    exists: bool
    """Uses the buckets that a destroyed or lost stack of the same name has left, and creates only
    identities and rights. Default: `False`."""


class S3Args(TypedDict, total=False):
    """An existing bucket of Amazon S3, or of a compatible server."""

    bucket: Required[Input[str]]
    """Name of the bucket."""

    region: str
    """Region of the bucket. Default: `"us-east-1"`."""

    role_arn: Input[str] | None
    """Role to assume, by IAM roles for service accounts. Leave it out with EKS Pod Identity. Default:
    `None`."""

    endpoint: str | None
    """URL of a compatible server; Amazon's by default. Default: `None`."""

    ca: Input[str] | None
    """CA certificates (PEM) of `endpoint`; the public ones by default. Default: `None`."""

    secret_name: Input[str] | None
    """For an `endpoint` without workload identity: a Secret in the brokers' namespace with
    AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Default: `None`."""

    namespace: str | None
    """Namespace of `endpoint`, if it runs in the region's Kubernetes cluster: network policies then allow
    connections to the pods there. Default: `None`."""


class CloudStorageArgs(TypedDict, total=False):
    """An existing bucket of Google Cloud Storage."""

    bucket: Required[Input[str]]
    """Name of the bucket."""

    service_account: Input[str] | None
    """Google service account to impersonate. Leave it out if the Kubernetes ServiceAccount has the rights
    itself. Default: `None`."""


class BackupVolumeArgs(TypedDict, total=False):
    """An existing volume."""

    claim: Required[Input[str]]
    """A PersistentVolumeClaim in the brokers' namespace."""


class BasicAuthArgs(TypedDict, total=False):
    """A login by user and password."""

    username: Required[str]
    """The user."""

    secret_name: Required[str]
    """An existing Secret in the brokers' namespace, with the key `password`."""


class BindingArgs(TypedDict, total=False):
    """A binding from an exchange to a queue or another exchange."""

    exchange: Required[str]
    """Source exchange."""

    queue: str | None
    """Destination queue. Default: `None`."""

    to_exchange: str | None
    """Destination exchange. Default: `None`."""

    routing_key: str
    """Binding key. A binding of a direct exchange has to give it. Default: `"#"`."""

    arguments: Mapping[str, str | int | float | bool]
    """Arguments, such as headers to match. Headers that begin with `x-` count too. Default: empty."""

    regions: Sequence[str] | None
    """Regions that have it; all by default. Default: `None`."""


class ResourcesArgs(TypedDict, total=False):
    """CPU and memory of one broker pod (Kubernetes quantities)."""

    cpu_request: str
    """CPU that the scheduler reserves for one broker. Default: `"2"`."""

    cpu_limit: str | None
    """CPU limit; none by default, since a throttled broker misses heartbeats. Default: `None`."""

    memory: str
    """Memory request and limit. They are equal, so that the broker knows how much it has. Default:
    `"4Gi"`."""


class ConfigurationArgs(TypedDict, total=False):
    """Settings of rabbitmq.conf, with RabbitMQ's names and units."""

    vm_memory_high_watermark: float
    """Fraction of the pod's memory at which the memory alarm blocks publishers. Default: `0.6`."""

    disk_free_limit: str
    """Free disk space below which the disk alarm blocks publishers. Default: `"2G"`."""

    heartbeat: int
    """AMQP heartbeat timeout in seconds. Default: `60`."""

    channel_max: int
    """Channels that one connection may open; 0 for no limit. Default: `2047`."""

    queue_leader_locator: Literal["balanced", "client-local"] | None
    """Where new queues get their leaders. By default `balanced` in a region with classic queues or more
    than three brokers, and otherwise `client-local`, which needs less CPU. Default: `None`."""

    partition_handling: Literal["pause_minority", "autoheal", "ignore"]
    """`cluster_partition_handling`, for RabbitMQ before 4.3. Later versions use Khepri, which needs none.
    Default: `"pause_minority"`."""

    log_level: Literal["debug", "info", "warning", "error", "critical", "none"]
    """Level of the console log. Default: `"info"`."""

    log_format: Literal["text", "json"]
    """Format of the console log: lines of text, or one JSON object a line. The keys
    `log.console.formatter.*` in `additional` change its details. Default: `"text"`."""

    collect_statistics_interval: int
    """Interval of connection and queue statistics in milliseconds. Default: `10000`."""

    consumer_timeout: int
    """Delivery acknowledgement timeout in milliseconds: then the message is requeued and the consumer is
    cancelled. Since RabbitMQ 4.3 for quorum queues only, and not for converted ones. Default:
    `1800000`."""

    max_message_size: int
    """Maximum message size in bytes. Default: `16777216`."""

    additional: Mapping[str, str | int | float | bool]
    """Other rabbitmq.conf keys. Those that warren sets itself are refused, and those that RabbitMQ does
    not have. Default: empty."""


class ClientCaArgs(TypedDict, total=False):
    """CAs of applications' client certificates. A certificate logs in as the user of its common name, but
    never as one of warren's own users or as an administrator."""

    secret_name: Required[Input[str]]
    """An existing Secret in the brokers' namespace."""

    key: str
    """Its key with the root CAs' certificates (PEM). Default: `"ca.crt"`."""


class NameServerResourcesArgs(TypedDict, total=False):
    """CPU and memory of one name server (Kubernetes quantities)."""

    cpu_request: str
    """CPU request. Default: `"50m"`."""

    memory: str
    """Memory request and limit. Default: `"128Mi"`."""


class NameServerServiceArgs(TypedDict, total=False):
    """Service of a region's name servers: port 53, UDP and TCP."""

    type: Literal["LoadBalancer", "ClusterIP"]
    """Type of the Kubernetes Service. ClusterIP if only the region's own cluster uses it, or has no load
    balancers. Default: `"LoadBalancer"`."""

    annotations: Mapping[str, Input[str]]
    """Annotations of the Service, for example for an internal load balancer, or for UDP and TCP on one.
    Default: empty."""

    allowed_sources: Input[Sequence[Input[str]]]
    """Address ranges (CIDR) that may send queries; broker.service.allowed_sources by default. Default:
    empty."""


class ExclusionArgs(TypedDict, total=False):
    """Queues that are not replicated. Write `vhost`, `queues` or both."""

    vhost: str | None
    """Their vhost, which the stack need not declare. By default all vhosts. Default: `None`."""

    queues: str | None
    """Regular expression on queue names. By default the whole vhost stays out, with its definitions.
    Default: `None`."""


class OrderedQueuesArgs(TypedDict, total=False):
    """Quorum queues that keep their order through a failover."""

    vhost: str | None
    """Their vhost, which the stack need not declare. By default all vhosts. Default: `None`."""

    queues: str | None
    """Regular expression on queue names. By default all quorum queues. Default: `None`."""


class EksNetworkArgs(TypedDict, total=False):
    """Address ranges of an EKS cluster."""

    cidr: Input[str]
    """Address range of the VPC, /16 to /20; it may not overlap another region's. Default: `"10.0.0.0/16"`."""

    services: Input[str]
    """Address range of Kubernetes Services, used inside the cluster only. Default: `"172.20.0.0/16"`."""

    security_group_rules: int
    """The account's quota of inbound rules per security group (L-0EA8095F). Each source range of the
    brokers' load balancer needs two, or three with a standby. Default: `60`."""


class ExchangeArgs(TypedDict, total=False):
    """An exchange. It is declared in every region, unless `regions` lists some."""

    type: Literal["direct", "fanout", "topic", "headers", "x-consistent-hash", "x-local-random", "x-random", "x-modulus-hash", "x-recent-history", "x-delayed-message"]
    """Exchange type. Those of plugins need the plugin in `broker.plugins`. Default: `"topic"`."""

    durable: bool
    """Whether it survives a restart of the broker. Default: `True`."""

    auto_delete: bool
    """RabbitMQ deletes it when its last binding is removed. `up` creates it again when it changes the
    topology. Links can't use it. Default: `False`."""

    internal: bool
    """Accepts messages only from other exchanges. An internal exchange can't be federated. Default:
    `False`."""

    alternate_exchange: str | None
    """Exchange for unroutable messages. Default: `None`."""

    arguments: Mapping[str, str | int | float | bool]
    """Additional arguments. Default: empty."""

    regions: Sequence[str] | None
    """Regions that have it; all by default. Default: `None`."""


class StorageClassArgs(TypedDict, total=False):
    """The storage class of the brokers' volumes."""

    name: Input[str] | None
    """Name of an existing StorageClass; the cluster's default one if left out. Default: `None`."""


class ExternalArgs(TypedDict, total=False):
    """A RabbitMQ cluster outside the stack. The stack's brokers connect to it, never the other way round."""

    uri: str | None
    """Its address as brokers reach it: amqps://host:port, or amqp:// without TLS. Default: `None`."""

    uris: Sequence[str]
    """In place of `uri`: the addresses of several of its brokers. Each connection takes one at random.
    Shovels of AMQP 1.0 only use the first. Default: empty."""

    user: str | None
    """The user to log in as. Its password is in the stack's secret `warren:external-<name>` (pulumi config
    set --secret). Default: `None`."""

    client_certificate: bool
    """Brokers present the certificate and private key (PEM) in the stack's secret
    `warren:external-<name>.pem`. Without `user`, they log in by that certificate. Default: `False`."""

    sasl: Literal["external", "anonymous"]
    """SASL mechanism of AMQP 1.0 shovels that have a client certificate and no `user`. Default:
    `"external"`."""

    ca: str | None
    """CA certificates (PEM) that it is verified with; the public ones by default. Default: `None`."""

    server_name: str | None
    """Name in its certificate for AMQPS; the host of `uri` by default. Default: `None`."""

    tls_versions: Sequence[Literal["tlsv1.2", "tlsv1.3"]]
    """TLS versions that shovels of AMQP 1.0 offer; both by default. Default: empty."""

    heartbeat: int
    """Heartbeat timeout of AMQP 0-9-1 connections, in seconds. Default: `30`."""

    management: str | None
    """URL of its management API, for `warren migrate`. Default: `None`."""

    addresses: Sequence[str]
    """Address ranges (CIDR) in which network policies let brokers connect to its port. By default the host
    of `uri` if that is an address, otherwise all. Default: empty."""

    namespace: str | None
    """Its namespace, if it runs in a region's Kubernetes cluster: network policies then let brokers
    connect to the pods there too. Default: `None`."""


class ExtraPortArgs(TypedDict, total=False):
    """A TCP port for clients: that of a plugin which warren does not know, or a second one of a protocol."""

    port: Required[int]
    """Port of the Services."""

    target_port: int | None
    """Port that brokers listen on; `port` by default. Default: `None`."""


_FederationLinkArgs = TypedDict("_FederationLinkArgs", {"from": Required[str]}, total=False)


class FederationLinkArgs(_FederationLinkArgs, total=False):
    """Exchange federation: republishes messages of an exchange in `from` to the same exchange in `to`.

    `from`: Upstream region, where messages are published; `primary` follows a failover."""

    kind: Literal["federation"]
    """Says which kind this is; the other keys depend on it. Default: `"federation"`."""

    to: Required[str]
    """Downstream region, which runs the link and republishes the messages; `primary` follows a failover."""

    vhost: str
    """The vhost, which has the same name in both regions. Default: `"/"`."""

    prefetch: int
    """Unacknowledged messages in transit, which other consumers can't get meanwhile. It limits the rate to
    prefetch / round trip time. Default: `1000`."""

    reconnect_delay: str
    """Delay before a failed link reconnects. Default: `"5s"`."""

    follow_primary: bool
    """Whether a source that has a standby, or is one, stands for whichever of them is the primary. With
    false the link carries only what is published in the source itself. Default: `True`."""

    ack_mode: Literal["on-confirm", "on-publish", "no-ack"]
    """Acknowledgement mode. Only on-confirm loses no messages; the others are faster. Default:
    `"on-confirm"`."""

    heartbeat: int
    """Seconds; how soon a silent WAN is noticed (twice this). With `to: primary` the default is 5.
    Default: `10`."""

    message_ttl: str | None
    """For an exchange as the source: age at which messages that wait for the link are dropped; never by
    default. Default: `None`."""

    max_backlog: str | None
    """For each exchange of your own clusters as the source: maximum size of the messages that wait for the
    link. By default an eighth of the disk space of the source's brokers, less with more than four such
    queues. Default: `None`."""

    overflow: Literal["reject-publish", "drop-head"]
    """What happens at max_backlog. reject-publish refuses the exchange's publishers until the link catches
    up; drop-head drops the oldest waiting messages. Default: `"reject-publish"`."""

    max_hops: int
    """Maximum number of federation links that a message of an exchange may cross. 1 prevents loops of
    links in both directions. Default: `1`."""

    exchanges: Required[str]
    """Regular expression on exchange names. No queue may have the name of one of them. It covers an
    exchange of RabbitMQ's own only if it has the full name, such as ^amq[.]topic$."""


class GcpExistingNetworkArgs(TypedDict, total=False):
    """An existing VPC network or Shared VPC, with a subnet in the region."""

    cidr: Required[Input[str]]
    """Address range that contains the nodes' subnets. The ranges that warren allocates may not overlap it."""

    egress: Required[Input[Sequence[Input[str]]]]
    """Address ranges (CIDR) of the nodes' outgoing connections, such as those of your NAT gateways. Linked
    regions allow them."""

    host_project: Input[str] | None
    """ID of a Shared VPC's host project; the region's project by default. Default: `None`."""

    vpc: Required[Input[str]]
    """Name of the VPC network."""

    subnet: Required[Input[str]]
    """Name of the nodes' subnet."""

    pods_range: Required[Input[str]]
    """Name of the subnet's secondary range for pods."""

    pods_cidr: Required[Input[str]]
    """Addresses of that range, which network policies need. Each node takes a /25."""

    services_range: Input[str] | None
    """Name of the subnet's secondary range for Services; a range that GKE manages by default. Default:
    `None`."""

    control_plane: Input[str] | None
    """An unused /28 for the control plane's private endpoint; by default it has an address in the nodes'
    subnet. Default: `None`."""


class GcpNodesArgs(TypedDict, total=False):
    """Nodes of a Google Cloud region: a node pool in each zone."""

    machine_type: str
    """Machine type: 4 vCPU, 16 GiB. Default: `"n2-standard-4"`."""

    per_zone: int
    """Nodes in each of the three zones. Default: `1`."""

    disk_gb: int
    """Boot disk in GiB. Default: `50`."""

    spot: bool
    """Uses spot nodes, which cost less, but which the cloud can evict at any time, also all at once. A
    change replaces the node pools. Default: `False`."""


class GcpStorageArgs(TypedDict, total=False):
    """Persistent disks of the brokers."""

    type: Literal["pd-ssd", "pd-balanced", "hyperdisk-balanced"]
    """Disk type. Default: `"pd-ssd"`."""

    iops: int | None
    """IOPS; Hyperdisk only. Default: `None`."""

    throughput: int | None
    """Throughput in MiB/s; Hyperdisk only. Default: `None`."""

    reclaim: Literal["Retain", "Delete"]
    """Reclaim policy of the disks. Default: `"Retain"`."""


class GkeNetworkArgs(TypedDict, total=False):
    """Address ranges of a new VPC network."""

    cidr: Input[str]
    """Address range of nodes, pods, Services and control plane, /16 to /20; it may not overlap another
    region's. Default: `"10.0.0.0/16"`."""

    nat_addresses: int
    """Number of static NAT addresses for outgoing connections. Default: `2`."""


class IssuerArgs(TypedDict, total=False):
    """An existing issuer of cert-manager, as in a Certificate's `issuerRef`."""

    name: Required[Input[str]]
    """Name of the issuer."""

    kind: str
    """Issuer (in the brokers' namespace), ClusterIssuer, or the kind of an external issuer. Default:
    `"Issuer"`."""

    group: str
    """API group of the issuer. Default: `"cert-manager.io"`."""


class IstioArgs(TypedDict, total=False):
    """DestinationRule and VirtualService for Istio 1.22 or later, by which its sidecars and gateways reach
    the brokers."""

    max_connections: int
    """`maxConnections`: connections that one proxy opens to a region's brokers. Default: `1000`."""

    connect_timeout: str
    """`connectTimeout` of a TCP connection to a broker. Default: `"5s"`."""

    keepalive_time: str
    """`tcpKeepalive.time`: idle time before the first keepalive probe. Default: `"60s"`."""

    keepalive_interval: str
    """`tcpKeepalive.interval`: time between probes. Default: `"10s"`."""

    keepalive_probes: int
    """`tcpKeepalive.probes`: unanswered probes after which a connection is closed. Default: `3`."""

    failures: int
    """`consecutive5xxErrors`: refused connections in a row after which a proxy ejects a broker. Default:
    `3`."""

    failure_interval: str
    """`interval` of outlier detection. Default: `"10s"`."""

    ejection_time: str
    """`baseEjectionTime`: how long a broker is ejected; longer each time. Default: `"30s"`."""

    max_ejected: float
    """`maxEjectionPercent` as a fraction: brokers that may be ejected at the same time. Default: `0.33`."""

    gateway: str | None
    """An existing Gateway as namespace/name, with a server of TLS mode PASSTHROUGH. It routes the regions'
    host names to the brokers. `allowed_sources` does not apply to connections by it. Default: `None`."""


class RequirementArgs(TypedDict, total=False):
    """A condition on a label."""

    key: Required[str]
    """Key of the label."""

    operator: Required[Literal["In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt"]]
    """Gt and Lt are for nodes only."""

    values: Sequence[str] | None
    """Values to compare with. Default: `None`."""


class UserLimitsArgs(TypedDict, total=False):
    """Limits of an application's user, per region."""

    max_connections: int
    """Maximum number of connections of this user; -1 for no limit. Default: `-1`."""

    max_channels: int
    """Maximum number of channels of this user; -1 for no limit. Default: `-1`."""


class VhostLimitsArgs(TypedDict, total=False):
    """Limits of a vhost, per region."""

    max_connections: int
    """Maximum number of connections; -1 for no limit. Links' connections count too, and are refused at the
    limit, so leave room for them. Default: `-1`."""

    max_queues: int
    """Maximum number of queues, including those that links need; -1 for no limit. Default: `1000`."""


class LinkLimitsArgs(TypedDict, total=False):
    """Limits of a link's user in the upstream region. The links from one region to another share a user."""

    connections_per_exchange: int
    """Connections per exchange. A link needs one; after a network failure the broker counts the lost one
    too until its heartbeat times out. Default: `4`."""

    channels_per_connection: int
    """Channels per connection; a link uses two. Default: `4`."""


_MigrationArgs = TypedDict("_MigrationArgs", {"from": Required[str]}, total=False)


class MigrationArgs(_MigrationArgs, total=False):
    """Prepares `warren migrate`. No message moves before `warren migrate start`.

    `from`: The old cluster, of `warren:external`."""

    federated: str
    """Regular expression on the queues whose messages follow their consumers by queue federation, which
    replaces their routing keys. `warren migrate drain` moves those of the others, with their routing
    keys. Default: `".*"`."""


class ThresholdsArgs(TypedDict, total=False):
    """Thresholds of the alerts in docs/alerts.md."""

    link_lag: str
    """Lag of a link: messages of this time could be lost or late after a failover. Default: `"60s"`."""

    clock_difference: str
    """Difference between the clocks of two regions: the lag of links is wrong by as much. Default: `"1s"`."""

    queue_age: str
    """Age of a queue's oldest unacknowledged message. Default: `"15m"`."""

    queue_ready: int
    """Ready messages in a queue. Default: `100000`."""

    queue_unacknowledged: int
    """Unacknowledged messages in a queue. Default: `10000`."""

    queue_filling: float
    """Length of a queue as a fraction of its `max_length`. Default: `0.9`."""

    connections: float
    """Connections as a fraction of the limits of all vhosts; also file descriptors and Erlang processes of
    a broker as a fraction of its limits. Default: `0.8`."""

    connection_churn: int
    """Connections per second that clients open on one broker. Default: `50`."""

    backup_age: str
    """Time since a region's last successful backup; only with `backup.schedule`. Default: `"3h"`."""

    drill_age: str | None
    """Time since the last passed `warren drill`, for example 90d. Off by default; only for regions with
    fencing. Default: `None`."""

    certificate: str
    """Time before a certificate expires. An `up` renews it from `tls.renew_before` on. Default: `"30d"`."""

    certificate_critical: str
    """The same for a critical alert. Default: `"7d"`."""


class ReceiverArgs(TypedDict, total=False):
    """A receiver of alerts."""

    name: Required[str]
    """Name of the receiver."""

    kind: Required[Literal["email", "webhook", "slack", "pagerduty", "msteams"]]
    """Type of the receiver. slack: any chat with incoming webhooks in Slack's format. pagerduty: any
    service with PagerDuty's Events API v2. msteams: a workflow of Microsoft Teams; needs Alertmanager
    0.28, and with kind operator the Prometheus Operator 0.82."""

    severities: Sequence[Literal["critical", "warning", "none"]]
    """Severities of the alerts that it gets. none is the severity of the alert that always fires, for a
    dead man's switch. Default: `['critical', 'warning']`."""

    group_wait: str
    """Alertmanager's `group_wait`: how long the first alert of a group waits for others. RegionUnreachable
    waits 10s at most. Default: `"30s"`."""

    group_interval: str
    """Alertmanager's `group_interval`: how long changes in a group wait, resolved alerts included.
    Default: `"5m"`."""

    repeat_interval: str
    """Alertmanager's `repeat_interval`: how long until a firing alert is sent again. Default: `"4h"`."""

    url: str | None
    """URL of a webhook, if it is not secret. Leave it out if it is, and set the receiver's secret.
    Default: `None`."""

    channel: str | None
    """Channel of the chat. Default: `None`."""

    to: str | None
    """Recipient's e-mail address. Default: `None`."""

    sender: str | None
    """Sender's e-mail address. Default: `None`."""

    smarthost: str | None
    """Host and port of the SMTP server, which must support TLS. Default: `None`."""

    username: str | None
    """Username of the e-mail account. Its password is the receiver's secret. Default: `None`."""


class OperatorPolicyArgs(TypedDict, total=False):
    """An operator policy: limits that override those of a queue's own policy and arguments if they are
    lower."""

    pattern: Required[str]
    """Regular expression on names."""

    apply_to: Literal["queues", "quorum_queues", "classic_queues", "streams", "all"]
    """Which objects it applies to. Default: `"queues"`."""

    priority: int
    """Priority; the matching policy with the highest one applies. Default: `0`."""

    definition: Required[Mapping[str, str | int | float | bool]]
    """Limits, by RabbitMQ's keys."""

    regions: Sequence[str] | None
    """Regions that have it; all by default. Default: `None`."""


class PeerRecordArgs(TypedDict, total=False):
    """A member in another stack, as that cluster's output `peer` describes it. It has no secret."""

    host: Required[str]
    """The address of its load balancer."""

    cluster_name: Required[str]
    """Its name in RabbitMQ: `<project>-<stack>-<cluster>`."""

    port: int
    """The AMQPS port at that address. Default: `5671`."""

    primary_port: int
    """The port of the page /primary at that address. Default: `15682`."""

    egress: Sequence[str]
    """Address ranges (CIDR) of its outgoing connections, which the other members let in. Default: empty."""

    replicas: int
    """Its number of brokers. Default: `3`."""

    domain: str | None
    """Its domain. A member with another one is refused. Default: `None`."""

    namespace: str | None
    """Its namespace. A member with another one is refused. Default: `None`."""

    ca_digest: str | None
    """The digest of its CA. A member with another CA is refused. Default: `None`."""

    primary: str | None
    """The primary that its stack declared when it was exported. A failover does not change what the record
    is needed for, so it need not be exported again. Default: `None`."""

    epoch: int
    """The epoch of that role; 0 for a cluster without a `Failover`. Default: `0`."""

    allowed_sources: Sequence[str] | None
    """The address ranges that its load balancer lets in, for a `Dns` elsewhere. Default: `None`."""


class PermissionArgs(TypedDict, total=False):
    """Permissions of a user in one vhost: regular expressions on names."""

    configure: str
    """Exchanges and queues that it may declare and delete; none by default. Default: `"^$"`."""

    write: str
    """Exchanges that it may publish to, and queues that it may bind; none by default. Default: `"^$"`."""

    read: str
    """Queues that it may consume and purge, and exchanges that it may bind from; none by default. RabbitMQ
    applies the pattern to queues and exchanges alike. Default: `"^$"`."""


class TolerationArgs(TypedDict, total=False):
    """A toleration of broker pods, as in Kubernetes."""

    key: str | None
    """Key of the taint; all keys if left out. Default: `None`."""

    operator: Literal["Equal", "Exists"]
    """Exists matches any value, and `value` must then be left out. Default: `"Equal"`."""

    value: str | None
    """Value of the taint. Default: `None`."""

    effect: Literal["NoSchedule", "PreferNoSchedule", "NoExecute"] | None
    """Effect of the taint; all effects by default. Default: `None`."""

    tolerationSeconds: int | None
    """How long a NoExecute taint is tolerated; forever by default. Default: `None`."""


class VariableSourceArgs(TypedDict, total=False):
    """Where Kubernetes reads the value of an environment variable when a container starts."""

    secret_name: Input[str] | None
    """An existing Secret in the brokers' namespace. Default: `None`."""

    config_map: Input[str] | None
    """An existing ConfigMap in the brokers' namespace. Default: `None`."""

    key: str | None
    """Key in the Secret or ConfigMap. Default: `None`."""

    field: str | None
    """A field of the pod, such as status.hostIP. Default: `None`."""


class SecurityContextArgs(TypedDict, total=False):
    """User and groups of all pods. The images need not know them."""

    run_as_user: Required[int]
    """User ID; not 0, since Pod Security `restricted` refuses root."""

    run_as_group: int | None
    """Primary group ID; the same as run_as_user by default. Default: `None`."""

    fs_group: int | None
    """Group that owns the volumes; the same as run_as_user by default. Default: `None`."""

    supplemental_groups: Sequence[int]
    """Additional group IDs. Default: empty."""


class PolicyArgs(TypedDict, total=False):
    """A policy. At most one applies to each object: the one with the highest priority."""

    pattern: Required[str]
    """Regular expression on names."""

    apply_to: Literal["queues", "quorum_queues", "classic_queues", "streams", "exchanges", "all"]
    """Which objects it applies to; `all` are queues, streams and exchanges. Default: `"queues"`."""

    priority: int
    """Priority; the matching policy with the highest one applies. warren's own have 100 and above.
    Default: `0`."""

    definition: Required[Mapping[str, str | int | float | bool]]
    """Policy keys, by RabbitMQ's names."""

    regions: Sequence[str] | None
    """Regions that have it; all by default. Default: `None`."""


class QueueArgs(TypedDict, total=False):
    """A queue. Most of these keys are set by a policy, so that you can change them later."""

    type: Literal["quorum", "classic", "stream"]
    """Queue type: replicated, not replicated, or a log. Default: `"quorum"`."""

    converted: bool
    """Applications may declare and use this quorum queue as a classic one. Needs a standby, and can't be
    turned on once the queue exists. See docs/converted-queues.md. Default: `False`."""

    durable: bool
    """Whether it survives a restart of the broker. Only classic queues can be transient, and only before
    RabbitMQ 4.3. Default: `True`."""

    auto_delete: bool
    """RabbitMQ deletes it when its last consumer leaves; classic queues only. `up` creates it again when
    it changes the topology. Links can't use it. Default: `False`."""

    max_length: int | None
    """Maximum number of messages. Default: `None`."""

    max_length_bytes: int | None
    """Maximum size in bytes. Default: `None`."""

    overflow: Literal["drop-head", "reject-publish"] | None
    """What a full queue does: reject new messages, which is the default, or drop its oldest. Default:
    `None`."""

    message_ttl: str | None
    """Age at which messages expire. Default: `None`."""

    dead_letter_exchange: str | None
    """Exchange for rejected and expired messages. An empty text is the default exchange, which routes them
    to the queue with the name of their routing key. Default: `None`."""

    dead_letter_routing_key: str | None
    """Routing key of dead-lettered messages. Default: `None`."""

    dead_letter_strategy: Literal["at-least-once", "at-most-once"] | None
    """By default a quorum queue keeps a dead letter until another queue has it. With `at-most-once`, or
    with `overflow: drop-head`, a dead letter without a route is dropped. Default: `None`."""

    delivery_limit: int | None
    """Redeliveries after which a quorum queue drops or dead-letters a message; -1 for no limit. The
    default is 20 with a dead-letter exchange, and no limit without one. RabbitMQ 4.3 and later do not
    count messages that a consumer requeues itself. Default: `None`."""

    max_priority: int | None
    """Number of priorities of a classic or converted queue. Other quorum queues have a fixed number.
    Default: `None`."""

    single_active_consumer: bool
    """Only one consumer at a time gets messages; others wait. Default: `False`."""

    exposed_to_links: bool
    """Accepts that the user of a link can read and purge this queue, because the link federates an
    exchange with the same name. Without it, such a queue is refused. Default: `False`."""

    arguments: Mapping[str, str | int | float | bool]
    """Additional arguments. They can't be changed once the queue exists. Default: empty."""

    regions: Sequence[str] | None
    """Regions that have it; all by default. Default: `None`."""


_QueueFederationLinkArgs = TypedDict("_QueueFederationLinkArgs", {"from": Required[str]}, total=False)


class QueueFederationLinkArgs(_QueueFederationLinkArgs, total=False):
    """Queue federation: moves messages to the region with free consumers.

    `from`: Upstream region, where messages are published; `primary` follows a failover."""

    kind: Required[Literal["queue-federation"]]
    """Says which kind this is; the other keys depend on it."""

    to: Required[str]
    """Downstream region, which runs the link and republishes the messages; `primary` follows a failover."""

    vhost: str
    """The vhost, which has the same name in both regions. Default: `"/"`."""

    prefetch: int
    """Unacknowledged messages in transit, which other consumers can't get meanwhile. It limits the rate to
    prefetch / round trip time. Default: `1000`."""

    reconnect_delay: str
    """Delay before a failed link reconnects. Default: `"5s"`."""

    follow_primary: bool
    """Whether a source that has a standby, or is one, stands for whichever of them is the primary. With
    false the link carries only what is published in the source itself. Default: `True`."""

    ack_mode: Literal["on-confirm", "on-publish", "no-ack"]
    """Acknowledgement mode. Only on-confirm loses no messages; the others are faster. Default:
    `"on-confirm"`."""

    heartbeat: int
    """Seconds; how soon a silent WAN is noticed (twice this). With `to: primary` the default is 5.
    Default: `10`."""

    queues: Required[str]
    """Regular expression on queue names. Messages are moved, not copied. Only quorum and classic queues,
    without a single active consumer."""


class SigV4Args(TypedDict, total=False):
    """A login to Amazon Managed Service for Prometheus, by the pod's identity."""

    role_arn: Input[str] | None
    """Your own role, by IAM roles for service accounts. Without it Prometheus uses EKS Pod Identity, whose
    role warren creates in a region with `cloud: aws`. Default: `None`."""


class ShovelDestinationArgs(TypedDict, total=False):
    """Destination of a shovel in `to`."""

    queue: str | None
    """A declared queue. Messages lose their routing key. Default: `None`."""

    exchange: str | None
    """A declared exchange, or one of RabbitMQ's own. Default: `None`."""

    routing_key: str | None
    """Routing key; that of each message by default. Default: `None`."""


class ShovelEndArgs(TypedDict, total=False):
    """The source or destination of a vhost's shovel: a queue, an exchange, or an address of AMQP 1.0."""

    external: str | None
    """A cluster of `warren:external`; the region's own by default. Default: `None`."""

    vhost: str | None
    """Vhost in that cluster; the name of the shovel's own by default. Default: `None`."""

    queue: str | None
    """A queue that exists there. Default: `None`."""

    exchange: str | None
    """An exchange that exists there. As a source in an external cluster, it keeps no messages while the
    shovel is down. Default: `None`."""

    routing_key: str | None
    """With an exchange. Source: the binding key; by default `#`, and the keys of its bindings for a direct
    exchange of the stack. Destination: the routing key, that of each message by default. Default:
    `None`."""

    address: str | None
    """With `external`, instead of queue and exchange: an address there, by AMQP 1.0. `vhost` then has no
    default. Default: `None`."""


class ShovelSourceArgs(TypedDict, total=False):
    """Source of a shovel in `from`: a queue, a stream, or an exchange (with mode: copy)."""

    queue: str | None
    """A declared queue or stream. Default: `None`."""

    exchange: str | None
    """A declared exchange, or one of RabbitMQ's own such as amq.topic. warren binds an outbound queue to
    it, which the shovel consumes. Default: `None`."""

    offset: Literal["first", "last", "next"] | int | str | None
    """Where to start in a stream: first, last (its last chunk), next (new messages), an offset, or an age
    such as '2h'. A shovel that restarts begins there again: see on_restart. Default: `None`."""


class SynchronousQueuesArgs(TypedDict, total=False):
    """Quorum queues whose confirms wait for a standby."""

    vhost: str | None
    """Their vhost, which the stack need not declare. By default all vhosts. Default: `None`."""

    queues: str | None
    """Regular expression on queue names. By default all quorum queues. Default: `None`."""


class TlsArgs(TypedDict, total=False):
    """Lifetimes of the certificates of the stack's own CA."""

    ca_validity: str
    """Lifetime of the CA certificate. Default: `"3650d"`."""

    certificate_validity: str
    """Lifetime of server certificates. Default: `"365d"`."""

    link_validity: str | None
    """Lifetime of links' client certificates. By default a new one lasts 395d, or `ca_validity` if that is
    less, and an existing one keeps its lifetime. Their keys are stored in another region, and can only
    be revoked by `link_generations`. Default: `None`."""

    link_generations: Mapping[str, int]
    """Generation of the client keys of the links that a region runs, by region; 1 by default. Raise it by
    one if that region's keys may have leaked: the next `up` creates new keys and users, and the old
    ones are refused. Default: empty."""

    server_generations: Mapping[str, int]
    """Generation of the keys of a region's server and inter-node certificates, by region; 1 by default.
    `warren rotate certificates` raises it. Default: empty."""

    renew_before: str
    """`warren renew` and `up` renew certificates that expire within this time, without a restart of the
    brokers. Default: `"90d"`."""


class TopicPermissionArgs(TypedDict, total=False):
    """Regular expressions on the routing keys that a user may use with a topic exchange, in addition to
    its permissions. RabbitMQ replaces `{username}`, `{vhost}` and, for MQTT, `{client_id}` in them."""

    write: str
    """Routing keys that it may publish with; all by default. Default: `".*"`."""

    read: str
    """Routing keys that it may bind with; all by default. Default: `".*"`."""


class VhostUpstreamArgs(TypedDict, total=False):
    """A federation upstream. Policies name it by `federation-upstream` or `federation-upstream-pattern`."""

    prefetch: int
    """Unacknowledged messages in transit, which other consumers can't get meanwhile. It limits the rate to
    prefetch / round trip time. Default: `1000`."""

    reconnect_delay: str
    """Delay before a failed link reconnects. Default: `"5s"`."""

    message_ttl: str | None
    """Age at which messages expire in the queue that the other cluster keeps for a federated exchange;
    never by default. A deployed external upstream keeps this key and `expires` as they are. Default:
    `None`."""

    max_backlog: str | None
    """For each exchange of your own clusters as the source: maximum size of the messages that wait for the
    link. By default an eighth of the disk space of the source's brokers, less with more than four such
    queues. Default: `None`."""

    overflow: Literal["reject-publish", "drop-head"]
    """What happens at max_backlog. reject-publish refuses the exchange's publishers until the link catches
    up; drop-head drops the oldest waiting messages. Default: `"reject-publish"`."""

    max_hops: int
    """Maximum number of federation links that a message of an exchange may cross. 1 prevents loops of
    links in both directions. Default: `1`."""

    external: str | None
    """A cluster of `warren:external`; the region's own by default. Default: `None`."""

    vhost: str | None
    """Vhost in that cluster; the name of the upstream's own by default. Default: `None`."""

    exchange: str | None
    """Exchange there; the name of the federated one by default. Default: `None`."""

    queue: str | None
    """Queue there; the name of the federated one by default. Default: `None`."""

    expires: str | None
    """Time without a connection after which that cluster deletes the queue that it keeps for a federated
    exchange; never by default. Default: `None`."""

    queue_type: Literal["classic", "quorum"] | None
    """Type of the queue that the other cluster keeps for a federated exchange. By default quorum. A
    deployed upstream keeps its type. Default: `None`."""

    trust_user_id: bool
    """Keeps the user-id of messages. Default: `False`."""

    regions: Sequence[str] | None
    """Regions that have it; `[primary]` follows a failover. By default the primary if it is external,
    otherwise all. Default: `None`."""


class AlertmanagerArgs(TypedDict, total=False):
    """The Alertmanager of each region, for kind own."""

    image: Input[str]
    """Alertmanager 0.27 or later. Default: `"prom/alertmanager:v0.33.1"`."""

    storage: str
    """Size of the volume, for silences and the notification log. Default: `"1Gi"`."""

    resources: MonitoringResourcesArgs
    """CPU and memory. Default: `{'cpu_request': '100m', 'memory': '128Mi'}`."""


class AwsNetworkArgs(TypedDict, total=False):
    """Address ranges of an AWS region."""

    cidr: Input[str]
    """Address range of the VPC, /16 to /20; it may not overlap another region's. Default: `"10.0.0.0/16"`."""

    services: Input[str]
    """Address range of Kubernetes Services, used inside the cluster only. Default: `"172.20.0.0/16"`."""

    security_group_rules: int
    """The account's quota of inbound rules per security group (L-0EA8095F). Each source range of the
    brokers' load balancer needs two, or three with a standby. Default: `60`."""

    existing: AwsExistingNetworkArgs | None
    """An existing VPC to use instead of a new one. A running region can't change its network. Default:
    `None`."""


class AwsNamingArgs(TypedDict, total=False):
    """A zone on Route 53. The global name consists of failover records with health checks."""

    cloud: Required[Literal["aws"]]
    """Says which kind this is; the other keys depend on it."""

    record: str
    """The global name is <record>.<domain>. Default: `"amqp"`."""

    ttl: int
    """TTL of the records in seconds: clients may find a new primary that much later. A shorter TTL causes
    more queries, which clouds charge for. With dr.automatic the default is 5. Default: `30`."""

    health_check: HealthCheckArgs
    """Health check that decides where the global name points. Each of its keys has its own default."""

    checker_ranges: Sequence[str]
    """Address ranges that the health checks come from, which every region's load balancer allows. Known
    for Route 53, and required for Traffic Manager. Cloud DNS has none. Default: empty."""

    account: Required[Input[str]]
    """AWS account of the zone."""

    zone_id: Input[str] | None
    """ID of an existing zone; a new one by default. Default: `None`."""

    source_regions: Sequence[Literal["us-east-1", "us-west-1", "us-west-2", "eu-west-1", "ap-southeast-1", "ap-southeast-2", "ap-northeast-1", "sa-east-1"]]
    """Regions of Route 53's health checkers, three or more. Each adds two address ranges that every
    region's load balancer allows. Default: `['us-east-1', 'eu-west-1', 'ap-southeast-1']`."""

    tags: Mapping[str, Input[str]]
    """Your tags for a new zone and the health checks. Default: empty."""


class AzureNamingArgs(TypedDict, total=False):
    """A zone on Azure DNS. The global name is a Traffic Manager profile with priority routing."""

    cloud: Required[Literal["azure"]]
    """Says which kind this is; the other keys depend on it."""

    record: str
    """The global name is <record>.<domain>. Default: `"amqp"`."""

    ttl: int
    """TTL of the records in seconds: clients may find a new primary that much later. A shorter TTL causes
    more queries, which clouds charge for. With dr.automatic the default is 5. Default: `30`."""

    health_check: HealthCheckArgs
    """Health check that decides where the global name points. Each of its keys has its own default."""

    checker_ranges: Sequence[str]
    """Address ranges that the health checks come from, which every region's load balancer allows. Known
    for Route 53, and required for Traffic Manager. Cloud DNS has none. Default: empty."""

    subscription: Required[Input[str]]
    """ID of the zone's subscription."""

    tenant: Required[Input[str]]
    """ID of the subscription's Entra tenant."""

    location: str
    """Location of a new resource group. Default: `"westeurope"`."""

    resource_group: Input[str] | None
    """Resource group of an existing zone with the name of the domain; both are created by default.
    Default: `None`."""

    tags: Mapping[str, Input[str]]
    """Your tags for a new zone, its resource group and the Traffic Manager profile. Default: empty."""


class GcpNamingArgs(TypedDict, total=False):
    """A zone on Cloud DNS. The global name is a failover routing policy."""

    cloud: Required[Literal["gcp"]]
    """Says which kind this is; the other keys depend on it."""

    record: str
    """The global name is <record>.<domain>. Default: `"amqp"`."""

    ttl: int
    """TTL of the records in seconds: clients may find a new primary that much later. A shorter TTL causes
    more queries, which clouds charge for. With dr.automatic the default is 5. Default: `30`."""

    health_check: HealthCheckArgs
    """Health check that decides where the global name points. Each of its keys has its own default."""

    checker_ranges: Sequence[str]
    """Address ranges that the health checks come from, which every region's load balancer allows. Known
    for Route 53, and required for Traffic Manager. Cloud DNS has none. Default: empty."""

    project: Required[Input[str]]
    """ID of the zone's project."""

    zone: Input[str] | None
    """Name of an existing managed zone; a new one by default. Default: `None`."""

    dnssec: bool
    """Whether the zone is signed with DNSSEC. A signed zone supports one address with a health check per
    region, and a region on AWS has three. Default: `True`."""

    source_regions: Sequence[str]
    """The three regions of Cloud DNS' health checkers. Default: `['us-central1', 'europe-west1',
    'asia-east1']`."""

    tags: Mapping[str, Input[str]]
    """Your labels for a new zone. Default: empty."""


class AzureNetworkArgs(TypedDict, total=False):
    """Address ranges of an Azure region."""

    cidr: Input[str]
    """Address range of the virtual network, /16 to /20; it may not overlap another region's. Default:
    `"10.0.0.0/16"`."""

    services: Input[str]
    """Address range of Kubernetes Services, used inside the cluster only. Default: `"172.20.0.0/16"`."""

    pods: Input[str]
    """Address range of the pods' overlay network, used inside the cluster only. Default:
    `"172.21.0.0/16"`."""

    public_ports: Sequence[int]
    """TCP ports that the network security group opens to the internet: AMQPS, the page /primary, and 443
    if you have a management Ingress. Default: `[5671, 15682]`."""

    network_watcher_group: Input[str]
    """Resource group of the subscription's Network Watcher, for the flow logs. Default:
    `"NetworkWatcherRG"`."""

    network_watcher: Input[str] | None
    """Name of the Network Watcher; by default NetworkWatcher_<location>, which Azure creates itself.
    Default: `None`."""

    existing: AzureExistingNetworkArgs | None
    """An existing virtual network to use instead of a new one. A running region can't change its network.
    Default: `None`."""


class BackupStorageArgs(TypedDict, total=False):
    """Where backups are stored: one of `managed`, `s3`, `azure`, `gcs` and `volume`."""

    managed: ManagedBucketsArgs | None
    """Buckets that warren creates, and that outlive the stack. Default: `None`."""

    s3: S3Args | None
    """Amazon S3, or a compatible server. Default: `None`."""

    azure: AzureBlobArgs | None
    """Azure Blob Storage. Default: `None`."""

    gcs: CloudStorageArgs | None
    """Google Cloud Storage. Default: `None`."""

    volume: BackupVolumeArgs | None
    """A volume in the region. Default: `None`."""

    prefix: str | None
    """Folder with the regions' repositories; the top by default. Default: `None`."""


class CorednsNamingArgs(TypedDict, total=False):
    """A zone that CoreDNS serves in every region."""

    cloud: Required[Literal["coredns"]]
    """Says which kind this is; the other keys depend on it."""

    record: str
    """The global name is <record>.<domain>. Default: `"amqp"`."""

    ttl: int
    """TTL of the records in seconds. Default: `5`."""

    health_check: HealthCheckArgs
    """Health check that decides where the global name points. Each of its keys has its own default."""

    checker_ranges: Sequence[str]
    """Address ranges that the health checks come from, which every region's load balancer allows. Known
    for Route 53, and required for Traffic Manager. Cloud DNS has none. Default: empty."""

    image: Input[str]
    """CoreDNS image, with the plugins file, errors, health, ready and prometheus. Default:
    `"coredns/coredns:1.14.7"`."""

    image_pull_policy: Literal["IfNotPresent", "Always", "Never"]
    """Image pull policy. Default: `"IfNotPresent"`."""

    image_pull_secrets: Sequence[Input[str]]
    """Names of existing pull secrets in the brokers' namespace. Default: empty."""

    replicas: int
    """Number of name servers in each region. Default: `2`."""

    resources: NameServerResourcesArgs
    """CPU and memory of a name server. Each of its keys has its own default."""

    service: NameServerServiceArgs
    """Service of the name servers. Each of its keys has its own default."""


class ServiceArgs(TypedDict, total=False):
    """How clients and the other regions reach the brokers over AMQPS (port 5671)."""

    type: Literal["LoadBalancer", "NodePort", "ClusterIP"]
    """Type of the Kubernetes Service. Default: `"LoadBalancer"`."""

    annotations: Mapping[str, Input[str]]
    """Annotations of the Service, in addition to those that the region's cloud needs. Default: empty."""

    load_balancer_class: str | None
    """`loadBalancerClass` of the Service, and of the name servers' Service; the cluster's default load
    balancer if left out. A change replaces the load balancer and its address. Default: `None`."""

    ip_family_policy: Literal["SingleStack", "PreferDualStack", "RequireDualStack"] | None
    """`ipFamilyPolicy` of the Service, and of the name servers' Service; SingleStack if left out. Default:
    `None`."""

    allowed_sources: Input[Sequence[Input[str]]]
    """Address ranges (CIDR) that clients connect from. If empty, only the other regions may connect.
    Default: empty."""

    pods: Input[Sequence[Input[str]]]
    """Pod CIDRs of this cluster, excluded from allowed_sources: its pods may connect only if their
    namespace has the label warren/client: "true". Known on AKS and GKE. On EKS pods share the subnets
    of other machines, so there is nothing to exclude. Default: empty."""

    management_api: bool
    """Opens the management API (HTTPS, port 15671) to pods in namespaces with the label warren/client:
    "true", for applications that need it, such as NServiceBus. Their users need a tag such as
    `management`. Load balancers never have this port: for applications outside the cluster, write
    regions.<name>.management. Default: `False`."""

    external_traffic_policy: Literal["Local", "Cluster"]
    """Local preserves client addresses, which network policies and logs need. Cluster is for load
    balancers that can't target only nodes with brokers; then only the load balancer checks source
    ranges. Default: `"Local"`."""

    deregistration_delay: str
    """How long a stopping broker goes on accepting connections, so that the load balancer can take its
    node out first. Write more than the interval of the load balancer's health checks times their number
    of failures. A single broker does not wait. Default: `"25s"`."""

    node_port: int | None
    """Fixed node port, with type: NodePort. Default: `None`."""

    primary_node_port: int | None
    """Fixed node port of the page /primary, which the Service also serves with a standby. Default: `None`."""

    extra_ports: Mapping[str, ExtraPortArgs]
    """Further ports for clients, by name. Those of MQTT, STOMP and streams follow from `plugins`. Default:
    empty."""


class GcpNetworkArgs(TypedDict, total=False):
    """Address ranges of a Google Cloud region."""

    cidr: Input[str]
    """Address range of nodes, pods, Services and control plane, /16 to /20; it may not overlap another
    region's. Default: `"10.0.0.0/16"`."""

    nat_addresses: int
    """Number of static NAT addresses for outgoing connections. Default: `2`."""

    existing: GcpExistingNetworkArgs | None
    """An existing VPC network to use instead of a new one. A running region can't change its network.
    Default: `None`."""


class OwnCertificateArgs(TypedDict, total=False):
    """The certificate that applications get when they connect by one of `names`. All other connections get
    one from the stack's CA."""

    secret_name: Input[str] | None
    """An existing kubernetes.io/tls Secret in the brokers' namespace. With `issuer`, the Secret that
    cert-manager writes; rabbitmq-applications-tls by default. Default: `None`."""

    issuer: IssuerArgs | None
    """Lets cert-manager issue and renew the certificate. Default: `None`."""

    names: Sequence[str]
    """Host names that applications connect to, without wildcards; the stack's global name by default.
    `warren client` gives them the first. Default: empty."""

    ca: str | None
    """CA certificates (PEM) that applications verify it with; leave it out for a public CA. For client
    certificates, see `client_ca`. Default: `None`."""


class MeshArgs(TypedDict, total=False):
    """An existing service mesh."""

    istio: IstioArgs | None
    """Istio; `{}` for all defaults. See docs/rabbitmq.md#service-mesh. Default: `None`."""


class LabelSelectorArgs(TypedDict, total=False):
    """Selects pods or namespaces."""

    matchLabels: Mapping[str, str] | None
    """Labels that they have. Default: `None`."""

    matchExpressions: Sequence[RequirementArgs] | None
    """Conditions that they meet. Default: `None`."""


class NodeTermArgs(TypedDict, total=False):
    """Selects the nodes that meet all conditions."""

    matchExpressions: Sequence[RequirementArgs] | None
    """Conditions on labels. Default: `None`."""

    matchFields: Sequence[RequirementArgs] | None
    """Conditions on metadata.name. Default: `None`."""


class LimitsArgs(TypedDict, total=False):
    """Limits of all users and vhosts that have none of their own."""

    users: UserLimitsArgs
    """Limits of each application's user. Each of its keys has its own default."""

    vhosts: VhostLimitsArgs
    """Limits of each vhost. Each of its keys has its own default."""

    links: LinkLimitsArgs | None
    """Limits of each link's user; none by default. Default: `None`."""


class PodsArgs(TypedDict, total=False):
    """Settings of every pod in a region: brokers with their agent, jobs, name servers, Prometheus and
    Alertmanager. A change restarts the brokers one by one."""

    annotations: Mapping[str, Input[str]]
    """Annotations, in addition to warren's own. Default: empty."""

    labels: Mapping[str, Input[str]]
    """Labels, in addition to warren's own. No selector uses them. Default: empty."""

    env: Mapping[str, Input[str] | VariableSourceArgs]
    """Environment variables of every container: a value, or where to read it. Default: empty."""

    cpu_limit: str | None
    """CPU limit of every container except RabbitMQ's, which has resources.cpu_limit. A quota on limits.cpu
    needs both. A container that requests more gets its request as its limit. Default: `None`."""

    security_context: Literal["image", "platform"] | SecurityContextArgs
    """User and groups. `image`: those of each official image. `platform`: none, for clusters that assign a
    user and an fsGroup, such as OpenShift. Or IDs of your own. Default: `"image"`."""


class RemoteWriteArgs(TypedDict, total=False):
    """A server that receives Prometheus' samples, so that they outlive their region."""

    url: Required[str]
    """Its remote write endpoint."""

    regions: Sequence[str]
    """The regions that write to it; all by default. Default: empty."""

    basic_auth: BasicAuthArgs | None
    """Logs in by a password. Default: `None`."""

    authorization: AuthorizationArgs | None
    """Logs in by a token. Default: `None`."""

    sigv4: SigV4Args | None
    """Logs in to Amazon Managed Service for Prometheus; write `{}`. Default: `None`."""

    azuread: AzureAdArgs | None
    """Logs in to Azure Monitor. Default: `None`."""

    ca: str | None
    """CA certificates (PEM) of the server; the public ones by default. Default: `None`."""

    namespace: str | None
    """The server's namespace, if it runs in the region's Kubernetes cluster: network policies then allow
    connections to the pods there. Default: `None`."""


class VhostShovelArgs(TypedDict, total=False):
    """A shovel within a region's cluster, or from or to a cluster outside the stack."""

    prefetch: int
    """Unacknowledged messages in transit, which other consumers can't get meanwhile. It limits the rate to
    prefetch / round trip time. Default: `1000`."""

    reconnect_delay: str
    """Delay before a failed link reconnects. Default: `"5s"`."""

    message_ttl: str | None
    """For an exchange as the source: age at which messages that wait for the link are dropped; never by
    default. Default: `None`."""

    max_backlog: str | None
    """For each exchange of your own clusters as the source: maximum size of the messages that wait for the
    link. By default an eighth of the disk space of the source's brokers, less with more than four such
    queues. Default: `None`."""

    overflow: Literal["reject-publish", "drop-head"]
    """What happens at max_backlog. reject-publish refuses the exchange's publishers until the link catches
    up; drop-head drops the oldest waiting messages. Default: `"reject-publish"`."""

    on_restart: Literal["repeat", "skip"] | None
    """Required for a stream, or an exchange of a broker outside, as the source. Accepts what each restart
    of the shovel does: repeat all messages since first or a numeric offset; or skip some with last,
    next, an age, or such an exchange. Default: `None`."""

    shared: bool
    """Accepts that applications may also consume the queue that the shovel moves. Each message then goes
    to either an application or the shovel, at random. Without it, such a shovel is refused between
    regions, and gets a warning if it goes to a broker outside. Default: `False`."""

    source: Required[ShovelEndArgs]
    """What it consumes."""

    destination: Required[ShovelEndArgs]
    """Where it publishes. Without queue and exchange: to the exchange that each message was published to."""

    consumer_arguments: Mapping[str, str | int | float | bool]
    """Arguments of its consumer, such as x-priority. Default: empty."""

    publish_properties: Mapping[str, str | int | float | bool]
    """Properties to overwrite, such as delivery_mode. Default: empty."""

    properties: Mapping[str, str]
    """With a destination `address`: AMQP 1.0 properties to overwrite, such as subject. RabbitMQ 4.2 and
    later ignore them. Default: empty."""

    application_properties: Mapping[str, str]
    """With a destination `address`: application properties to add. RabbitMQ 4.2 and later ignore them.
    Default: empty."""

    message_annotations: Mapping[str, str]
    """With a destination `address`: message annotations to add. RabbitMQ 4.2 and later ignore them.
    Default: empty."""

    forward_headers: bool
    """Adds the header x-shovelled. Default: `False`."""

    timestamp_header: bool
    """Adds the header x-shovelled-timestamp. Default: `False`."""

    regions: Sequence[str] | None
    """Regions that run it; `[primary]` follows a failover. By default the primary if its source is
    external, otherwise all. Default: `None`."""


_ShovelLinkArgs = TypedDict("_ShovelLinkArgs", {"from": Required[str]}, total=False)


class ShovelLinkArgs(_ShovelLinkArgs, total=False):
    """Shovel: consumes messages from one source in `from` and publishes them to one destination in `to`.

    `from`: Upstream region, where messages are published; `primary` follows a failover."""

    kind: Required[Literal["shovel"]]
    """Says which kind this is; the other keys depend on it."""

    to: Required[str]
    """Downstream region, which runs the link and republishes the messages; `primary` follows a failover."""

    vhost: str
    """The vhost, which has the same name in both regions. Default: `"/"`."""

    prefetch: int
    """Unacknowledged messages in transit, which other consumers can't get meanwhile. It limits the rate to
    prefetch / round trip time. Default: `1000`."""

    reconnect_delay: str
    """Delay before a failed link reconnects. Default: `"5s"`."""

    follow_primary: bool
    """Whether a source that has a standby, or is one, stands for whichever of them is the primary. With
    false the link carries only what is published in the source itself. Default: `True`."""

    ack_mode: Literal["on-confirm", "on-publish", "no-ack"]
    """Acknowledgement mode. Only on-confirm loses no messages; the others are faster. Default:
    `"on-confirm"`."""

    heartbeat: int
    """Seconds; how soon a silent WAN is noticed (twice this). With `to: primary` the default is 5.
    Default: `10`."""

    message_ttl: str | None
    """For an exchange as the source: age at which messages that wait for the link are dropped; never by
    default. Default: `None`."""

    max_backlog: str | None
    """For each exchange of your own clusters as the source: maximum size of the messages that wait for the
    link. By default an eighth of the disk space of the source's brokers, less with more than four such
    queues. Default: `None`."""

    overflow: Literal["reject-publish", "drop-head"]
    """What happens at max_backlog. reject-publish refuses the exchange's publishers until the link catches
    up; drop-head drops the oldest waiting messages. Default: `"reject-publish"`."""

    on_restart: Literal["repeat", "skip"] | None
    """Required for a stream, or an exchange of a broker outside, as the source. Accepts what each restart
    of the shovel does: repeat all messages since first or a numeric offset; or skip some with last,
    next, an age, or such an exchange. Default: `None`."""

    shared: bool
    """Accepts that applications may also consume the queue that the shovel moves. Each message then goes
    to either an application or the shovel, at random. Without it, such a shovel is refused between
    regions, and gets a warning if it goes to a broker outside. Default: `False`."""

    name: Required[str]
    """Name of the shovel, unique between the two regions in the vhost."""

    mode: Required[Literal["move", "copy"]]
    """move: removes delivered messages from the queue in `from`. copy: keeps them; the source has to be an
    exchange or a stream."""

    source: Required[ShovelSourceArgs]
    """Source in `from`."""

    destination: Required[ShovelDestinationArgs]
    """Destination in `to`."""

    delete_after: Literal["never", "queue-length"] | int
    """When the shovel deletes itself: never; after a number of messages, counted from its last start; or
    queue-length: after as many as were in the queue when it started, perhaps a few less with a prefetch
    over 1. `up` does not start it again; to run it again, change its name. Default: `"never"`."""


class SynchronousArgs(TypedDict, total=False):
    """A publisher gets its confirm only when a standby has the message too."""

    queues: Required[Sequence[SynchronousQueuesArgs]]
    """The quorum queues, also those that applications declare. Other queues don't wait."""

    without_standby: Required[Literal["refuse", "continue"]]
    """What the primary does while no standby answers, as after a failover between two regions. refuse: it
    nacks publishes to these queues at once, and enqueues nothing. continue: it confirms them alone, and
    they can be lost with it. Both raise an alert, and end when a standby is back."""

    timeout: str
    """A publish that has waited this long is nacked, though its message stays in the queue. A standby is
    given up after half of it. 5s to 5m. Default: `"20s"`."""


class UserArgs(TypedDict, total=False):
    """A RabbitMQ user of an application, or of an operator."""

    role: Required[Literal["producer", "consumer", "service", "framework", "application", "monitoring", "administrator"]]
    """producer: publishes to the declared exchanges, and to those of RabbitMQ's own that are the source of
    a declared binding. consumer: reads the declared queues. service: does both. framework: declares,
    deletes and uses any queue and exchange but those of links, as Celery does. application: has the
    given `permissions`. monitoring: reads metrics and the management API. administrator: may do
    everything. The last two use the management API only, not AMQPS, and have a different password in
    each region."""

    vhosts: Sequence[str] | None
    """Vhosts of a producer, consumer, service or framework; required if the stack has several. A
    monitoring user has all by default. Default: `None`."""

    permissions: Mapping[str, PermissionArgs]
    """Permissions of a user with role application, by vhost. Default: empty."""

    topics: Mapping[str, Mapping[str, TopicPermissionArgs]]
    """Topic permissions by vhost and topic exchange; no restriction for exchanges that are not listed.
    Default: empty."""

    password: Literal["generated", "given", "hashed", "none"]
    """generated: warren creates the password. given: it is in the stack's secret `warren:password-<user>`
    (pulumi config set --secret), with %3A for a colon in the name and %25 for a percent sign. hashed:
    `warren:password-hash-<user>` has its `password_hash` from a definitions export, and warren does not
    know the password. none: it logs in only by a certificate of `broker.client_ca`, or by a server of
    `broker.authentication`. Default: `"generated"`."""

    tags: Sequence[str]
    """Tags in addition to the one that the role gives, such as `management`, `policymaker` or `monitoring`
    for access to the management API. Default: empty."""

    limits: UserLimitsArgs | None
    """Limits of this user; topology.limits.users by default. Default: `None`."""

    fenced: bool
    """Whether fencing applies to the user, so that a closed region refuses it. Write false for users that
    read in a standby. Users that may publish have to be fenced. Default: `True`."""


class VhostUserArgs(TypedDict, total=False):
    """A user of a `VirtualHost`."""

    role: Required[Literal["producer", "consumer", "service", "framework", "application", "monitoring", "administrator"]]
    """producer: publishes to the declared exchanges, and to those of RabbitMQ's own that are the source of
    a declared binding. consumer: reads the declared queues. service: does both. framework: declares,
    deletes and uses any queue and exchange but those of links, as Celery does. application: has the
    given `permissions`. monitoring: reads metrics and the management API. administrator: may do
    everything. The last two use the management API only, not AMQPS, and have a different password in
    each region."""

    vhosts: Sequence[str] | None
    """Vhosts of a producer, consumer, service or framework; required if the stack has several. A
    monitoring user has all by default. Default: `None`."""

    password: Literal["generated", "given", "hashed", "none"]
    """generated: warren creates the password. given: it is in the stack's secret `warren:password-<user>`
    (pulumi config set --secret), with %3A for a colon in the name and %25 for a percent sign. hashed:
    `warren:password-hash-<user>` has its `password_hash` from a definitions export, and warren does not
    know the password. none: it logs in only by a certificate of `broker.client_ca`, or by a server of
    `broker.authentication`. Default: `"generated"`."""

    tags: Sequence[str]
    """Tags in addition to the one that the role gives, such as `management`, `policymaker` or `monitoring`
    for access to the management API. Default: empty."""

    limits: UserLimitsArgs | None
    """Limits of this user; topology.limits.users by default. Default: `None`."""

    fenced: bool
    """Whether fencing applies to the user, so that a closed region refuses it. Write false for users that
    read in a standby. Users that may publish have to be fenced. Default: `True`."""

    permissions: PermissionArgs | Mapping[str, PermissionArgs] | None
    """Permissions of a user with role application. They need not stand under the vhost's name. Default:
    `None`."""

    topics: Mapping[str, TopicPermissionArgs] | Mapping[str, Mapping[str, TopicPermissionArgs]]
    """Topic permissions by topic exchange; no restriction for exchanges that are not listed. Default:
    `{}`."""


class BackupArgs(TypedDict, total=False):
    """Backups of definitions and messages, encrypted with the stack's secret `warren:backup-password`."""

    to: Required[BackupStorageArgs]
    """Where the regions store their backups."""

    regions: Mapping[str, BackupStorageArgs]
    """Other storage than `to`, by region. Default: empty."""

    schedule: str | None
    """When backups are taken, as in a crontab, in UTC; null for `warren backup` alone. Take them before a
    standby's history runs out of room. Default: `"0 * * * *"`."""

    keep: str
    """How far back a restore can go. Older backups are deleted, unless a restore to this time needs them.
    Default: `"14d"`."""

    queues: str | None
    """Replicated queues whose messages are backed up; null for none, which a stack or a cluster without a
    standby has to write. Default: `".*"`."""

    definitions_only: Sequence[str]
    """A stack's further regions, which have applications and can't become primary. Their messages can't be
    backed up, so a backup of messages is refused until it names them here. Default: empty."""

    image: Input[str]
    """An image with a shell and restic 0.17.1 or later, statically linked. Default:
    `"restic/restic:0.18.1"`."""

    image_pull_policy: Literal["IfNotPresent", "Always", "Never"]
    """Pull policy of that image. Default: `"IfNotPresent"`."""


class PodTermArgs(TypedDict, total=False):
    """Selects the domains in which certain pods run."""

    topologyKey: Required[str]
    """Label of nodes; those with the same value are one domain."""

    labelSelector: LabelSelectorArgs | None
    """The pods; the region's brokers by default. Default: `None`."""

    matchLabelKeys: Sequence[str] | None
    """Labels in which the pods equal the broker. Default: `None`."""

    mismatchLabelKeys: Sequence[str] | None
    """Labels in which the pods differ from the broker. Default: `None`."""

    namespaces: Sequence[str] | None
    """Namespaces of the pods; that of the brokers by default. Default: `None`."""

    namespaceSelector: LabelSelectorArgs | None
    """Further namespaces. Default: `None`."""


class SpreadConstraintArgs(TypedDict, total=False):
    """One of a pod's `topologySpreadConstraints`, as in Kubernetes."""

    topologyKey: Required[str]
    """Label of nodes; those with the same value are one domain."""

    labelSelector: LabelSelectorArgs | None
    """The pods; the region's brokers by default. Default: `None`."""

    matchLabelKeys: Sequence[str] | None
    """Labels in which the pods equal the broker. Default: `None`."""

    maxSkew: int
    """Largest difference in pods between two domains. Default: `1`."""

    whenUnsatisfiable: Literal["DoNotSchedule", "ScheduleAnyway"]
    """Whether a broker waits for a node that fits. Default: `"DoNotSchedule"`."""

    minDomains: int | None
    """Domains that there must be. Default: `None`."""

    nodeAffinityPolicy: Literal["Honor", "Ignore"] | None
    """Whether only nodes of the affinity count. Default: `None`."""

    nodeTaintsPolicy: Literal["Honor", "Ignore"] | None
    """Whether only tolerated nodes count. Default: `None`."""


class NodeSelectorArgs(TypedDict, total=False):
    """Selects the nodes of any term."""

    nodeSelectorTerms: Required[Sequence[NodeTermArgs]]
    """The alternatives."""


class WeightedNodeTermArgs(TypedDict, total=False):
    """Nodes that the scheduler prefers."""

    weight: Required[int]
    """Added to a matching node's score."""

    preference: Required[NodeTermArgs]
    """The nodes."""


class PrometheusArgs(TypedDict, total=False):
    """The Prometheus of each region, for kind own."""

    image: Input[str]
    """Prometheus 3 or later. Default: `"prom/prometheus:v3.13.7"`."""

    retention: str
    """How long metrics are kept. Default: `"15d"`."""

    storage: str
    """Size of the volume. The oldest metrics are deleted before it is full. You can raise it if the
    storage class allows expansion. Default: `"20Gi"`."""

    resources: MonitoringResourcesArgs
    """CPU and memory. Each of its keys has its own default."""

    remote_write: Sequence[RemoteWriteArgs]
    """Servers that also get all samples, such as a cloud's managed Prometheus. Default: empty."""


class VhostArgs(TypedDict, total=False):
    """A virtual host."""

    description: str
    """Description, shown in RabbitMQ's tools. Default: `""`."""

    tags: Sequence[str]
    """Tags, shown in RabbitMQ's tools. Default: empty."""

    default_queue_type: Literal["quorum", "classic", "stream"]
    """Type of queues that clients declare without a type. Default: `"quorum"`."""

    convert_classic_queues: bool | None
    """Whether new durable queues that applications declare as classic become quorum queues, and are
    replicated. On by default where a standby gets a replica. Existing queues keep their type. See
    docs/converted-queues.md. Default: `None`."""

    exchanges: Mapping[str, ExchangeArgs]
    """By name. Default: empty."""

    queues: Mapping[str, QueueArgs]
    """By name. Default: empty."""

    bindings: Sequence[BindingArgs]
    """Bindings. Default: empty."""

    policies: Mapping[str, PolicyArgs]
    """By name. Default: empty."""

    operator_policies: Mapping[str, OperatorPolicyArgs]
    """Operator policies, by name. Default: empty."""

    shovels: Mapping[str, VhostShovelArgs]
    """Shovels within a region, or from or to an external cluster, by name. Default: empty."""

    upstreams: Mapping[str, VhostUpstreamArgs]
    """Federation upstreams in external clusters or other vhosts, by name. Default: empty."""

    limits: VhostLimitsArgs | None
    """Limits of this vhost; topology.limits.vhosts by default. Default: `None`."""


class DrArgs(TypedDict, total=False):
    """Roles of the regions, and what is replicated between them."""

    primary: Required[str]
    """The primary region, which applications connect to."""

    standby: Sequence[str]
    """Regions that can become primary. Each keeps a replica of the primary's queues, and is fenced: closed
    to applications until it is promoted. That needs RabbitMQ 4.3 or later. See docs/replication.md.
    Default: empty."""

    lost: Sequence[str]
    """Regions that are unavailable. `up`, `down` and `status` do not connect to them and leave their
    resources unchanged. Keep such a region declared, usually as a standby, so that its links stay.
    Remove it from this list when it is back: the next `up` applies what it missed. Default: empty."""

    epoch: int
    """Number of the present role assignment. Raise it by one whenever you change the primary: regions
    accept the primary of the highest epoch. Default: `1`."""

    hold_changes: bool
    """Whether a failover's update changes only roles, and leaves all else to the next update. Write false
    if the new primary can't open without another change, such as a larger disk. Default: `True`."""

    opened_epoch: int | None
    """The epoch at which `warren failover` has seen the new primary open; the command writes it. An update
    at that epoch is no failover any more, and holds no change. Default: `None`."""

    shape: Literal["active-passive", "active-active", "none"]
    """active-passive, the default with a standby: only the primary is open. active-active: all regions are
    open and keep replicas of each other's queues, and another region takes over the traffic of a lost
    one. none, the default without a standby: no replica and no fence, only the links under
    warren:links. A change from or to none restarts the brokers one by one. Default: empty."""

    replicate: Literal["queues"] | None
    """Has no effect: every shape but none replicates the queues. Default: `None`."""

    exclude: Sequence[ExclusionArgs]
    """Queues and streams that are not replicated. Default: empty."""

    ordered: Sequence[OrderedQueuesArgs]
    """Quorum queues that keep their order through a failover: their publishers wait until the queue's old
    messages are restored. Queues with a single active consumer do so without being listed, and in a
    switchover all queues do. The last messages of a lost region still come late, when it is back. It
    needs a standby. Default: empty."""

    synchronous: SynchronousArgs | None
    """Quorum queues that confirm a message only when a standby has it; off by default. It needs
    active-passive. Changing it restarts no broker. See docs/synchronous-queues.md. Default: `None`."""

    fence: bool | None
    """Has no effect: every shape but none is fenced. Default: `None`."""

    without_quorum: Literal["closed", "open"]
    """What a fenced primary does after a restart of all its brokers while no majority of the regions
    answers, so that it may have been replaced: stay closed, or open after 30 seconds, at the risk of
    two primaries. Without dr.automatic, a region in dr.lost that has been silent since is not waited
    for in either case. Default: `"closed"`."""

    automatic: AutomaticFailoverArgs | None
    """Failover without a person; off by default, and `{}` turns it on. It needs three voters: the primary,
    the standbys and a witness. Turning it on or off restarts the brokers one by one. See
    docs/automatic-failover.md. Default: `None`."""


class WeightedPodTermArgs(TypedDict, total=False):
    """A term that the scheduler follows if it can."""

    weight: Required[int]
    """Its share in a node's score."""

    podAffinityTerm: Required[PodTermArgs]
    """The domains."""


class NodeAffinityArgs(TypedDict, total=False):
    """Nodes of the brokers."""

    requiredDuringSchedulingIgnoredDuringExecution: NodeSelectorArgs | None
    """Brokers run on these only. Default: `None`."""

    preferredDuringSchedulingIgnoredDuringExecution: Sequence[WeightedNodeTermArgs] | None
    """Brokers run on these if they can. Default: `None`."""


class MonitoringArgs(TypedDict, total=False):
    """Monitoring of each region, and receivers of alerts."""

    kind: Literal["none", "operator", "own"]
    """operator: PodMonitors and PrometheusRules for the Prometheus Operator in each region's cluster. own:
    a Prometheus and an Alertmanager in each region. none: no monitoring. Default: `"none"`."""

    thresholds: ThresholdsArgs
    """Thresholds of alerts. Each of its keys has its own default."""

    alerts: Mapping[str, AlertChangeArgs]
    """Overrides of single alerts, by the names in docs/alerts.md. Default: empty."""

    receivers: Sequence[ReceiverArgs]
    """Receivers of alerts; none by default. Default: empty."""

    runbooks: str
    """URL of this project's docs/alerts.md, for the annotation `runbook_url` of alerts. Default:
    `"docs/alerts.md"`."""

    dashboards: bool
    """Dashboards as a ConfigMap in each region, with the label grafana_dashboard: "1", by which the
    sidecar of Grafana's Helm chart finds them. Default: `True`."""

    labels: Mapping[str, Input[str]]
    """Labels by which your Prometheus Operator selects its objects, such as release:
    kube-prometheus-stack. For kind operator only. Default: empty."""

    prometheus: PrometheusArgs | None
    """For kind own only. Default: `None`."""

    alertmanager: AlertmanagerArgs | None
    """For kind own only. Default: `None`."""

    image_pull_policy: Literal["IfNotPresent", "Always", "Never"]
    """Image pull policy; for kind own only. Default: `"IfNotPresent"`."""

    image_pull_secrets: Sequence[Input[str]]
    """Names of existing pull secrets in the brokers' namespace; for kind own only. Default: empty."""


class TopologyArgs(TypedDict, total=False):
    """Vhosts and users. They are the same in every region, except objects with the key `regions`."""

    vhosts: Mapping[str, VhostArgs]
    """By name. Default: empty."""

    users: Mapping[str, UserArgs]
    """By name. The users admin and monitoring always exist. Default: `{'producer': {'role': 'producer'},
    'consumer': {'role': 'consumer'}}`."""

    password_generations: Mapping[str, int]
    """Generation of users' passwords, by user, including admin and monitoring; 1 by default. Raise it by
    one if a password may have leaked: the next `up` creates a new one, and closes the user's
    connections. See docs/security.md#leaked-secrets. Default: empty."""

    limits: LimitsArgs
    """Default limits of users and vhosts. Each of its keys has its own default."""


class PodAffinityArgs(TypedDict, total=False):
    """Pods that brokers run beside, or apart from."""

    requiredDuringSchedulingIgnoredDuringExecution: Sequence[PodTermArgs] | None
    """Terms that must hold. Default: `None`."""

    preferredDuringSchedulingIgnoredDuringExecution: Sequence[WeightedPodTermArgs] | None
    """Terms that should hold. Default: `None`."""


class AffinityArgs(TypedDict, total=False):
    """A pod's `affinity`, as in Kubernetes."""

    nodeAffinity: NodeAffinityArgs | None
    """Nodes to run on. Default: `None`."""

    podAffinity: PodAffinityArgs | None
    """Pods to run beside. Default: `None`."""

    podAntiAffinity: PodAffinityArgs | None
    """Pods to run apart from. Default: `None`."""


class PlacementArgs(TypedDict, total=False):
    """Scheduling of broker pods."""

    host: Literal["required", "preferred"]
    """Anti-affinity by node: `required` never puts two brokers on one node. Default: `"required"`."""

    zone: Literal["required", "preferred"]
    """Even spread over zones (topology.kubernetes.io/zone). Default: `"preferred"`."""

    node_selector: Mapping[str, Input[str]]
    """Labels that nodes must have. Default: empty."""

    tolerations: Sequence[TolerationArgs]
    """Tolerations, as in Kubernetes. Default: empty."""

    priority_class: Input[str] | None
    """Name of an existing PriorityClass. Default: `None`."""

    affinity: AffinityArgs
    """Affinity of brokers, as in Kubernetes, in addition to `host`. Each of its keys has its own default."""

    spread: Sequence[SpreadConstraintArgs]
    """Topology spread constraints of brokers, as in Kubernetes. One for zones replaces `zone`. Default:
    empty."""


class BrokerArgs(TypedDict, total=False):
    """A RabbitMQ cluster of one region."""

    image: Input[str]
    """Container image; pin a digest in production. The default follows `version`:
    rabbitmq:4.3.9-management or rabbitmq:4.4.2-management. Default: `"rabbitmq:4.4.2-management"`."""

    version: str
    """RabbitMQ release series of the image. It decides which settings are valid. The default follows the
    image's tag, and otherwise a deployed cluster keeps its series (docs/rabbitmq.md). Default: `"4.4"`."""

    image_pull_policy: Literal["Always", "IfNotPresent", "Never"]
    """Image pull policy. Default: `"IfNotPresent"`."""

    image_pull_secrets: Sequence[Input[str]]
    """Names of existing pull secrets in the namespace. Default: empty."""

    replicas: int
    """Number of brokers: 1 for development, otherwise odd; 3 or 5 are recommended. Default: `3`."""

    autoscaling: AutoscalingArgs | None
    """Adds brokers under load. Without it their number is fixed. Default: `None`."""

    storage: str
    """Size of each broker's volume. An update grows smaller ones. Default: `"20Gi"`."""

    resources: ResourcesArgs
    """CPU and memory of each broker. Each of its keys has its own default."""

    plugins: Sequence[str]
    """RabbitMQ plugins to enable in addition to warren's own, such as rabbitmq_mqtt. MQTT, STOMP and
    streams are offered by TLS only (docs/rabbitmq.md). Default: empty."""

    authentication: AuthenticationArgs | None
    """Logins by LDAP, OAuth 2 or HTTP, in addition to RabbitMQ's own users; none by default. Default:
    `None`."""

    configuration: ConfigurationArgs
    """Settings of rabbitmq.conf. Each of its keys has its own default."""

    placement: PlacementArgs
    """Scheduling. Each of its keys has its own default."""

    pods: PodsArgs
    """Annotations, labels, environment and security context of every pod (docs/rabbitmq.md). Each of its
    keys has its own default."""

    certificate: OwnCertificateArgs | None
    """Server certificate for applications, from your Secret or by cert-manager (docs/applications.md);
    from the stack's CA by default. Default: `None`."""

    client_ca: ClientCaArgs | None
    """Your CA for applications' client certificates (docs/applications.md); none by default. Default:
    `None`."""

    service: ServiceArgs
    """The Service that clients and other regions connect to. Each of its keys has its own default."""

    network_policies: bool
    """NetworkPolicies that deny all traffic in the namespace except what the brokers need. Turn them off
    only if another tool writes them. They have no effect if the cluster's network plugin does not
    enforce them. Default: `True`."""

    resolvers: Sequence[str]
    """Address ranges (CIDR) of DNS servers that the network policies let pods query, in addition to pods
    in kube-system and 169.254.0.0/16. EKS Auto Mode needs the cluster's DNS address here, such as
    172.20.0.10/32. Default: empty."""

    cluster_domain: str
    """DNS domain of the Kubernetes cluster. It is part of the brokers' node names, so brokers that have
    run under one domain can't read their data under another. Default: `"cluster.local"`."""

    drain_timeout: str
    """How long a stopping broker waits until the other brokers run and have caught up with its quorum
    queues and replicas. Default: `"10m"`."""

    update_strategy: Literal["RollingUpdate", "OnDelete"]
    """With OnDelete, `up` neither restarts brokers nor waits for them: they get changes by `warren
    restart`. Default: `"RollingUpdate"`."""

    cookie_generation: int
    """Generation of the Erlang cookie. Raise it to give the running brokers a new one. Default: `1`."""

    liveness_probe: bool
    """Liveness probe of the broker. Off, as RabbitMQ recommends, since it would restart nodes that wait
    for their peers. Default: `False`."""


class AwsRegionArgs(TypedDict, total=False):
    """A region on AWS: a VPC and an EKS cluster."""

    cloud: Required[Literal["aws"]]
    """Says which kind this is; the other keys depend on it."""

    broker: BrokerArgs
    """Settings of this region's brokers, merged over warren:broker. Each of its keys has its own default."""

    protect: bool
    """Protects clusters, volumes and encryption keys from deletion. To delete them, first run an `up` with
    protect: false. Default: `True`."""

    advertise: AdvertiseArgs | None
    """Overrides the load balancer's address, for NodePort or your own proxy. Default: `None`."""

    management: ManagementIngressArgs | None
    """Ingress for RabbitMQ's management UI. Without it, use kubectl port-forward. Default: `None`."""

    api: Required[ApiArgs]
    """Access to the Kubernetes API."""

    log_retention_days: Literal[1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731]
    """Retention of control plane and flow logs in days. Default: `90`."""

    tags: Mapping[str, Input[str]]
    """Your tags (labels on Google Cloud) for the cloud resources, beside project, stack and region.
    Default: empty."""

    account: Required[Input[str]]
    """AWS account ID. Credentials of other accounts are refused."""

    region: Required[str]
    """AWS region, such as us-east-1."""

    zones: Sequence[str] | None
    """Three availability zone IDs, such as use1-az1; by default three that EKS supports. Default: `None`."""

    kubernetes: str
    """Kubernetes minor version. The default applies to new clusters only: without this key an existing
    cluster keeps its version. Default: `"1.36"`."""

    admins: Required[Sequence[Input[str]]]
    """ARNs of the IAM roles that administer the cluster, including the one that deploys."""

    readers: Sequence[Input[str]]
    """ARNs of the IAM roles that search for drift. They may read the objects and Secrets of all
    namespaces, and forward the brokers' ports. Default: empty."""

    previewers: Sequence[Input[str]]
    """ARNs of the IAM roles that preview pull requests. They may read no Secret in the cluster, and
    forward no port. Default: empty."""

    permissions_boundary: Input[str] | None
    """ARN of the IAM policy that limits every role that warren creates for the cluster. Existing roles get
    it in place. Default: `None`."""

    network: AwsNetworkArgs
    """Network and address ranges. Each of its keys has its own default."""

    nodes: AwsNodesArgs
    """Nodes. Each of its keys has its own default."""

    storage: AwsStorageArgs
    """Broker volumes. Each of its keys has its own default."""


class AzureRegionArgs(TypedDict, total=False):
    """A region on Azure: a resource group, a virtual network and an AKS cluster."""

    cloud: Required[Literal["azure"]]
    """Says which kind this is; the other keys depend on it."""

    broker: BrokerArgs
    """Settings of this region's brokers, merged over warren:broker. Each of its keys has its own default."""

    protect: bool
    """Protects clusters, volumes and encryption keys from deletion. To delete them, first run an `up` with
    protect: false. Default: `True`."""

    advertise: AdvertiseArgs | None
    """Overrides the load balancer's address, for NodePort or your own proxy. Default: `None`."""

    management: ManagementIngressArgs | None
    """Ingress for RabbitMQ's management UI. Without it, use kubectl port-forward. Default: `None`."""

    api: Required[ApiArgs]
    """Access to the Kubernetes API."""

    log_retention_days: Literal[1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731]
    """Retention of control plane and flow logs in days. Default: `90`."""

    tags: Mapping[str, Input[str]]
    """Your tags (labels on Google Cloud) for the cloud resources, beside project, stack and region.
    Default: empty."""

    subscription: Required[Input[str]]
    """Subscription ID."""

    tenant: Required[Input[str]]
    """ID of the subscription's Entra tenant."""

    location: Required[str]
    """Azure location with availability zones, such as swedencentral."""

    kubernetes: str
    """Kubernetes minor version. The default is for new clusters: left out, a cluster keeps the version
    that it has. Default: `"1.36"`."""

    upgrade_channel: Literal["patch", "stable", "node-image", "none"]
    """Auto-upgrade channel of AKS, which upgrades in the maintenance window. With stable it also chooses
    the minor version, and `kubernetes` applies to new clusters only. Default: `"patch"`."""

    maintenance: MaintenanceArgs
    """Upgrade window. Each of its keys has its own default."""

    admin_groups: Required[Input[Sequence[Input[str]]]]
    """Object IDs of the Entra groups that administer the cluster. The deploying identity has to be in one
    of them."""

    readers: Sequence[Input[str]]
    """Object IDs of the Entra groups that search for drift. They may read the objects and Secrets of all
    namespaces, and forward the brokers' ports. Default: empty."""

    previewers: Sequence[Input[str]]
    """Object IDs of the Entra groups that preview pull requests. They may read no Secret in the cluster,
    and forward no port. Default: empty."""

    login: Literal["azurecli", "workloadidentity", "msi", "devicecode", "azd"]
    """Login method of kubelogin; AAD_LOGIN_METHOD overrides it. With devicecode, log in with kubelogin
    first, since an `up` does not show the code. By default the method of a provider that your program
    passes, if its settings name one. Default: `"azurecli"`."""

    network: AzureNetworkArgs
    """Network and address ranges. Each of its keys has its own default."""

    nodes: AzureNodesArgs
    """Nodes. Each of its keys has its own default."""

    storage: AzureStorageArgs
    """Broker volumes. Each of its keys has its own default."""


class ExistingRegionArgs(TypedDict, total=False):
    """A region on an existing Kubernetes cluster."""

    cloud: Required[Literal["existing"]]
    """Says which kind this is; the other keys depend on it."""

    broker: BrokerArgs
    """Settings of this region's brokers, merged over warren:broker. Each of its keys has its own default."""

    protect: bool
    """true protects clusters, volumes and encryption keys from deletion, also by `warren down`; to delete
    a region, first run an `up` with protect: false. Except on the lab, `pulumi destroy` is refused
    unless you have written false in every region. Default: `False`."""

    advertise: AdvertiseArgs | None
    """Overrides the load balancer's address, for NodePort or your own proxy. Default: `None`."""

    management: ManagementIngressArgs | None
    """Ingress for RabbitMQ's management UI. Without it, use kubectl port-forward. Default: `None`."""

    context: Input[str]
    """Context in the kubeconfig. It is required, so that the current context is never used by accident."""

    kubeconfig: Input[str] | None
    """Path of the kubeconfig, relative to the project; $KUBECONFIG or ~/.kube/config by default. Default:
    `None`."""

    existing_namespace: bool
    """Whether the namespace exists already. warren then neither creates, labels nor deletes the namespace,
    and needs no right outside it. Default: `False`."""

    storage_class: StorageClassArgs
    """Broker volumes. Each of its keys has its own default."""

    egress: Input[Sequence[Input[str]]]
    """Address ranges (CIDR) of this cluster's outgoing connections, which the other regions allow.
    Default: empty."""


class GcpRegionArgs(TypedDict, total=False):
    """A region on Google Cloud: a VPC network and a GKE cluster."""

    cloud: Required[Literal["gcp"]]
    """Says which kind this is; the other keys depend on it."""

    broker: BrokerArgs
    """Settings of this region's brokers, merged over warren:broker. Each of its keys has its own default."""

    protect: bool
    """Protects clusters, volumes and encryption keys from deletion. To delete them, first run an `up` with
    protect: false. Default: `True`."""

    advertise: AdvertiseArgs | None
    """Overrides the load balancer's address, for NodePort or your own proxy. Default: `None`."""

    management: ManagementIngressArgs | None
    """Ingress for RabbitMQ's management UI. Without it, use kubectl port-forward. Default: `None`."""

    api: Required[ApiArgs]
    """Access to the Kubernetes API."""

    log_retention_days: Literal[1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731]
    """Retention of control plane and flow logs in days. Default: `90`."""

    tags: Mapping[str, Input[str]]
    """Your tags (labels on Google Cloud) for the cloud resources, beside project, stack and region.
    Default: empty."""

    project: Required[Input[str]]
    """Project ID."""

    project_number: Required[Input[str]]
    """Project number, which identifies the service agents that use the encryption keys."""

    region: Required[str]
    """Google Cloud region, such as asia-northeast1."""

    zones: Sequence[str] | None
    """Three zones of the region; the first three by default. Default: `None`."""

    release_channel: Literal["RAPID", "REGULAR", "STABLE", "EXTENDED"]
    """Release channel, by which GKE chooses and upgrades the Kubernetes version. Default: `"STABLE"`."""

    maintenance: MaintenanceArgs
    """Upgrade window. Each of its keys has its own default."""

    readers: Sequence[Input[str]]
    """Email addresses of the service accounts or users that search for drift. They may read the objects
    and Secrets of all namespaces, and forward the brokers' ports. Default: empty."""

    previewers: Sequence[Input[str]]
    """Email addresses of the service accounts or users that preview pull requests. They may read no Secret
    in the cluster, and forward no port. Default: empty."""

    network: GcpNetworkArgs
    """Network and address ranges. Each of its keys has its own default."""

    nodes: GcpNodesArgs
    """Nodes. Each of its keys has its own default."""

    storage: GcpStorageArgs
    """Broker volumes. Each of its keys has its own default."""


class CertificateAuthorityKeywords(TypedDict, total=False):
    """Arguments of `CertificateAuthority`."""

    common_name: str | None
    """Name of a new CA; project, stack and component by default. Default: `None`."""

    validity: str
    """Lifetime of a new CA. Changing it replaces the CA, and all its certificates. Default: `"3650d"`."""

    certificate: Input[str] | None
    """Certificate (PEM) of a root CA of your own, with `private_key`. Default: `None`."""


class RabbitMQClusterKeywords(TypedDict, total=False):
    """Arguments of `RabbitMQCluster`."""

    domain: str | None
    """The brokers' certificate is valid for <name>.<domain> and amqp.<domain>. `Dns` needs it. Default:
    `None`."""

    storage_class: Input[str] | None
    """StorageClass of the brokers' volumes; by default one for the cloud of `kubernetes`, or else the
    cluster's default one. Default: `None`."""

    allowed_sources: Input[Sequence[Input[str]]]
    """Address ranges (CIDR) that clients and the targets of links connect from. A load balancer needs
    them. Default: `[]`."""

    egress: Input[Sequence[Input[str]]]
    """Address ranges (CIDR) of this cluster's outgoing connections. With them, a link to this cluster
    checks beforehand that its source lets them in. Default: `[]`."""

    namespace: str
    """Kubernetes namespace of the brokers in each cluster. Default: `"rabbitmq"`."""

    shared_namespace: bool
    """Allows a namespace with other workloads, whose traffic network policies then block. Only for a stack
    that was created in such a namespace: changing the namespace would replace its brokers. Default:
    `False`."""

    tls: TlsArgs
    """Certificates of the stack's CA. Each of its keys has its own default."""

    mesh: MeshArgs
    """Objects for an existing service mesh; none by default. Each of its keys has its own default."""

    accept_loss: Sequence[str]
    """What the next update may destroy, as its refusal names it: region/NAME, brokers/REGION,
    series/REGION, vhost/NAME, messages/VHOST, volume/NAME, secret/NAME, lease/REGION, standby/REGION,
    switchover/REGION or ca. Remove it after that update. Default: empty."""

    backup: BackupArgs | None
    """Scheduled backups, with `backup_password`. All members of a `Failover` need them. A cluster without
    a standby backs up its definitions alone. Default: `None`."""

    advertise: AdvertiseArgs | None
    """Overrides the load balancer's address, for NodePort or your own proxy. Default: `None`."""

    management: ManagementIngressArgs | None
    """Ingress for RabbitMQ's management UI. Without it, use kubectl port-forward. Default: `None`."""

    existing_namespace: bool
    """Whether the namespace exists already. warren then neither creates, labels nor deletes the namespace,
    and needs no right outside it. Default: `False`."""

    password_generations: Mapping[str, int]
    """Generation of users' passwords, by user, including admin and monitoring; 1 by default. Raise it by
    one if a password may have leaked: the next `up` creates a new one, and closes the user's
    connections. See docs/security.md#leaked-secrets. Default: empty."""

    image: Input[str]
    """Container image; pin a digest in production. The default follows `version`:
    rabbitmq:4.3.9-management or rabbitmq:4.4.2-management. Default: `"rabbitmq:4.4.2-management"`."""

    version: str
    """RabbitMQ release series of the image. It decides which settings are valid. The default follows the
    image's tag, and otherwise a deployed cluster keeps its series (docs/rabbitmq.md). Default: `"4.4"`."""

    image_pull_policy: Literal["Always", "IfNotPresent", "Never"]
    """Image pull policy. Default: `"IfNotPresent"`."""

    image_pull_secrets: Sequence[Input[str]]
    """Names of existing pull secrets in the namespace. Default: empty."""

    replicas: int
    """Number of brokers: 1 for development, otherwise odd; 3 or 5 are recommended. Default: `3`."""

    autoscaling: AutoscalingArgs | None
    """Adds brokers under load. Without it their number is fixed. Default: `None`."""

    storage: str
    """Size of each broker's volume. An update grows smaller ones. Default: `"20Gi"`."""

    resources: ResourcesArgs
    """CPU and memory of each broker. Each of its keys has its own default."""

    plugins: Sequence[str]
    """RabbitMQ plugins to enable in addition to warren's own, such as rabbitmq_mqtt. MQTT, STOMP and
    streams are offered by TLS only (docs/rabbitmq.md). Default: empty."""

    authentication: AuthenticationArgs | None
    """Logins by LDAP, OAuth 2 or HTTP, in addition to RabbitMQ's own users; none by default. Default:
    `None`."""

    configuration: ConfigurationArgs
    """Settings of rabbitmq.conf. Each of its keys has its own default."""

    placement: PlacementArgs
    """Scheduling. Each of its keys has its own default."""

    pods: PodsArgs
    """Annotations, labels, environment and security context of every pod (docs/rabbitmq.md). Each of its
    keys has its own default."""

    certificate: OwnCertificateArgs | None
    """Server certificate for applications, from your Secret or by cert-manager (docs/applications.md);
    from the stack's CA by default. Default: `None`."""

    client_ca: ClientCaArgs | None
    """Your CA for applications' client certificates (docs/applications.md); none by default. Default:
    `None`."""

    service: ServiceArgs
    """The Service that clients and other regions connect to. Each of its keys has its own default."""

    network_policies: bool
    """NetworkPolicies that deny all traffic in the namespace except what the brokers need. Turn them off
    only if another tool writes them. They have no effect if the cluster's network plugin does not
    enforce them. Default: `True`."""

    resolvers: Sequence[str]
    """Address ranges (CIDR) of DNS servers that the network policies let pods query, in addition to pods
    in kube-system and 169.254.0.0/16. EKS Auto Mode needs the cluster's DNS address here, such as
    172.20.0.10/32. Default: empty."""

    cluster_domain: str
    """DNS domain of the Kubernetes cluster. It is part of the brokers' node names, so brokers that have
    run under one domain can't read their data under another. Default: `"cluster.local"`."""

    drain_timeout: str
    """How long a stopping broker waits until the other brokers run and have caught up with its quorum
    queues and replicas. Default: `"10m"`."""

    update_strategy: Literal["RollingUpdate", "OnDelete"]
    """With OnDelete, `up` neither restarts brokers nor waits for them: they get changes by `warren
    restart`. Default: `"RollingUpdate"`."""

    cookie_generation: int
    """Generation of the Erlang cookie. Raise it to give the running brokers a new one. Default: `1`."""

    liveness_probe: bool
    """Liveness probe of the broker. Off, as RabbitMQ recommends, since it would restart nodes that wait
    for their peers. Default: `False`."""


class FailoverKeywords(TypedDict, total=False):
    """Arguments of `Failover`."""

    primary: Required[str]
    """The primary region, which applications connect to."""

    standby: Sequence[str]
    """Regions that can become primary. Each keeps a replica of the primary's queues, and is fenced: closed
    to applications until it is promoted. That needs RabbitMQ 4.3 or later. See docs/replication.md.
    Default: empty."""

    lost: Sequence[str]
    """Regions that are unavailable. `up`, `down` and `status` do not connect to them and leave their
    resources unchanged. Keep such a region declared, usually as a standby, so that its links stay.
    Remove it from this list when it is back: the next `up` applies what it missed. Default: empty."""

    epoch: int
    """Number of the present role assignment. Raise it by one whenever you change the primary: regions
    accept the primary of the highest epoch. Default: `1`."""

    hold_changes: bool
    """Whether a failover's update changes only roles, and leaves all else to the next update. Write false
    if the new primary can't open without another change, such as a larger disk. Default: `True`."""

    opened_epoch: int | None
    """The epoch at which `warren failover` has seen the new primary open; the command writes it. An update
    at that epoch is no failover any more, and holds no change. Default: `None`."""

    exclude: Sequence[ExclusionArgs]
    """Queues and streams that are not replicated. Default: empty."""

    ordered: Sequence[OrderedQueuesArgs]
    """Quorum queues that keep their order through a failover: their publishers wait until the queue's old
    messages are restored. Queues with a single active consumer do so without being listed, and in a
    switchover all queues do. The last messages of a lost region still come late, when it is back. It
    needs a standby. Default: empty."""

    synchronous: SynchronousArgs | None
    """Quorum queues that confirm a message only when a standby has it; off by default. It needs
    active-passive. Changing it restarts no broker. See docs/synchronous-queues.md. Default: `None`."""

    without_quorum: Literal["closed", "open"]
    """What a fenced primary does after a restart of all its brokers while no majority of the regions
    answers, so that it may have been replaced: stay closed, or open after 30 seconds, at the risk of
    two primaries. Without dr.automatic, a region in dr.lost that has been silent since is not waited
    for in either case. Default: `"closed"`."""

    automatic: AutomaticFailoverArgs | None
    """Failover without a person; off by default, and `{}` turns it on. It needs three voters: the primary,
    the standbys and a witness. Turning it on or off restarts the brokers one by one. See
    docs/automatic-failover.md. Default: `None`."""

    link_generations: Mapping[str, int]
    """Generation of the client keys of the links that a region runs, by region; 1 by default. Raise it by
    one if that region's keys may have leaked: the next `up` creates new keys and users, and the old
    ones are refused. Default: empty."""

    peers: Mapping[str, PeerRecordArgs]
    """The members that other stacks deploy, by name: each cluster's output `peer`, as plain values. A
    cluster ignores its own entry, so all stacks can have the same. Default: `{}`."""


class ExternalBrokerKeywords(TypedDict, total=False):
    """Arguments of `ExternalBroker`."""

    uri: Input[str] | None
    """Scheme, host and port, such as amqps://rabbit.example.com:5671. Default: `None`."""

    ca: Input[str] | None
    """CA certificates (PEM) that sign its certificate; the public ones by default. Default: `None`."""

    vhost: Input[str] | None
    """Its vhost; by default the name of each link's own. Default: `None`."""

    user: Input[str] | None
    """The user that links log in as, with `password`. Default: `None`."""

    uris: Sequence[str]
    """In place of `uri`: the addresses of several of its brokers. Each connection takes one at random.
    Shovels of AMQP 1.0 only use the first. Default: empty."""

    server_name: str | None
    """Name in its certificate for AMQPS; the host of `uri` by default. Default: `None`."""

    heartbeat: int
    """Heartbeat timeout of AMQP 0-9-1 connections, in seconds. Default: `30`."""

    addresses: Sequence[str]
    """Address ranges (CIDR) in which network policies let brokers connect to its port. By default the host
    of `uri` if that is an address, otherwise all. Default: empty."""

    namespace: str | None
    """Its namespace, if it runs in a region's Kubernetes cluster: network policies then let brokers
    connect to the pods there too. Default: `None`."""


class VirtualHostKeywords(TypedDict, total=False):
    """Arguments of `VirtualHost`."""

    vhost: str | None
    """Name in RabbitMQ; the component's by default. Default: `None`."""

    users: Mapping[str, VhostUserArgs]
    """Users with the role producer, consumer, service, framework or application, by name. Default: `{}`."""

    force_destroy: bool
    """Whether deleting the component also deletes queues with messages. It has to be deployed before the
    deletion. Default: `False`."""

    accept_loss: Sequence[str]
    """What the next update may drop, as its refusal names it: messages/VHOST. Remove it afterwards.
    Default: `[]`."""

    password_generations: Mapping[str, int]
    """Generation of users' passwords, by user, including admin and monitoring; 1 by default. Raise it by
    one if a password may have leaked: the next `up` creates a new one, and closes the user's
    connections. See docs/security.md#leaked-secrets. Default: empty."""

    description: str
    """Description, shown in RabbitMQ's tools. Default: `""`."""

    tags: Sequence[str]
    """Tags, shown in RabbitMQ's tools. Default: empty."""

    default_queue_type: Literal["quorum", "classic", "stream"]
    """Type of queues that clients declare without a type. Default: `"quorum"`."""

    convert_classic_queues: bool | None
    """Whether new durable queues that applications declare as classic become quorum queues, and are
    replicated. On by default where a standby gets a replica. Existing queues keep their type. See
    docs/converted-queues.md. Default: `None`."""

    exchanges: Mapping[str, ExchangeArgs]
    """By name. Default: empty."""

    queues: Mapping[str, QueueArgs]
    """By name. Default: empty."""

    bindings: Sequence[BindingArgs]
    """Bindings. Default: empty."""

    policies: Mapping[str, PolicyArgs]
    """By name. Default: empty."""

    operator_policies: Mapping[str, OperatorPolicyArgs]
    """Operator policies, by name. Default: empty."""

    shovels: Mapping[str, VhostShovelArgs]
    """Shovels within a region, or from or to an external cluster, by name. Default: empty."""

    upstreams: Mapping[str, VhostUpstreamArgs]
    """Federation upstreams in external clusters or other vhosts, by name. Default: empty."""

    limits: VhostLimitsArgs | None
    """Limits of this vhost; topology.limits.vhosts by default. Default: `None`."""


class FederationLinkKeywords(TypedDict, total=False):
    """Arguments of `FederationLink`."""

    key_generation: int
    """Generation of the link's key. Raise it by one if the key may have leaked: the old one is then
    refused. Default: `1`."""

    expires: str | None
    """With an `ExternalBroker` as the source: time without a connection after which that broker deletes
    the link's queue, with its messages; never by default. A deployed link from such a broker keeps this
    argument and `message_ttl` as they are. Default: `None`."""

    prefetch: int
    """Unacknowledged messages in transit, which other consumers can't get meanwhile. It limits the rate to
    prefetch / round trip time. Default: `1000`."""

    reconnect_delay: str
    """Delay before a failed link reconnects. Default: `"5s"`."""

    follow_primary: bool
    """Whether a source that has a standby, or is one, stands for whichever of them is the primary. With
    false the link carries only what is published in the source itself. Default: `True`."""

    ack_mode: Literal["on-confirm", "on-publish", "no-ack"]
    """Acknowledgement mode. Only on-confirm loses no messages; the others are faster. Default:
    `"on-confirm"`."""

    heartbeat: int
    """Seconds; how soon a silent WAN is noticed (twice this). With `to: primary` the default is 5.
    Default: `10`."""

    message_ttl: str | None
    """For an exchange as the source: age at which messages that wait for the link are dropped; never by
    default. Default: `None`."""

    max_backlog: str | None
    """For each exchange of your own clusters as the source: maximum size of the messages that wait for the
    link. By default an eighth of the disk space of the source's brokers, less with more than four such
    queues. Default: `None`."""

    overflow: Literal["reject-publish", "drop-head"]
    """What happens at max_backlog. reject-publish refuses the exchange's publishers until the link catches
    up; drop-head drops the oldest waiting messages. Default: `"reject-publish"`."""

    max_hops: int
    """Maximum number of federation links that a message of an exchange may cross. 1 prevents loops of
    links in both directions. Default: `1`."""

    exchanges: Required[str]
    """Regular expression on exchange names. No queue may have the name of one of them. It covers an
    exchange of RabbitMQ's own only if it has the full name, such as ^amq[.]topic$."""


class ShovelLinkKeywords(TypedDict, total=False):
    """Arguments of `ShovelLink`."""

    key_generation: int
    """Generation of the link's key. Raise it by one if the key may have leaked: the old one is then
    refused. Default: `1`."""

    source_queue: str | None
    """A declared queue or stream. Default: `None`."""

    source_exchange: str | None
    """A declared exchange, or one of RabbitMQ's own such as amq.topic. warren binds an outbound queue to
    it, which the shovel consumes. Default: `None`."""

    source_offset: Literal["first", "last", "next"] | int | str | None
    """Where to start in a stream: first, last (its last chunk), next (new messages), an offset, or an age
    such as '2h'. A shovel that restarts begins there again: see on_restart. Default: `None`."""

    destination_queue: str | None
    """A declared queue. Messages lose their routing key. Default: `None`."""

    destination_exchange: str | None
    """A declared exchange, or one of RabbitMQ's own. Default: `None`."""

    destination_routing_key: str | None
    """Routing key; that of each message by default. Default: `None`."""

    prefetch: int
    """Unacknowledged messages in transit, which other consumers can't get meanwhile. It limits the rate to
    prefetch / round trip time. Default: `1000`."""

    reconnect_delay: str
    """Delay before a failed link reconnects. Default: `"5s"`."""

    follow_primary: bool
    """Whether a source that has a standby, or is one, stands for whichever of them is the primary. With
    false the link carries only what is published in the source itself. Default: `True`."""

    ack_mode: Literal["on-confirm", "on-publish", "no-ack"]
    """Acknowledgement mode. Only on-confirm loses no messages; the others are faster. Default:
    `"on-confirm"`."""

    heartbeat: int
    """Seconds; how soon a silent WAN is noticed (twice this). With `to: primary` the default is 5.
    Default: `10`."""

    message_ttl: str | None
    """For an exchange as the source: age at which messages that wait for the link are dropped; never by
    default. Default: `None`."""

    max_backlog: str | None
    """For each exchange of your own clusters as the source: maximum size of the messages that wait for the
    link. By default an eighth of the disk space of the source's brokers, less with more than four such
    queues. Default: `None`."""

    overflow: Literal["reject-publish", "drop-head"]
    """What happens at max_backlog. reject-publish refuses the exchange's publishers until the link catches
    up; drop-head drops the oldest waiting messages. Default: `"reject-publish"`."""

    on_restart: Literal["repeat", "skip"] | None
    """Required for a stream, or an exchange of a broker outside, as the source. Accepts what each restart
    of the shovel does: repeat all messages since first or a numeric offset; or skip some with last,
    next, an age, or such an exchange. Default: `None`."""

    shared: bool
    """Accepts that applications may also consume the queue that the shovel moves. Each message then goes
    to either an application or the shovel, at random. Without it, such a shovel is refused between
    regions, and gets a warning if it goes to a broker outside. Default: `False`."""

    mode: Required[Literal["move", "copy"]]
    """move: removes delivered messages from the queue in `from`. copy: keeps them; the source has to be an
    exchange or a stream."""

    delete_after: Literal["never", "queue-length"] | int
    """When the shovel deletes itself: never; after a number of messages, counted from its last start; or
    queue-length: after as many as were in the queue when it started, perhaps a few less with a prefetch
    over 1. `up` does not start it again; to run it again, change its name. Default: `"never"`."""


class MonitoringKeywords(TypedDict, total=False):
    """Arguments of `Monitoring`."""

    kind: Literal["operator", "own"]
    """own: a Prometheus and an Alertmanager beside the brokers. operator: objects for the cluster's
    Prometheus Operator. Default: `"own"`."""

    thresholds: ThresholdsArgs
    """Thresholds of alerts. Each of its keys has its own default."""

    alerts: Mapping[str, AlertChangeArgs]
    """Overrides of single alerts, by the names in docs/alerts.md. Default: empty."""

    receivers: Sequence[ReceiverArgs]
    """Receivers of alerts; none by default. Default: empty."""

    runbooks: str
    """URL of this project's docs/alerts.md, for the annotation `runbook_url` of alerts. Default:
    `"docs/alerts.md"`."""

    dashboards: bool
    """Dashboards as a ConfigMap in each region, with the label grafana_dashboard: "1", by which the
    sidecar of Grafana's Helm chart finds them. Default: `True`."""

    labels: Mapping[str, Input[str]]
    """Labels by which your Prometheus Operator selects its objects, such as release:
    kube-prometheus-stack. For kind operator only. Default: empty."""

    prometheus: PrometheusArgs | None
    """For kind own only. Default: `None`."""

    alertmanager: AlertmanagerArgs | None
    """For kind own only. Default: `None`."""

    image_pull_policy: Literal["IfNotPresent", "Always", "Never"]
    """Image pull policy; for kind own only. Default: `"IfNotPresent"`."""

    image_pull_secrets: Sequence[Input[str]]
    """Names of existing pull secrets in the brokers' namespace; for kind own only. Default: empty."""


class EstateKeywords(TypedDict, total=False):
    """Arguments of `Estate`."""

    prefixed: bool | None
    """Whether the names of all resources begin with the estate's, so that a program can have several. True
    by default, except for the name `estate`, whose resources are those of a stack file. Default:
    `None`."""

    domain: str
    """Domain of the stack. A region's host name, also in its certificate, is <region>.<domain>."""

    namespace: str
    """Kubernetes namespace of the brokers in each cluster. Default: `"rabbitmq"`."""

    shared_namespace: bool
    """Allows a namespace with other workloads, whose traffic network policies then block. Only for a stack
    that was created in such a namespace: changing the namespace would replace its brokers. Default:
    `False`."""

    production: bool
    """Enables stricter policies. They require, among other things, images pinned by digest, a secrets
    provider with a key of its own, a standby, no classic queues, limits for all users and vhosts, and
    protection of all resources that hold messages. The stack's name has no effect. Default: `False`."""

    accept_loss: Sequence[str]
    """What the next update may destroy, as its refusal names it: region/NAME, brokers/REGION,
    series/REGION, vhost/NAME, messages/VHOST, volume/NAME, secret/NAME, lease/REGION, standby/REGION,
    switchover/REGION or ca. Remove it after that update. Default: empty."""

    regions: Mapping[str, ExistingRegionArgs | AwsRegionArgs | AzureRegionArgs | GcpRegionArgs]
    """By name."""

    links: Sequence[FederationLinkArgs | QueueFederationLinkArgs | ShovelLinkArgs]
    """Links that carry messages between regions. Default: empty."""

    topology: TopologyArgs
    """Vhosts, exchanges, queues and users; the same in all regions, except objects with the key `regions`.
    Each of its keys has its own default."""

    external: Mapping[str, ExternalArgs]
    """RabbitMQ clusters outside the stack, by name. Default: empty."""

    migration: MigrationArgs | None
    """A move from one of them into the stack; none by default. Default: `None`."""

    dr: DrArgs
    """Roles of the regions, and the replication."""

    tls: TlsArgs
    """Certificates of the stack's CA. Each of its keys has its own default."""

    broker: BrokerArgs
    """Settings of the brokers in all regions; a region's own override them. Each of its keys has its own
    default."""

    naming: AwsNamingArgs | AzureNamingArgs | GcpNamingArgs | CorednsNamingArgs | None
    """DNS zone; none by default. Default: `None`."""

    monitoring: MonitoringArgs
    """Monitoring; none by default. Each of its keys has its own default."""

    backup: BackupArgs | None
    """Backups; none by default. Default: `None`."""

    mesh: MeshArgs
    """Objects for an existing service mesh; none by default. Each of its keys has its own default."""


class CorednsDnsKeywords(TypedDict, total=False):
    """Arguments of `Dns`."""

    ttl: int
    """TTL of the records in seconds. Default: `5`."""

    health_check: HealthCheckArgs
    """Health check that decides where the global name points. Each of its keys has its own default."""

    checker_ranges: Sequence[str]
    """Address ranges that the health checks come from, which every region's load balancer allows. Known
    for Route 53, and required for Traffic Manager. Cloud DNS has none. Default: empty."""

    image: Input[str]
    """CoreDNS image, with the plugins file, errors, health, ready and prometheus. Default:
    `"coredns/coredns:1.14.7"`."""

    image_pull_policy: Literal["IfNotPresent", "Always", "Never"]
    """Image pull policy. Default: `"IfNotPresent"`."""

    image_pull_secrets: Sequence[Input[str]]
    """Names of existing pull secrets in the brokers' namespace. Default: empty."""

    replicas: int
    """Number of name servers in each region. Default: `2`."""

    resources: NameServerResourcesArgs
    """CPU and memory of a name server. Each of its keys has its own default."""

    service: NameServerServiceArgs
    """Service of the name servers. Each of its keys has its own default."""


class AwsClusterKeywords(TypedDict, total=False):
    """An EKS cluster, in a new VPC or in yours."""

    api: ApiArgs | None
    """Access to the Kubernetes API; required in a new network. In your own network the default is a
    private endpoint, which only a runner in that network reaches. Default: `None`."""

    protect: bool
    """Protects clusters, volumes and encryption keys from deletion. To delete them, first run an `up` with
    protect: false. Default: `True`."""

    log_retention_days: Literal[1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731]
    """Retention of control plane and flow logs in days. Default: `90`."""

    tags: Mapping[str, Input[str]]
    """Your tags (labels on Google Cloud) for the cloud resources, beside project, stack and region.
    Default: empty."""

    account: Input[str] | None
    """AWS account ID; the provider's by default. A provider of another account is refused. Default:
    `None`."""

    region: Input[str] | None
    """AWS region, such as us-east-1; the provider's by default. Default: `None`."""

    zones: Sequence[str] | None
    """Three availability zone IDs, such as use1-az1; by default three that EKS supports. Default: `None`."""

    kubernetes: str
    """Kubernetes minor version. The default applies to new clusters only: without this key an existing
    cluster keeps its version. Default: `"1.36"`."""

    admins: Sequence[Input[str]] | None
    """ARNs of the IAM roles that administer the cluster, first the one that deploys. By default only the
    role or user that the provider is signed in as. Default: `None`."""

    readers: Sequence[Input[str]]
    """ARNs of the IAM roles that search for drift. They may read the objects and Secrets of all
    namespaces, and forward the brokers' ports. Default: empty."""

    previewers: Sequence[Input[str]]
    """ARNs of the IAM roles that preview pull requests. They may read no Secret in the cluster, and
    forward no port. Default: empty."""

    permissions_boundary: Input[str] | None
    """ARN of the IAM policy that limits every role that warren creates for the cluster. Existing roles get
    it in place. Default: `None`."""

    network: EksNetworkArgs
    """Address ranges. Each of its keys has its own default."""

    nodes: AwsNodesArgs
    """Nodes. Each of its keys has its own default."""

    vpc_id: Input[str] | None
    """ID of your VPC; a new VPC by default. Default: `None`."""

    subnet_ids: Input[Sequence[Input[str]]] | None
    """IDs of three private subnets of your VPC in different zones, for nodes and pods. Another order
    replaces the node groups. Default: `None`."""

    public_subnet_ids: Input[Sequence[Input[str]]] | None
    """IDs of three public subnets in the same zones, for load balancers. By default AWS finds them by
    their tags. Default: `None`."""

    egress: Input[Sequence[Input[str]]] | None
    """Address ranges (CIDR) of outgoing connections from your own network, such as those of its NAT
    gateways. Without them the output `egress` is empty. Default: `None`."""


class AwsStorageClassKeywords(TypedDict, total=False):
    """A class of EBS volumes."""

    type: Literal["gp3", "io2"]
    """EBS volume type. Default: `"gp3"`."""

    iops: int
    """IOPS. Default: `3000`."""

    throughput: int | None
    """Throughput in MiB/s; gp3 only. Default: `125`."""

    reclaim: Literal["Retain", "Delete"]
    """Reclaim policy of the volumes. Default: `"Retain"`."""

    key: Input[str] | None
    """ARN of the KMS key that encrypts the volumes, which the volume driver's role must be allowed to use;
    the account's default key for EBS otherwise. Default: `None`."""

    tags: Mapping[str, Input[str]]
    """Tags of new volumes. Default: empty."""


class AwsDnsKeywords(TypedDict, total=False):
    """Arguments of `Dns`."""

    ttl: int
    """TTL of the records in seconds: clients may find a new primary that much later. A shorter TTL causes
    more queries, which clouds charge for. With dr.automatic the default is 5. Default: `30`."""

    health_check: HealthCheckArgs
    """Health check that decides where the global name points. Each of its keys has its own default."""

    checker_ranges: Sequence[str]
    """Address ranges that the health checks come from, which every region's load balancer allows. Known
    for Route 53, and required for Traffic Manager. Cloud DNS has none. Default: empty."""

    account: Input[str] | None
    """AWS account of the zone; the provider's by default. Default: `None`."""

    zone_id: Input[str] | None
    """ID of an existing zone; a new one by default. Default: `None`."""

    source_regions: Sequence[Literal["us-east-1", "us-west-1", "us-west-2", "eu-west-1", "ap-southeast-1", "ap-southeast-2", "ap-northeast-1", "sa-east-1"]]
    """Regions of Route 53's health checkers, three or more. Each adds two address ranges that every
    region's load balancer allows. Default: `['us-east-1', 'eu-west-1', 'ap-southeast-1']`."""

    tags: Mapping[str, Input[str]]
    """Your tags for a new zone and the health checks. Default: empty."""


class AzureClusterKeywords(TypedDict, total=False):
    """An AKS cluster, in a new virtual network or in yours."""

    api: ApiArgs | None
    """Access to the Kubernetes API; required in a new network. In your own network the default is a
    private endpoint, which only a runner in that network reaches. Default: `None`."""

    protect: bool
    """Protects clusters, volumes and encryption keys from deletion. To delete them, first run an `up` with
    protect: false. Default: `True`."""

    log_retention_days: Literal[1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731]
    """Retention of control plane and flow logs in days. Default: `90`."""

    tags: Mapping[str, Input[str]]
    """Your tags (labels on Google Cloud) for the cloud resources, beside project, stack and region.
    Default: empty."""

    subscription: Input[str] | None
    """Subscription ID; the provider's by default. A provider of another one is refused. Default: `None`."""

    tenant: Input[str] | None
    """ID of the subscription's Entra tenant; the provider's by default. Default: `None`."""

    location: Input[str] | None
    """Azure location with availability zones, such as swedencentral; by default that of the provider that
    you pass. Default: `None`."""

    kubernetes: str
    """Kubernetes minor version. The default is for new clusters: left out, a cluster keeps the version
    that it has. Default: `"1.36"`."""

    upgrade_channel: Literal["patch", "stable", "node-image", "none"]
    """Auto-upgrade channel of AKS, which upgrades in the maintenance window. With stable it also chooses
    the minor version, and `kubernetes` applies to new clusters only. Default: `"patch"`."""

    maintenance: MaintenanceArgs
    """Upgrade window. Each of its keys has its own default."""

    admin_groups: Required[Input[Sequence[Input[str]]]]
    """Object IDs of the Entra groups that administer the cluster. The deploying identity has to be in one
    of them."""

    readers: Sequence[Input[str]]
    """Object IDs of the Entra groups that search for drift. They may read the objects and Secrets of all
    namespaces, and forward the brokers' ports. Default: empty."""

    previewers: Sequence[Input[str]]
    """Object IDs of the Entra groups that preview pull requests. They may read no Secret in the cluster,
    and forward no port. Default: empty."""

    login: Literal["azurecli", "workloadidentity", "msi", "devicecode", "azd"]
    """Login method of kubelogin; AAD_LOGIN_METHOD overrides it. With devicecode, log in with kubelogin
    first, since an `up` does not show the code. By default the method of a provider that your program
    passes, if its settings name one. Default: `"azurecli"`."""

    network: AksNetworkArgs
    """Address ranges and ports. Each of its keys has its own default."""

    nodes: AzureNodesArgs
    """Nodes. Each of its keys has its own default."""

    subnet_ids: Input[Sequence[Input[str]]] | None
    """IDs of the nodes' subnets in your virtual network: one for all zones, or three for zones 1, 2 and 3.
    A new virtual network by default. Default: `None`."""

    outbound_type: Literal["userAssignedNATGateway", "userDefinedRouting"] | None
    """How your subnets reach the internet: by a NAT gateway, which is the default, or by a route table
    with a default route to your firewall. Default: `None`."""

    egress: Input[Sequence[Input[str]]] | None
    """Address ranges (CIDR) of outgoing connections from your own network, such as those of its NAT
    gateways. Without them the output `egress` is empty. Default: `None`."""


class AzureStorageClassKeywords(TypedDict, total=False):
    """A class of managed disks."""

    sku: Literal["Premium_LRS", "Premium_ZRS", "PremiumV2_LRS"]
    """Disk type. ZRS survives the loss of a zone; with V2 you set the IOPS. Default: `"Premium_LRS"`."""

    iops: int | None
    """IOPS; PremiumV2_LRS only. Default: `None`."""

    throughput: int | None
    """Throughput in MB/s; PremiumV2_LRS only. Default: `None`."""

    reclaim: Literal["Retain", "Delete"]
    """Reclaim policy of the disks. Default: `"Retain"`."""

    key: Input[str] | None
    """ID of the disk encryption set that encrypts the disks, which the cluster's identity must be allowed
    to read; a key of Azure's otherwise. Default: `None`."""

    resource_group: Input[str] | None
    """Name of the resource group of new disks. By default that of AKS' nodes, which is deleted with the
    cluster, and with all disks in it. Default: `None`."""

    tags: Mapping[str, Input[str]]
    """Tags of new disks. Default: empty."""


class AzureDnsKeywords(TypedDict, total=False):
    """Arguments of `Dns`."""

    ttl: int
    """TTL of the records in seconds: clients may find a new primary that much later. A shorter TTL causes
    more queries, which clouds charge for. With dr.automatic the default is 5. Default: `30`."""

    health_check: HealthCheckArgs
    """Health check that decides where the global name points. Each of its keys has its own default."""

    checker_ranges: Sequence[str]
    """Address ranges that the health checks come from, which every region's load balancer allows. Known
    for Route 53, and required for Traffic Manager. Cloud DNS has none. Default: empty."""

    subscription: Input[str] | None
    """ID of the zone's subscription; the provider's by default. Default: `None`."""

    tenant: Input[str] | None
    """ID of the subscription's Entra tenant; the provider's by default. Default: `None`."""

    location: str
    """Location of a new resource group. Default: `"westeurope"`."""

    resource_group: Input[str] | None
    """Resource group of an existing zone with the name of the domain; both are created by default.
    Default: `None`."""

    tags: Mapping[str, Input[str]]
    """Your tags for a new zone, its resource group and the Traffic Manager profile. Default: empty."""


class GcpClusterKeywords(TypedDict, total=False):
    """A GKE cluster, in a new VPC network or in yours."""

    api: ApiArgs | None
    """Access to the Kubernetes API; required in a new network. In your own network the default is a
    private endpoint, which only a runner in that network reaches. Default: `None`."""

    protect: bool
    """Protects clusters, volumes and encryption keys from deletion. To delete them, first run an `up` with
    protect: false. Default: `True`."""

    log_retention_days: Literal[1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731]
    """Retention of control plane and flow logs in days. Default: `90`."""

    tags: Mapping[str, Input[str]]
    """Your tags (labels on Google Cloud) for the cloud resources, beside project, stack and region.
    Default: empty."""

    project: Input[str] | None
    """Project ID; the provider's by default. Default: `None`."""

    project_number: Input[str] | None
    """Number of the project; looked up by default. Default: `None`."""

    region: Input[str] | None
    """Google Cloud region, such as asia-northeast1; by default that of the provider that you pass.
    Default: `None`."""

    zones: Sequence[str] | None
    """Three zones of the region; the first three by default. Default: `None`."""

    release_channel: Literal["RAPID", "REGULAR", "STABLE", "EXTENDED"]
    """Release channel, by which GKE chooses and upgrades the Kubernetes version. Default: `"STABLE"`."""

    maintenance: MaintenanceArgs
    """Upgrade window. Each of its keys has its own default."""

    readers: Sequence[Input[str]]
    """Email addresses of the service accounts or users that search for drift. They may read the objects
    and Secrets of all namespaces, and forward the brokers' ports. Default: empty."""

    previewers: Sequence[Input[str]]
    """Email addresses of the service accounts or users that preview pull requests. They may read no Secret
    in the cluster, and forward no port. Default: empty."""

    network: GkeNetworkArgs
    """Address ranges. Each of its keys has its own default."""

    nodes: GcpNodesArgs
    """Nodes. Each of its keys has its own default."""

    vpc_id: Input[str] | None
    """ID of your VPC network or Shared VPC; a new network by default. Default: `None`."""

    subnet_id: Input[str] | None
    """ID of the nodes' subnet in your network, which spans all zones. Default: `None`."""

    pods_range: Input[str] | None
    """Name of that subnet's secondary range for pods. Each node takes a /25 of it. Default: `None`."""

    services_range: Input[str] | None
    """Name of the subnet's secondary range for Services; a range that GKE manages by default. Default:
    `None`."""

    control_plane: Input[str] | None
    """An unused /28 for the control plane's private endpoint; by default it has an address in the nodes'
    subnet. Default: `None`."""

    egress: Input[Sequence[Input[str]]] | None
    """Address ranges (CIDR) of outgoing connections from your own network, such as those of its NAT
    gateways. Without them the output `egress` is empty. Default: `None`."""


class GcpStorageClassKeywords(TypedDict, total=False):
    """A class of persistent disks."""

    type: Literal["pd-ssd", "pd-balanced", "hyperdisk-balanced"]
    """Disk type. Default: `"pd-ssd"`."""

    iops: int | None
    """IOPS; Hyperdisk only. Default: `None`."""

    throughput: int | None
    """Throughput in MiB/s; Hyperdisk only. Default: `None`."""

    reclaim: Literal["Retain", "Delete"]
    """Reclaim policy of the disks. Default: `"Retain"`."""

    key: Input[str] | None
    """ID of the Cloud KMS key that encrypts the disks, which Compute Engine's service agent must be
    allowed to use; a key of Google's otherwise. Default: `None`."""

    tags: Mapping[str, Input[str]]
    """Labels of new disks. Default: empty."""


class GcpDnsKeywords(TypedDict, total=False):
    """Arguments of `Dns`."""

    ttl: int
    """TTL of the records in seconds: clients may find a new primary that much later. A shorter TTL causes
    more queries, which clouds charge for. With dr.automatic the default is 5. Default: `30`."""

    health_check: HealthCheckArgs
    """Health check that decides where the global name points. Each of its keys has its own default."""

    checker_ranges: Sequence[str]
    """Address ranges that the health checks come from, which every region's load balancer allows. Known
    for Route 53, and required for Traffic Manager. Cloud DNS has none. Default: empty."""

    project: Input[str] | None
    """ID of the zone's project; the provider's by default. Default: `None`."""

    zone: Input[str] | None
    """Name of an existing managed zone; a new one by default. Default: `None`."""

    dnssec: bool
    """Whether the zone is signed with DNSSEC. A signed zone supports one address with a health check per
    region, and a region on AWS has three. Default: `True`."""

    source_regions: Sequence[str]
    """The three regions of Cloud DNS' health checkers. Default: `['us-central1', 'europe-west1',
    'asia-east1']`."""

    tags: Mapping[str, Input[str]]
    """Your labels for a new zone. Default: empty."""


class FailoverConfigKeywords(TypedDict, total=False):
    """Arguments of `Failover.from_config`: those of `Failover`, without the roles."""

    hold_changes: bool
    """Whether a failover's update changes only roles, and leaves all else to the next update. Write false
    if the new primary can't open without another change, such as a larger disk. Default: `True`."""

    exclude: Sequence[ExclusionArgs]
    """Queues and streams that are not replicated. Default: empty."""

    ordered: Sequence[OrderedQueuesArgs]
    """Quorum queues that keep their order through a failover: their publishers wait until the queue's old
    messages are restored. Queues with a single active consumer do so without being listed, and in a
    switchover all queues do. The last messages of a lost region still come late, when it is back. It
    needs a standby. Default: empty."""

    synchronous: SynchronousArgs | None
    """Quorum queues that confirm a message only when a standby has it; off by default. It needs
    active-passive. Changing it restarts no broker. See docs/synchronous-queues.md. Default: `None`."""

    without_quorum: Literal["closed", "open"]
    """What a fenced primary does after a restart of all its brokers while no majority of the regions
    answers, so that it may have been replaced: stay closed, or open after 30 seconds, at the risk of
    two primaries. Without dr.automatic, a region in dr.lost that has been silent since is not waited
    for in either case. Default: `"closed"`."""

    automatic: AutomaticFailoverArgs | None
    """Failover without a person; off by default, and `{}` turns it on. It needs three voters: the primary,
    the standbys and a witness. Turning it on or off restarts the brokers one by one. See
    docs/automatic-failover.md. Default: `None`."""

    link_generations: Mapping[str, int]
    """Generation of the client keys of the links that a region runs, by region; 1 by default. Raise it by
    one if that region's keys may have leaked: the next `up` creates new keys and users, and the old
    ones are refused. Default: empty."""

    peers: Mapping[str, PeerRecordArgs]
    """The members that other stacks deploy, by name: each cluster's output `peer`, as plain values. A
    cluster ignores its own entry, so all stacks can have the same. Default: `{}`."""
