# Every setting that adds to, or alters, a Kubernetes object, which the stacks of this repository leave alone.
config:
  warren:domain: mq.example.com
  warren:namespace: messaging
  warren:broker:
    image_pull_secrets: [registry]
    storage: 20Gi
    configuration: { additional: { message_store_shutdown_timeout: 600000 } }
  warren:regions:
    north:
      cloud: existing
      context: north
      storage_class: { name: fast }
      advertise: { host: north.example.net, port: 30671 }
      protect: true
      management:
        host: mq.example.com
        ingress_class: nginx
        tls_secret: mq-page
        allowed_sources: [203.0.113.0/26]
        annotations: { example.com/team: messaging }
      broker:
        replicas: 5
        autoscaling: { max_replicas: 7, cpu: 0.6, memory: 0.85 }
        liveness_probe: true
        resources: { cpu_request: 1500m, memory: 6Gi }
        service:
          type: NodePort
          node_port: 30671
          allowed_sources: [198.51.100.0/24, 2001:db8::/32]
          annotations: { example.com/balancer: internal }
        placement:
          host: required
          zone: required
          node_selector: { node.example.com/pool: brokers }
          tolerations: [{ key: brokers, operator: Exists, effect: NoExecute, tolerationSeconds: 60 }]
          priority_class: messaging
    south:
      cloud: existing
      context: south
      advertise: { host: south.example.net, port: 5671 }
      broker:
        image: rabbitmq:4.0-management
        version: "4.0"
        replicas: 1
        image_pull_policy: Always
        service: { type: ClusterIP, external_traffic_policy: Cluster }
        placement: { host: preferred, zone: preferred }
    east:
      cloud: existing
      context: east
      broker:
        network_policies: false
        service: { external_traffic_policy: Cluster, allowed_sources: [198.51.100.0/24] }
  warren:backup:
    to: { s3: { bucket: backups, endpoint: "https://s3.example.com:9000", secret_name: s3, namespace: s3 } }
    regions: { south: { volume: { claim: backups } }, east: { gcs: { bucket: backups } } }
    queues: null
  warren:links:
    - { kind: federation, from: north, to: south, vhost: shop, exchanges: ^orders$, message_ttl: null }
    - { kind: federation, from: south, to: north, vhost: shop, exchanges: ^orders$ }
  warren:topology:
    vhosts:
      shop:
        exchanges: { orders: { type: topic } }
        queues: { orders.work: { type: stream } }
        bindings: [{ exchange: orders, queue: orders.work, routing_key: "#" }]
    users:
      till_1: { role: producer, vhosts: [shop] }
  warren:naming:
    cloud: coredns
    image_pull_secrets: [registry]
    replicas: 3
    resources: { cpu_request: 100m, memory: 256Mi }
    service: { type: ClusterIP, annotations: { example.com/balancer: internal }, allowed_sources: [198.51.100.0/24] }
  warren:monitoring:
    kind: own
    image_pull_policy: Always
    image_pull_secrets: [registry]
    prometheus: { storage: 50Gi, resources: { cpu_request: 200m, memory: 2Gi } }
    alertmanager: { storage: 2Gi, resources: { cpu_request: 50m, memory: 256Mi } }
    receivers: [{ name: hook, kind: webhook, url: "https://alerts.example.com:8443/hook" }]
  warren:dr: { primary: north, standby: [south], shape: none }
