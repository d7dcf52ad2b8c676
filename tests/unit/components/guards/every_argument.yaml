# What a change of each argument does to a deployed component. argument_rows.py reads it.
#
# A row is `CHANGE [after ARGUMENTS] -> DECISION`. CHANGE begins with the row's argument, and both are merged over
# `arguments`. DECISION is one of:
#   TYPE [NAME]     the resource that carries the change out: it is new, gone, or has other inputs or protection.
#                   Name the one that makes the change reach the brokers, not one that only records it.
#   refused, TEXT   the update is refused, with this in its message
#   hooked, TYPE NAME
#                   the resource gets another provider, and a hook refuses to create it anew
#   warned, TEXT    another component has to follow, and a warning says how
#   output NAME     the argument only describes something, for this output of `component`
#   accepted        the other arguments of the change are refused without this one
#   key             the argument is the stack file's key of that name, which test_every_key.py changes

prelude: |
  from tests.support.certificates import CA
  from warren.components import aws, azure, coredns, gcp
  UUID, OTHER_UUID = (f"00000000-0000-4000-8000-00000000000{number}" for number in (1, 9))
  ROLE, API = "arn:aws:iam::123456789012:role/other", {"authorized": ["203.0.113.0/26"]}
  GROUP = f"/subscriptions/{UUID}/resourceGroups/g/providers"
  subnets = lambda first: [f"subnet-0000000{first + number}" for number in range(3)]
  VPC = {"vpc_id": "vpc-0a1b2c30", "subnet_ids": subnets(1)}
  SUBNET = f"{GROUP}/Microsoft.Network/virtualNetworks/v/subnets/s"
  VNET = {"subnet_ids": [SUBNET], "egress": ["192.0.2.0/28"]}
  NETWORK = {
      "vpc_id": "projects/host-net/global/networks/n",
      "subnet_id": "projects/host-net/regions/us-central1/subnetworks/s",
      "pods_range": "pods",
  }
  LDAP = {
      "authentication": {"backends": ["ldap"], "secrets": ["auth_ldap.dn_lookup_bind.password"], "ports": [636], "servers": SOURCES},
      "configuration": {"additional": {"auth_ldap.servers.1": "ldap.example.com", "auth_ldap.use_ssl": True, "auth_ldap.queries.vhost_access": "{constant, false}"}},
  }
  login = lambda text: {"auth_ldap.dn_lookup_bind.password": text}
  SLACK = [{"name": "team", "kind": "slack", "channel": "#mq"}]
  ROUTES = {
      "exchanges": {"orders": {"type": "topic"}, "events": {"type": "topic"}},
      "queues": {"work": {"delivery_limit": -1}, "jobs": {"delivery_limit": -1}, "log": {"type": "stream"}},
  }
  def create_clusters(*names, **more):
      authority = mq.CertificateAuthority("ca")
      return [cluster(name, on(name), authority=authority, **more) for name in names]
  def create_primary(target):
      dr = mq.Failover(primary="a", standby=["b"])
      own = dict(domain="mq.example.com", allowed_sources=SOURCES, authority=target.authority, failover=dr)
      members = [mq.RabbitMQCluster(name, advertise=dict(host=f"{name}.test"), opts=on(name), **own) for name in "ab"]
      return members[0], mq.VirtualHost("paired", clusters=[*members, target], **ROUTES)

CertificateAuthority:
  program: cluster("east", on("east"), authority=mq.CertificateAuthority("ca", ARGUMENTS))
  rows:
    - common_name="other" -> refused, accept_loss=
    - validity="400d" -> refused, accept_loss=
    - certificate=CA, private_key="a" -> refused, accept_loss=
    - private_key="b" after certificate=CA, private_key="a" -> LocallySignedCert

