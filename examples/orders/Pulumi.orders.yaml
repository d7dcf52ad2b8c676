# yaml-language-server: $schema=../../schema/warren.schema.json
# A shop's orders on Azure: Sweden Central takes them, North Europe stands by and is fenced off until it takes over.
# The cloud bills for this stack even while it is idle: docs/clouds.md#costs
# Encrypts the state's secrets (the CA's key, passwords); docs/security.md has how it is made.
secretsprovider: azurekeyvault://warren-state.vault.azure.net/keys/warren
config:
  pulumi:disable-default-providers: [azure-native, kubernetes]
  warren:domain: mq.shop.example.com
  warren:production: true
  warren:broker:
    # The digest stands for your image's: docker buildx imagetools inspect <image>
    image: rabbitmq:4.4.2-management@sha256:0000000000000000000000000000000000000000000000000000000000000000
    version: "4.4"
    replicas: 3
    storage: 100Gi
    resources: { cpu_request: "2", memory: 8Gi }
    configuration: { disk_free_limit: 10G, heartbeat: 30 }
    service: { allowed_sources: [198.51.100.0/24] }
  warren:regions:
    swe:
      cloud: azure
      subscription: 00000000-0000-4000-8000-000000000001
      tenant: 00000000-0000-4000-8000-000000000002
      location: swedencentral
      admin_groups: [00000000-0000-4000-8000-000000000003]
      api: { authorized: [203.0.113.0/26] }
      network: { cidr: 10.40.0.0/16 }
      nodes: { machine_type: Standard_D4s_v5, per_zone: 1 }
      maintenance: { day: Tuesday, start: "00:00" }
    neu:
      cloud: azure
      subscription: 00000000-0000-4000-8000-000000000001
      tenant: 00000000-0000-4000-8000-000000000002
      location: northeurope
      admin_groups: [00000000-0000-4000-8000-000000000003]
      api: { authorized: [203.0.113.0/26] }
      network: { cidr: 10.41.0.0/16 }
      nodes: { machine_type: Standard_D4s_v5, per_zone: 1 }
      maintenance: { day: Thursday, start: "00:00" }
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
          orders: { type: topic, alternate_exchange: unroutable }
          payments: { type: topic, alternate_exchange: unroutable }
          failed: { type: topic, internal: true }
          # The mailer publishes here what is to be tried again.
          mail.later: { type: fanout }
          again: { type: topic, internal: true }
          unroutable: { type: fanout, internal: true }
        queues:
          orders.fulfilment: &work { type: quorum, max_length: 500000, overflow: reject-publish, delivery_limit: 5, dead_letter_exchange: failed }
          orders.invoices: *work
          payments.booked: *work
          orders.mail: *work
          # A mail that failed is tried again after ten minutes.
          mail.later: { type: quorum, max_length: 500000, overflow: reject-publish, message_ttl: 10m, dead_letter_exchange: again, dead_letter_routing_key: mail }
          failed: { type: quorum, max_length: 1000000, overflow: reject-publish, message_ttl: 14d }
          unroutable: { type: quorum, max_length: 100000, overflow: drop-head }
        bindings:
          - { exchange: orders, queue: orders.fulfilment, routing_key: "order.placed" }
          - { exchange: orders, queue: orders.invoices, routing_key: "order.*" }
          - { exchange: orders, queue: orders.mail, routing_key: "order.*" }
          - { exchange: payments, queue: payments.booked, routing_key: "payment.#" }
          - { exchange: mail.later, queue: mail.later, routing_key: "" }
          - { exchange: failed, queue: failed, routing_key: "order.#" }
          - { exchange: failed, queue: failed, routing_key: "payment.#" }
          - { exchange: failed, queue: failed, routing_key: "mail" }
          - { exchange: again, queue: orders.mail, routing_key: "mail" }
          - { exchange: unroutable, queue: unroutable, routing_key: "" }
    users:
      web: { role: application, permissions: { shop: { write: "^orders$" } } }
      payment-provider: { role: application, permissions: { shop: { write: "^payments$" } } }
      fulfilment: { role: application, permissions: { shop: { read: "^orders\\.fulfilment$" } } }
      accounting: { role: application, permissions: { shop: { read: "^(orders\\.invoices|payments\\.booked)$" } } }
      mailer: { role: application, permissions: { shop: { write: "^mail\\.later$", read: "^orders\\.mail$" } } }
  warren:dr:
    primary: swe
    standby: [neu]
    epoch: 1
