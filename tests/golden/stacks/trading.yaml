# Two clouds, linked both ways, everything that holds data protected.
config:
  warren:domain: mq.example.com
  warren:broker: { storage: 100Gi, service: { allowed_sources: [198.51.100.0/24] } }
  warren:regions:
    use1:
      cloud: aws
      account: "123456789012"
      region: us-east-1
      admins: [arn:aws:iam::123456789012:role/warren-deploy]
      api: { authorized: [203.0.113.0/26] }
      network: { cidr: 10.10.0.0/16 }
    weu:
      cloud: azure
      subscription: 00000000-0000-4000-8000-000000000001
      tenant: 00000000-0000-4000-8000-000000000002
      location: westeurope
      admin_groups: [00000000-0000-4000-8000-000000000003]
      api: { authorized: [203.0.113.0/26] }
      network: { cidr: 10.20.0.0/16 }
  warren:links:
    - { kind: federation, from: use1, to: weu, vhost: orders, exchanges: ^orders$ }
    - { kind: federation, from: weu, to: use1, vhost: orders, exchanges: ^orders$ }
  warren:topology:
    vhosts:
      orders:
        exchanges: { orders: { type: topic } }
        queues: { orders.work: { max_length: 5000000, overflow: reject-publish } }
        bindings: [{ exchange: orders, queue: orders.work, routing_key: "#" }]
  warren:dr: { primary: use1, standby: [weu], shape: none }
  warren:naming: { cloud: aws, account: "123456789012" }
