# yaml-language-server: $schema=../../schema/warren.schema.json
# Two data centres that both trade: orders and executions in quorum queues, each region with a replica of the
# other's queues. Market data has a stack of its own (Pulumi.trading-market.yaml); README.md has the flow and the sizing.
# Encrypts the state's secrets (the CA's key, passwords); docs/security.md has how it is made.
secretsprovider: hashivault://warren-state
config:
  pulumi:disable-default-providers: [kubernetes]
  warren:domain: trading.example.com
  warren:production: true
  warren:broker:
    # The digest stands for your image's: docker buildx imagetools inspect <image>
    image: registry.example.com/rabbitmq:4.4.2-management@sha256:0000000000000000000000000000000000000000000000000000000000000000
    version: "4.4"
    replicas: 7
    storage: 500Gi
    resources: { cpu_request: "14", memory: 48Gi }
    configuration: { disk_free_limit: 50G, heartbeat: 15 }
    placement: { host: required }
    service: { allowed_sources: [10.0.0.0/8] }
  warren:regions:
    dc1:
      cloud: existing
      context: dc1
      protect: true # what holds messages is deleted by nobody in passing
      storage_class: { name: local-nvme }
      egress: [192.0.2.10/32]
    dc2:
      cloud: existing
      context: dc2
      protect: true
      storage_class: { name: local-nvme }
      egress: [192.0.2.20/32]
  warren:monitoring:
    kind: own # a Prometheus and an Alertmanager in each region: docs/monitoring.md
    prometheus: { image: "prom/prometheus:v3.13.7@sha256:0000000000000000000000000000000000000000000000000000000000000000" }
    alertmanager: { image: "prom/alertmanager:v0.33.1@sha256:0000000000000000000000000000000000000000000000000000000000000000" }
    receivers:
      - { name: oncall, kind: webhook, url: "https://alerts.example.com/rabbitmq" }
      - { name: alive, kind: webhook, url: "https://alerts.example.com/alive", severities: [none] } # a dead man's switch
  warren:topology:
    vhosts:
      trading:
        exchanges:
          # Applications publish to these two, with market and instrument as routing key: equity.<instrument>.
          orders: { type: topic, alternate_exchange: unroutable }
          executions: { type: topic, alternate_exchange: unroutable }
          # One instrument's orders go to one of eight queues, in order.
          orders.shards: { type: x-consistent-hash, internal: true }
          # The matching engine publishes here what is to be tried again.
          orders.retry: { type: topic }
          orders.parked: { type: topic }
          unroutable: { type: fanout, internal: true }
        queues:
          # Full, they refuse: a gateway that gets no confirm tells the trader, and no order is dropped in silence.
          orders.0: &shard { type: quorum, max_length: 200000, overflow: reject-publish, delivery_limit: 3, dead_letter_exchange: orders.parked, single_active_consumer: true }
          orders.1: *shard
          orders.2: *shard
          orders.3: *shard
          orders.4: *shard
          orders.5: *shard
          orders.6: *shard
          orders.7: *shard
          # Waits here for 5 s and goes to its queue again.
          orders.retry: { type: quorum, max_length: 200000, overflow: reject-publish, message_ttl: 5s, dead_letter_exchange: orders.shards }
          # What ended its consumer four times (the first, and delivery_limit more), and what the engine gives up.
          orders.parked: { type: quorum, max_length: 1000000, overflow: reject-publish }
          executions.risk: { type: quorum, max_length: 2000000, overflow: reject-publish }
          executions.settlement: { type: quorum, max_length: 2000000, overflow: reject-publish }
          unroutable: { type: quorum, max_length: 100000, overflow: drop-head }
        bindings:
          # An order for another market is for nobody here: `unroutable`.
          - { exchange: orders, to_exchange: orders.shards, routing_key: "equity.#" }
          - { exchange: orders, to_exchange: orders.shards, routing_key: "future.#" }
          # Of a consistent hash the routing key is a weight.
          - { exchange: orders.shards, queue: orders.0, routing_key: "1" }
          - { exchange: orders.shards, queue: orders.1, routing_key: "1" }
          - { exchange: orders.shards, queue: orders.2, routing_key: "1" }
          - { exchange: orders.shards, queue: orders.3, routing_key: "1" }
          - { exchange: orders.shards, queue: orders.4, routing_key: "1" }
          - { exchange: orders.shards, queue: orders.5, routing_key: "1" }
          - { exchange: orders.shards, queue: orders.6, routing_key: "1" }
          - { exchange: orders.shards, queue: orders.7, routing_key: "1" }
          - { exchange: orders.retry, queue: orders.retry, routing_key: "#" }
          - { exchange: orders.parked, queue: orders.parked, routing_key: "#" }
          - { exchange: executions, queue: executions.risk, routing_key: "#" }
          - { exchange: executions, queue: executions.settlement, routing_key: "#" }
          - { exchange: unroutable, queue: unroutable, routing_key: "" }
    users:
      gateway:
        role: application
        permissions: { trading: { write: "^orders$", read: "^$" } }
      matching:
        role: application
        permissions: { trading: { write: "^(executions|orders\\.(retry|parked))$", read: "^orders\\.[0-7]$" } }
      risk: { role: application, permissions: { trading: { read: "^executions\\.risk$" } } }
      settlement: { role: application, permissions: { trading: { read: "^executions\\.settlement$" } } }
  warren:dr:
    primary: dc1
    standby: [dc2]
    shape: active-active # both take orders
