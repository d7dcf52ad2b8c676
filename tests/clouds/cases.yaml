# A change for each key of the clouds' settings. Words after the key tell two cases of one key apart.
#
#   to:     its new value; null removes it
#   with:   other keys that have to change with it
#   from:   keys that both versions have
#   danger: what `--against` has to warn of, a regular expression a line; without it, it may not warn
#
# `region.` keys change the region of tests/support/cloud_regions.py, with the network `existing` if they are
# keys of that. `naming.` keys and `domain` change a stack of two existing clusters with the zone `naming`.
# `backup.` keys change that region with managed buckets in the place `buckets`.

aws:
  buckets: us-west-2
  naming: { account: "123456789012" }
  existing:
    vpc: vpc-0a1b2c3d
    cidr: 10.40.0.0/16
    private_subnets: [subnet-0000000a, subnet-0000000b, subnet-0000000c]
    public_subnets: [subnet-0000001a, subnet-0000001b, subnet-0000001c]
    egress: [192.0.2.1/32]
  changes:
    region.account: { to: "210987654321", danger: can't move to another account }
    region.region: { to: eu-west-1, danger: can't move to another region }
    region.zones:
      from: { region.zones: [use1-az1, use1-az2, use1-az4] }
      to: [use1-az1, use1-az2, use1-az6]
      danger: |
        Volumes stay in use1-az4
        EKS accepts only subnets of the same VPC and zones
        Its nodes are deleted
    region.kubernetes: { from: { region.kubernetes: "1.35" }, to: "1.36" }
    region.admins:
      from: { region.admins: ["arn:aws:iam::123456789012:role/a", "arn:aws:iam::123456789012:role/b"] }
      to: ["arn:aws:iam::123456789012:role/b"]
    region.readers: { to: ["arn:aws:iam::123456789012:role/read"] }
    region.previewers: { to: ["arn:aws:iam::123456789012:role/preview"] }
    region.permissions_boundary: { to: "arn:aws:iam::123456789012:policy/warren-boundary" }
    region.api.authorized: { to: [203.0.113.64/26] }
    region.api.public: { to: false }
    region.protect: { to: false, danger: no longer protected }
    region.log_retention_days: { to: 365 }
    region.tags: { to: { team: messaging } }
    region.network.cidr: { to: 10.11.0.0/16, danger: EKS accepts only subnets of the same VPC }
    region.network.services: { to: 172.21.0.0/16, danger: The Kubernetes cluster is deleted }
    region.network.security_group_rules: { to: 100 }
    region.network.existing.vpc: { to: vpc-0a1b2c3e }
    region.network.existing.cidr: { to: 10.40.0.0/15 }
    region.network.existing.egress: { to: [192.0.2.2/32] }
    region.network.existing.private_subnets:
      to: [subnet-0000000a, subnet-0000000b, subnet-0000000d]
      danger: Its nodes are deleted
    region.network.existing.public_subnets:
      to: [subnet-0000001a, subnet-0000001b, subnet-0000001d]
      danger: The load balancer is replaced
    region.nodes.machine_type: { to: m7i.2xlarge }
    region.nodes.release_version:
      from: { region.kubernetes: "1.36", region.nodes.release_version: 1.36.1-20261110 }
      to: 1.36.1-20261210
    region.nodes.machine_type to Arm: { to: m7g.xlarge, danger: Its nodes are deleted }
    region.nodes.per_zone: { to: 2 }
    region.nodes.disk_gb: { to: 100 }
    region.nodes.spot: { to: true, danger: Its nodes are deleted }
    region.storage.type: { to: io2 }
    region.storage.iops: { to: 4000 }
    region.storage.throughput: { to: 250 }
    region.storage.reclaim: { to: Delete, danger: the volume is deleted with all messages }
    domain: { to: mq.example, danger: A new zone has different name servers }
    naming.account: { to: "210987654321", danger: can't move to another account }
    naming.zone_id: { to: Z0123456789ABC, danger: The stack's DNS names no longer resolve }
    naming.record: { to: broker, danger: The DNS name amqp.mq.test }
    naming.ttl: { to: 60 }
    naming.tags: { to: { team: messaging } }
    naming.source_regions: { to: [us-west-1, us-west-2, eu-west-1] }
    naming.checker_ranges: { to: [192.0.2.128/25] }
    naming.health_check.enabled: { to: false }
    naming.health_check.kind: { to: tcp }
    naming.health_check.port: { to: 443 }
    naming.health_check.path: { to: /other }
    naming.health_check.interval: { to: 30 }
    naming.health_check.failures: { to: 5 }
    backup.to.managed.aws: { to: us-east-2, danger: Restores no longer find the backups }
    backup.to.managed.exists: { to: true }

gcp:
  buckets: asia-northeast2
  naming: { project: example-names, checker_ranges: [192.0.2.64/26], health_check: { interval: 30 } }
  existing:
    vpc: shared
    subnet: rabbitmq
    cidr: 10.60.0.0/24
    pods_range: pods
    pods_cidr: 10.61.0.0/20
    egress: [192.0.2.32/31]
  changes:
    region.project: { to: example-other, danger: can't move to another project }
    region.project_number: { to: "112233445566", danger: can no longer use the key }
    region.region: { to: europe-west1, danger: The Kubernetes cluster is deleted }
    region.zones:
      from: { region.region: us-central1, region.zones: [us-central1-a, us-central1-b, us-central1-c] }
      to: [us-central1-a, us-central1-b, us-central1-f]
      danger: Volumes stay in us-central1-c
    region.readers: { to: [read@example-messaging.iam.gserviceaccount.com] }
    region.previewers: { to: [preview@example-messaging.iam.gserviceaccount.com] }
    region.release_channel: { to: REGULAR }
    region.maintenance.day: { to: Monday }
    region.maintenance.start: { to: "03:00" }
    region.maintenance.hours: { to: 16 }
    region.api.authorized: { to: [203.0.113.64/26] }
    region.api.public: { to: false }
    region.protect: { to: false, danger: no longer protected }
    region.log_retention_days: { to: 365 }
    region.tags: { to: { team: messaging } }
    region.network.cidr: { to: 10.31.0.0/16, danger: The Kubernetes cluster is deleted }
    region.network.nat_addresses: { to: 3 }
    region.network.existing.host_project: { to: example-network, danger: GKE needs a new cluster }
    region.network.existing.vpc: { to: other, danger: GKE needs a new cluster }
    region.network.existing.subnet: { to: other, danger: GKE needs a new cluster }
    region.network.existing.cidr: { to: 10.60.0.0/23 }
    region.network.existing.egress: { to: [192.0.2.34/31] }
    region.network.existing.pods_range: { to: other, danger: The Kubernetes cluster is deleted }
    region.network.existing.pods_cidr: { to: 10.62.0.0/20 }
    region.network.existing.services_range: { to: services, danger: The Kubernetes cluster is deleted }
    region.network.existing.control_plane: { to: 10.63.0.0/28, danger: The Kubernetes cluster is deleted }
    region.nodes.machine_type: { to: n2-standard-8 }
    region.nodes.machine_type to Arm: { to: t2a-standard-4 }
    region.nodes.per_zone: { to: 2 }
    region.nodes.disk_gb: { to: 100 }
    region.nodes.spot: { to: true, danger: Its nodes are deleted }
    region.storage.type: { to: pd-balanced }
    region.storage.iops:
      from: &hyperdisk { region.storage.type: hyperdisk-balanced, region.nodes.machine_type: n4-standard-4 }
      to: 4000
    region.storage.throughput: { from: *hyperdisk, to: 250 }
    region.storage.reclaim: { to: Delete, danger: the volume is deleted with all messages }
    domain: { to: mq.example, danger: A new zone has different name servers }
    naming.project: { to: example-other, danger: can't move to another project }
    naming.zone: { to: shared, danger: The stack's DNS names no longer resolve }
    naming.dnssec: { to: false }
    naming.record: { to: broker, danger: The DNS name amqp.mq.test }
    naming.ttl: { to: 60 }
    naming.tags: { to: { team: messaging } }
    naming.source_regions: { to: [us-central1, europe-west1, asia-northeast1] }
    naming.checker_ranges: { to: [192.0.2.128/25] }
    naming.health_check.enabled: { to: false }
    naming.health_check.kind: { to: tcp }
    naming.health_check.port: { to: 443 }
    naming.health_check.path: { to: /other }
    naming.health_check.failures: { to: 5 }
    backup.to.managed.gcp: { to: asia-east1, danger: Restores no longer find the backups }
    backup.to.managed.exists: { to: true }

azure:
  buckets: northeurope
  naming:
    subscription: 00000000-0000-4000-8000-000000000001
    tenant: 00000000-0000-4000-8000-000000000002
    checker_ranges: [192.0.2.64/26]
  existing:
    resource_group: network
    virtual_network: spoke
    subnets: [rabbitmq]
    cidr: 10.50.0.0/24
    egress: [198.18.0.16/30, 52.0.0.16/30]
  changes:
    region.subscription: { to: &other 00000000-0000-4000-8000-000000000009, danger: can't move to another subscription }
    region.tenant: { to: *other, danger: can't move to another tenant }
    region.location: { to: northeurope, danger: The Kubernetes cluster is deleted }
    region.kubernetes: { from: { region.kubernetes: "1.35" }, to: "1.36" }
    region.upgrade_channel: { to: none }
    region.admin_groups: { to: [*other] }
    region.readers: { to: [*other] }
    region.previewers: { to: [*other] }
    region.login: { to: workloadidentity }
    region.maintenance.day: { to: Monday }
    region.maintenance.start: { to: "03:00" }
    region.maintenance.hours: { to: 16 }
    region.api.authorized: { to: [203.0.113.64/26] }
    region.api.public: { to: false, danger: AKS can't make an existing cluster private }
    region.protect: { to: false, danger: no longer protected }
    region.log_retention_days: { to: 365 }
    region.tags: { to: { team: messaging } }
    region.network.cidr: { to: 10.21.0.0/16, danger: range can't be changed while it is in use }
    region.network.services: { to: 172.22.0.0/16, danger: The Kubernetes cluster is deleted }
    region.network.pods: { to: 172.22.0.0/16, danger: The Kubernetes cluster is deleted }
    region.network.public_ports: { to: [443, 5671, 15682] }
    region.network.network_watcher: { to: watcher }
    region.network.network_watcher_group: { to: watchers }
    region.network.existing.resource_group: { to: other, danger: It moves to other subnets }
    region.network.existing.virtual_network: { to: other, danger: It moves to other subnets }
    region.network.existing.subnets: { to: [other], danger: It moves to other subnets }
    region.network.existing.cidr: { to: 10.50.0.0/23 }
    region.network.existing.egress: { to: [52.0.0.32/30] }
    region.network.existing.outbound_type: { to: userDefinedRouting, danger: The Kubernetes cluster is deleted }
    region.nodes.machine_type: { to: Standard_D8s_v5, danger: Its nodes are deleted }
    region.nodes.system_machine_type: { to: Standard_D8s_v5, danger: AKS can't change the VM size }
    region.nodes.per_zone: { to: 2 }
    region.nodes.disk_gb: { to: 100 }
    region.nodes.spot: { to: true, danger: Its nodes are deleted }
    region.storage.sku: { to: Premium_ZRS }
    region.storage.iops: { from: &second { region.storage.sku: PremiumV2_LRS }, to: 4000 }
    region.storage.throughput: { from: *second, to: 250 }
    region.storage.resource_group: { from: { region.storage.resource_group: region }, to: nodes, danger: deleted with the cluster }
    region.storage.reclaim: { to: Delete, danger: the volume is deleted with all messages }
    domain: { to: mq.example, danger: A new zone has different name servers }
    naming.subscription: { to: *other, danger: can't move to another subscription }
    naming.tenant: { to: *other, danger: can't move to another tenant }
    naming.location: { to: northeurope, danger: A new zone has different name servers }
    naming.resource_group: { to: names, danger: The stack's DNS names no longer resolve }
    naming.record: { to: broker, danger: The DNS name amqp }
    naming.ttl: { to: 60 }
    naming.tags: { to: { team: messaging } }
    naming.checker_ranges: { to: [192.0.2.128/25] }
    naming.health_check.enabled: { to: false }
    naming.health_check.kind: { to: tcp }
    naming.health_check.port: { to: 443 }
    naming.health_check.path: { to: /other }
    naming.health_check.interval: { to: 30 }
    naming.health_check.failures: { to: 5 }
    backup.to.managed.azure: { to: swedencentral, danger: Restores no longer find the backups }
    backup.to.managed.exists: { to: true }
