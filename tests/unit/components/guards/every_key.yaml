# What test_every_key.py can't derive from the schema. Keys are written without `warren:`.
# Maps are merged deeply, and REMOVED takes a key away.

# Each of `stacks` is merged over this.
common:
  domain: mq.example.com
  regions: { east: { cloud: existing, context: east } }
  dr: { primary: east }
  # Without a version, the way back from a changed one would keep that.
  broker: { version: "4.3", service: { allowed_sources: [198.51.100.0/24] } }

# A key is changed in the first stack that writes it, or else its object. So write it where it has an effect.
# A test's time grows with the size of its stack.
stacks:
  plain:
    broker:
      replicas: 3
      resources: { cpu_request: "2" }
    topology: { limits: { links: {} } }

  pods:
    regions:
      east:
        advertise: { host: east.example.net, port: 30671, primary_port: 30672 }
        management: { host: ui.example.com, tls_secret: ui, allowed_sources: [203.0.113.0/26] }
        storage_class: { name: fast }
    mesh: { istio: {} }
    broker:
      autoscaling: { max_replicas: 7, cpu: 0.6, memory: 0.85 }
      client_ca: { secret_name: clients }
      certificate: { issuer: { name: public }, names: [mq.example.org] }
      service: { type: NodePort, node_port: 30671 }
      pods:
        security_context: { run_as_user: 1000 }
        env:
          A: { secret_name: a, key: a }
          B: { config_map: b, key: b }
          C: { field: status.hostIP }
      placement:
        tolerations: [{ key: brokers, operator: Equal, value: a, effect: NoExecute, tolerationSeconds: 60 }, { key: b }]
        spread: [{ topologyKey: rack, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { a: b } } }]
        affinity:
          nodeAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              nodeSelectorTerms:
                - { matchExpressions: [&pool { key: pool, operator: In, values: [a] }] }
                - { matchExpressions: [*pool], matchFields: [{ key: metadata.name, operator: In, values: [a] }] }
            preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference: { matchExpressions: [*pool] } }]
          podAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              - &term { topologyKey: rack, labelSelector: { matchExpressions: [*pool] }, namespaceSelector: {} }
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, podAffinityTerm: *term }]

  logins:
    broker:
      plugins: [rabbitmq_mqtt]
      certificate: { secret_name: own, names: [mq.example.org] }
      service: { extra_ports: { extra: { port: 9883 } } }
      authentication: { backends: [ldap], servers: [192.0.2.0/28], ports: [636] }
      configuration: { additional: { auth_ldap.servers.1: ldap.example.com, auth_ldap.use_ssl: true, auth_ldap.queries.vhost_access: "{constant, false}" } }

  topology:
    external:
      new: &external { uri: "amqps://old.example.com:5671", user: mover, management: "https://old.example.com", addresses: [192.0.2.0/28] }
      old: *external
      feed: { uris: ["amqps://a.example.com", "amqps://b.example.com"], client_certificate: true }
    migration: { from: old }
    topology:
      password_generations: { till: 2 }
      users:
        clerk:
          role: application
          permissions: { shop: { read: ^work$ } }
          topics: { shop: { orders: {} } }
          limits: { max_connections: 5 }
        till: { role: producer, vhosts: [shop] }
      vhosts:
        audit: {}
        shop:
          limits: { max_queues: 100 }
          exchanges: { spare: { type: fanout }, events: { type: topic }, orders: { type: topic } }
          queues: { spare: { type: classic }, dead: { dead_letter_exchange: events, max_length: 10 }, work: {} }
          bindings: [{ exchange: orders, queue: work }, { exchange: orders, to_exchange: events }]
          policies: { short: { pattern: ^tmp, apply_to: queues, definition: { max-length: 10 } } }
          operator_policies: { most: { pattern: ^tmp, definition: { max-length: 10 } } }
          shovels:
            take: { source: { external: old, queue: work }, destination: { exchange: orders } }
            give: { source: { queue: dead }, destination: { external: old, address: /queues/a } }
            copy: { source: { exchange: orders }, destination: { external: old, queue: copies } }
          upstreams: { far: { external: old } }

  monitored:
    monitoring:
      kind: own
      prometheus: {}
      alertmanager: {}
      thresholds: {}
      alerts: { BrokerDown: { for: 2m } }
      receivers:
        - { name: hook, kind: webhook, url: "https://alerts.example.com/hook" }
        - { name: chat, kind: slack, channel: "#mq" }
        - { name: mail, kind: email, to: a@example.com, sender: b@example.com, smarthost: "smtp.example.com:587", username: b }

  forwarded:
    monitoring:
      kind: own
      prometheus:
        remote_write:
          - { url: "https://a.example.com/write", regions: [east], namespace: metrics, basic_auth: { username: a, secret_name: a } }
          - { url: "https://b.example.com/write", authorization: { secret_name: b } }
          - url: https://aps-workspaces.us-east-1.amazonaws.com/workspaces/ws-1/api/v1/remote_write
            sigv4: { role_arn: "arn:aws:iam::123456789012:role/metrics" }
          - { url: "https://c.example.com/write", azuread: { client_id: 00000000-0000-4000-8000-000000000001 } }

  operated:
    monitoring: { kind: operator, labels: { release: prometheus } }

  named:
    naming: { cloud: coredns }

  pair:
    namespace: rabbitmq
    accept_loss: []
    lab: { regions: [east, west] }
    regions: &two
      east: { context: lab-east, egress: [192.0.2.0/28] }
      west: { cloud: existing, context: lab-west }
    tls: { link_generations: { west: 2 }, server_generations: { west: 2 } }
    topology: &shop
      users: {}
      vhosts:
        audit: &objects
          exchanges: { orders: { type: topic }, events: { type: topic }, spare: { type: topic } }
          queues: { spare: &kept { delivery_limit: -1 }, work: *kept, jobs: *kept, log: { type: stream } }
        shop: *objects
    dr: &fenced { primary: east, standby: [west], lost: [], epoch: 2, shape: active-passive, fence: true, without_quorum: closed }

  replicated:
    regions: *two
    topology: *shop
    dr: { standby: [west], shape: active-passive, replicate: queues, exclude: [{ vhost: shop, queues: ^jobs$ }], ordered: [{ vhost: shop, queues: ^work$ }], synchronous: { queues: [{ vhost: shop, queues: ^work$ }], without_standby: refuse, timeout: 20s } }

  saved:
    regions: *two
    dr: { standby: [west], shape: active-passive, replicate: queues }
    backup:
      queues: ^work$
      to: { s3: { bucket: backups, endpoint: "https://s3.example.com:9000", secret_name: s3, namespace: s3 } }
      regions: { east: { volume: { claim: backups } } }
  saved-s3:
    backup: { to: { s3: { bucket: backups, role_arn: "arn:aws:iam::123456789012:role/backup" } }, queues: null }
  saved-azure:
    backup: { to: { azure: { account: backups, container: backups, client_id: &uuid 00000000-0000-4000-8000-000000000001 } }, queues: null }
  saved-gcs:
    backup: { to: { gcs: { bucket: backups, service_account: backup@example-mq.iam.gserviceaccount.com } }, queues: null }

  voted:
    regions: { west: { cloud: existing, context: west }, north: { cloud: existing, context: north } }
    topology: { vhosts: { shop: {} } }
    dr: { standby: [west], shape: active-passive, replicate: queues, automatic: { witness: north } }

  linked:
    regions: *two
    topology: *shop
    links:
      - { kind: federation, from: east, to: west, vhost: shop, exchanges: ^orders$ }
      - { kind: queue-federation, from: east, to: west, vhost: shop, queues: ^jobs$ }
      - { kind: shovel, from: east, to: west, vhost: shop, name: a, mode: move, shared: true, source: { queue: work }, destination: { queue: work } }
      - { kind: shovel, from: east, to: west, vhost: shop, name: b, mode: copy, source: { exchange: amq.topic }, destination: { exchange: amq.topic } }
      - { kind: shovel, from: east, to: west, vhost: shop, name: c, mode: copy, on_restart: repeat, source: { queue: log, offset: first }, destination: { queue: log } }

  aws:
    regions:
      east: &aws
        cloud: aws
        context: REMOVED
        account: "123456789012"
        region: us-east-1
        admins: ["arn:aws:iam::123456789012:role/deploy"]
        api: &api { authorized: [203.0.113.0/26] }
    naming: { cloud: aws, account: "123456789012" }
  saved-managed:
    regions: { east: *aws }
    backup: { to: { managed: { aws: eu-north-1, azure: northeurope, gcp: europe-west1 } }, queues: null }
  aws-checked:
    regions:
      east: { context: east, advertise: { host: 192.0.2.1 } }
      west: { cloud: existing, context: west, advertise: { host: 192.0.2.2 } }
    topology: *shop
    dr: *fenced
    naming: { cloud: aws, account: "123456789012", health_check: { kind: https } }
  aws-network:
    regions:
      east:
        <<: *aws
        network:
          existing:
            vpc: vpc-0a1b2c30
            cidr: 10.40.0.0/16
            private_subnets: [subnet-00000010, subnet-00000020, subnet-00000030]
            public_subnets: [subnet-00000040, subnet-00000050, subnet-00000060]
            egress: [192.0.2.0/28]

  azure:
    regions:
      east: &azure
        cloud: azure
        context: REMOVED
        subscription: *uuid
        tenant: *uuid
        location: westeurope
        admin_groups: [*uuid]
        api: *api
    naming: { cloud: azure, subscription: *uuid, tenant: *uuid, checker_ranges: [192.0.2.64/28] }
  azure-forwarded:
    regions: { east: *azure }
    monitoring:
      kind: own
      prometheus:
        remote_write:
          - url: https://c.example.com/write
            azuread:
              data_collection_rule: /subscriptions/00000000-0000-4000-8000-000000000001/resourceGroups/g/providers/Microsoft.Insights/dataCollectionRules/r1
  azure-network:
    regions:
      east:
        <<: *azure
        network:
          existing: { resource_group: network, virtual_network: spoke, subnets: [mq], cidr: 10.50.0.0/24, egress: [192.0.2.0/28] }

  gcp:
    regions:
      east: &gcp
        cloud: gcp
        context: REMOVED
        project: example-mq
        project_number: "123456789012"
        region: asia-northeast1
        api: *api
    naming: { cloud: gcp, project: example-mq, checker_ranges: [192.0.2.64/28], health_check: { interval: 30 } }
  gcp-network:
    regions:
      east:
        <<: *gcp
        network:
          existing: { vpc: shared, subnet: mq, cidr: 10.60.0.0/24, pods_range: pods, pods_cidr: 10.61.0.0/20, egress: [192.0.2.0/28] }

