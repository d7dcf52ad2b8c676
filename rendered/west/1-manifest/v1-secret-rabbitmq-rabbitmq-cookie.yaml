apiVersion: v1
data:
  .erlang.cookie: azlPUzFVWnc2dXM3enUwSWk1M0pjbWluZW9IdHBrY2prenBCTllRZ0hkUFhqS0djNVdYTnNIckZ4MjdiQXRBMQ==
kind: Secret
metadata:
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: shop-dev-shop-west
    app.kubernetes.io/managed-by: pulumi
    app.kubernetes.io/name: rabbitmq
    app.kubernetes.io/part-of: shop
  name: rabbitmq-cookie
  namespace: rabbitmq
type: Opaque
