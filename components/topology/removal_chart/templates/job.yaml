apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-removal
  labels: {{ toJson .Values.spec.template.metadata.labels }}
  annotations:
    helm.sh/hook: pre-delete
    # The finished Job stays for its log, which names the queues that were kept.
    helm.sh/hook-delete-policy: before-hook-creation
spec: {{ toJson .Values.spec }}
