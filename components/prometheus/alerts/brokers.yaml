# The rules about brokers, from rabbitmq_prometheus' page /metrics. ../templates.py has the format of this file.

- section: Brokers

- insert: expected_brokers

- alert: BrokerDown
  expr: >-
    (warren:broker_expected * on (pod) group_left (node, zone)
    topk by (pod) (1, max_over_time(warren_broker_placement_timestamp_seconds{job="warren-warden"}[1d]))
    or on (pod) warren:broker_expected) unless on (pod) (up{job="warren-broker"} == 1)
  for: 1m
  severity: warning
  summary: >-
    Broker {{ $labels.pod }} is down{{ if $labels.node }} on node {{ $labels.node }}{{ end }}{{ if $labels.zone }} in zone
    {{ $labels.zone }}{{ end }}
  description: >-
    The region has one broker less. Queues go on while a majority of their members is up; the next loss may stop them.
  remedy: Look at the pod's state and its log.
  runbook: |2
        kubectl --namespace rabbitmq get pods
        kubectl --namespace rabbitmq describe pod rabbitmq-1
        kubectl --namespace rabbitmq logs rabbitmq-1 --previous

    The pod's events show whether it waits for a node or a volume. A broker that restarts during an upgrade is also down
    for a minute or two. The labels `node` and `zone` say where the broker last ran, within a day; `zone` needs
    Kubernetes 1.35. If the node is away, see [Nodes and zones](maintenance.md#nodes-and-zones).

- alert: BrokersWithoutMajority
  expr: ${brokers_without_majority}
  for: 30s
  severity: critical
  summary: Only {{ $value }} brokers answer, which is no majority
  description: >-
    Without a majority the metadata store takes no change and quorum queues stop: clients can't publish or consume.
  remedy: Bring brokers back. If the region can't be saved, fail over to a standby.
  runbook: |
    Confirmed messages are safe as long as the volumes exist: brokers that come back continue where they stopped. Don't
    form a new cluster from the remaining brokers until it is certain that the others can't return. To promote a
    standby, see [disaster-recovery.md](disaster-recovery.md).

- alert: BrokersApart
  expr: >-
    rabbitmq_unreachable_cluster_peers_count{job="warren-broker"} > scalar(count(warren:broker_expected
    unless on (pod) (up{job="warren-broker"} == 1)) or vector(0))
  for: 1m
  severity: critical
  summary: Broker {{ $labels.pod }} can't reach {{ $value }} of its peers
  description: >-
    Brokers that run can't see one another: the cluster is partitioned, and its smaller side serves nothing.
  remedy: Look at the network between the nodes, at network policies and at the nodes' certificates.
  runbook: |
    To see which nodes a broker reaches:

        kubectl --namespace rabbitmq exec rabbitmq-0 -- rabbitmqctl cluster_status

- alert: MetricsMissing
  expr: (up{job=~"warren-queues|warren-warden"} == 0) and on (pod) (up{job="warren-broker"} == 1)
  for: 5m
  severity: warning
  summary: Metrics of {{ $labels.job }} on {{ $labels.pod }} can't be scraped
  description: The broker runs, but alerts on its queues or links can't fire without these metrics.
  remedy: Look at the container's log and at the target's error in Prometheus.

- alert: Watchdog
  expr: vector(1)
  for: 0s
  severity: none
  summary: The alerts of this region are delivered
  description: "It always fires: if it stops arriving, the monitoring itself is down."
  remedy: Nothing is to be done while it fires.
  runbook: |
    Route this alert to a dead man's switch of your on-call service, which tells you when the alert stops. The name is
    Prometheus' convention. The alert has nothing to do with the [watchdog](README.md#glossary) in the brokers.

- alert: MemoryAlarm
  expr: rabbitmq_alarms_memory_used_watermark{job="warren-broker"} > 0
  for: 30s
  severity: critical
  summary: Memory alarm on {{ $labels.pod }}
  description: All publishers of the region are blocked until the broker uses less memory.
  remedy: Look at which queues and connections grow. Let consumers catch up, or give the brokers more memory.
  runbook: |2
        kubectl --namespace rabbitmq exec rabbitmq-0 -- rabbitmq-diagnostics memory_breakdown

    In a standby, federation links ignore this alarm and keep filling queues.

- alert: DiskAlarm
  expr: rabbitmq_alarms_free_disk_space_watermark{job="warren-broker"} > 0
  for: 30s
  severity: critical
  summary: Disk alarm on {{ $labels.pod }}
  description: All publishers of the region are blocked until the broker's volume has free space again.
  remedy: Let consumers catch up, shorten the retention of streams, or enlarge the volume.
  runbook: |
    The alarm's limit is the brokers' `configuration.disk_free_limit`. Raise their `storage`, and run `pulumi up`: that
    [grows the volumes](maintenance.md#larger-volumes).

- alert: MemoryHigh
  expr: >-
    rabbitmq_process_resident_memory_bytes{job="warren-broker"} /
    rabbitmq_resident_memory_limit_bytes{job="warren-broker"} > 0.9
  for: 10m
  severity: warning
  summary: "{{ $labels.pod }} uses {{ $value | humanizePercentage }} of its memory limit"
  description: At the limit, publishers are blocked.
  remedy: Look at which queues and connections grow.

- alert: DiskFilling
  expr: >-
    predict_linear(rabbitmq_disk_space_available_bytes{job="warren-broker"}[1h], 86400) <
    rabbitmq_disk_space_available_limit_bytes{job="warren-broker"}
  for: 1h
  severity: warning
  summary: At this rate the volume of {{ $labels.pod }} is full within a day
  description: Then publishers are blocked.
  remedy: "Look at what grows: queues without consumers, streams, replicas."

- alert: ConnectionsNearLimit
  if: max_connections
  expr: sum(rabbitmq_connections{job="warren-broker"}) > ${connections_near_limit}
  for: 5m
  severity: warning
  summary: "{{ $value }} connections are open; the limits of all vhosts together are ${max_connections}"
  description: At a vhost's limit RabbitMQ refuses further connections, those of links too.
  remedy: Look at who opens them. Raise the limit if they are meant.
  runbook: |
    The limit is in a vhost's `limits`, or in a stack file's `topology.limits.vhosts`. The share that raises the alert
    is `thresholds.connections`. If a vhost has no limit, which is the default, there is no such alert.

- alert: ConnectionChurn
  expr: rate(rabbitmq_connections_opened_total{job="warren-broker"}[5m]) > ${thresholds.connection_churn}
  for: 10m
  severity: warning
  summary: Clients open {{ $value | humanize }} connections a second on {{ $labels.pod }}
  description: Clients that connect for each message cost the broker more than the messages do.
  remedy: Find out which clients they are; they should keep their connections open.

- alert: LoginsRefused
  expr: 60 * rate(rabbitmq_auth_attempts_failed_total{job="warren-broker"}[5m]) > 6
  for: 10m
  severity: warning
  summary: "{{ $labels.pod }} refuses {{ $value | humanize }} logins a minute ({{ $labels.protocol }})"
  description: A client or a link has a wrong password or certificate, or somebody is guessing one.
  remedy: The broker's log has the user and the address.
  runbook: |2
        kubectl --namespace rabbitmq logs rabbitmq-0 | grep "login refused"

    A link whose certificate was changed on one side only is refused too, and raises [LinkSilent](#linksilent).

- alert: BackupOld
  if: backed_up
  expr: time() - max(warren_backup_timestamp_seconds{job="warren-warden"}) > ${thresholds.backup_age.seconds}
  for: 0s
  severity: warning
  summary: No backup has succeeded for ${thresholds.backup_age}
  description: Messages that a standby deletes before the next backup can't be restored.
  remedy: Run `warren backup`, which shows why it fails.
  runbook: |2
        warren backup --stack prod

    The alert also fires until a region's first [backup](backup.md). If `backup.schedule` is rarer than hourly, raise
    `thresholds.backup_age`.

- alert: BackupGap
  if: backed_up
  expr: time() - max(warren_backup_gap_timestamp_seconds{job="warren-warden"} != 0) < 86400
  for: 0s
  severity: warning
  summary: A backup of the last day has a gap
  description: A standby dropped messages before they were backed up, and they can't be restored.
  remedy: Back up more often, or give the standby more room.
  runbook: |2
        warren backup list --stack prod

    The list marks that backup with `GAP`. A region that has lost its volumes has a gap too. The alert ends a day later.

- alert: FileDescriptorsNearLimit
  expr: >-
    rabbitmq_process_open_fds{job="warren-broker"} / rabbitmq_process_max_fds{job="warren-broker"} >
    ${thresholds.connections}
  for: 5m
  severity: warning
  summary: "{{ $labels.pod }} uses {{ $value | humanizePercentage }} of its file descriptors"
  description: At the limit the broker takes no connection, and may stop.
  remedy: Look at the number of connections, channels and queues.

- alert: ErlangProcessesNearLimit
  expr: >-
    rabbitmq_erlang_processes_used{job="warren-broker"} / rabbitmq_erlang_processes_limit{job="warren-broker"}
    > ${thresholds.connections}
  for: 5m
  severity: warning
  summary: "{{ $labels.pod }} uses {{ $value | humanizePercentage }} of its Erlang processes"
  description: At the limit the broker takes no connection, and may stop.
  remedy: Look at the number of connections, channels and queues.

- alert: RetainedMessagesRefused
  expr: increase(warren_mqtt_retained_refused_total{job="warren-broker"}[10m]) > 0
  for: 1m
  severity: warning
  summary: "{{ $labels.pod }} has not retained MQTT messages, since their vhost is at its limit"
  description: >-
    Present subscribers got those messages. A later subscriber gets the topic's earlier value, or none.
  remedy: Clear topics that are no longer used, or raise the limit. The broker's log names the vhost.
  runbook: |
    See [Retained messages](rabbitmq.md#retained-messages).

# The certificate that expires first counts, since one pod may have an older file than the others.
- alert: CertificateExpiring
  expr: >-
    min by (certificate) (warren_certificate_expiry_timestamp_seconds{job="warren-warden"}) - time() <
    ${thresholds.certificate.seconds}
  for: 5m
  severity: warning
  summary: Certificate `{{ $labels.certificate }}` expires in {{ $value | humanizeDuration }}
  description: Once it has expired, clients, links or nodes that are shown it refuse to connect.
  remedy: Run `warren renew`, which renews certificates from `tls.renew_before` on; brokers keep running.
  runbook: |
    The label `certificate` says which one. `applications` is [your own](applications.md#your-own-certificate), and
    `external NAME` the client certificate for an external cluster: warren renews neither. `authority` is the CA, which
    is [replaced](maintenance.md#replace-a-ca).

- alert: CertificateExpiringSoon
  expr: >-
    min by (certificate) (warren_certificate_expiry_timestamp_seconds{job="warren-warden"}) - time()
    < ${thresholds.certificate_critical.seconds}
  for: 5m
  severity: critical
  summary: Certificate `{{ $labels.certificate }}` expires in {{ $value | humanizeDuration }}
  description: Once it has expired, clients, links or nodes that are shown it refuse to connect.
  remedy: Run `warren renew`, which renews certificates from `tls.renew_before` on; brokers keep running.
  runbook: |
    As [CertificateExpiring](#certificateexpiring), `thresholds.certificate_critical` before the expiry.
