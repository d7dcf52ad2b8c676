# One link of each kind from east to west, each with exchanges and queues of its own.
domain: rabbit.test
regions:
  east: { cloud: existing, context: east, egress: [192.0.2.0/24] }
  west: { cloud: existing, context: west, egress: [198.51.100.0/24] }
broker:
  replicas: 1
  service: { allowed_sources: [203.0.113.0/24] }
dr: { primary: east }
links:
  - { kind: federation, from: east, to: west, vhost: /, exchanges: ^orders$ }
  - { kind: queue-federation, from: east, to: west, vhost: /, queues: ^jobs$ }
  - { kind: shovel, name: outbox, mode: move, shared: true, from: east, to: west, vhost: /,
      source: { queue: outbox }, destination: { queue: inbox } }
  - { kind: shovel, name: billing, mode: copy, from: east, to: west, vhost: /,
      source: { exchange: billing }, destination: { queue: invoices } }
topology:
  vhosts:
    /:
      exchanges: { orders: { type: topic }, billing: { type: fanout } }
      queues:
        orders.work: { type: quorum }
        jobs: { type: quorum, delivery_limit: -1 }
        outbox: { type: quorum, delivery_limit: -1 }
        inbox: { type: quorum }
        billing.work: { type: quorum }
        invoices: { type: quorum }
      bindings:
        - { exchange: orders, queue: orders.work, routing_key: "#" }
        - { exchange: billing, queue: billing.work, routing_key: "" }
