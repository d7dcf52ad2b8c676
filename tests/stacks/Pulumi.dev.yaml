# The tests' own stack `dev`. The file of the same name in the repository's root belongs to the user.
config:
  warren:domain: rabbit.lab
  warren:lab:
    regions: [east, west]
    monitoring: true
  warren:broker:
    image: lab.local/rabbitmq:4.3
    version: "4.3"
    image_pull_policy: Never
    replicas: 3
    storage: 1Gi
    resources: { cpu_request: 50m, memory: 768Mi }
    configuration: { disk_free_limit: 100M, heartbeat: 30 }
    placement: { host: preferred } # the lab has one node a region
    service: { allowed_sources: [10.0.0.0/8], pods: [10.244.0.0/16] }
    drain_timeout: 60s
  warren:regions:
    east: { cloud: existing, context: lab-east, kubeconfig: .lab/kubeconfig }
    west: { cloud: existing, context: lab-west, kubeconfig: .lab/kubeconfig }
  warren:topology:
    vhosts:
      shop:
        exchanges:
          orders: { type: topic }
        queues:
          orders.work: { type: quorum, max_length: 1000000, overflow: reject-publish }
        bindings:
          - { exchange: orders, queue: orders.work, routing_key: "#" }
  warren:naming: # `warren client` tells applications whom to ask; the name follows the primary
    cloud: coredns
    image: lab.local/coredns:1
    image_pull_policy: Never
  warren:monitoring: # in each region a Prometheus, which `warren dashboard --report` asks, and an Alertmanager
    kind: own
    image_pull_policy: Never
    prometheus: { image: lab.local/monitoring:1, storage: 1Gi, resources: { cpu_request: 20m, memory: 256Mi } }
    alertmanager: { image: lab.local/monitoring:1, resources: { cpu_request: 20m, memory: 128Mi } }
  warren:dr:
    primary: east
    standby: [west]
    epoch: 1
    shape: active-passive # each keeps a replica of the other's queues
    replicate: queues