RabbitMQCluster:
  program: component = mq.RabbitMQCluster("east", ARGUMENTS)
  arguments: opts=on("east"), allowed_sources=SOURCES, replicas=3, storage="10Gi"
  rows:
    - authority=mq.CertificateAuthority("ca") -> refused, accept_loss=
    - failover=mq.Failover(primary="east", standby=["west"], peers=dict(west=dict(host="192.0.2.2", cluster_name="w"))) -> Job east-rollout
    - logins=login("b") after logins=login("a"), **LDAP -> Job east-rollout
    - backup=dict(to=dict(volume=dict(claim="a")), queues=None), backup_password="first one" -> CronJob
    - backup_password="second one" after backup_password="first one", backup=dict(to=dict(volume=dict(claim="a")), queues=None) -> Secret
    - kubernetes=aws.Cluster("north", api=API), opts=None -> hooked, Namespace east
    - domain="mq.example.org" -> CertRequest
    - storage_class="fast" -> Job east-prepare
    - allowed_sources=["192.0.2.0/24"] -> Service
    - egress=["192.0.2.0/24"] -> output peer
    - namespace="other" -> refused, region/east
    - shared_namespace=True, namespace="default", accept_loss=["region/east"] -> accepted
    - tls=dict(server_generations=dict(east=2)) -> PrivateKey
    - mesh=dict(istio={}) -> DestinationRule
    - accept_loss=["brokers/east"], replicas=1 -> accepted
    - advertise=dict(host="192.0.2.9") -> CertRequest
    - management=dict(host="ui.example.com", tls_secret="ui", allowed_sources=SOURCES) -> Ingress
    - existing_namespace=True -> ConfigMap east
    - password_generations=dict(admin=2) -> RandomPassword
    - image="example.com/rabbitmq:4.4.2" -> Job east-rollout
    - version="4.3", image="rabbitmq:4.3" after version="4.2", image="rabbitmq:4.2" -> Job east-prepare
    - version="4.2", image="rabbitmq:4.2" -> refused, (version)
    - image_pull_policy="Always" -> Job east-rollout
    - image_pull_secrets=["registry"] -> Job east-rollout
    - replicas=5 -> Job east-grow
    - replicas=3 after replicas=5 -> Job east-prepare
    - autoscaling=dict(max_replicas=5) -> HorizontalPodAutoscaler
    - storage="20Gi" -> Job east-prepare
    - storage="9Gi" -> refused, can't shrink
    - resources=dict(memory="3Gi") -> Job east-rollout
    - plugins=["rabbitmq_mqtt"] -> Job east-rollout
    - authentication=dict(LDAP["authentication"], ports=[389]) after logins=login("a"), **LDAP -> NetworkPolicy
    - configuration=dict(heartbeat=20) -> Job east-rollout
    - placement=dict(host="preferred") -> Job east-rollout
    - pods=dict(labels=dict(team="a")) -> Job east-rollout
    - certificate=dict(secret_name="own", names=["mq.example.org"]) -> Job east-rollout
    - client_ca=dict(secret_name="clients") -> Job east-rollout
    - service=dict(annotations=dict(team="a")) -> Service
    - network_policies=False -> NetworkPolicy
    - resolvers=["192.0.2.53/32"] -> NetworkPolicy
    - cluster_domain="k8s.internal" -> refused, (cluster_domain)
    - drain_timeout="7m" -> Job east-rollout
    - update_strategy="OnDelete" -> Job east-rollout
    - cookie_generation=2 -> Job east-prepare
    - liveness_probe=True after liveness_probe=False -> Job east-rollout

Failover:
  program: dr = mq.Failover(ARGUMENTS); create_clusters(*get_internals(dr).missing, failover=dr)
  arguments: primary="east", standby=["west"]
  rows:
    - primary="west", standby=["east"] -> refused, Failover's epoch
    - epoch=2, primary="west", standby=["east"] -> Job west-promotion
    - standby=["west", "asia"] -> Job east-topology
    - lost=["west"] -> Job east-promotion
    - hold_changes=False, exclude=[dict(vhost="shop")], epoch=2, lost=["west"] -> ConfigMap east-warden-orders
    - opened_epoch=2, exclude=[dict(vhost="shop")], epoch=2, lost=["west"] -> ConfigMap east-warden-orders
    - exclude=[dict(vhost="shop")] -> Job east-topology
    - ordered=[dict(vhost="shop", queues="^work$")] -> Job east-topology
    - synchronous=dict(without_standby="refuse", queues=[dict(vhost="shop", queues="^work$")]) -> Job east-topology
    - without_quorum="closed" after without_quorum="open" -> ConfigMap
    - automatic=dict(witness="asia") -> Job east-topology
    - link_generations=dict(west=2) -> Job east-topology
    - peers=dict(west=dict(host="192.0.2.9", cluster_name="w")) after peers=dict(west=dict(host="192.0.2.2", cluster_name="w")) -> Job east-topology

