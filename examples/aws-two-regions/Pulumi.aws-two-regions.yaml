# yaml-language-server: $schema=../../schema/warren.schema.json
# One cloud, two regions: Virginia is primary, Ireland stands by. A third region would be one more block.
# The cloud bills for this stack even while it is idle: docs/clouds.md#costs
# Encrypts the state's secrets (the CA's key, passwords); docs/security.md has how it is made.
secretsprovider: awskms://alias/warren-state?region=us-west-2
config:
  pulumi:disable-default-providers: [aws, kubernetes]
  warren:domain: mq.example.com
  warren:production: true
  warren:broker:
    # The digest stands for your image's: docker buildx imagetools inspect <image>
    image: rabbitmq:4.4.2-management@sha256:0000000000000000000000000000000000000000000000000000000000000000
    version: "4.4"
    replicas: 3
    storage: 100Gi
    resources: { cpu_request: "2", memory: 8Gi }
    configuration: { disk_free_limit: 10G }
    service: { allowed_sources: [198.51.100.0/24] }
  warren:regions:
    use1:
      cloud: aws
      account: "123456789012"
      region: us-east-1
      admins: [arn:aws:iam::123456789012:role/warren-deploy]
      api: { authorized: [203.0.113.0/26] }
      network: { cidr: 10.10.0.0/16 }
    euw1:
      cloud: aws
      account: "123456789012"
      region: eu-west-1
      admins: [arn:aws:iam::123456789012:role/warren-deploy]
      api: { authorized: [203.0.113.0/26] }
      network: { cidr: 10.11.0.0/16 }
  warren:monitoring:
    kind: own # a Prometheus and an Alertmanager in each region: docs/monitoring.md
    prometheus: { image: "prom/prometheus:v3.13.7@sha256:0000000000000000000000000000000000000000000000000000000000000000" }
    alertmanager: { image: "prom/alertmanager:v0.33.1@sha256:0000000000000000000000000000000000000000000000000000000000000000" }
    receivers:
      - { name: oncall, kind: webhook, url: "https://alerts.example.com/rabbitmq" }
      - { name: alive, kind: webhook, url: "https://alerts.example.com/alive", severities: [none] } # a dead man's switch
  warren:topology:
    vhosts:
      shop:
        exchanges:
          orders: { type: topic }
        queues:
          orders.work: { type: quorum, max_length: 1000000, overflow: reject-publish }
        bindings:
          - { exchange: orders, queue: orders.work, routing_key: "#" }
  warren:dr:
    primary: use1
    standby: [euw1] # each keeps a replica of the other's queues
  # Set its password: pulumi config set --secret warren:backup-password
  warren:backup:
    to: { managed: { aws: eu-north-1 } }
    image: restic/restic:0.18.1@sha256:0000000000000000000000000000000000000000000000000000000000000000
  warren:naming: { cloud: aws, account: "123456789012" }
