apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: shop-dev-shop-east
    app.kubernetes.io/managed-by: pulumi
    app.kubernetes.io/name: rabbitmq
    app.kubernetes.io/part-of: shop
  name: rabbitmq-brokers
  namespace: rabbitmq
spec:
  egress:
  - to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: broker
          app.kubernetes.io/name: rabbitmq
  - ports:
    - port: 53
      protocol: UDP
    - port: 53
      protocol: TCP
    to:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: kube-system
    - ipBlock:
        cidr: 169.254.0.0/16
  - ports:
    - port: 5671
      protocol: TCP
    to:
    - ipBlock:
        cidr: 192.0.2.2/32
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: broker
          app.kubernetes.io/name: rabbitmq
  - from:
    - ipBlock:
        cidr: 10.0.0.0/8
    - namespaceSelector:
        matchLabels:
          warren/client: "true"
    ports:
    - port: 5671
      protocol: TCP
    - port: 15682
      protocol: TCP
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/part-of: shop
    ports:
    - port: 5671
      protocol: TCP
    - port: 15671
      protocol: TCP
    - port: 15691
      protocol: TCP
    - port: 15681
      protocol: TCP
    - port: 15682
      protocol: TCP
  - from:
    - namespaceSelector:
        matchLabels:
          warren/metrics: "true"
    ports:
    - port: 15691
      protocol: TCP
    - port: 15681
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: broker
      app.kubernetes.io/name: rabbitmq
  policyTypes:
  - Ingress
  - Egress