# Values to try first, for keys of this name in any model.
values:
  regions: [[east]]
  vhost: [audit]
  zone_id: [Z0123456789ABC]
  source_regions: [[us-east-1, us-west-1, eu-west-1], [us-east1, us-west1, europe-west1]]
  readers: [["arn:aws:iam::123456789012:role/read"], [00000000-0000-4000-8000-000000000004], [read@example.com]]
  previewers: [["arn:aws:iam::123456789012:role/preview"], [00000000-0000-4000-8000-000000000005], [preview@example.com]]
  permissions_boundary: ["arn:aws:iam::123456789012:policy/warren-boundary"]
  gateway: [istio-system/public]
  field: [spec.nodeName]
  advertise: [{ host: east.example.net }]
  management: [{ host: ui.example.com, tls_secret: ui, allowed_sources: [203.0.113.0/26] }]
  zones: [[use1-az2, use1-az4, use1-az6], [asia-northeast1-c, asia-northeast1-b, asia-northeast1-a]]
  exchange: [spare, amq.direct]
  exchanges: [^events$, ^(orders|spare)$, ^(events|spare)$]
  to_exchange: [spare]
  queue: [spare]
  queues: [^spare$]
  external: [new]
  uris: [["amqps://c.example.com"]]
  properties: [{ subject: problem }]
  accept_loss: [[ca]]
  secrets: [[auth_ldap.dn_lookup_bind.password]]
  lost: [[west]]
  alternate_exchange: [events]
  dead_letter_exchange: [spare]
  alerts: [{ BrokerDown: REMOVED }]
  max_length_bytes: [1000000]
  cpu_limit: ["4"]
  server_name: [old.example.net]
  host_project: [example-network]
  control_plane: [10.62.0.0/28]
  machine_type: [n2-standard-8]
  definition: [{ max-length: 20 }]
  ca:
    - |
      -----BEGIN CERTIFICATE-----
      MIIBMDCB46ADAgECAhRYmSeqsQuKwFIAXUabvWpSuwWJ0DAFBgMrZXAwDTELMAkG
      A1UEAwwCY2EwIBcNMjYxMjI2MTQwNzQ2WhgPMjEyNjEyMDIxNDA3NDZaMA0xCzAJ
      BgNVBAMMAmNhMCowBQYDK2VwAyEAK7rLknyMaaBOawYhC8vtrjtGMl904+q2PWan
      z0izymOjUzBRMB0GA1UdDgQWBBRjClB9VXqKKio//OO7sU2d6tYEsTAfBgNVHSME
      GDAWgBRjClB9VXqKKio//OO7sU2d6tYEsTAPBgNVHRMBAf8EBTADAQH/MAUGAytl
      cANBAKV7KR6XvFrv9Fj4J4GWGMQVnRVyfq01Y5BD6b4hBZjzaYOPSsPd2gbqTZrP
      omvijq6zgQVtoi33/G2bZHb39wc=
      -----END CERTIFICATE-----

