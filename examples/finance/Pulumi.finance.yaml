# yaml-language-server: $schema=../../schema/warren.schema.json
# Payments that may be away for less than an hour a year: three regions of one cloud, five brokers each, a fence, and
# two standbys, so that a second loss is survived as the first one is. README.md has the numbers.
# The cloud bills for this stack even while it is idle: docs/clouds.md#costs
# Encrypts the state's secrets (the CA's key, passwords); docs/security.md has how it is made.
secretsprovider: awskms://alias/warren-state?region=eu-west-3
config:
  pulumi:disable-default-providers: [aws, kubernetes]
  warren:domain: mq.bank.example.com
  warren:production: true
  warren:broker:
    # The digest stands for your image's: docker buildx imagetools inspect <image>
    image: rabbitmq:4.4.2-management@sha256:0000000000000000000000000000000000000000000000000000000000000000
    version: "4.4"
    replicas: 5
    storage: 200Gi
    resources: { cpu_request: "3", memory: 10Gi }
    configuration: { disk_free_limit: 20G, heartbeat: 15 }
    placement: { host: required }
    service: { allowed_sources: [198.51.100.0/24] }
  warren:regions:
    euc1: &region
      cloud: aws
      account: "123456789012"
      region: eu-central-1
      admins: [arn:aws:iam::123456789012:role/warren-deploy]
      api: { authorized: [203.0.113.0/26] }
      network: { cidr: 10.50.0.0/16 }
      nodes: { machine_type: m7i.xlarge, per_zone: 2 }
    euw1: { <<: *region, region: eu-west-1, network: { cidr: 10.51.0.0/16 } }
    eun1: { <<: *region, region: eu-north-1, network: { cidr: 10.52.0.0/16 } }
  warren:monitoring:
    kind: own # a Prometheus and an Alertmanager in each region: docs/monitoring.md
    prometheus: { image: "prom/prometheus:v3.13.7@sha256:0000000000000000000000000000000000000000000000000000000000000000" }
    alertmanager: { image: "prom/alertmanager:v0.33.1@sha256:0000000000000000000000000000000000000000000000000000000000000000" }
    receivers:
      - { name: oncall, kind: webhook, url: "https://alerts.example.com/rabbitmq" }
      - { name: alive, kind: webhook, url: "https://alerts.example.com/alive", severities: [none] } # a dead man's switch
  warren:topology:
    vhosts:
      payments:
        exchanges:
          instructions: { type: topic, alternate_exchange: unroutable }
          results: { type: topic, alternate_exchange: unroutable }
          rejected: { type: fanout, internal: true }
          unroutable: { type: fanout, internal: true }
        queues:
          # One consumer at a time, so that an account's payments are booked in the order they came.
          instructions.booking: { type: quorum, max_length: 1000000, overflow: reject-publish, delivery_limit: 10, dead_letter_exchange: rejected, single_active_consumer: true, arguments: { x-dead-letter-strategy: at-least-once } }
          results.ledger: { type: quorum, max_length: 1000000, overflow: reject-publish, delivery_limit: 10, dead_letter_exchange: rejected, arguments: { x-dead-letter-strategy: at-least-once } }
          rejected: { type: quorum, max_length: 1000000, overflow: reject-publish }
          unroutable: { type: quorum, max_length: 100000, overflow: reject-publish }
          # Who did what, for ten years elsewhere; here until it has been fetched, thirty days at most.
          audit: { type: stream, max_length_bytes: 20000000000, arguments: { x-max-age: 30D } }
        bindings:
          - { exchange: instructions, queue: instructions.booking, routing_key: "#" }
          - { exchange: results, queue: results.ledger, routing_key: "#" }
          - { exchange: instructions, queue: audit, routing_key: "#" }
          - { exchange: results, queue: audit, routing_key: "#" }
          - { exchange: rejected, queue: rejected, routing_key: "" }
          - { exchange: unroutable, queue: unroutable, routing_key: "" }
    users:
      channels: { role: application, permissions: { payments: { write: "^instructions$" } } }
      booking: { role: application, permissions: { payments: { write: "^results$", read: "^instructions\\.booking$" } } }
      ledger: { role: application, permissions: { payments: { read: "^results\\.ledger$" } } }
      audit: { role: application, permissions: { payments: { read: "^audit$" } } }
  warren:dr:
    primary: euc1
    standby: [euw1, eun1]
    epoch: 1
    # A payment is confirmed only when a standby has it too. The audit stream can't be synchronous.
    synchronous:
      queues: [{ vhost: payments, queues: "^(instructions[.]|results[.]|rejected$|unroutable$)" }]
      without_standby: refuse
  warren:naming: { cloud: aws, account: "123456789012" }
