apiVersion: v1
data:
  definitions.json: eyJwZXJtaXNzaW9ucyI6IFtdLCAidXNlcnMiOiBbeyJoYXNoaW5nX2FsZ29yaXRobSI6ICJyYWJiaXRfcGFzc3dvcmRfaGFzaGluZ19zaGEyNTYiLCAibGltaXRzIjogeyJtYXgtY2hhbm5lbHMiOiAwLCAibWF4LWNvbm5lY3Rpb25zIjogMH0sICJuYW1lIjogImFkbWluIiwgInBhc3N3b3JkX2hhc2giOiAiZi80U051aUI2bE5RNnBXOFBKa2hOMjNWRk51STJydUtaaFRqbk1zTHZLK2xPNitQIiwgInRhZ3MiOiBbImFkbWluaXN0cmF0b3IiXX1dLCAidmhvc3RzIjogW119
kind: Secret
metadata:
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: shop-dev-shop-west
    app.kubernetes.io/managed-by: pulumi
    app.kubernetes.io/name: rabbitmq
    app.kubernetes.io/part-of: shop
  name: rabbitmq-boot
  namespace: rabbitmq
type: Opaque