# Changes of several keys, merged into the key's object. What is under STACK is merged into the whole stack.
changes:
  ExistingRegion.broker: { broker: { replicas: 1 } }
  ExistingRegion.cloud: *aws
  Pods.cpu_limit: { cpu_limit: "1", STACK: { broker: { resources: { cpu_limit: "4" } } } }
  Binding.arguments: { exchange: amq.headers, arguments: { land: eu } }
  Configuration.additional: { additional: { auth_ldap.timeout: 500 } }
  Dr.primary: { primary: west, standby: [east] }
  Dr.standby: { standby: [], shape: none, fence: REMOVED, without_quorum: REMOVED, STACK: { tls: REMOVED } }
  AutomaticFailover.witness: { witness: REMOVED, STACK: { dr: { standby: [west, north] } } }
  Dr.replicate: { replicate: null }
  Broker.version: { version: "4.2", image: "rabbitmq:4.2-management" }
  OwnCertificate.issuer: { issuer: REMOVED, secret_name: own }
  Queue.durable: { durable: false, STACK: { broker: { version: "4.2", image: "rabbitmq:4.2-management" } } }
  ShovelLink.mode: { mode: copy, shared: REMOVED, on_restart: repeat, source: { queue: log, offset: first } }
  ShovelLink.on_restart: { on_restart: skip, source: { offset: next } }
  ShovelSource.offset: { offset: 5 }
  VhostUpstream.max_backlog: { external: REMOVED, vhost: audit, max_backlog: 1Gi }
  VhostUpstream.overflow: { external: REMOVED, vhost: audit, overflow: drop-head }
  Topology.password_generations: { password_generations: { till: 3 } }
  Tls.link_validity: { link_validity: 200d }
  Tls.link_generations: { link_generations: { west: 3 } }
  Tls.server_generations: { server_generations: { west: 3 } }
  Backup.regions: { regions: REMOVED }
  Backup.definitions_only: { definitions_only: [east], queues: null }
  User.permissions: { permissions: { audit: { read: ^work$ } } }
  User.topics: { topics: { shop: { events: {} } } }
  Migration.from: { from: new }
  AwsNodes.release_version: { release_version: 1.36.1-20261210, STACK: { regions: { east: { kubernetes: "1.36" } } } }
  Issuer.kind: { kind: ClusterIssuer }
  Receiver.kind: { kind: pagerduty, url: REMOVED }
  AzureStorage.iops: { sku: PremiumV2_LRS, iops: 4000 }
  AzureStorage.throughput: { sku: PremiumV2_LRS, throughput: 200 }
  GcpStorage.iops: { type: hyperdisk-balanced, iops: 4000, STACK: &n4 { regions: { east: { nodes: { machine_type: n4-standard-4 } } } } }
  GcpStorage.throughput: { type: hyperdisk-balanced, throughput: 200, STACK: *n4 }
  BackupStorage.managed: { managed: REMOVED, volume: { claim: other } }
  ManagedBuckets.azure: { azure: westus }
  BackupStorage.s3: { s3: REMOVED, volume: { claim: other } }
  BackupStorage.azure: { azure: REMOVED, volume: { claim: other } }
  BackupStorage.gcs: { gcs: REMOVED, volume: { claim: other } }
  BackupStorage.volume: { volume: REMOVED, gcs: { bucket: other } }
  FederationLink.from: &reversed { from: west, to: east }
  FederationLink.to: *reversed
  QueueFederationLink.from: *reversed
  QueueFederationLink.to: *reversed
  ShovelLink.from: *reversed
  ShovelLink.to: *reversed

# Keys of which the settings refuse all values but the default, although the schema allows more.
fixed: [CorednsNaming.checker_ranges]