VirtualHost:
  program: |
    east, west = create_clusters("east", "west")
    dr = lambda: mq.Failover(primary="a", standby=["asia"])
    create_pair = lambda dr: [cluster(name, on(name), authority=east.authority, failover=dr) for name in ("a", "asia")]
    mq.VirtualHost("shop", ARGUMENTS)
  arguments: clusters=[east], users=dict(app=dict(role="consumer")), **ROUTES
  rows:
    - clusters=[east, west] -> Job shop-west
    - passwords=dict(app="a new password") -> Job shop-east
    - users_from=dict(b=mq.VirtualHost("b", clusters=[east], users=(users := dict(b=dict(role="consumer"))), **ROUTES)), users=users -> Job shop-east
    - convert_classic_queues=False after clusters=create_pair(dr()) -> Job shop-a
    - vhost="other" -> Job shop-east
    - users={} -> Job shop-east
    - force_destroy=True -> Release
    - accept_loss=["messages/shop"], queues=dict(work=dict(message_ttl="1s")) -> accepted
    - password_generations=dict(app=2) -> RandomPassword
    - description="Orders" -> Job shop-east
    - tags=["shop"] -> Job shop-east
    - default_queue_type="classic" -> Job shop-east
    - exchanges={} -> Job shop-east
    - queues=dict(other={}) -> Job shop-east
    - bindings=[dict(exchange="orders", queue="work")] -> Job shop-east
    - policies=dict(short=dict(pattern="^tmp", apply_to="queues", definition={"max-length":9})) -> Job shop-east
    - operator_policies=dict(short=dict(pattern="^tmp", definition={"max-length":9})) -> Job shop-east
    - limits=dict(max_queues=100) -> Job shop-east
    - shovels=dict(copy=dict(source=dict(exchange="amq.fanout"), destination=dict(queue="work"))) -> Job shop-east
    - upstreams=dict(own=dict(exchange="amq.topic")) -> Job shop-east

FederationLink:
  program: &link |
    east, west, asia = clusters = create_clusters("east", "west", "asia")
    shop, other = (mq.VirtualHost(name, clusters=clusters, users={name: dict(role="consumer")}, **ROUTES) for name in ("shop", "other"))
    mq.CLASS("link", ARGUMENTS)
  arguments: source=east, target=west, vhost=shop, exchanges="^orders$"
  rows:
    - expires="8d" after source=mq.ExternalBroker("hosted", url="amqps://u:p@a.test"), expires="7d" -> warned, keeps expires
    - &both
      - source=asia -> Job link-west
      - target=asia -> Job link-asia
      - vhost=other -> Job link-west
      - key_generation=2 -> Job link-east
      - prefetch=7 -> Job link-west
      - ack_mode="on-publish" -> Job link-west
      - reconnect_delay="9s" -> Job link-west
      - message_ttl="2h" -> Job link-east
      - max_backlog="100Mi" -> Job link-east
      - overflow="drop-head" -> Job link-east
      - follow_primary=False after source=(member := create_primary(west))[0], vhost=member[1] -> Release link.b-west
      - heartbeat=19 -> Job link-west
    - exchanges="^events$" -> Job link-west
    - max_hops=2 -> Job link-west

ShovelLink:
  program: *link
  arguments: source=east, target=west, vhost=shop, mode="copy", source_exchange="orders", destination_queue="work"
  rows:
    - *both
    - source_queue="log", source_exchange=None, source_offset="next", on_restart="skip" -> Job link-west
    - source_exchange="events" -> Job link-east
    - source_offset="first", on_restart="repeat" after source_queue="log", source_exchange=None, source_offset="next", on_restart="skip" -> Job link-west
    - on_restart="skip", source_offset="next" after source_queue="log", source_exchange=None, source_offset="first", on_restart="repeat" -> Job link-west
    - destination_queue="jobs" -> Job link-west
    - destination_exchange="events", destination_queue=None -> Job link-west
    - destination_routing_key="a" after destination_exchange="events", destination_queue=None -> Job link-west
    - mode="move", source_queue="work", source_exchange=None, shared=True -> Job link-west
    - delete_after="queue-length" after mode="move", source_queue="work", source_exchange=None, shared=True -> Job link-west
    - shared=True, mode="move", source_queue="work", source_exchange=None -> accepted

