# Encrypts the state's secrets. Keep this key, like the state, outside the stack's regions.
secretsprovider: awskms://alias/warren-prod-state?region=ca-central-1
config:
  warren:regions: # egress: the addresses from which a cluster connects to the other
    east: { cloud: existing, context: east, protect: true, egress: [192.0.2.0/25] }
    west: { cloud: existing, context: west, protect: true, egress: [192.0.2.128/25] }
  warren:naming: # amqp.mq.example.com follows the primary
    cloud: coredns
    image: coredns/coredns:1.14.7@sha256:0000000000000000000000000000000000000000000000000000000000000000
