# Alerts of a region, as Prometheus' rule files have them ("Alerting rules"). Words in CAPITALS are values that the
# modules beside this file fill in: thresholds of the stack file, names, and expressions that depend on what is declared.
# Each alert fires once for each series of `expr`. Its page is docs/alerts.md, which says the same.

# Brokers
- alert: BrokerDown
  expr: warren:broker_expected unless on (pod) (up{job="warren-broker"} == 1)
  for: 1m
  severity: warning
  summary: Broker {{ $labels.pod }} is down
  description: >-
    The region has one broker less. Queues go on while a majority of their members is up; the next loss may stop them.
  remedy: Look at the pod's state and its log.

- alert: BrokersWithoutMajority
  expr: WITHOUT_MAJORITY
  for: 30s
  severity: critical
  summary: Only {{ $value }} brokers answer, which is no majority
  description: >-
    Without a majority the metadata store takes no change and quorum queues stop: clients can't publish or consume.
  remedy: Bring brokers back. If the region can't be saved, fail over to a standby.

- alert: BrokersApart
  expr: >-
    rabbitmq_unreachable_cluster_peers_count{job="warren-broker"} > scalar(count(warren:broker_expected
    unless on (pod) (up{job="warren-broker"} == 1)) or vector(0))
  for: 1m
  severity: critical
  summary: Broker {{ $labels.pod }} can't reach {{ $value }} of its peers
  description: "Brokers that run can't see one another: the cluster is partitioned, and its smaller side serves nothing."
  remedy: Look at the network between the nodes, at network policies and at the nodes' certificates.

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

- alert: MemoryAlarm
  expr: rabbitmq_alarms_memory_used_watermark{job="warren-broker"} > 0
  for: 30s
  severity: critical
  summary: Memory alarm on {{ $labels.pod }}
  description: All publishers of the region are blocked until the broker uses less memory.
  remedy: Look at which queues and connections grow. Let consumers catch up, or give the brokers more memory.

- alert: DiskAlarm
  expr: rabbitmq_alarms_free_disk_space_watermark{job="warren-broker"} > 0
  for: 30s
  severity: critical
  summary: Disk alarm on {{ $labels.pod }}
  description: All publishers of the region are blocked until the broker's volume has free space again.
  remedy: Let consumers catch up, shorten the retention of streams, or enlarge the volume.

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
  expr: sum(rabbitmq_connections{job="warren-broker"}) > CONNECTIONS_NEAR_LIMIT
  for: 5m
  severity: warning
  summary: "{{ $value }} connections are open; the limits of all vhosts together are MAX_CONNECTIONS"
  description: At a vhost's limit RabbitMQ refuses further connections, those of links too.
  remedy: Look at who opens them. Raise the limit if they are meant.

- alert: ConnectionChurn
  expr: rate(rabbitmq_connections_opened_total{job="warren-broker"}[5m]) > CONNECTION_CHURN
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

- alert: BackupOld
  expr: time() - max(warren_backup_timestamp_seconds{job="warren-warden"}) > BACKUP_SECONDS
  for: 0s
  severity: warning
  summary: No backup has succeeded for BACKUP_AGE
  description: Messages that a standby deletes before the next backup can't be restored.
  remedy: Run `warren backup`, which shows why it fails.

- alert: BackupGap
  expr: time() - max(warren_backup_gap_timestamp_seconds{job="warren-warden"} != 0) < 86400
  for: 0s
  severity: warning
  summary: A backup of the last day has a gap
  description: A standby dropped messages before they were backed up, and they can't be restored.
  remedy: Back up more often, or give the standby more room.

- alert: FileDescriptorsNearLimit
  expr: rabbitmq_process_open_fds{job="warren-broker"} / rabbitmq_process_max_fds{job="warren-broker"} > CONNECTIONS
  for: 5m
  severity: warning
  summary: "{{ $labels.pod }} uses {{ $value | humanizePercentage }} of its file descriptors"
  description: At the limit the broker takes no connection, and may stop.
  remedy: Look at the number of connections, channels and queues.