ExternalBroker:
  program: |
    east = cluster("east", on("east"))
    shop, partner = mq.VirtualHost("shop", clusters=[east], **ROUTES), mq.ExternalBroker("partner", ARGUMENTS)
    mq.FederationLink("link", source=partner, target=east, vhost=shop, exchanges="^orders$")
  arguments: uri="amqps://a.test", user="u", password="first one"
  rows:
    - uri="amqps://b.test" -> Job link-east
    - user="other" -> Job link-east
    - url="amqps://u:p@b.test/v", uri=None, user=None, password=None -> Job link-east
    - password="second one" -> Job link-east
    - vhost="other" -> Job link-east
    - ca=CA -> Job link-east
    - uris=["amqps://a.test", "amqps://b.test"], uri=None -> Job link-east
    - server_name="b.test" -> Job link-east
    - heartbeat=19 -> Job link-east
    - addresses=["192.0.2.0/28"] -> NetworkPolicy
    - namespace="theirs" -> NetworkPolicy
    - client_certificate=pulumi.Output.secret("b") after client_certificate=pulumi.Output.secret("a") -> SecretPatch

Monitoring:
  program: |
    east, west = create_clusters("east", "west")
    shop = mq.VirtualHost("shop", clusters=[east, west], **ROUTES)
    mq.FederationLink("link", source=east, target=west, vhost=shop, exchanges="^orders$")
    mq.Monitoring("watch", ARGUMENTS)
  arguments: cluster=east
  rows:
    - cluster=west -> StatefulSet
    - vhosts=[] -> ConfigMap
    - links=[] -> ConfigMap
    - receiver_secrets=dict(team="https://b.test") after receivers=SLACK, receiver_secrets=dict(team="https://a.test") -> Secret
    - receivers=SLACK, receiver_secrets=dict(team="https://a.test") -> StatefulSet
    - kind="operator" -> PrometheusRule
    - thresholds=dict(queue_ready=7) -> ConfigMap
    - alerts=dict(BrokerDown={"for":"7m"}) -> ConfigMap
    - runbooks="https://wiki.example.com/mq" -> ConfigMap
    - dashboards=False after dashboards=True -> ConfigMap
    - labels=dict(release="a") after kind="operator" -> PrometheusRule
    - prometheus=dict(retention="3d") -> StatefulSet
    - alertmanager=dict(image="example.com/alertmanager:v1") -> StatefulSet
    - image_pull_policy="Always" -> StatefulSet
    - image_pull_secrets=["registry"] -> StatefulSet

Estate:
  program: mq.Estate("shop", ARGUMENTS)
  arguments: >-
    domain="mq.example.com", regions=dict(east=dict(cloud="existing")), providers=dict(east=provider("east")),
    dr=dict(primary="east"), broker=dict(service=dict(allowed_sources=SOURCES))
  rows:
    - providers=dict(east=provider("other")) -> Namespace
    - authority=mq.CertificateAuthority("ca") -> refused, accept_loss=
    - passwords=dict(app="second one") after passwords=dict(app="first one"), topology=dict(vhosts=dict(shop=ROUTES), users=dict(app=dict(role="consumer", password="given"))) -> Job
    - receivers=dict(team="https://b.test") after receivers=dict(team="https://a.test"), monitoring=dict(kind="own", receivers=SLACK) -> Secret
    - logins=login("b") after logins=login("a"), broker=dict(service=dict(allowed_sources=SOURCES), **LDAP) -> Job shop-east-rollout
    - external_passwords=dict(old="b") after external_passwords=dict(old="a"), external=dict(old=dict(uri="amqps://old.test", user="u")), topology=dict(vhosts=dict(shop=dict(upstreams=dict(far=dict(external="old"))))) -> Job
    - external_certificates=dict(old=pulumi.Output.secret("b")) after external_certificates=dict(old=pulumi.Output.secret("a")), external=dict(old=dict(uri="amqps://old.test", client_certificate=True)) -> Secret
    - backup_password="second one" after backup_password="first one", backup=dict(to=dict(volume=dict(claim="a")), queues=None) -> Secret
    - prefixed=False -> refused, accept_loss=
    - [domain -> key, namespace -> key, shared_namespace -> key, production -> key, accept_loss -> key, regions -> key]
    - [links -> key, topology -> key, external -> key, migration -> key, dr -> key, tls -> key, broker -> key]
    - [naming -> key, monitoring -> key, backup -> key, mesh -> key]

