# yaml-language-server: $schema=../../schema/warren.schema.json
# Beijing and Shanghai on Kubernetes clusters that are already there (ACK, TKE, CCE or your own): warren
# makes no cluster and needs no cloud account. Each region needs only a context in your kubeconfig.
# Encrypts the state's secrets (the CA's key, passwords); docs/security.md has how it is made.
secretsprovider: hashivault://warren-state
config:
  pulumi:disable-default-providers: [kubernetes]
  warren:domain: mq.example.cn
  warren:production: true
  warren:broker:
    # The digest stands for your image's: docker buildx imagetools inspect <image>
    image: registry.example.cn/library/rabbitmq:4.4.2-management@sha256:0000000000000000000000000000000000000000000000000000000000000000 # a mirror within the country
    version: "4.4"
    image_pull_secrets: [registry]
    replicas: 3
    storage: 100Gi
    resources: { cpu_request: "2", memory: 8Gi }
    configuration: { disk_free_limit: 10G }
    service: { allowed_sources: [10.0.0.0/8] }
  warren:regions:
    beijing:
      cloud: existing
      context: beijing
      protect: true # what holds messages is deleted by nobody in passing
      storage_class: { name: alicloud-disk-essd }
      egress: [192.0.2.10/32, 192.0.2.11/32] # the addresses of the cluster's NAT gateway
      broker: { service: { annotations: { service.beta.kubernetes.io/alibaba-cloud-loadbalancer-address-type: internet } } }
    shanghai:
      cloud: existing
      context: shanghai
      protect: true # what holds messages is deleted by nobody in passing
      storage_class: { name: alicloud-disk-essd }
      egress: [192.0.2.20/32, 192.0.2.21/32]
      broker: { service: { annotations: { service.beta.kubernetes.io/alibaba-cloud-loadbalancer-address-type: internet } } }
  warren:links:
    - { kind: federation, from: beijing, to: shanghai, vhost: orders, exchanges: ^orders$ }
    - { kind: federation, from: shanghai, to: beijing, vhost: orders, exchanges: ^orders$ }
  warren:monitoring:
    kind: own # a Prometheus and an Alertmanager in each region: docs/monitoring.md
    prometheus: { image: "registry.example.cn/prom/prometheus:v3.13.7@sha256:0000000000000000000000000000000000000000000000000000000000000000" }
    alertmanager: { image: "registry.example.cn/prom/alertmanager:v0.33.1@sha256:0000000000000000000000000000000000000000000000000000000000000000" }
    image_pull_secrets: [registry]
    receivers:
      - { name: oncall, kind: webhook, url: "https://alerts.example.com/rabbitmq" }
      - { name: alive, kind: webhook, url: "https://alerts.example.com/alive", severities: [none] } # a dead man's switch
  warren:topology:
    vhosts:
      orders:
        exchanges:
          orders: { type: topic }
        queues:
          orders.work: { type: quorum, max_length: 1000000, overflow: reject-publish }
        bindings:
          - { exchange: orders, queue: orders.work, routing_key: "#" }
  warren:dr:
    primary: beijing
    standby: [shanghai]
    shape: none # both stay open, and only the links join them
