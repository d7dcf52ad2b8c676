# yaml-language-server: $schema=schema/warren.schema.json
# Two linked regions of RabbitMQ on this machine, in the lab that `make up` starts.
# To use Kubernetes clusters of your own instead (kind, k3d, any cloud), take out warren:lab and give
# each region the name of its context: README.md, "On clusters of your own".
config:
  warren:domain: rabbit.lab
  warren:lab:
    regions: [east, west]
  warren:broker:
    image: lab.local/rabbitmq:4.3
    version: "4.3"
    image_pull_policy: Never
    replicas: 3
    storage: 1Gi
    resources: { cpu_request: 50m, memory: 768Mi }
    configuration: { disk_free_limit: 100M, heartbeat: 30 }
    placement: { host: preferred } # the lab has one node a region
    service: { allowed_sources: [10.0.0.0/8] }
    drain_timeout: 60s
  warren:regions:
    east: { cloud: existing, context: lab-east, kubeconfig: .lab/kubeconfig }
    west: { cloud: existing, context: lab-west, kubeconfig: .lab/kubeconfig }
  warren:links:
    - { kind: federation, from: east, to: west, vhost: shop, exchanges: ^orders$ }
  warren:topology:
    vhosts:
      shop:
        exchanges:
          orders: { type: topic }
        queues:
          orders: { type: quorum, max_length: 1000000, overflow: reject-publish }
        bindings:
          - { exchange: orders, queue: orders, routing_key: "#" }
  warren:dr:
    primary: east
    standby: [west]
    epoch: 1
