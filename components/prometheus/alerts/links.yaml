# The rules about links, replicas and other regions, from the agent and from RabbitMQ's counts of links.
# ../templates.py has the format of this file.
#
# Each region's Prometheus scrapes only its own region, so that it works when the others are down. It therefore sees one
# end of a link. An alert names the other end in the label `peer`, and RegionUnreachable of that peer inhibits it.

- section: Links and other regions

- record: warren:measured
  expr: max(warren_warden_active{job="warren-warden"}) or vector(0)

- alert: WardenDown
  expr: warren:measured < 1
  for: 2m
  severity: warning
  summary: The region's agent is down
  description: >-
    Lag of links, ages of queues and the readiness for a failover are unknown.
  remedy: Look at the log of the container `warden` in each broker's pod.
  runbook: |2
        kubectl --namespace rabbitmq logs rabbitmq-0 -c warden

# Agents keep reporting series about lost regions, which these rules leave out.
- if: has_live_links
  rules:
    - record: warren:link_lag_seconds
      expr: >-
        max by (link, kind, from, to, by) (warren_link_lag_seconds{job="warren-warden"${from_not_lost}${to_not_lost}})
    - record: warren:peer_reachable
      expr: max by (peer) (warren_peer_reachable{job="warren-warden"${peer_not_lost}})

- insert: expected_links

# A peer that neither sends heartbeats nor fetches messages. A single broken link has another alert.
- record: warren:peer_unreachable
  if: has_heartbeats
  expr: ((warren:peer_reachable == 0)${unless_peer_consumes}) + 1