coredns.Dns:
  program: &dns |
    dr = mq.Failover(primary="east", standby=["west"])
    east, west = create_clusters("east", "west", failover=dr)
    asia = cluster("asia", on("asia"))
    CLASS("names", ARGUMENTS)
  arguments: failover=dr
  rows:
    - clusters=[asia] -> ConfigMap
    - failover=None, clusters=[asia] -> ConfigMap
    - ttl=17 -> ConfigMap
    - health_check=dict(interval=30) -> refused, has no effect
    - checker_ranges=["192.0.2.0/28"] -> refused, has no effect
    - image="example.com/coredns:1" -> Deployment
    - image_pull_policy="Always" -> Deployment
    - image_pull_secrets=["registry"] -> Deployment
    - replicas=3 -> Deployment
    - resources=dict(memory="200Mi") -> Deployment
    - service=dict(annotations=dict(team="a")) -> Service

aws.Dns:
  program: *dns
  arguments: failover=dr
  rows:
    - clusters=[asia] -> Record
    - failover=None, clusters=[asia] -> Record
    - ttl=17 -> Record
    - health_check=dict(interval=30) -> HealthCheck
    - checker_ranges=["192.0.2.0/28"] -> warned, 192.0.2.0/28
    - account="210987654321" -> refused, correct `account`
    - zone_id="Z0123456789ABC" -> Record
    - source_regions=["us-east-1", "us-west-1", "us-west-2"] -> HealthCheck
    - tags=dict(team="a") -> Zone

azure.Dns:
  program: *dns
  arguments: failover=dr, checker_ranges=["10.1.0.0/28"]
  rows:
    - clusters=[asia] -> RecordSet
    - failover=None, clusters=[asia] -> RecordSet
    - ttl=17 -> RecordSet
    - health_check=dict(interval=30) -> Profile
    - checker_ranges=["192.0.2.0/28"] -> warned, 192.0.2.0/28
    - subscription=OTHER_UUID -> refused, subscription
    - tenant=OTHER_UUID -> refused, tenant
    - location="northeurope" -> ResourceGroup
    - resource_group="names" -> RecordSet
    - tags=dict(team="a") -> Zone

gcp.Dns:
  program: *dns
  arguments: failover=dr, checker_ranges=["10.1.0.0/28"]
  rows:
    - clusters=[asia] -> RecordSet
    - failover=None, clusters=[asia] -> RecordSet
    - ttl=17 -> RecordSet
    - health_check=dict(failures=5) -> HealthCheck
    - checker_ranges=["192.0.2.0/28"] -> warned, 192.0.2.0/28
    - project="other-project" -> ManagedZone
    - zone="other" -> RecordSet
    - dnssec=False after dnssec=True -> ManagedZone
    - source_regions=["us-east1", "us-west1", "us-central1"] -> HealthCheck
    - tags=dict(team="a") -> ManagedZone

aws.Cluster:
  program: &alone component = CLASS("east", ARGUMENTS)
  arguments: api=API
  rows:
    - api=dict(authorized=["192.0.2.0/28"]) -> Cluster
    - protect=False -> Cluster
    - log_retention_days=30 -> LogGroup
    - tags=dict(team="a") -> Cluster
    - account="210987654321" -> refused, correct `account`
    - region="eu-west-1" -> Cluster
    - zones=["use2-az3", "use2-az2", "use2-az1"] -> Subnet
    - kubernetes="1.36" after kubernetes="1.35" -> NodeGroup
    - admins=[ROLE] -> AccessEntry
    - readers=[ROLE] -> AccessEntry
    - previewers=[ROLE] -> AccessEntry
    - permissions_boundary="arn:aws:iam::123456789012:policy/a" -> Role
    - network=dict(cidr="10.9.0.0/16") -> Vpc
    - nodes=dict(per_zone=2) -> NodeGroup
    - vpc_id=VPC["vpc_id"], subnet_ids=subnets(1) -> Cluster
    - subnet_ids=subnets(4) after **VPC -> NodeGroup
    - public_subnet_ids=subnets(4) after **VPC -> output load_balancer_annotations
    - egress=["192.0.2.0/28"] after **VPC -> output egress

