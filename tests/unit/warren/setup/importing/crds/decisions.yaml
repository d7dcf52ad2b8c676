# What an import does with each key under `spec` of the operators' objects. keys.txt is from the CRDs of
# cluster-operator 06cda8e8 (after 2.22.3) and messaging-topology-operator e736e2df (after 1.20.1).
#
# base:       the spec that each sample is written into
# carried:    key: [sample, path in the stack, value there (the sample by default), other keys that it needs]
# left_out:   words of the report's reason: [keys]; `samples` has the values of those that take no text
# beside:     the other keys of a list's item, for the keys that are left out of it
# identifies: keys that only say which object, or which cluster, is meant

abbreviations:
  $BOX: $POD.containers[]
  $POD: $SET.template.spec
  $CLAIM: $SET.volumeClaimTemplates[]
  $SET: override.statefulSet.spec
  $SERVICE: override.service.spec
  $REF: rabbitmqClusterReference
  $SHOP: topology/vhosts/shop

RabbitmqCluster:
  base:
    override:
      statefulSet:
        spec:
          template: { spec: { containers: [{ name: rabbitmq }] } }
          volumeClaimTemplates: [{ metadata: { name: persistence } }]
  carried:
    replicas: [5, broker/replicas]
    affinity:
      - &affinity
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms: [{ matchExpressions: [{ key: disk, operator: Exists }] }]
      - broker/placement/affinity
    tolerations: [&tolerations [{ key: mq, operator: Exists }], broker/placement/tolerations]
    imagePullSecrets: [[{ name: pull }], broker/image_pull_secrets, [pull]]
    persistence.storage: [50Gi, broker/storage]
    persistence.storageClassName: [fast, regions/east/storage_class/name]
    rabbitmq.additionalConfig: [heartbeat = 30, broker/configuration/heartbeat, 30]
    rabbitmq.additionalPlugins: [[rabbitmq_mqtt], broker/plugins]
    resources.limits: [{ memory: 8Gi }, broker/resources]
    resources.requests: [{ cpu: "3" }, broker/resources/cpu_request, "3"]
    service.annotations: [{ team: a }, broker/service/annotations]
    service.ipFamilyPolicy: [PreferDualStack, broker/service/ip_family_policy]
    service.type: [ClusterIP, broker/service/type]
    tls.secretName: [mq-tls, broker/certificate/secret_name]
    tls.caSecretName: [mq-ca, broker/client_ca/secret_name]
    override.service.metadata.annotations: [{ team: a }, broker/service/annotations]
    $SERVICE.type: [ClusterIP, broker/service/type]
    $SERVICE.ipFamilyPolicy: [PreferDualStack, broker/service/ip_family_policy]
    $SERVICE.loadBalancerClass: [example.com/own, broker/service/load_balancer_class]
    $SERVICE.loadBalancerSourceRanges: [[192.0.2.0/24], broker/service/allowed_sources]
    $SERVICE.ports[].port: [7000, broker/service/extra_ports/port-7000/port]
    $SERVICE.ports[].name: [own, broker/service/extra_ports/own, { port: 7000 }, &port { "$SERVICE.ports[].port": 7000 }]
    $SERVICE.ports[].targetPort: [amqps, broker/service/extra_ports/port-7000/target_port, 5671, *port]
    $SET.replicas: [5, broker/replicas, 5, { replicas: 3 }]
    $SET.template.metadata.annotations: [{ team: a }, broker/pods/annotations]
    $SET.template.metadata.labels: [{ team: a }, broker/pods/labels]
    $POD.affinity: [*affinity, broker/placement/affinity]
    $POD.imagePullSecrets: [[{ name: pull }], broker/image_pull_secrets, [pull]]
    $POD.nodeSelector: [{ disk: ssd }, broker/placement/node_selector]
    $POD.priorityClassName: [high, broker/placement/priority_class]
    $POD.securityContext: [{ runAsUser: 1001 }, broker/pods/security_context/run_as_user, 1001]
    $POD.tolerations: [*tolerations, broker/placement/tolerations]
    $POD.topologySpreadConstraints: [[{ topologyKey: rack }], broker/placement/spread]
    $BOX.imagePullPolicy: [Always, broker/image_pull_policy]
    $BOX.resources.limits: [{ memory: 8Gi }, broker/resources/memory, 8Gi, { resources.limits: { memory: 2Gi } }]
    $BOX.resources.requests: [{ cpu: "3" }, broker/resources/cpu_request, "3"]
    $BOX.securityContext: [{ runAsUser: 1001 }, broker/pods/security_context/run_as_user, 1001]
    $BOX.ports:
      - [{ name: own, containerPort: 7001 }]
      - broker/service/extra_ports/port-7000/target_port
      - 7001
      - { $SERVICE.ports: [{ port: 7000, targetPort: own }] }
    $BOX.env[].name: [TZ, broker/pods/env, { TZ: "" }]
    $BOX.env[].value: [UTC, broker/pods/env/TZ, UTC, &variable { "$BOX.env[].name": TZ }]
    $BOX.env[].valueFrom.fieldRef: [{ apiVersion: v1, fieldPath: status.hostIP }, broker/pods/env/TZ, { field: status.hostIP }, *variable]
    $BOX.env[].valueFrom.secretKeyRef.name: [site, broker/pods/env/TZ/secret_name, site, { <<: *variable, "$BOX.env[].valueFrom.secretKeyRef.key": k }]
    $BOX.env[].valueFrom.secretKeyRef.key: [zone, broker/pods/env/TZ/key, zone, { <<: *variable, "$BOX.env[].valueFrom.secretKeyRef.name": s }]
    $BOX.env[].valueFrom.configMapKeyRef.name: [site, broker/pods/env/TZ/config_map, site, { <<: *variable, "$BOX.env[].valueFrom.configMapKeyRef.key": k }]
    $BOX.env[].valueFrom.configMapKeyRef.key: [zone, broker/pods/env/TZ/key, zone, { <<: *variable, "$BOX.env[].valueFrom.configMapKeyRef.name": s }]
    $CLAIM.spec.resources.requests: [{ storage: 50Gi }, broker/storage, 50Gi]
    $CLAIM.spec.storageClassName: [fast, regions/east/storage_class/name]
  identifies: [$BOX.name, $CLAIM.apiVersion, $CLAIM.kind, $CLAIM.metadata.name, $CLAIM.metadata.namespace]
  samples:
    tls.disableNonTLSListeners: false
  beside: { "$SERVICE.ports[]": *port, "$BOX.env[]": *variable }
  left_out:
    enables the feature flags: [autoEnableAllFeatureFlags]
    of the operator itself: [delayStartSeconds, skipPostDeploySteps]
    write broker.image: [image, $BOX.image]
    write broker.drain_timeout: [terminationGracePeriodSeconds, $POD.terminationGracePeriodSeconds]
    write broker.update_strategy: [$SET.updateStrategy]
    write broker.liveness_probe: [$BOX.livenessProbe]
    write broker.resources: [$POD.resources]
    write broker.resolvers: [$POD.dnsConfig, $POD.dnsPolicy, $POD.hostAliases]
    write broker.pods: [override.statefulSet.metadata.annotations, override.statefulSet.metadata.labels]
    broker.pods.env: [rabbitmq.envConfig, $BOX.envFrom, $POD.enableServiceLinks]
    broker.placement: [$POD.nodeName, $POD.priority, $POD.preemptionPolicy]
    write broker.service: [$SERVICE.externalTrafficPolicy, $SERVICE.ipFamilies, "$SERVICE.ports[].nodePort"]
    advertise: [$SERVICE.externalName]
    a persistent volume: [persistence.emptyDir]
    Erlang terms: [rabbitmq.advancedConfig]
    how brokers find each other: [rabbitmq.erlangInetConfig]
    claim no devices: [resources.claims, $BOX.resources.claims]
    does not follow this Secret: [secretBackend.externalSecret]
    does not read Vault: [secretBackend.vault]
    by TLS only: [tls.disableNonTLSListeners]
    labels its Services: [service.labels, override.service.metadata.labels, $SERVICE.selector, $SERVICE.publishNotReadyAddresses]
    the old Service has this address: [$SERVICE.clusterIP, $SERVICE.clusterIPs, $SERVICE.externalIPs, $SERVICE.healthCheckNodePort, $SERVICE.loadBalancerIP]
    are TCP: ["$SERVICE.ports[].protocol"]
    sets the protocols: ["$SERVICE.ports[].appProtocol"]
    keep Kubernetes' default:
      [$SERVICE.allocateLoadBalancerNodePorts, $SERVICE.internalTrafficPolicy, $SERVICE.sessionAffinity,
       $SERVICE.sessionAffinityConfig, $SERVICE.trafficDistribution, $POD.hostUsers, $POD.os, $POD.overhead,
       $POD.resourceClaims, $POD.runtimeClassName, $POD.schedulerName, $POD.schedulingGates, $POD.schedulingGroup,
       $BOX.resizePolicy, $BOX.restartPolicy, $BOX.restartPolicyRules, $BOX.stdin, $BOX.stdinOnce, $BOX.tty,
       $BOX.terminationMessagePath, $BOX.terminationMessagePolicy]
    starts, probes and stops the brokers:
      [$SET.minReadySeconds, $SET.podManagementPolicy, $POD.activeDeadlineSeconds, $POD.readinessGates,
       $POD.restartPolicy, $POD.shareProcessNamespace, $BOX.args, $BOX.command, $BOX.lifecycle,
       $BOX.readinessProbe, $BOX.startupProbe, $BOX.workingDir]
    names its objects:
      [$SET.selector, $SET.serviceName, $SET.template.metadata.name, $SET.template.metadata.namespace,
       $POD.hostname, $POD.hostnameOverride, $POD.setHostnameAsFQDN, $POD.subdomain]
    volume stays: [$SET.persistentVolumeClaimRetentionPolicy]
    ServiceAccount: [$POD.automountServiceAccountToken, $POD.serviceAccount, $POD.serviceAccountName]
    no other containers: [$POD.initContainers, $POD.ephemeralContainers]
    Pod Security: [$POD.hostIPC, $POD.hostNetwork, $POD.hostPID]
    no other volumes: [$POD.volumes, $BOX.volumeMounts, $BOX.volumeDevices]
    do not start without: ["$BOX.env[].valueFrom.secretKeyRef.optional", "$BOX.env[].valueFrom.configMapKeyRef.optional"]
    no such source of variables: ["$BOX.env[].valueFrom.fileKeyRef", "$BOX.env[].valueFrom.resourceFieldRef"]
    metadata of the volume claims: [$CLAIM.metadata.annotations, $CLAIM.metadata.labels]
    file system of one broker: [$CLAIM.spec.accessModes, $CLAIM.spec.volumeMode]
    a new, empty volume: [$CLAIM.spec.dataSource, $CLAIM.spec.dataSourceRef, $CLAIM.spec.selector, $CLAIM.spec.volumeName]
    has the size broker.storage: [$CLAIM.spec.resources.limits]
    storage_class: [$CLAIM.spec.volumeAttributesClassName]

