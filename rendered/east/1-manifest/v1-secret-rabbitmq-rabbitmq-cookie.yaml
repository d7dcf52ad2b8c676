apiVersion: v1
data:
  .erlang.cookie: QnNvbnA5bEtzZURZV2FobEVOYW9OTGdKM05PWlpncTZOUzhtZWtaYW9WVW1neXlUa0h5MkJhaWQzcVM1TmM3SQ==
kind: Secret
metadata:
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: shop-dev-shop-east
    app.kubernetes.io/managed-by: pulumi
    app.kubernetes.io/name: rabbitmq
    app.kubernetes.io/part-of: shop
  name: rabbitmq-cookie
  namespace: rabbitmq
type: Opaque
