# yaml-language-server: $schema=schema/warren.schema.json
# Production: a region on each of three clouds, the primary in Virginia; each keeps replicas of the others, by mutual
# TLS, so that any of them can take over.
#
# Accounts, subscriptions, projects, groups and address ranges stand for yours; 203.0.113.0/26 are the
# operators' and runners' addresses, 198.51.100.0/24 the clients'. docs/clouds.md leads from empty
# accounts to the first `pulumi up`.
# The cloud bills for this stack even while it is idle: docs/clouds.md#costs
# Encrypts the state's secrets (the CA's key, passwords); docs/security.md has how it is made. Like the
# state's bucket it is in none of the stack's regions: a failover by this file needs both.
secretsprovider: awskms://alias/warren-prod-state?region=us-west-2
config:
  # A resource that forgot its region's own provider fails, instead of using whatever is logged in.
  pulumi:disable-default-providers: [aws, azure-native, gcp, kubernetes]
  warren:domain: mq.example.com
  warren:production: true
  warren:broker:
    # The digest stands for your image's: docker buildx imagetools inspect <image>
    image: rabbitmq:4.4.2-management@sha256:0000000000000000000000000000000000000000000000000000000000000000
    version: "4.4"
    replicas: 3
    storage: 100Gi
    resources: { cpu_request: "2", memory: 8Gi }
    configuration: { disk_free_limit: 10G, heartbeat: 30 }
    placement: { host: required, zone: required }
    service: { allowed_sources: [198.51.100.0/24] }
  warren:regions:
    use1:
      cloud: aws
      account: "123456789012"
      region: us-east-1
      admins:
        - arn:aws:iam::123456789012:role/warren-deploy
        - arn:aws:iam::123456789012:role/operators
      readers: [arn:aws:iam::123456789012:role/warren-read]
      previewers: [arn:aws:iam::123456789012:role/warren-preview]
      api: { authorized: [203.0.113.0/26] }
      network: { cidr: 10.10.0.0/16 }
      nodes: { machine_type: m7i.xlarge, per_zone: 1 }
    swe:
      cloud: azure
      subscription: 00000000-0000-4000-8000-000000000001
      tenant: 00000000-0000-4000-8000-000000000002
      location: swedencentral
      admin_groups: [00000000-0000-4000-8000-000000000003]
      readers: [00000000-0000-4000-8000-000000000004]
      previewers: [00000000-0000-4000-8000-000000000005]
      api: { authorized: [203.0.113.0/26] }
      network: { cidr: 10.20.0.0/16 }
      nodes: { machine_type: Standard_D4s_v5, per_zone: 1 }
      maintenance: { day: Tuesday, start: "00:00" }
    ane1:
      cloud: gcp
      project: example-messaging
      project_number: "123456789012"
      region: asia-northeast1
      readers: [warren-read@example-messaging.iam.gserviceaccount.com]
      previewers: [warren-preview@example-messaging.iam.gserviceaccount.com]
      api: { authorized: [203.0.113.0/26] }
      network: { cidr: 10.30.0.0/16 }
      nodes: { machine_type: n2-standard-4, per_zone: 1 }
      maintenance: { day: Thursday, start: "14:00" }
  warren:monitoring:
    kind: own # a Prometheus and an Alertmanager in each region: docs/monitoring.md
    prometheus: { image: "prom/prometheus:v3.13.7@sha256:0000000000000000000000000000000000000000000000000000000000000000" }
    alertmanager: { image: "prom/alertmanager:v0.33.1@sha256:0000000000000000000000000000000000000000000000000000000000000000" }
    receivers:
      - { name: oncall, kind: webhook, url: "https://alerts.example.com/rabbitmq" }
      - { name: alive, kind: webhook, url: "https://alerts.example.com/alive", severities: [none] } # a dead man's switch
  warren:topology:
    vhosts:
      orders:
        exchanges:
          orders: { type: topic }
          orders.dead: { type: fanout }
        queues:
          orders.work:
            type: quorum
            max_length: 5000000
            overflow: reject-publish
            delivery_limit: 20
            dead_letter_exchange: orders.dead
          orders.dead: { type: quorum, max_length: 1000000, message_ttl: 7d }
        bindings:
          - { exchange: orders, queue: orders.work, routing_key: "#" }
          - { exchange: orders.dead, queue: orders.dead, routing_key: "" }
  warren:dr:
    primary: use1
    standby: [swe, ane1] # each keeps replicas of the two others' queues
    epoch: 1
    # A person starts each failover: docs/disaster-recovery.md. With the next line, the three regions elect a new primary
    # by themselves, and the primary closes while it reaches neither other cloud. Rehearse that in a test account first:
    # docs/automatic-failover.md
    # automatic: {}
  warren:naming:
    cloud: aws
    account: "123456789012"
    record: amqp
    health_check: { interval: 10, failures: 2 } # of /primary, which the primary alone answers