- alert: ErlangProcessesNearLimit
  expr: >-
    rabbitmq_erlang_processes_used{job="warren-broker"} / rabbitmq_erlang_processes_limit{job="warren-broker"}
    > CONNECTIONS
  for: 5m
  severity: warning
  summary: "{{ $labels.pod }} uses {{ $value | humanizePercentage }} of its Erlang processes"
  description: At the limit the broker takes no connection, and may stop.
  remedy: Look at the number of connections, channels and queues.

- alert: CertificateExpiring
  expr: >-
    min by (certificate) (warren_certificate_expiry_timestamp_seconds{job="warren-warden"}) - time() < CERTIFICATE
  for: 5m
  severity: warning
  summary: Certificate `{{ $labels.certificate }}` expires in {{ $value | humanizeDuration }}
  description: Once it has expired, clients, links or nodes that are shown it refuse to connect.
  remedy: Run `warren renew`, which renews certificates from `tls.renew_before` on; brokers keep running.

- alert: CertificateExpiringSoon
  expr: >-
    min by (certificate) (warren_certificate_expiry_timestamp_seconds{job="warren-warden"}) - time()
    < CERTIFICATE_CRITICAL
  for: 5m
  severity: critical
  summary: Certificate `{{ $labels.certificate }}` expires in {{ $value | humanizeDuration }}
  description: Once it has expired, clients, links or nodes that are shown it refuse to connect.
  remedy: Run `warren renew`, which renews certificates from `tls.renew_before` on; brokers keep running.

# Queues
- alert: QueueDeep
  expr: >-
    warren:queue_messages_ready{queue!~"warren[.].+|federation: .+"} > QUEUE_READY
    unless on (vhost, queue) warren:queue_of_dead_letters
  for: 5m
  severity: warning
  summary: "{{ $value }} messages are ready in queue {{ $labels.queue }} of vhost {{ $labels.vhost }}"
  description: Consumers are slower than publishers, or there are none.
  remedy: Look at the queue's consumers first, then at its publishers.

- alert: QueueUnacknowledged
  expr: >-
    warren:queue_messages_unacknowledged{queue!~"warren[.].+|federation: .+"} > QUEUE_UNACKNOWLEDGED
  for: 5m
  severity: warning
  summary: "{{ $value }} messages of queue {{ $labels.queue }} of vhost {{ $labels.vhost }} are unacknowledged"
  description: >-
    Consumers hang, or prefetch more than they can process. After the consumer timeout RabbitMQ closes their channels and
    delivers all of it again.
  remedy: Look at the consumers, and at their prefetch.

- alert: QueueOld
  expr: >-
    warren:queue_oldest_message_age_seconds{queue!~"warren[.].+|federation: .+"} > QUEUE_AGE
    unless on (vhost, queue) warren:queue_of_dead_letters
  for: 1m
  severity: warning
  summary: >-
    The oldest message in queue {{ $labels.queue }} of vhost {{ $labels.vhost }} is {{ $value | humanizeDuration }} old
  description: >-
    No consumer has acknowledged the message: consumers are slow or gone, or they requeue it again and again.
  remedy: Look at the queue's consumers, and at its oldest message.

- alert: QueueFilling
  expr: >-
    (warren:queue_messages_ready + warren:queue_messages_unacknowledged) / on (vhost, queue) warren:queue_max_length
    > QUEUE_FILLING
  for: 2m
  severity: warning
  summary: >-
    Queue {{ $labels.queue }} of vhost {{ $labels.vhost }} is at {{ $value | humanizePercentage }} of its max-length
  description: When it is full, it refuses publishers or drops its oldest messages, as its overflow setting says.
  remedy: Look at the queue's consumers, or raise its max_length.

- alert: DeadLetters
  expr: delta(warren:queue_messages_ready[15m]) > 0 and on (vhost, queue) warren:queue_of_dead_letters
  for: 0s
  severity: warning
  summary: Dead letters arrive in queue {{ $labels.queue }} of vhost {{ $labels.vhost }}
  description: Consumers rejected messages, messages reached their delivery limit, or they expired.
  remedy: The header x-death of a message says from which queue it came, and why.

