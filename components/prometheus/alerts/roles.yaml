# The rules of fenced regions, from the agent's metrics (docs/roles.md). ../templates.py has the format of this file.

- section: Roles
  introduction: These alerts exist only in a stack with a standby ([roles.md](roles.md)).

- record: warren:region_open
  expr: max(warren_region_open{job="warren-warden"})
- record: warren:region_primary
  expr: max(warren_region_primary{job="warren-warden"})
- record: warren:region_epoch
  expr: max(warren_region_epoch{job="warren-warden"})
- record: warren:peer_epoch
  expr: max by (peer) (warren_peer_epoch{job="warren-warden"})

- alert: PrimaryClosed
  expr: (warren:region_primary == 1) and (warren:region_open == 0)
  for: 1m
  severity: critical
  summary: The region is primary and refuses connections of applications
  description: No region takes applications' messages.
  remedy: >-
    `warren status` says why: most often all its brokers have restarted and no other region answers. See
    docs/disaster-recovery.md#the-primary-stays-closed.

- alert: FenceUnattended
  expr: absent(warren:region_open)
  for: 2m
  severity: critical
  summary: Fencing is out of order in this region
  description: >-
    Brokers that restart refuse all clients, and the region neither closes nor opens when another one becomes primary.
    Brokers that run go on as they are.
  remedy: >-
    `warren status` names the step that fails. Restart no broker until it is mended; the log of the container `warden`
    in each broker's pod has more.
  runbook: |2
        kubectl --namespace rabbitmq logs rabbitmq-0 -c warden

    Brokers that restart refuse connections and do not become ready, so a rolling restart stops at the first one
    ([roles.md](roles.md#what-closed-means)).

- alert: ClosedRegionReached
  expr: sum(increase(warren_region_published_while_closed_total{job="warren-warden"}[5m])) > 0
  for: 0s
  severity: critical
  summary: Messages are published to a region that is closed
  description: "A client gets past the fence: its messages are confirmed, and no region delivers them."
  remedy: >-
    Look at who is connected (`rabbitmqctl list_connections user peer_host`): most often a user that the stack does not
    declare. Delete the user.
  runbook: |2
        kubectl --namespace rabbitmq exec rabbitmq-0 -- rabbitmqctl list_connections user peer_host

    The alert counts messages to the exchanges that applications publish to, from any user, once the connections of
    fenced users have been closed. It does not count exchanges that a link also publishes to, nor messages published
    directly to a queue.

- alert: EpochsDiffer
  expr: warren:peer_epoch != on () group_left () warren:region_epoch
  for: 1m
  severity: critical
  summary: Region {{ $labels.peer }} is at epoch {{ $value }}, and this one is not
  description: >-
    Both regions are up and disagree on who is primary: the one with the lower epoch does not receive the higher one,
    and an old primary stays open beside the new one.
  remedy: "`warren status` shows each region's epoch, and which of the shovels that carry roles does not run."
  runbook: |
    A region adopts the highest epoch that it receives within one or two seconds. One that lags does not receive it. In
    that region, check the shovel `warren.role.from.<region>` and the agents: once they run, the old primary closes by
    itself. Until then keep applications away from it, for example by the address that they use.

- section: Automatic failover
  introduction: These alerts exist only in the voters of [`dr.automatic`](automatic-failover.md).

- if: votes
  rules:
    - record: warren:automatic_armed
      expr: max(warren_automatic_armed{job="warren-warden"})
    - record: warren:automatic_paused
      expr: max(warren_automatic_paused{job="warren-warden"})
    - record: warren:primary_stalled
      expr: max(warren_primary_stalled{job="warren-warden"})
    - record: warren:voter_heard
      expr: max by (peer) (warren_voter_heard{job="warren-warden"})
    - record: warren:election_blocked
      expr: max by (reason) (warren_election_blocked{job="warren-warden"})
    - record: warren:automatic_promotion_lag_seconds
      expr: max by (from, epoch, votes) (warren_automatic_promotion_lag_seconds{job="warren-warden"})

    - alert: PrimaryReplaced
      expr: warren:automatic_promotion_lag_seconds >= 0
      for: 0s
      severity: critical
      summary: >-
        ${region} has replaced {{ $labels.from }}, {{ $value }} s behind it. Write dr.primary ${region}, dr.epoch
        {{ $labels.epoch }}
      description: >-
        What the old primary confirmed last is missing until it is back: for as long as the replica was behind, and up
        to a lease's length more. Messages that are not replicated stay there.
      remedy: >-
        Write that `primary` and `epoch` into your roles (`dr`, or the `Failover`), move the old primary to `standby`, add
        it to `lost` if it is still away, and run `up`. The alert ends then. `warren history` has the promotion.

    - alert: PrimaryStalled
      expr: avg_over_time(warren:primary_stalled[2m]) > 0.25
      for: 30s
      severity: warning
      summary: The primary keeps publishers waiting
      description: >-
        For over a quarter of the last two minutes, the primary had a memory or disk alarm, had no lease, or took more
        than 10 s for a confirm. A failover would not help against load, since the load follows the clients.
      remedy: >-
        Look for MemoryAlarm, DiskAlarm and busy processors. Let consumers catch up, or give the brokers more resources.
        If the fault is in the region itself, run `warren switchover`.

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
      expr: warren:voter_heard{peer!~"${lost_regions}"} == 0
      for: 2m
      severity: warning
      summary: The voter {{ $labels.peer }} is not heard in this region
      description: Applications are not affected while a majority is left. Without one, the primary closes.
      remedy: "`warren status` shows whether the region is lost, or only the network between the two."

- section: Synchronous queues
  introduction: Only stacks with [`dr.synchronous`](synchronous-queues.md) have these.

- if: synchronous
  rules:
    - record: warren:synchronous_state
      expr: max by (state) (warren_synchronous_state{job="warren-warden"})
    - record: warren:synchronous_uncovered_queues
      expr: max(warren_synchronous_uncovered_queues{job="warren-warden"})

    - alert: SynchronousStandbyMissing
      expr: warren:synchronous_state{state=~"alone|refusing"} == 1
      for: 0s
      severity: critical
      summary: Synchronous queues have no standby, and the primary is {{ $labels.state }}
      description: >-
        If it is refusing, publishes to these queues are nacked. If it is alone, they are confirmed, and can be lost
        with the region.
      remedy: >-
        Bring a standby back; `warren status` says what it lacks. To confirm without one, add it to `lost` in your
        roles (`dr`, or the `Failover`), set `synchronous.without_standby` to `continue`, and run `up`.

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

- section: Drills
  introduction: This alert exists only in a stack with a standby.

- alert: DrillOld
  if: thresholds.drill_age
  expr: time() - max(warren_drill_timestamp_seconds{job="warren-warden"}) > ${thresholds.drill_age.seconds}
  for: 0s
  severity: warning
  summary: No drill has passed for ${thresholds.drill_age}
  description: Only a drill shows that another region can take over.
  remedy: Run `warren drill`; docs/drills.md says what it does to applications.
  runbook: |2
        warren drill --stack prod --to west

    The alert needs `thresholds.drill_age`, and also fires if no drill ever passed. A passed drill is recorded in both
    regions; a failed one changes nothing.