Vhost:
  base: { name: shop }
  carried:
    name: [other, topology/vhosts/other/default_queue_type, classic]
    defaultQueueType: [stream, $SHOP/default_queue_type]
    limits.connections: [7, $SHOP/limits/max_connections]
    limits.queues: [7, $SHOP/limits/max_queues]
    tags: [[a], $SHOP/tags]
  identifies: &cluster [$REF.name, $REF.namespace]
  left_out:
    <<: &policy { of the operator itself: [deletionPolicy] }
    imported into this stack: &connection [$REF.connectionSecret]
    rabbitmqctl trace_on: [tracing]

Exchange:
  base: { name: it, vhost: shop, durable: true }
  carried:
    name: [other, $SHOP/exchanges/other/type, direct]
    vhost: [other, topology/vhosts/other/exchanges/it/type, direct]
    type: [topic, $SHOP/exchanges/it/type]
    durable: [false, $SHOP/exchanges/it/durable]
    autoDelete: [true, $SHOP/exchanges/it/auto_delete]
    arguments: [{ alternate-exchange: events }, $SHOP/exchanges/it/alternate_exchange, events]
  identifies: *cluster
  left_out: &only_connection { imported into this stack: *connection }

Queue:
  base: { name: it, vhost: shop, durable: true }
  carried:
    name: [other, $SHOP/queues/other/type, quorum]
    vhost: [other, topology/vhosts/other/queues/it/type, quorum]
    type: [stream, $SHOP/queues/it/type]
    durable: [false, $SHOP/queues/it/durable]
    autoDelete: [true, $SHOP/queues/it/auto_delete]
    arguments: [{ x-max-length: 7 }, $SHOP/queues/it/arguments]
  identifies: *cluster
  left_out:
    <<: [*policy, *only_connection]
    only if it is empty and unused: [deleteIfEmpty, deleteIfUnused]

