# yaml-language-server: $schema=../../schema/warren.schema.json
# Market data beside the orders of Pulumi.trading.yaml, in clusters of its own: a burst of prices costs no order its place.
# Encrypts the state's secrets (the CA's key, passwords); docs/security.md has how it is made.
secretsprovider: hashivault://warren-state
# Not `warren:production`: its rules are for what must not be lost, and a price is replaced by the next one.
config:
  pulumi:disable-default-providers: [kubernetes]
  warren:domain: market.example.com
  warren:namespace: rabbitmq-market
  warren:broker:
    # The digest stands for your image's: docker buildx imagetools inspect <image>
    image: registry.example.com/rabbitmq:4.4.2-management@sha256:0000000000000000000000000000000000000000000000000000000000000000
    version: "4.4"
    replicas: 3
    storage: 1000Gi
    resources: { cpu_request: "14", memory: 32Gi }
    configuration: { disk_free_limit: 50G, heartbeat: 15 }
    placement: { host: required }
    service: { allowed_sources: [10.0.0.0/8] }
  warren:regions:
    dc1:
      cloud: existing
      context: dc1
      protect: true # what holds messages is deleted by nobody in passing
      storage_class: { name: local-nvme }
    dc2:
      cloud: existing
      context: dc2
      protect: true
      storage_class: { name: local-nvme }
  warren:topology:
    vhosts:
      market:
        exchanges:
          ticks: { type: topic }
        queues:
          # Logs: each reader goes through them at its own pace, from the newest or from a point in time.
          ticks.equities: { type: stream, max_length_bytes: 200000000000, arguments: { x-max-age: 1D } }
          ticks.futures: { type: stream, max_length_bytes: 200000000000, arguments: { x-max-age: 1D } }
          # For screens, which want the newest and nothing else: what the feed has thinned out for them.
          ticks.screen: { type: classic, max_length: 10000, overflow: drop-head, message_ttl: 2s }
        bindings:
          - { exchange: ticks, queue: ticks.equities, routing_key: "equity.#" }
          - { exchange: ticks, queue: ticks.futures, routing_key: "future.#" }
          - { exchange: ticks, queue: ticks.screen, routing_key: "screen.#" }
    users:
      feed: { role: producer }
      strategies: { role: application, permissions: { market: { read: "^ticks\\.(equities|futures)$" } } }
      screens: { role: application, permissions: { market: { read: "^ticks\\.screen$" } } }
  warren:dr:
    primary: dc1
    standby: [dc2]
    shape: none # the feed comes to both data centres; a price that was lost is replaced by the next one
