apiVersion: v1
kind: Service
metadata:
  annotations:
    pulumi.com/waitFor: jsonpath={.status.loadBalancer.ingress[0]}
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: shop-dev-shop-east
    app.kubernetes.io/managed-by: pulumi
    app.kubernetes.io/name: rabbitmq
    app.kubernetes.io/part-of: shop
  name: rabbitmq-amqps
  namespace: rabbitmq
spec:
  externalTrafficPolicy: Local
  loadBalancerSourceRanges:
  - 10.0.0.0/8
  ports:
  - name: amqps
    port: 5671
    targetPort: amqps
  - name: primary
    port: 15682
    targetPort: 15682
  selector:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: shop-dev-shop-east
    app.kubernetes.io/managed-by: pulumi
    app.kubernetes.io/name: rabbitmq
    app.kubernetes.io/part-of: shop
  type: LoadBalancer
