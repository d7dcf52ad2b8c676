domain: rabbit.test
regions:
  east: { cloud: existing, context: east, egress: [192.0.2.0/25] }
  west: { cloud: existing, context: west, egress: [198.51.100.0/24] }
  north: { cloud: existing, context: north, egress: [192.0.2.128/25] }
broker:
  replicas: 1
  plugins: [rabbitmq_mqtt]
  service: { allowed_sources: [203.0.113.0/24] }
dr:
  shape: active-passive
  primary: east
  standby: [west]
  replicate: queues
  automatic: { witness: north, lease: 30s }
topology:
  vhosts:
    /:
      queues:
        orders: { type: quorum }
backup:
  to: { volume: { claim: backups } }
