# Two regions on clusters that are there already: the smallest estate with a link.
config:
  warren:domain: mq.example.com
  warren:broker: { storage: 10Gi, service: { allowed_sources: [10.0.0.0/8] } }
  warren:regions:
    east: { cloud: existing, context: east, egress: [192.0.2.1/32] }
    west: { cloud: existing, context: west, egress: [192.0.2.2/32] }
  warren:links:
    - { kind: federation, from: east, to: west, vhost: shop, exchanges: ^orders$ }
  warren:topology:
    users:
      producer: { role: producer, vhosts: [shop] }
      consumer: { role: consumer, vhosts: [shop] }
    vhosts:
      shop:
        exchanges: { orders: {}, refunds: {} }
        queues: { orders.work: { max_length: 1000 }, refunds: {} }
        bindings:
          - { exchange: orders, queue: orders.work, routing_key: "#" }
          - { exchange: refunds, queue: refunds, routing_key: "#" }
      audit:
        exchanges: { events: {} }
        queues: { events: {} }
  warren:dr: { primary: east, standby: [west], shape: none }
