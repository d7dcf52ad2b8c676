replicaCount: 2
auth: { username: shop, password: hunter2-of-the-shop }
persistence: { enabled: true, size: 30Gi, storageClass: fast }
resources: { requests: { cpu: 1, memory: 2Gi } }
nodeSelector: { disk: ssd }
extraConfiguration: |-
  consumer_timeout = 3600000   # an hour
  disk_free_limit.absolute = 2GB
ingress: { enabled: true, hostname: rabbit.example.com }
metrics: { enabled: false }
service:
  extraPorts:
    - { name: mqtt, port: 1883, targetPort: 1883 }
    - { name: devices, port: 443, targetPort: 8883 }
    - { name: plugin, port: 7000 }
nodeAffinityPreset: { type: hard, key: pool, values: [mq] }
