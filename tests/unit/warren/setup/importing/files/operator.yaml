apiVersion: rabbitmq.com/v1beta1
kind: RabbitmqCluster
metadata: { name: shop }
spec:
  replicas: 3
  persistence: { storageClassName: fast, storage: 50Gi }
  rabbitmq:
    additionalConfig: |
      channel_max = 100
      queue_leader_locator = client-local
  tls: { secretName: tls, caSecretName: clients }
  affinity:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 5
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector: { matchLabels: { app.kubernetes.io/name: shop } }
      requiredDuringSchedulingIgnoredDuringExecution:
        - { topologyKey: rack, labelSelector: { matchLabels: { data_store: kafka } } }
  override:
    statefulSet:
      spec:
        template:
          spec:
            topologySpreadConstraints:
              - maxSkew: 2
                topologyKey: topology.kubernetes.io/zone
                whenUnsatisfiable: DoNotSchedule
                labelSelector: { matchLabels: { app.kubernetes.io/name: shop } }
apiVersion: rabbitmq.com/v1beta1
kind: Queue
metadata: { name: work }
spec: { name: work, type: quorum, durable: true, vhost: shop }
---
apiVersion: rabbitmq.com/v1beta1
kind: Exchange
metadata: { name: orders }
spec: { name: orders, type: topic, durable: true, vhost: shop }
---
apiVersion: rabbitmq.com/v1beta1
kind: Binding
metadata: { name: to-work }
spec: { vhost: shop, source: orders, destination: work, destinationType: queue, routingKey: "#" }
---
apiVersion: v1
kind: Secret
metadata: { name: tls }