- alert: QueueMemberMissing
  expr: MEMBERS_MISSING
  for: 2m
  severity: warning
  summary: Quorum queue {{ $labels.queue }} of vhost {{ $labels.vhost }} has only {{ $value }} running members
  description: It goes on while a majority of its members runs; the next loss may stop it.
  remedy: Bring the broker back, or let the queue grow onto another one.

- alert: QueueWithoutMajority
  expr: MEMBERS_WITHOUT_MAJORITY
  for: 30s
  severity: critical
  summary: >-
    Quorum queue {{ $labels.queue }} of vhost {{ $labels.vhost }} has no majority ({{ $value }} members run)
  description: >-
    It takes and delivers nothing until a majority of its members is back. No confirmed message is lost.
  remedy: Bring the brokers back that have its members.

# Links and the regions at their other ends
- alert: WardenDown
  expr: warren:measured < 1
  for: 2m
  severity: warning
  summary: The region's agent is down
  description: >-
    Lag of links, ages of queues and the readiness for a failover are unknown.
  remedy: Look at the log of the container `warden` in each broker's pod.

- alert: RegionUnreachable
  expr: warren:peer_unreachable == 1 unless on () WITHOUT_MAJORITY
  for: 30s
  severity: critical
  summary: Region {{ $labels.peer }} is unreachable from THIS_REGION
  description: "No link receives anything from it or delivers to it: the region is down, or the network between the two is."
  remedy: >-
    Run `warren status`, which asks all regions, and ask its clients. If the region is down and is the primary, decide on a
    failover.

- alert: ClocksDiffer
  expr: warren:peer_clock_ahead_seconds > CLOCK_DIFFERENCE
  for: 2m
  severity: warning
  summary: The clock of region {{ $labels.peer }} is at least {{ $value | humanizeDuration }} ahead of this region's
  description: >-
    The lag of links compares the two clocks, and is wrong by as much.
  remedy: Find out which region's clock is wrong, and look at the time service of its nodes.

- alert: LinkLagging
  expr: warren:link_lag_seconds > LINK_LAG
  for: 2m
  severity: warning
  labels: &peer
    peer: '{{ if eq $labels.by "heartbeat" }}{{ $labels.from }}{{ else }}{{ $labels.to }}{{ end }}'
  summary: Link {{ $labels.link }} lags {{ $value | humanizeDuration }} behind (by {{ $labels.by }})
  description: Messages arrive in the other region that much later; a failover may lose as much.
  remedy: Look at the network between the regions, and at the publish rate.

- alert: LinkSilent
  expr: >-
    warren:link_lag_seconds{by="heartbeat"} > 30 and deriv(warren:link_lag_seconds{by="heartbeat"}[1m]) > 0.9
  for: 30s
  severity: critical
  labels: *peer
  summary: Link {{ $labels.link }} has delivered nothing for {{ $value | humanizeDuration }}
  description: Not even heartbeats arrive, whatever state RabbitMQ reports for it.
  remedy: "`warren status` names what is wrong with the link, and with what leads into it."

- alert: LinkUnfed
  expr: warren:link_fed == 0
  for: 2m
  severity: critical
  labels:
    peer: "{{ $labels.to }}"
  summary: Link {{ $labels.link }} lacks the binding from exchange {{ $labels.exchange }}
  description: Messages that are published now are not transferred, and not kept for the link either.
  remedy: "`warren up` restores the binding."

- alert: LinkVanished
  expr: (LINKS_ABSENT) and on () (warren:measured == 1)
  for: 5m
  severity: critical
  labels: *peer
  summary: There are no metrics of link {{ $labels.link }}
  description: >-
    The link is declared, but the region's agent has no figure of it: it never transferred anything, or its source is gone.
  remedy: "`warren status` says what is missing; `warren up` makes it again."

- alert: ReplicaFailing
  expr: warren:replica_failing == 1
  for: 5m
  severity: warning
  summary: The replica of {{ $labels.source }} needs attention
  description: >-
    A queue of that region can't be read, one of its definitions can't be created here, its messages can't be
    restored, or messages that only this replica has are not handed over.
  remedy: "`warren status` names the queue or the definition, and the reason."

