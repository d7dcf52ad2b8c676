apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    warren.dev/rabbitmq-series: "4.3"
    warren.dev/storage: 20Gi
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: shop-dev-shop-east
    app.kubernetes.io/managed-by: pulumi
    app.kubernetes.io/name: rabbitmq
    app.kubernetes.io/part-of: shop
  name: rabbitmq
  namespace: rabbitmq
spec:
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  podManagementPolicy: Parallel
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/component: broker
      app.kubernetes.io/instance: shop-dev-shop-east
      app.kubernetes.io/managed-by: pulumi
      app.kubernetes.io/name: rabbitmq
      app.kubernetes.io/part-of: shop
  serviceName: rabbitmq-nodes
  template:
    metadata:
      annotations:
        warren.dev/config-checksum: 21d3a5b745be4529
      labels:
        app.kubernetes.io/component: broker
        app.kubernetes.io/instance: shop-dev-shop-east
        app.kubernetes.io/managed-by: pulumi
        app.kubernetes.io/name: rabbitmq
        app.kubernetes.io/part-of: shop
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                app.kubernetes.io/component: broker
                app.kubernetes.io/instance: shop-dev-shop-east
                app.kubernetes.io/managed-by: pulumi
                app.kubernetes.io/name: rabbitmq
                app.kubernetes.io/part-of: shop
            topologyKey: kubernetes.io/hostname
      automountServiceAccountToken: false
      containers:
      - command:
        - sh
        - -c
        - ulimit -Sn "${RABBITMQ_MAX_OPEN_FILES:-1048576}" 2>/dev/null || ulimit -Sn
          "$(ulimit -Hn)"; unset RABBITMQ_MAX_OPEN_FILES; exec "$@"
        - sh
        - env
        - ERL_AFLAGS=-s file eval /etc/rabbitmq/preload.eval
        - rabbitmq-server
        env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: HOME
          value: /home/rabbitmq
        - name: LANG
          value: C.UTF-8
        - name: RABBITMQ_USE_LONGNAME
          value: "true"
        - name: RABBITMQ_NODENAME
          value: rabbit@$(POD_NAME).rabbitmq-nodes.rabbitmq.svc.cluster.local
        - name: RABBITMQ_LOGS
          value: '-'
        - name: RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS
          value: -proto_dist inet_tls -ssl_dist_optfile /etc/rabbitmq/inter_node_tls.config
        - name: RABBITMQ_CTL_ERL_ARGS
          value: -proto_dist inet_tls -ssl_dist_optfile /etc/rabbitmq/inter_node_tls.config
            -kernel net_setuptime 30 -kernel net_tickintensity 60 +S 1:1 +SDcpu 1:1
            +SDio 1 +A 1 +sbwt none +sbwtdcpu none +sbwtdio none
        - name: RABBITMQ_PLUGINS_DIR
          value: /var/lib/warren-plugins/image:/var/lib/warren-plugins/own
        - name: ERL_MAX_PORTS
          value: "65536"
        image: rabbitmq:4.3-management
        imagePullPolicy: IfNotPresent
        lifecycle:
          preStop:
            exec:
              command:
              - sh
              - -c
              - rabbitmq-upgrade await_online_quorum_plus_one --timeout 600; rabbitmq-upgrade
                drain --timeout 600
        name: rabbitmq
        ports:
        - containerPort: 5671
          name: amqps
        - containerPort: 15671
          name: management
        - containerPort: 15691
          name: metrics
        - containerPort: 4369
          name: epmd
        - containerPort: 25672
          name: distribution
        readinessProbe:
          failureThreshold: 3
          periodSeconds: 5
          tcpSocket:
            port: amqps
          timeoutSeconds: 5
        resources:
          limits:
            memory: 4Gi
          requests:
            cpu: "2"
            memory: 4Gi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
          runAsNonRoot: true
        startupProbe:
          failureThreshold: 450
          periodSeconds: 2
          tcpSocket:
            port: amqps
          timeoutSeconds: 5
        volumeMounts:
        - mountPath: /etc/rabbitmq
          name: config
          readOnly: true
        - mountPath: /etc/rabbitmq-tls
          name: tls
          readOnly: true
        - mountPath: /etc/rabbitmq-distribution
          name: distribution
          readOnly: true
        - mountPath: /etc/rabbitmq-links
          name: links
          readOnly: true
        - mountPath: /var/lib/rabbitmq
          name: data
        - mountPath: /home/rabbitmq
          name: home
        - mountPath: /tmp
          name: tmp
        - mountPath: /var/log/rabbitmq
          name: log
        - mountPath: /var/lib/warren-plugins
          name: plugins
          readOnly: true
      - command:
        - sh
        - -c
        - |2

          run() { "$@" & child=$!; wait $child; }
          trap 'kill $child; wait $child; exit 0' TERM INT
          while :; do
            run env ERL_FLAGS= escript /etc/warren-warden/compile.escript /tmp/warden &&
              run erl -noinput -pa /tmp/warden -s warden -extra rabbit@$WARDEN_HOST /etc/warren-warden /etc/warren-warden/orders.json /etc/rabbitmq-tls 15681
            run sleep 5
          done
        env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: HOME
          value: /home/rabbitmq
        - name: LANG
          value: C.UTF-8
        - name: WARDEN_HOST
          value: $(POD_NAME).rabbitmq-nodes.rabbitmq.svc.cluster.local
        - name: ERL_FLAGS
          value: -name warden@$(WARDEN_HOST) -hidden -dist_listen false -start_epmd
            false -proto_dist inet_tls -ssl_dist_optfile /etc/warren-warden/inter_node_tls.config
            +S 1:1 +SDcpu 1:1 +SDio 1 +A 1 +sbwt none +sbwtdcpu none +sbwtdio none
        - name: ERL_MAX_PORTS
          value: "65536"
        image: rabbitmq:4.3-management
        imagePullPolicy: IfNotPresent
        name: warden
        ports:
        - containerPort: 15681
          name: warden
        resources:
          limits:
            memory: 256Mi
          requests:
            cpu: 100m
            memory: 96Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
          runAsNonRoot: true
        startupProbe:
          failureThreshold: 450
          httpGet:
            path: /gate
            port: warden
            scheme: HTTPS
          periodSeconds: 2
          timeoutSeconds: 5
        volumeMounts:
        - mountPath: /etc/warren-warden
          name: warden
          readOnly: true
        - mountPath: /home/rabbitmq
          name: home
          readOnly: true
        - mountPath: /etc/rabbitmq-distribution
          name: distribution
          readOnly: true
        - mountPath: /etc/rabbitmq-tls
          name: tls
          readOnly: true
        - mountPath: /tmp
          name: warden-tmp
      enableServiceLinks: false
      initContainers:
      - command:
        - sh
        - -ec
        - cp /cookie/.erlang.cookie /home/rabbitmq/.erlang.cookie && chmod 600 /home/rabbitmq/.erlang.cookie
        env:
        - name: ERL_MAX_PORTS
          value: "65536"
        image: rabbitmq:4.3-management
        imagePullPolicy: IfNotPresent
        name: cookie
        resources:
          limits:
            memory: 64Mi
          requests:
            cpu: 10m
            memory: 16Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
          runAsNonRoot: true
        volumeMounts:
        - mountPath: /cookie
          name: cookie
          readOnly: true
        - mountPath: /home/rabbitmq
          name: home
      - command:
        - sh
        - -ec
        - server=$(readlink -f "$(command -v rabbitmq-server)"); image="${RABBITMQ_PLUGINS_DIR:-${server%/sbin/*}/plugins}";
          ln -sfn "${image%%:*}" /var/lib/warren-plugins/image; source=/etc/warren-plugin;
          [ -e $source/compile_plugin.escript ] || source=/etc/warren-plugin-copy;
          escript $source/compile_plugin.escript /var/lib/warren-plugins/own
        env:
        - name: ERL_MAX_PORTS
          value: "65536"
        image: rabbitmq:4.3-management
        imagePullPolicy: IfNotPresent
        name: plugin
        resources:
          limits:
            memory: 256Mi
          requests:
            cpu: 20m
            memory: 96Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
          runAsNonRoot: true
        volumeMounts:
        - mountPath: /etc/warren-plugin
          name: plugin-source
          readOnly: true
        - mountPath: /etc/warren-plugin-copy
          name: plugin-copy
          readOnly: true
        - mountPath: /var/lib/warren-plugins
          name: plugins
      securityContext:
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 999
        runAsNonRoot: true
        runAsUser: 999
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: rabbitmq
      terminationGracePeriodSeconds: 1260
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: broker
            app.kubernetes.io/instance: shop-dev-shop-east
            app.kubernetes.io/managed-by: pulumi
            app.kubernetes.io/name: rabbitmq
            app.kubernetes.io/part-of: shop
        maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - name: config
        projected:
          sources:
          - configMap:
              name: rabbitmq-config
          - secret:
              items:
              - key: definitions.json
                path: boot/definitions.json
              name: rabbitmq-boot
      - name: cookie
        secret:
          defaultMode: 288
          secretName: rabbitmq-cookie
      - name: tls
        secret:
          defaultMode: 288
          secretName: rabbitmq-tls
      - name: distribution
        secret:
          defaultMode: 288
          secretName: rabbitmq-distribution
      - name: links
        secret:
          defaultMode: 288
          secretName: rabbitmq-links
      - emptyDir:
          medium: Memory
        name: home
      - emptyDir: {}
        name: tmp
      - emptyDir: {}
        name: log
      - configMap:
          name: rabbitmq-plugin-2391a88eea
          optional: true
        name: plugin-source
      - configMap:
          name: rabbitmq-plugin
          optional: true
        name: plugin-copy
      - emptyDir: {}
        name: plugins
      - name: warden
        projected:
          sources:
          - configMap:
              name: rabbitmq-warden
          - configMap:
              name: rabbitmq-warden-orders
          - configMap:
              items:
              - key: inter_node_tls.config
                path: inter_node_tls.config
              name: rabbitmq-config
      - emptyDir: {}
        name: warden-tmp
  updateStrategy:
    type: RollingUpdate
  volumeClaimTemplates:
  - metadata:
      labels:
        app.kubernetes.io/component: broker
        app.kubernetes.io/instance: shop-dev-shop-east
        app.kubernetes.io/managed-by: pulumi
        app.kubernetes.io/name: rabbitmq
        app.kubernetes.io/part-of: shop
      name: data
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 20Gi
