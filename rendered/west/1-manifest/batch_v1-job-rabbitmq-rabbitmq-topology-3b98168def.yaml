apiVersion: batch/v1
kind: Job
metadata:
  labels:
    app.kubernetes.io/component: topology
    app.kubernetes.io/instance: shop-dev-shop-west
    app.kubernetes.io/managed-by: pulumi
    app.kubernetes.io/name: rabbitmq
    app.kubernetes.io/part-of: shop
  name: rabbitmq-topology-3b98168def
  namespace: rabbitmq
spec:
  activeDeadlineSeconds: 600
  backoffLimit: 4
  template:
    metadata:
      labels:
        app.kubernetes.io/component: topology
        app.kubernetes.io/instance: shop-dev-shop-west
        app.kubernetes.io/managed-by: pulumi
        app.kubernetes.io/name: rabbitmq
        app.kubernetes.io/part-of: shop
    spec:
      automountServiceAccountToken: false
      containers:
      - command:
        - escript
        - /warren/script/reconcile.escript
        - https://rabbitmq.rabbitmq.svc:15671
        - /warren/document/definitions.json
        - /warren/admin/password
        - /warren/tls/ca.crt
        - admin
        env:
        - name: HOME
          value: /tmp
        - name: LANG
          value: C.UTF-8
        - name: ERL_MAX_PORTS
          value: "65536"
        image: rabbitmq:4.3-management
        imagePullPolicy: IfNotPresent
        name: reconcile
        resources:
          limits:
            memory: 256Mi
          requests:
            cpu: 20m
            memory: 64Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
          runAsNonRoot: true
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - mountPath: /warren/document
          name: document
          readOnly: true
        - mountPath: /warren/script
          name: script
          readOnly: true
        - mountPath: /warren/admin
          name: admin
          readOnly: true
        - mountPath: /warren/tls
          name: tls
          readOnly: true
        - mountPath: /tmp
          name: tmp
      enableServiceLinks: false
      restartPolicy: Never
      securityContext:
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 999
        runAsNonRoot: true
        runAsUser: 999
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: rabbitmq
      volumes:
      - name: document
        secret:
          defaultMode: 288
          items:
          - key: definitions.json
            path: definitions.json
          secretName: rabbitmq-definitions
      - configMap:
          name: rabbitmq-reconcile
        name: script
      - name: admin
        secret:
          defaultMode: 288
          items:
          - key: password
            path: password
          secretName: rabbitmq-user-admin
      - name: tls
        secret:
          defaultMode: 288
          items:
          - key: ca.crt
            path: ca.crt
          secretName: rabbitmq-tls
      - emptyDir: {}
        name: tmp