- alert: RegionRewound
  expr: min by (source) (warren:replica_notice_age_seconds{kind="rewound"}) < 3600
  for: 0s
  severity: warning
  summary: Region {{ $labels.source }} went back in time
  description: >-
    That region lacks data that it had before, as after a start from a snapshot, lost disks or a power loss. This
    region's replica has kept the data, and hands the messages to the serving region.
  remedy: "`warren status` counts the messages and definitions. A switchover to this region brings the definitions back."

- alert: RestoreDroppedMessages
  expr: min by (source) (warren:replica_notice_age_seconds{kind="dropped"}) < 3600
  for: 0s
  severity: warning
  summary: Old messages of {{ $labels.source }} did not fit into their queue
  description: >-
    Messages from that region's replica were dropped or dead-lettered, since their queue's length limit had room only
    for newer ones.
  remedy: "`warren status` counts them, and names the last queue. Look for them in its dead-letter queue, if it has one."

- alert: MessagesUnprotected
  expr: >-
    sum by (standby) (warren:unprotected_messages{reason!~"left_out|unexamined"}) > 0 unless on ()
    max(warren_region_open{job="warren-warden"}) == 0
  for: 5m
  severity: warning
  summary: A failover to {{ $labels.standby }} would leave {{ $value }} messages behind
  description: >-
    Queues of this region hold messages that the standby lacks, so it is not ready.
  remedy: "`warren status` names the queues, and says why each is unprotected."

- alert: LinkDown
  expr: >-
    (sum(RUNNING_LINKS{job="warren-broker",status="running"}) or vector(0)) <
    sum(warren:links_wanted{carrier="TRANSPORT"}REACHABLE)
  for: 1m
  severity: warning
  labels:
    carrier: TRANSPORT
  summary: Only {{ $value }} links of type TRANSPORT run, fewer than are declared
  description: Messages for those that do not run wait in the other region.
  remedy: "`warren status` names them, with the reason that RabbitMQ gives."

# Roles of fenced regions
- alert: PrimaryClosed
  expr: (warren:region_primary == 1) and (warren:region_open == 0)
  for: 1m
  severity: critical
  summary: The region is primary and refuses connections of applications
  description: No region takes applications' messages.
  remedy: >-
    `warren status` says why: most often all its brokers have restarted and no other region answers. docs/fencing.md has
    what can be done about it.

- alert: FenceUnattended
  expr: absent(warren:region_open)
  for: 2m
  severity: critical
  summary: Fencing is out of order in this region
  description: >-
    Brokers that restart refuse all clients, and the region neither closes nor opens when another one becomes primary.
    Brokers that run go on as they are.
  remedy: >-
    `warren status` names the step that fails. Restart no broker until it is mended; the log of the container `warden` in
    each broker's pod has more.

- alert: ClosedRegionReached
  expr: sum(increase(warren_region_published_while_closed_total{job="warren-warden"}[5m])) > 0
  for: 0s
  severity: critical
  summary: Messages are published to a region that is closed
  description: "A client gets past the fence: its messages are confirmed, and no region delivers them."
  remedy: >-
    Look at who is connected (`rabbitmqctl list_connections user peer_host`): most often a user that the stack does not
    declare. Delete the user.

- alert: EpochsDiffer
  expr: warren:peer_epoch != on () group_left () warren:region_epoch
  for: 1m
  severity: critical
  summary: Region {{ $labels.peer }} is at epoch {{ $value }}, and this one is not
  description: >-
    Both regions are up and disagree on who is primary: the one with the lower epoch does not receive the higher one, and an old
    primary stays open beside the new one.
  remedy: "`warren status` shows each region's epoch, and which of the shovels that carry roles does not run."

- alert: PrimaryReplaced
  expr: warren:automatic_promotion_lag_seconds >= 0
  for: 0s
  severity: critical
  summary: >-
    THIS_REGION has replaced {{ $labels.from }}, {{ $value }} s behind it. Write dr.primary THIS_REGION, dr.epoch
    {{ $labels.epoch }}
  description: >-
    What the old primary confirmed last is missing until it is back: for as long as the replica was behind, and up to a
    lease's length more. Messages that are not replicated stay there.
  remedy: >-
    Write that `dr.primary` and `dr.epoch` into the stack file, move the old primary to `dr.standby`, add it to
    `dr.lost` if it is still away, and run `up`. The alert ends then. `warren history` has the promotion.

