  warren:domain: mq.example.com
  warren:production: true
  warren:broker:
    # Write each image's digest in place of the zeros: docker buildx imagetools inspect <image>
    image: rabbitmq:4.4.2-management@sha256:0000000000000000000000000000000000000000000000000000000000000000
    version: "4.4"
    replicas: 3
    storage: 100Gi
    resources: { cpu_request: "2", memory: 8Gi }
    configuration: { disk_free_limit: 10G }
    service: { allowed_sources: [198.51.100.0/24] } # your applications
  warren:dr:
    primary: east
    standby: [west] # each keeps a replica of the other's queues
    epoch: 1
  warren:monitoring: # add receivers and a dead man's switch: warren docs monitoring
    kind: own
    prometheus: { image: "prom/prometheus:v3.13.7@sha256:0000000000000000000000000000000000000000000000000000000000000000" }
    alertmanager: { image: "prom/alertmanager:v0.33.1@sha256:0000000000000000000000000000000000000000000000000000000000000000" }
  warren:topology:
    vhosts:
      shop:
        exchanges:
          orders: { type: topic }
        queues:
          orders.work: { type: quorum, max_length: 1000000, overflow: reject-publish }
        bindings:
          - { exchange: orders, queue: orders.work, routing_key: "#" }
