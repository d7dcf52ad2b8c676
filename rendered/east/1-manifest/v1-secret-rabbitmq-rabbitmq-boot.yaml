apiVersion: v1
data:
  definitions.json: eyJwZXJtaXNzaW9ucyI6IFtdLCAidXNlcnMiOiBbeyJoYXNoaW5nX2FsZ29yaXRobSI6ICJyYWJiaXRfcGFzc3dvcmRfaGFzaGluZ19zaGEyNTYiLCAibGltaXRzIjogeyJtYXgtY2hhbm5lbHMiOiAwLCAibWF4LWNvbm5lY3Rpb25zIjogMH0sICJuYW1lIjogImFkbWluIiwgInBhc3N3b3JkX2hhc2giOiAiM0xjWklYOEc5bGdobFF4NEc3TFRjallkZzZ4bFh2MWlGcHJPTW5aSE80emN0NTBaIiwgInRhZ3MiOiBbImFkbWluaXN0cmF0b3IiXX1dLCAidmhvc3RzIjogW119
kind: Secret
metadata:
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: shop-dev-shop-east
    app.kubernetes.io/managed-by: pulumi
    app.kubernetes.io/name: rabbitmq
    app.kubernetes.io/part-of: shop
  name: rabbitmq-boot
  namespace: rabbitmq
type: Opaque