- alert: PrimaryStalled
  expr: avg_over_time(warren:primary_stalled[2m]) > 0.25
  for: 30s
  severity: warning
  summary: The primary keeps publishers waiting
  description: >-
    For over a quarter of the last two minutes, the primary had a memory or disk alarm, had no lease, or took more than
    10 s for a confirm. A failover would not help against load, since the load follows the clients.
  remedy: >-
    Look for MemoryAlarm, DiskAlarm and busy processors. Let consumers catch up, or give the brokers more resources. If the
    fault is in the region itself, run `warren switchover`.

- alert: FailoverNeedsPerson
  expr: count(warren:election_blocked) > 0
  for: 30s
  severity: critical
  summary: The primary seems lost or stalled from this region, and no standby is promoted
  description: >-
    The automatic failover is paused, this region hears no majority of the voters, or no standby is within
    dr.automatic.max_lag or, with dr.synchronous, recorded as synchronous. Or the primary has confirmed nothing for
    dr.automatic.max_stall, and an alarm or the hold-down keeps it in place. Applications may have no region.
  remedy: "`warren status` says which, and what a failover would lose. Decide, and run the command that it names."

- alert: AutomaticFailoverPaused
  expr: warren:automatic_paused == 1
  for: 0s
  severity: warning
  summary: The automatic failover is paused
  description: A lost primary is not replaced until somebody runs a command.
  remedy: "`warren status` says who paused it. When that work is done, run `warren resume`."

- alert: AutomaticFailoverUnarmed
  expr: (warren:automatic_armed == 0) or absent(warren:automatic_armed)
  for: 10m
  severity: warning
  summary: The automatic failover is not in force in this region
  description: It begins when all voters have granted the primary a lease, and each of its brokers has restarted.
  remedy: "`warren status` names the voters that do not answer. Finish the `up` that turned it on."

- alert: VoterSilent
  expr: warren:voter_heard{peer!~"LOST_REGIONS"} == 0
  for: 2m
  severity: warning
  summary: The voter {{ $labels.peer }} is not heard in this region
  description: Applications are not affected while a majority is left. Without one, the primary closes.
  remedy: "`warren status` shows whether the region is lost, or only the network between the two."

# Synchronous queues
- alert: SynchronousStandbyMissing
  expr: warren:synchronous_state{state=~"alone|refusing"} == 1
  for: 0s
  severity: critical
  summary: Synchronous queues have no standby, and the primary is {{ $labels.state }}
  description: >-
    If it is refusing, publishes to these queues are nacked. If it is alone, they are confirmed, and can be lost with
    the region.
  remedy: >-
    Bring a standby back; `warren status` says what it lacks. To confirm without one, add it to `dr.lost`, set
    `dr.synchronous.without_standby` to `continue`, and run `up`.

- alert: QueuesNotSynchronous
  expr: >-
    (warren:region_open == 1 unless on () warren:synchronous_state{state="synchronous"} == 1)
    or warren:synchronous_uncovered_queues > 0
  for: 5m
  severity: warning
  summary: Queues in dr.synchronous are not synchronous
  description: >-
    No standby is recorded as synchronous, the brokers lack the setting, or it matches classic queues, streams or
    excluded queues. A failover may lose confirmed messages.
  remedy: >-
    `warren status` says which, and names such queues. Bring a standby back, run `up`, or leave the queues out of
    `dr.synchronous.queues`.

- alert: DrillOld
  expr: time() - max(warren_drill_timestamp_seconds{job="warren-warden"}) > DRILL_SECONDS
  for: 0s
  severity: warning
  summary: No drill has passed for DRILL_AGE
  description: Only a drill shows that another region can take over.
  remedy: Run `warren drill`; docs/disaster-recovery.md says what it does to applications.
