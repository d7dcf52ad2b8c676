apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: shop-dev-shop-east
    app.kubernetes.io/managed-by: pulumi
    app.kubernetes.io/name: rabbitmq
    app.kubernetes.io/part-of: shop
  name: rabbitmq-tools
  namespace: rabbitmq
spec:
  egress:
  - ports:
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
    to:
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
  podSelector:
    matchExpressions:
    - key: app.kubernetes.io/component
      operator: NotIn
      values:
      - broker
    matchLabels:
      app.kubernetes.io/part-of: shop
  policyTypes:
  - Egress
