# The keys under `warren:` are those of docs/configuration.md; the ones under `orders:` are this program's own.
config:
  pulumi:disable-default-providers: [kubernetes]
  orders:image: registry.example.com/orders/worker:1.4.2
  warren:domain: mq.example.com
  warren:broker:
    image: rabbitmq:4.3-management
    version: "4.3"
    storage: 10Gi
    service: { allowed_sources: [10.0.0.0/8] }
  warren:regions:
    east: { cloud: existing, context: orders-east, egress: [192.0.2.10/32] }
    west: { cloud: existing, context: orders-west, egress: [192.0.2.20/32] }
  warren:links:
    - { kind: federation, from: east, to: west, vhost: orders, exchanges: ^placed$ }
  warren:topology:
    vhosts:
      orders:
        exchanges:
          placed: { type: topic }
        queues:
          placed.work: { type: quorum, max_length: 1000000, overflow: reject-publish }
        bindings:
          - { exchange: placed, queue: placed.work, routing_key: "#" }
    users:
      shop: { role: producer, vhosts: [orders] }
      worker: { role: consumer, vhosts: [orders] }
  warren:dr:
    primary: east
    standby: [west]
