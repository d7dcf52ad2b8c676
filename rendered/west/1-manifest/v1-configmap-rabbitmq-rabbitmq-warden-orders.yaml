apiVersion: v1
data:
  digest: e7db7c27c7
  orders.json: '{"beats": [], "certificates": [{"file": "/etc/rabbitmq-tls/ca.crt",
    "name": "authority"}, {"file": "/etc/rabbitmq-links/east.west.1.crt", "name":
    "link east.west.1"}, {"file": "/etc/rabbitmq-distribution/tls.crt", "name": "nodes"},
    {"file": "/etc/rabbitmq-tls/tls.crt", "name": "server"}], "copies": [], "fence":
    {"alone": "closed", "exchanges": [], "in": [{"queue": "warren.role.from.east",
    "vhost": "warren.replication"}], "members": ["east", "west"], "out": [{"queue":
    "warren.role.to.east", "vhost": "warren.replication"}], "port": 15682, "probe":
    {"queue": "warren.primary", "vhost": "warren.replication"}}, "links": [{"backlog":
    [], "feeds": [], "from": "east", "kind": "replication", "name": "east.west:*:replication",
    "to": "west"}, {"backlog": [], "feeds": [], "from": "west", "kind": "replication",
    "name": "west.east:*:replication", "to": "east"}], "queues": [], "region": "west",
    "replication": {"excluded": {}, "sources": {"east": "east.west:*:replication"}},
    "v": 1}'
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: warden
    app.kubernetes.io/instance: shop-dev-shop-west
    app.kubernetes.io/managed-by: pulumi
    app.kubernetes.io/name: rabbitmq
    app.kubernetes.io/part-of: shop
  name: rabbitmq-warden-orders
  namespace: rabbitmq