Binding:
  base: { vhost: shop, source: events, destination: work }
  carried:
    vhost: [other, topology/vhosts/other/bindings/0/queue, work]
    source: [amq.topic, $SHOP/bindings/0/exchange]
    destination: [done, $SHOP/bindings/0/queue]
    destinationType: [exchange, $SHOP/bindings/0/to_exchange, amq.topic, { destination: amq.topic }]
    routingKey: [eu, $SHOP/bindings/0/routing_key]
    arguments: [{ land: eu }, $SHOP/bindings/0/arguments, { land: eu }, { source: amq.headers }]
  identifies: *cluster
  left_out: *only_connection

Policy:
  base: &limit { name: it, vhost: shop, pattern: ^none, definition: { max-length: 5 } }
  carried:
    name: [other, $SHOP/policies/other/pattern, ^none]
    vhost: [other, topology/vhosts/other/policies/it/pattern, ^none]
    pattern: [^a, $SHOP/policies/it/pattern]
    applyTo: [classic_queues, $SHOP/policies/it/apply_to]
    priority: [7, $SHOP/policies/it/priority]
    definition: [{ message-ttl: 7 }, $SHOP/policies/it/definition]
  identifies: *cluster
  left_out: *only_connection

OperatorPolicy:
  base: *limit
  carried:
    name: [other, $SHOP/operator_policies/other/pattern, ^none]
    vhost: [other, topology/vhosts/other/operator_policies/it/pattern, ^none]
    pattern: [^a, $SHOP/operator_policies/it/pattern]
    applyTo: [classic_queues, $SHOP/operator_policies/it/apply_to]
    priority: [7, $SHOP/operator_policies/it/priority]
    definition: [{ message-ttl: 7 }, $SHOP/operator_policies/it/definition]
  identifies: *cluster
  left_out: *only_connection

