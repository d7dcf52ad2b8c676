# The alerts of standby copies, in the format of components/prometheus/templates.py.
# monitoring.py says which a region has.

- section: Stacks without the replication
  introduction: These alerts exist only in regions that keep [standby copies](replay.md).

- alert: CopyIncomplete
  expr: warren:copy_complete == 0
  for: 2m
  severity: warning
  summary: >-
    The copy of {{ $labels.source }}'s exchange {{ $labels.exchange }} of vhost {{ $labels.vhost }} has a gap
  description: >-
    A failover to this region would lose messages now: some were dropped before they were copied, or are older than the
    copy's retention.
  remedy: "`warren status` says which of the two."

- alert: CopiesShortOfDisk
  expr: >-
    rabbitmq_disk_space_available_bytes{job="warren-broker"} -
    rabbitmq_disk_space_available_limit_bytes{job="warren-broker"} < on () group_left () warren:copies_may_grow_bytes
  for: 15m
  severity: warning
  summary: >-
    {{ $labels.pod }} has {{ $value | humanize1024 }}B left before its disk alarm, and its copies may grow by more
  description: >-
    Something else uses the space that the copies may take. When they grow to their limits, the disk alarm blocks
    publishers and copies, and a failover to this region would lose messages.
  remedy: >-
    Look at what else grows: queues without consumers, streams, the backlog of links. Enlarge the volume, or lower
    `max_bytes` of the copies.

- alert: MarkStale
  expr: warren:mark_age_seconds > ${thresholds.mark_age.seconds}
  for: 1m
  severity: warning
  labels:
    peer: "{{ $labels.source }}"
  summary: >-
    The acknowledgement watermark of {{ $labels.source }}'s queue {{ $labels.queue }} of vhost {{ $labels.vhost }} is
    {{ $value | humanizeDuration }} old
  description: A failover to this region would deliver again what consumers have acknowledged since.
  remedy: Look at the other region's agent, and at whether the queue has a leader.

- alert: StandbyNotReady
  expr: >-
    (min(warren:copy_complete{source="${primary}"}) == 0) or (max(absent(warren:copy_complete{source="${primary}"}))) or
    (max(warren:link_lag_seconds{from="${primary}",kind="copy",by="heartbeat"}) > ${thresholds.link_lag.seconds}) or
    (max(warren:mark_age_seconds{source="${primary}"}) > ${thresholds.mark_age.seconds})
  for: 5m
  severity: warning
  labels:
    peer: ${primary}
  summary: A failover from ${primary} to ${region} would lose messages
  description: >-
    It would lose messages now, or deliver very many again. If every standby says so, none is ready.
  remedy: "`warren status` says for each standby what is in the way."
  runbook: |
    With a single standby, only this alert says that no failover target is left: consider making it critical.
