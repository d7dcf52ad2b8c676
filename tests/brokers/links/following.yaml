# A primary, a standby and a third region. Each link has exchanges and queues of its own.
domain: rabbit.test
regions:
  east: { cloud: existing, context: east, egress: [192.0.2.0/25] }
  west: { cloud: existing, context: west, egress: [192.0.2.128/25] }
  asia: { cloud: existing, context: asia, egress: [198.51.100.0/24] }
broker:
  replicas: 1
  service: { allowed_sources: [203.0.113.0/24] }
dr: { primary: east, standby: [west], shape: active-passive, replicate: queues }
links:
  - { kind: federation, from: primary, to: asia, exchanges: ^(orders|news)$, reconnect_delay: 1s }
  - { kind: federation, from: asia, to: primary, exchanges: ^news$, reconnect_delay: 1s }
  - { kind: queue-federation, from: primary, to: asia, queues: ^jobs$, reconnect_delay: 1s }
  - { kind: queue-federation, from: asia, to: primary, queues: ^tasks$, reconnect_delay: 1s }
  - { kind: shovel, name: audit, mode: copy, from: primary, to: asia, reconnect_delay: 1s,
      source: { exchange: audit }, destination: { queue: audit.kept } }
  - { kind: shovel, name: letters, mode: move, shared: true, from: primary, to: asia, reconnect_delay: 1s,
      source: { queue: outbox }, destination: { queue: inbox } }
  - { kind: shovel, name: billing, mode: copy, from: asia, to: primary, reconnect_delay: 1s,
      source: { exchange: billing }, destination: { queue: invoices } }
external:
  partner: { uri: "amqp://127.0.0.1:5672", user: guest, addresses: [127.0.0.1/32] }
topology:
  vhosts:
    /:
      exchanges:
        orders: { type: topic }
        news: { type: topic }
        audit: { type: fanout }
        billing: { type: fanout }
        prices: { type: topic }
        exports: { type: fanout }
      queues:
        orders.work: { type: quorum }
        news.read: { type: quorum }
        jobs: { type: quorum, delivery_limit: -1 }
        tasks: { type: quorum, delivery_limit: -1 }
        audit.kept: { type: quorum }
        outbox: { type: quorum, delivery_limit: -1 }
        inbox: { type: quorum }
        invoices: { type: quorum }
        parcels: { type: quorum }
        exported: { type: quorum }
        prices.read: { type: quorum }
      bindings:
        - { exchange: orders, queue: orders.work, routing_key: "#" }
        - { exchange: news, queue: news.read, routing_key: "#" }
        - { exchange: prices, queue: prices.read, routing_key: "#" }
      shovels:
        parcels:
          source: { external: partner, vhost: partner, queue: parcels }
          destination: { queue: parcels }
          reconnect_delay: 1s
        exports:
          source: { exchange: exports }
          destination: { external: partner, queue: exported }
          reconnect_delay: 1s
      upstreams:
        catalogue: { external: partner, vhost: partner, prefetch: 30, queue_type: quorum, reconnect_delay: 1s }
      policies:
        prices: { pattern: ^prices$, apply_to: exchanges, definition: { federation-upstream: catalogue } }