User:
  carried:
    importCredentialsSecret.name: [login, topology/users/it/password, given]
    limits.channels: [7, topology/users/it/limits/max_channels]
    limits.connections: [7, topology/users/it/limits/max_connections]
    tags: [[management], topology/users/it/tags]
  identifies: *cluster
  left_out: *only_connection

Permission:
  base: { user: till, vhost: other, permissions: { write: ^a } }
  carried:
    user: [scale, topology/users/scale/permissions/other/write, ^a]
    userReference.name: [scale, topology/users/scale/permissions/other/write, ^a]
    vhost: [third, topology/users/till/permissions/third/write, ^a]
    permissions.configure: [^b, topology/users/till/permissions/other/configure]
    permissions.write: [^b, topology/users/till/permissions/other/write]
    permissions.read: [^b, topology/users/till/permissions/other/read]
  identifies: *cluster
  left_out: *only_connection

TopicPermission:
  base: { user: till, vhost: shop, permissions: { exchange: events, write: ^a } }
  carried:
    user: [scale, topology/users/scale/topics/shop/events/write, ^a]
    userReference.name: [scale, topology/users/scale/topics/shop/events/write, ^a]
    vhost: [other, topology/users/till/topics/other/events/write, ^a]
    permissions.exchange: [amq.topic, topology/users/till/topics/shop/amq.topic/write, ^a]
    permissions.write: ["^{username}", topology/users/till/topics/shop/events/write]
    permissions.read: ["^{client_id}", topology/users/till/topics/shop/events/read]
  identifies: *cluster
  left_out: *only_connection

SuperStream:
  base: { name: it, vhost: shop }
  carried:
    vhost: [other, topology/vhosts/other/queues/it-0/type, stream]
    partitions: [4, $SHOP/bindings/3/queue, it-3]
    routingKeys: [[a, b, c], $SHOP/bindings/2/queue, it-c]
  identifies: *cluster
  left_out:
    <<: *only_connection
    by metadata.name: [name]