azure.Cluster:
  program: *alone
  arguments: api=API, location="westeurope", admin_groups=[UUID]
  rows:
    - api=dict(authorized=["192.0.2.0/28"]) -> ManagedCluster
    - protect=False -> ManagedCluster
    - log_retention_days=30 -> Workspace
    - tags=dict(team="a") -> ManagedCluster
    - subscription=OTHER_UUID -> refused, subscription
    - tenant=OTHER_UUID -> refused, tenant
    - location="northeurope" -> ManagedCluster
    - kubernetes="1.36" after kubernetes="1.35" -> AgentPool
    - upgrade_channel="none" -> ManagedCluster
    - maintenance=dict(day="Monday") -> MaintenanceConfiguration
    - admin_groups=[OTHER_UUID] -> ManagedCluster
    - readers=[OTHER_UUID] -> RoleAssignment
    - previewers=[OTHER_UUID] -> RoleAssignment
    - login="msi" -> kubernetes
    - network=dict(public_ports=[443]) -> NetworkSecurityGroup
    - nodes=dict(per_zone=2) -> AgentPool
    - subnet_ids=[SUBNET + "2"] after **VNET -> AgentPool
    - outbound_type="userDefinedRouting" after **VNET -> ManagedCluster
    - egress=["192.0.2.16/28"] after **VNET -> ManagedCluster

gcp.Cluster:
  program: *alone
  arguments: api=API, region="us-central1"
  rows:
    - api=dict(authorized=["192.0.2.0/28"]) -> Cluster
    - protect=False -> Cluster
    - log_retention_days=30 -> ProjectBucketConfig
    - tags=dict(team="a") -> Cluster
    - project="other-project" -> Cluster
    - project_number="123456789" -> CryptoKeyIAMMember
    - region="europe-west1" -> Cluster
    - zones=["us-central1-a", "us-central1-b", "us-central1-f"] -> NodePool
    - release_channel="RAPID" -> Cluster
    - maintenance=dict(day="Monday") -> Cluster
    - readers=["read@example.com"] -> ClusterRoleBinding
    - previewers=["preview@example.com"] -> ClusterRoleBinding
    - network=dict(nat_addresses=3) -> Address
    - nodes=dict(per_zone=2) -> NodePool
    - vpc_id=NETWORK["vpc_id"] + "2" after **NETWORK -> Cluster
    - subnet_id=NETWORK["subnet_id"] + "2" after **NETWORK -> Cluster
    - pods_range="other" after **NETWORK -> Cluster
    - services_range="services" after **NETWORK -> Cluster
    - control_plane="172.16.9.0/28" after **NETWORK -> Cluster
    - egress=["192.0.2.0/28"] after **NETWORK -> output egress

aws.StorageClass:
  program: *alone
  rows:
    - &disks
      - iops=4000 -> StorageClass
      - throughput=250 -> StorageClass
      - reclaim="Delete" -> StorageClass
      - tags=dict(team="a") -> StorageClass
    - type="io2" -> StorageClass
    - key="arn:aws:kms:us-east-1:123456789012:key/a" -> StorageClass

azure.StorageClass:
  program: *alone
  arguments: sku="PremiumV2_LRS"
  rows:
    - *disks
    - sku="Premium_ZRS" -> StorageClass
    - key=GROUP + "/Microsoft.Compute/diskEncryptionSets/a" -> StorageClass
    - resource_group="disks" -> StorageClass

gcp.StorageClass:
  program: *alone
  arguments: type="hyperdisk-balanced"
  rows:
    - *disks
    - type="pd-ssd" -> StorageClass
    - key="projects/p/locations/l/keyRings/r/cryptoKeys/k" -> StorageClass
