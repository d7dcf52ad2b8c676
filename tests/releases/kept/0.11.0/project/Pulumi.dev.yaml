# Kept.
config:
  warren:regions:
    east: { cloud: existing, context: dev } # a context of your kubeconfig
  warren:domain: mq-dev.example.com
  warren:broker:
    replicas: 1
    storage: 10Gi
    service: { allowed_sources: [198.51.100.0/24] } # your applications
  warren:dr: { primary: east }
  warren:topology:
    vhosts:
      shop:
        exchanges:
          orders: { type: topic }
        queues:
          orders.work: { type: quorum }
        bindings:
          - { exchange: orders, queue: orders.work, routing_key: "#" }
