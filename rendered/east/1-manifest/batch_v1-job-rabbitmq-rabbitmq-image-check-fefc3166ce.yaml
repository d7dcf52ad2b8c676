apiVersion: batch/v1
kind: Job
metadata:
  labels:
    app.kubernetes.io/component: image-check
    app.kubernetes.io/instance: shop-dev-shop-east
    app.kubernetes.io/managed-by: pulumi
    app.kubernetes.io/name: rabbitmq
    app.kubernetes.io/part-of: shop
  name: rabbitmq-image-check-fefc3166ce
  namespace: rabbitmq
spec:
  activeDeadlineSeconds: 600
  backoffLimit: 1
  template:
    metadata:
      labels:
        app.kubernetes.io/component: image-check
        app.kubernetes.io/instance: shop-dev-shop-east
        app.kubernetes.io/managed-by: pulumi
        app.kubernetes.io/name: rabbitmq
        app.kubernetes.io/part-of: shop
    spec:
      automountServiceAccountToken: false
      containers:
      - command:
        - sh
        - -c
        - escript /etc/warren-check/compile_plugin.escript /tmp && erlc -o /tmp/warren_replication-1/ebin
          /etc/warren-check/warren_agent_rabbitmq.erl && exec env 'ERL_AFLAGS=-pa
          /tmp/warren_replication-1/ebin -s warren_replication_image check 4.3 -s
          warren_agent_rabbitmq check' rabbitmq-server
        env:
        - name: HOME
          value: /tmp
        - name: LANG
          value: C.UTF-8
        - name: RABBITMQ_NODENAME
          value: check@localhost
        - name: RABBITMQ_LOGS
          value: '-'
        - name: ERL_MAX_PORTS
          value: "65536"
        image: rabbitmq:4.3-management
        imagePullPolicy: IfNotPresent
        name: check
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
        volumeMounts:
        - mountPath: /etc/warren-check
          name: code
          readOnly: true
        - mountPath: /tmp
          name: tmp
        - mountPath: /var/lib/rabbitmq
          name: data
        - mountPath: /var/log/rabbitmq
          name: log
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
      volumes:
      - name: code
        projected:
          sources:
          - configMap:
              name: rabbitmq-image-check
          - configMap:
              name: rabbitmq-plugin-2391a88eea
      - emptyDir: {}
        name: tmp
      - emptyDir: {}
        name: data
      - emptyDir: {}
        name: log