# Without a majority this region can store no heartbeat from any peer. An inhibition is not enough, since
# BrokersWithoutMajority may fire some seconds after this alert.
- alert: RegionUnreachable
  if: has_heartbeats
  expr: warren:peer_unreachable == 1 unless on () ${brokers_without_majority}
  for: 30s
  severity: critical
  summary: Region {{ $labels.peer }} is unreachable from ${region}
  description: >-
    No link receives anything from it or delivers to it: the region is down, or the network between the two is.
  remedy: >-
    Run `warren status`, which asks all regions, and ask its clients. If the region is down and is the primary, decide
    on a failover.
  runbook: |
    With three regions, look at who reports it: if two do, the region is down; if only one does, the network between the
    two is. For the failover see [disaster-recovery.md](disaster-recovery.md).

    A peer that sends no heartbeats still counts as reachable while the peer takes the messages of an exchange
    federation. The broken link then raises [LinkSilent](#linksilent) instead.

    The alert inhibits those on links to the same `peer`. It does not fire

    - where the reporting region's own brokers have no majority, since they then store no heartbeats;
    - for a region in `dr.lost`, as after a failover. Alerts on its links are off as well until you remove it from the
      list.

- record: warren:peer_clock_ahead_seconds
  if: compares_clocks
  expr: max by (peer) (warren_peer_clock_ahead_seconds{job="warren-warden"})

- alert: ClocksDiffer
  if: compares_clocks
  expr: warren:peer_clock_ahead_seconds > ${thresholds.clock_difference.seconds}
  for: 2m
  severity: warning
  summary: The clock of region {{ $labels.peer }} is at least {{ $value | humanizeDuration }} ahead of this region's
  description: >-
    The lag of links compares the two clocks, and is wrong by as much.
  remedy: Find out which region's clock is wrong, and look at the time service of its nodes.
  runbook: |
    To see a node's time source, on the node:

        chronyc tracking

    A heartbeat that seems to arrive before it was sent proves that the sender's clock is ahead, by at least that much.
    So the region whose clock is behind raises the alert, and only if it receives heartbeats. With links in one
    direction only, a slow clock in their source region is not detected.

- alert: LinkLagging
  if: measures_lag
  expr: warren:link_lag_seconds > ${thresholds.link_lag.seconds}
  for: 2m
  severity: warning
  labels: &peer
    peer: '{{ if eq $labels.by "heartbeat" }}{{ $labels.from }}{{ else }}{{ $labels.to }}{{ end }}'
  summary: Link {{ $labels.link }} lags {{ $value | humanizeDuration }} behind (by {{ $labels.by }})
  description: Messages arrive in the other region that much later; a failover may lose as much.
  remedy: Look at the network between the regions, and at the publish rate.
  runbook: |
    If the label `by` is `heartbeat`, the lag compares the clocks of two regions: see [ClocksDiffer](#clocksdiffer).

- alert: LinkSilent
  if: has_heartbeats
  expr: >-
    warren:link_lag_seconds{by="heartbeat"} > 30 and deriv(warren:link_lag_seconds{by="heartbeat"}[1m]) > 0.9
  for: 30s
  severity: critical
  labels: *peer
  summary: Link {{ $labels.link }} has delivered nothing for {{ $value | humanizeDuration }}
  description: Not even heartbeats arrive, whatever state RabbitMQ reports for it.
  remedy: "`warren status` names what is wrong with the link, and with what leads into it."
  runbook: |
    RabbitMQ can report `running` for a link whose packets are dropped. Heartbeats of a federation link pass through an
    exchange of their own: if only the binding of the application's exchange was deleted, they still arrive, and
    [LinkUnfed](#linkunfed) fires instead.

# These hold for lost regions and for removed links too, whose backlogs wait longest.
- record: warren:link_backlog_bytes
  expr: max by (vhost, queue) (warren_link_backlog_bytes{job="warren-warden"})

- record: warren:link_backlog_share
  expr: >-
    warren:link_backlog_bytes
    / on (vhost, queue) max by (vhost, queue) (warren_link_backlog_limit_bytes{job="warren-warden"})

- record: warren:link_backlog_abandoned
  expr: max by (vhost, queue) (warren_link_backlog_abandoned{job="warren-warden"})

- alert: LinkBacklogFilling
  expr: warren:link_backlog_share > 0.25
  for: 1m
  severity: warning
  summary: &backlog >-
    Queue {{ $labels.queue }} of vhost {{ $labels.vhost }} is at {{ $value | humanizePercentage }} of its link's
    max_backlog
  description: >-
    The link is down or too slow. At max_backlog the exchange's publishers are refused, unless the link has
    `overflow: drop-head`.
  remedy: "`warren status` says why the link is behind. If that will last, raise max_backlog, or remove the link."
  runbook: |
    The alert also fires for a link to a region in `dr.lost`. See [a full backlog](links.md#a-full-backlog).

- alert: LinkBacklogFull
  expr: warren:link_backlog_share > 0.8
  for: 0s
  severity: critical
  summary: *backlog
  description: >-
    From 100 % on the exchange's publishers are refused, until the backlog is below 80 % again. A link with
    `overflow: drop-head` drops its oldest messages instead.
  remedy: Bring the link back, raise its max_backlog, or remove the link. None of these loses a waiting message.

- alert: LinkBacklogAbandoned
  expr: warren:link_backlog_bytes > 0 and warren:link_backlog_abandoned
  for: 5m
  severity: warning
  summary: Queue {{ $labels.queue }} of vhost {{ $labels.vhost }} holds the backlog of a removed link
  description: The queue gets no new messages. Those that it has were never delivered, and take disk space.
  remedy: Add the link again to deliver the messages, or delete the queue.
  runbook: |2
        kubectl --namespace rabbitmq exec rabbitmq-0 -- rabbitmqctl delete_queue --vhost shop 'QUEUE'

- alert: LinkBacklogUnlimited
  expr: warren:link_backlog_bytes > 100 * 1024 * 1024 unless warren:link_backlog_share unless warren:link_backlog_abandoned
  for: 5m
  severity: warning
  summary: Queue {{ $labels.queue }} of vhost {{ $labels.vhost }} holds {{ $value | humanize1024 }}B for a link, without a limit
  description: >-
    The messages wait for a federation that a partner or another stack runs. No policy sets max-length-bytes on the
    queue, so it can fill the disk.
  remedy: Ask the owner of the broker that the queue's name ends with why its link is behind. A policy can limit the queue.

- insert: link_bindings

- alert: LinkUnfed
  if: link_bindings
  expr: warren:link_fed == 0
  for: 2m
  severity: critical
  labels:
    peer: "{{ $labels.to }}"
  summary: Link {{ $labels.link }} lacks the binding from exchange {{ $labels.exchange }}
  description: Messages that are published now are not transferred, and not kept for the link either.
  remedy: "`warren up` restores the binding."
  runbook: |
    The binding from the exchange to the link's queue is missing. The link's source region raises the alert; RabbitMQ
    reports `running` for such a link and `warren status` reports `silent`. Messages published meanwhile are in the
    source region's own queues only.

- alert: LinkVanished
  if: absent_links
  expr: (${absent_links}) and on () (warren:measured == 1)
  for: 5m
  severity: critical
  labels: *peer
  summary: There are no metrics of link {{ $labels.link }}
  description: >-
    The link is declared, but the region's agent has no figure of it: it never transferred anything, or its source is
    gone.
  remedy: "`warren status` says what is missing; `warren up` makes it again."

# A replica that only falls behind raises the alerts on lag.
- if: has_replicas
  rules:
    - record: warren:replica_failing
      expr: max by (source) (warren_replica_failing{job="warren-warden"})

    - alert: ReplicaFailing
      expr: warren:replica_failing == 1
      for: 5m
      severity: warning
      summary: The replica of {{ $labels.source }} needs attention
      description: >-
        A queue of that region can't be read, one of its definitions can't be created here, its messages can't be
        restored, its retained MQTT messages can't be stored, or messages that only this replica has are not
        handed over.
      remedy: "`warren status` names the queue or the definition, and the reason."
      runbook: |
        [Replication](replication.md#when-something-fails) has each case. A replica that is behind raises LinkLagging.

    - record: warren:replica_notice_age_seconds
      expr: min by (source, kind) (warren_replica_notice_age_seconds{job="warren-warden"})

    - alert: RegionRewound
      expr: min by (source) (warren:replica_notice_age_seconds{kind="rewound"}) < 3600
      for: 0s
      severity: warning
      summary: Region {{ $labels.source }} went back in time
      description: >-
        That region lacks data that it had before, as after a start from a snapshot, lost disks or a power loss. This
        region's replica has kept the data, and hands the messages to the serving region.
      remedy: >-
        `warren status` counts the messages and definitions. A switchover to this region brings the definitions back.
      runbook: |
        Consumers may get messages again that they had acknowledged after the snapshot. The alert ends after an hour,
        and the note in `warren status` after a day.

    - alert: RestoreDroppedMessages
      expr: min by (source) (warren:replica_notice_age_seconds{kind="dropped"}) < 3600
      for: 0s
      severity: warning
      summary: Old messages of {{ $labels.source }} did not fit into their queue
      description: >-
        Messages from that region's replica were dropped or dead-lettered, since their queue's length limit had room
        only for newer ones.
      remedy: >-
        `warren status` counts them, and names the last queue. Look for them in its dead-letter queue, if it has one.
      runbook: |
        This happens only to a queue with `overflow: drop-head` and no consumers. A queue with `reject-publish` takes
        restored messages beyond its limit. The alert ends after an hour, and the note in `warren status` after a day.

- record: warren:unprotected_messages
  if: has_live_links
  expr: max by (standby, reason) (warren_unprotected_messages{job="warren-warden"})

# It fires in the region that holds the messages, since its standbys learn of them only with fencing.
- alert: MessagesUnprotected
  if: has_live_links
  expr: >-
    sum by (standby) (warren:unprotected_messages{reason!~"left_out|unexamined"}) > 0 unless on ()
    max(warren_region_open{job="warren-warden"}) == 0
  for: 5m
  severity: warning
  summary: A failover to {{ $labels.standby }} would leave {{ $value }} messages behind
  description: >-
    Queues of this region hold messages that the standby lacks, so it is not ready.
  remedy: "`warren status` names the queues, and says why each is unprotected."
  runbook: |
    [Protect them](replication.md#messages-that-no-standby-has), or consume them. What the settings leave out
    on purpose does not count, nor do messages that were not examined yet. A closed region does not alert.

- alert: LinkDown
  if: counts_links
  for_each: transports
  expr: >-
    (sum(${metric}{job="warren-broker",status="running"}) or vector(0)) <
    sum(warren:links_wanted{carrier="${transport}"}${unless_unreachable})
  for: 1m
  severity: warning
  labels:
    carrier: ${transport}
  summary: Only {{ $value }} links of type ${transport} run, fewer than are declared
  description: Messages for those that do not run wait in their source. Links with a broker outside count too.
  remedy: "`warren status` names them, with the reason that RabbitMQ gives."
