# yaml-language-server: $schema=../../schema/warren.schema.json
# One region on Google Cloud, for a service that can wait for a region to come back. Three brokers over
# three zones survive the loss of any one zone; nothing survives the loss of the region.
# The cloud bills for this stack even while it is idle: docs/clouds.md#costs
config:
  pulumi:disable-default-providers: [gcp, kubernetes]
  warren:domain: mq.example.com
  warren:broker:
    image: rabbitmq:4.4.2-management
    version: "4.4"
    storage: 50Gi
    service: { allowed_sources: [198.51.100.0/24] }
  warren:regions:
    euw4:
      cloud: gcp
      project: example-messaging
      project_number: "123456789012"
      region: europe-west4
      api: { authorized: [203.0.113.0/26] }
      network: { cidr: 10.40.0.0/16 }
  warren:topology:
    vhosts:
      shop:
        exchanges:
          orders: { type: topic }
        queues:
          orders.work: { type: quorum }
        bindings:
          - { exchange: orders, queue: orders.work, routing_key: "#" }
  warren:dr:
    primary: euw4