Federation:
  base: { name: it, vhost: shop, uriSecret: { name: upstream } }
  carried:
    name: [other, $SHOP/upstreams/other/external, partner-example]
    vhost: [other, topology/vhosts/other/upstreams/it/external, partner-example]
    uriSecret.name: [second-upstream, $SHOP/upstreams/it/external, second-example]
    exchange: [a, $SHOP/upstreams/it/exchange]
    queue: [a, $SHOP/upstreams/it/queue]
    expires: [60000, $SHOP/upstreams/it/expires, 60000ms]
    messageTTL: [60000, $SHOP/upstreams/it/message_ttl, 60000ms]
    maxHops: [2, $SHOP/upstreams/it/max_hops]
    prefetch-count: [7, $SHOP/upstreams/it/prefetch]
    queueType: [classic, $SHOP/upstreams/it/queue_type]
    reconnectDelay: [7, $SHOP/upstreams/it/reconnect_delay, 7s]
    trustUserId: [true, $SHOP/upstreams/it/trust_user_id]
  identifies: *cluster
  left_out:
    <<: [*policy, *only_connection]
    which warren always sets: [ackMode, resourceCleanupMode]

Shovel:
  base: { name: it, vhost: shop, uriSecret: { name: shovel }, srcQueue: theirs, destQueue: ours }
  carried:
    name: [other, $SHOP/shovels/other/source/queue, theirs]
    vhost: [other, topology/vhosts/other/shovels/it/source/queue, theirs]
    uriSecret.name: [second-shovel, $SHOP/shovels/it/source/external, third-example]
    srcQueue: [a, $SHOP/shovels/it/source/queue]
    destQueue: [a, $SHOP/shovels/it/destination/queue]
    srcExchange: [a, $SHOP/shovels/it/source/exchange, a, { srcQueue: "" }]
    srcExchangeKey: [k, $SHOP/shovels/it/source/routing_key, k, { srcQueue: "", srcExchange: a }]
    destExchange: [a, $SHOP/shovels/it/destination/exchange, a, { destQueue: "" }]
    destExchangeKey: [k, $SHOP/shovels/it/destination/routing_key, k, { destQueue: "", destExchange: a }]
    srcProtocol: [amqp10, $SHOP/shovels/it/source/address, a, { srcQueue: "", srcAddress: a }]
    srcAddress: [a, $SHOP/shovels/it/source/address, a, { srcQueue: "", srcProtocol: amqp10 }]
    destProtocol: [amqp10, $SHOP/shovels/it/destination/address, a, { destQueue: "", destAddress: a }]
    destAddress: [a, $SHOP/shovels/it/destination/address, a, { destQueue: "", destProtocol: amqp10 }]
    destProperties: [{ subject: a }, $SHOP/shovels/it/properties, { subject: a }, &amqp10 { destQueue: "", destProtocol: amqp10, destAddress: a }]
    destApplicationProperties: [{ a: b }, $SHOP/shovels/it/application_properties, { a: b }, *amqp10]
    destMessageAnnotations: [{ x-a: b }, $SHOP/shovels/it/message_annotations, { x-a: b }, *amqp10]
    destPublishProperties: [{ app_id: a }, $SHOP/shovels/it/publish_properties]
    addForwardHeaders: [true, $SHOP/shovels/it/forward_headers]
    destAddForwardHeaders: [true, $SHOP/shovels/it/forward_headers]
    destAddTimestampHeader: [true, $SHOP/shovels/it/timestamp_header]
    prefetchCount: [7, $SHOP/shovels/it/prefetch]
    srcPrefetchCount: [7, $SHOP/shovels/it/prefetch]
    reconnectDelay: [7, $SHOP/shovels/it/reconnect_delay, 7s]
    srcConsumerArgs: [{ x-priority: 7 }, $SHOP/shovels/it/consumer_arguments]
  identifies: *cluster
  left_out:
    <<: [*policy, *only_connection]
    which warren always sets: [ackMode]
    deletes itself: [deleteAfter, srcDeleteAfter]
    declares no queue: [srcQueueArgs, destQueueArgs]

SchemaReplication:
  left_out:
    the same in all regions: [endpoints, $REF, secretBackend, upstreamSecret]
