# When alerts of region west fire, and what is nearly that and does not (`quiet`), in changes of what is
# known while all is well; null takes a series away. `says` has their texts and labels, `when` the time at
# which they don't fire yet, and that at which they do: 15s and 10m by default.
#
# A series is its metric, its page where the metric does not tell it, the broker's number if that is not 0,
# and labels. A number holds for ever; texts are promtool's, with a value every 15 seconds.

names:
  notes out: warren_link_lag_seconds link=west.east:news,kind=federation,from=west,to=east,by=backlog
  replica in: warren_link_lag_seconds link=east.west:*:replication,kind=replication,from=east,to=west,by=heartbeat
  replica failing: warren_replica_failing source=east
  rewound ago: warren_replica_notice_age_seconds source=east,kind=rewound
  dropped ago: warren_replica_notice_age_seconds source=east,kind=dropped
  forwarded ago: warren_replica_notice_age_seconds source=east,kind=forwarded
  news in: warren_link_lag_seconds link=east.west:news,kind=federation,from=east,to=west,by=heartbeat
  synchronous: warren_synchronous_state state=synchronous
  fed: warren_link_fed link=west.east:news,kind=federation,from=west,to=east,exchange=notes
  undeclared: warren_unprotected_messages standby=east,reason=undeclared
  bypassed: warren_unprotected_messages standby=east,reason=bypassed
  left out: warren_unprotected_messages standby=east,reason=left_out
  unexamined: warren_unprotected_messages standby=east,reason=unexamined
  heard: warren_peer_reachable peer=east
  ahead: warren_peer_clock_ahead_seconds peer=east
  told: warren_peer_epoch peer=east
  certificate: warren_certificate_expiry_timestamp_seconds 1 certificate=link east.west.1
  member 1: rabbitmq_detailed_queue_info 1 queue=work,queue_type=rabbit_quorum_queue,membership=follower
  member 2: rabbitmq_detailed_queue_info 2 queue=work,queue_type=rabbit_quorum_queue,membership=follower
  late: 0.3x20 60+15x400 # a lag that grows by a second a second from 60 on, after five minutes

well:
  # Of each broker N, and of each queue Q. promtool's clock begins at 0: certificates last a year.
  up warren-broker N: 1
  up warren-queues N: 1
  up warren-warden N: 1
  rabbitmq_unreachable_cluster_peers_count N: 0
  rabbitmq_alarms_memory_used_watermark N: 0
  rabbitmq_alarms_free_disk_space_watermark N: 0
  rabbitmq_process_resident_memory_bytes N: 400.0e+6
  rabbitmq_resident_memory_limit_bytes N: 1.0e+9
  rabbitmq_disk_space_available_bytes N: 50.0e+9
  rabbitmq_disk_space_available_limit_bytes N: 2.0e+9
  rabbitmq_connections N: 100
  rabbitmq_connections_opened_total N: 0+15x400
  rabbitmq_auth_attempts_failed_total N protocol=amqp091: 3
  rabbitmq_process_open_fds N: 300
  rabbitmq_process_max_fds N: 1000
  rabbitmq_erlang_processes_used N: 500
  rabbitmq_erlang_processes_limit N: 1000
  warren_mqtt_retained_refused_total warren-broker N: 0
  warren_certificate_expiry_timestamp_seconds N certificate=server: 31536000
  warren_certificate_expiry_timestamp_seconds N certificate=link east.west.1: 31536000
  warren_warden_active N: 0
  rabbitmq_detailed_queue_messages_ready queue=Q: 5
  rabbitmq_detailed_queue_messages_unacked queue=Q: 2
  warren_queue_oldest_message_age_seconds queue=Q: 3
  rabbitmq_detailed_queue_info N queue=Q,queue_type=rabbit_quorum_queue,membership=follower: 1
  warren_queue_members_running queue=Q: 3
  # One of the brokers leads, and `wide` has the one member that it asks for.
  warren_warden_active: 1
  replica in: 0.4
  replica failing: 0
  warren_queue_members_running queue=wide: 1
  # A stream keeps what was settled long ago.
  rabbitmq_detailed_queue_messages_ready queue=log: 5.0e+6
  rabbitmq_detailed_queue_info queue=log,queue_type=rabbit_stream_queue,membership=leader: 1
  rabbitmq_federation_links status=running: 1
  rabbitmq_federation_links 1 status=running: 1
  rabbitmq_shovel_dynamic 2 status=running: 1 # that of the other region's role
  warren_region_open: 0
  warren_region_primary: 0
  warren_region_application_connections: 0
  warren_region_published_while_closed_total: 0
  warren_drill_timestamp_seconds: 0
  warren_automatic_armed: 1
  synchronous: 1
  warren_automatic_paused: 0
  warren_primary_stalled: 0
  warren_voter_heard peer=east: 1
  warren_region_epoch: 3
  told: 3
  ahead: -0.05
  notes out: 0.2
  "rabbitmq_detailed_queue_consumers vhost=news,queue=federation: notes -> warren-test-east": 1
  news in: 0.5
  fed: 1
  heard: 1

alerts:
  BrokerDown:
    - fires: { up warren-broker 1: 0 }
      quiet: { up warren-broker 1: 1x10 0 1x400 } # one scrape that fails
      says: { Broker rabbitmq-1 is down: pod=rabbitmq-1 }
    # Gone with its series: no pod, no address, no target.
    - fires: { up warren-broker 1: null, up warren-broker 2: 1x10 stale }
      says: { Broker rabbitmq-1 is down: pod=rabbitmq-1, Broker rabbitmq-2 is down: pod=rabbitmq-2 }
    # It has moved to another node, and that node is lost.
    - fires:
        up warren-broker 1: 1x10 0x400
        warren_broker_placement_timestamp_seconds 1 node=old,zone=b: 0+15x4 stale
        warren_broker_placement_timestamp_seconds 1 node=new,zone=b: _x5 75+15x5 stale
      says: { Broker rabbitmq-1 is down on node new in zone b: "pod=rabbitmq-1,node=new,zone=b" }
  BrokersWithoutMajority:
    - fires: { up warren-broker 1: 0, up warren-broker 2: null }
      quiet: { up warren-broker 1: 0 }
      says: Only 1 brokers answer, which is no majority
    - fires: { up warren-broker: null, up warren-broker 1: null, up warren-broker 2: null }
      says: Only 0 brokers answer, which is no majority
  BrokersApart:
    - fires: { rabbitmq_unreachable_cluster_peers_count 2: 2 }
      # Two that do not reach the third, which is down, are not apart.
      quiet:
        up warren-broker: 0
        rabbitmq_unreachable_cluster_peers_count 1: 1
        rabbitmq_unreachable_cluster_peers_count 2: 1
      says: { Broker rabbitmq-2 can't reach 2 of its peers: "job=warren-broker,pod=rabbitmq-2" }
  MetricsMissing:
    - fires: { up warren-warden 1: 0 }
      quiet: { up warren-broker 1: 0, up warren-warden 1: 0, up warren-queues 1: 0 }
      says: { Metrics of warren-warden on rabbitmq-1 can't be scraped: "job=warren-warden,pod=rabbitmq-1" }
      when: [4m]
  Watchdog:
    - { fires: {}, says: The alerts of this region are delivered, when: [null] }
  MemoryAlarm:
    - fires: { rabbitmq_alarms_memory_used_watermark 1: 1 }
      quiet: { rabbitmq_alarms_memory_used_watermark 1: 0x10 1 0x400 }
      says: { Memory alarm on rabbitmq-1: "job=warren-broker,pod=rabbitmq-1" }
  DiskAlarm:
    - fires: { rabbitmq_alarms_free_disk_space_watermark 2: 1 }
      quiet: { rabbitmq_alarms_free_disk_space_watermark 2: 0x10 1 0x400 }
      says: { Disk alarm on rabbitmq-2: "job=warren-broker,pod=rabbitmq-2" }
  MemoryHigh:
    - fires: { rabbitmq_process_resident_memory_bytes: 920.0e+6 }
      quiet: { rabbitmq_process_resident_memory_bytes: 900.0e+6 }
      says: { rabbitmq-0 uses 92% of its memory limit: &first "job=warren-broker,pod=rabbitmq-0" }
      when: [9m, 15m]
  DiskFilling:
    # 50 GB, of which 30 MB go every 15 seconds: 172 GB a day.
    - fires: { rabbitmq_disk_space_available_bytes: 5e+10-3e+07x400 }
      quiet: { rabbitmq_disk_space_available_bytes: 5e+10-5e+06x400 }
      says: { At this rate the volume of rabbitmq-0 is full within a day: *first }
      when: [55m, 80m]
  ConnectionsNearLimit:
    - fires: { rabbitmq_connections: 7900 }
      quiet: { rabbitmq_connections: 7800 }
      says: 8100 connections are open; the limits of all vhosts together are 10000
      when: [4m]
  ConnectionChurn:
    - fires: { rabbitmq_connections_opened_total: 0+900x400 }
      quiet: { rabbitmq_connections_opened_total: 0+700x400 }
      says: { Clients open 60 connections a second on rabbitmq-0: *first }
      when: [9m, 20m]
  LoginsRefused:
    - fires: { rabbitmq_auth_attempts_failed_total protocol=amqp091: 0+3x400 }
      quiet: { rabbitmq_auth_attempts_failed_total protocol=amqp091: 0+1x400 }
      says:
        rabbitmq-0 refuses 12 logins a minute (amqp091): job=warren-broker,pod=rabbitmq-0,protocol=amqp091
      when: [9m, 20m]
  FileDescriptorsNearLimit:
    - fires: { rabbitmq_process_open_fds: 850 }
      quiet: { rabbitmq_process_open_fds: 800 }
      says: { rabbitmq-0 uses 85% of its file descriptors: *first }
      when: [4m]
  ErlangProcessesNearLimit:
    - fires: { rabbitmq_erlang_processes_used: 850 }
      quiet: { rabbitmq_erlang_processes_used: 800 }
      says: { rabbitmq-0 uses 85% of its Erlang processes: *first }
      when: [4m]
  RetainedMessagesRefused:
    - fires: { warren_mqtt_retained_refused_total warren-broker: 0+1x400 }
      quiet: { warren_mqtt_retained_refused_total warren-broker: 7 }
      says: { "rabbitmq-0 has not retained MQTT messages, since their vhost is at its limit": *first }
  CertificateExpiring:
    # Of one pod alone, that has not the new file yet.
    - fires: { certificate: 87000 }
      quiet: { certificate: 2678400 } # 31 days
      says: { Certificate `link east.west.1` expires in 1d 0h 0m 0s: certificate=link east.west.1 }
      when: [4m]
  CertificateExpiringSoon:
    - fires: { certificate: 87000 }
      quiet: { certificate: 691200 } # 8 days
      says: { Certificate `link east.west.1` expires in 1d 0h 0m 0s: certificate=link east.west.1 }
      when: [4m]

  QueueDeep:
    - fires: { rabbitmq_detailed_queue_messages_ready queue=work: 100001 }
      # Dead letters wait for a person, an outbound queue for its link, a stream for nobody.
      quiet:
        rabbitmq_detailed_queue_messages_ready queue=work: 100000
        rabbitmq_detailed_queue_messages_ready queue=dead: 200000
        rabbitmq_detailed_queue_messages_ready vhost=news,queue=warren.tee.east.shovel:back: 200000
      says: { 100001 messages are ready in queue work of vhost shop: queue=work }
      when: [4m]
    - fires: { warren_client_queue_messages_ready queue=celery: 100001 }
      quiet: { warren_client_queue_messages_ready queue=celery: 100000 }
      says: { 100001 messages are ready in queue celery of vhost shop: queue=celery }
      when: [4m]
  QueuesUnwatched:
    - fires: { warren_client_queues_capped: 1 }
      quiet: { warren_client_queues_capped: 0 }
      says: { "Applications have declared more than 500 queues, and only the 500 deepest are watched": "" }
      when: [14m, 16m]
  QueueUnacknowledged:
    - fires: { rabbitmq_detailed_queue_messages_unacked queue=work: 10001 }
      quiet: { rabbitmq_detailed_queue_messages_unacked queue=work: 10000 }
      says: { 10001 messages of queue work of vhost shop are unacknowledged: queue=work }
      when: [4m]
  QueueOld:
    - fires: { warren_queue_oldest_message_age_seconds queue=work: 3600 }
      quiet:
        warren_queue_oldest_message_age_seconds queue=work: 900
        warren_queue_oldest_message_age_seconds queue=dead: 3600
        warren_queue_oldest_message_age_seconds vhost=news,queue=warren.tee.east.shovel:back: 3600
      says: { The oldest message in queue work of vhost shop is 1h 0m 0s old: queue=work }
  QueueFilling:
    - fires: &filled
        rabbitmq_detailed_queue_messages_ready queue=work: 900
        rabbitmq_detailed_queue_messages_unacked queue=work: 50
      quiet: { <<: *filled, rabbitmq_detailed_queue_messages_ready queue=work: 850 }
      says: { Queue work of vhost shop is at 95% of its max-length: queue=work }
      when: [1m]
  DeadLetters:
    - fires: { rabbitmq_detailed_queue_messages_ready queue=dead: 5x40 6x400 }
      quiet:
        rabbitmq_detailed_queue_messages_ready queue=dead: 500
        rabbitmq_detailed_queue_messages_ready queue=work: 0+1x400
      says: { Dead letters arrive in queue dead of vhost shop: queue=dead }
      when: [9m, 15m]
  DeadLettersStuck:
    - fires: { warren_queue_dead_letters_waiting queue=work: 7 }
      quiet: { warren_queue_dead_letters_waiting queue=work: 0 }
      says: { "7 dead letters can't leave queue work of vhost shop": queue=work }
      when: [9m, 11m]
  QueueMemberMissing:
    - fires: { member 2: null }
      says: { Quorum queue work of vhost shop has only 2 running members: queue=work }
      when: [1m]
    # Its process has ended, and its broker goes on.
    - fires: { warren_queue_members_running queue=work: 2 }
      quiet: { warren_queue_members_running queue=work: null }
      says: { Quorum queue work of vhost shop has only 2 running members: queue=work }
      when: [1m]
  QueueWithoutMajority:
    - fires: { member 1: null, member 2: null }
      quiet: { member 2: null }
      says: { Quorum queue work of vhost shop has no majority (1 members run): queue=work }

  WardenDown:
    - fires: { warren_warden_active: 0 }
      quiet: { warren_warden_active: 1x20 0x4 1x400 }
      says: The region's agent is down
      when: [1m]
    - fires: { warren_warden_active: null, warren_warden_active 1: null, warren_warden_active 2: null }
      # Another one takes over.
      quiet: { warren_warden_active: 1x20 0x400, warren_warden_active 1: 0x22 1x400 }
      says: The region's agent is down
      when: [1m]
  RegionUnreachable:
    - fires: &gone { heard: 0, notes out: late, replica in: late, news in: late }
      # What comes from it is lost, and it takes what goes to it: it is a link that broke.
      quiet: { heard: 0, replica in: late, news in: late }
      says: { Region east is unreachable from west: peer=east }
    - fires: { <<: *gone, up warren-broker 1: 0 }
      quiet: { <<: *gone, up warren-broker 1: 0, up warren-broker 2: 0 } # this region keeps no heartbeat
      says: { Region east is unreachable from west: peer=east }
  ClocksDiffer:
    - fires: { ahead: 3.5 }
      quiet: { ahead: 1 }
      says: { The clock of region east is at least 3.5s ahead of this region's: peer=east }
      when: [1m]
    - fires: { ahead: -0.05x20 60x400 }
      quiet: { ahead: 60x30 -0.05x400 } # it was set right
      says: { The clock of region east is at least 1m 0s ahead of this region's: peer=east }
      when: [6m]
  ReplicaFailing:
    - fires: { replica failing: 1 }
      quiet: { replica failing: 0x4 1x8 0x400 } # an election
      says: { The replica of east needs attention: source=east }
      when: [4m]
  RegionRewound:
    - fires: { rewound ago: _x4 0+15x400 }
      quiet: { rewound ago: 3600+15x400, forwarded ago: 0+15x400 }
      says: { Region east went back in time: source=east }
  RestoreDroppedMessages:
    - fires: { dropped ago: _x4 0+15x400 }
      quiet: { dropped ago: 3600+15x400, forwarded ago: 0+15x400 }
      says: { Old messages of east did not fit into their queue: source=east }
  LinkLagging:
    - fires: { replica in: 75, notes out: 0.2 }
      quiet: { replica in: 60 }
      says: { "Link east.west:*:replication lags 1m 15s behind (by heartbeat)": "replica in,peer=east" }
      when: [1m]
    - fires: { notes out: 120 }
      quiet: { notes out: 0.2x10 120x4 0.2x400 }
      says: { "Link west.east:news lags 2m 0s behind (by backlog)": "notes out,peer=east" }
      when: [1m]
  LinkSilent:
    - fires: { replica in: late }
      quiet: { replica in: 90 } # it is late, and heartbeats come
      says: { "Link east.west:*:replication has delivered nothing for 5m 45s": "replica in,peer=east" }
      when: [5m]
  LinkBacklogFilling:
    - fires: &backlog
        warren_link_backlog_bytes queue=out: 300
        warren_link_backlog_limit_bytes queue=out: 1000
      quiet: { <<: *backlog, warren_link_backlog_bytes queue=out: 200 }
      says: { Queue out of vhost shop is at 30% of its link's max_backlog: queue=out }
  LinkBacklogFull:
    - fires: { <<: *backlog, warren_link_backlog_bytes queue=out: 700x8 900x400 }
      quiet: { <<: *backlog, warren_link_backlog_bytes queue=out: 700 }
      says: { Queue out of vhost shop is at 90% of its link's max_backlog: queue=out }
  LinkBacklogAbandoned:
    - fires: &abandoned
        warren_link_backlog_bytes queue=out: 209715200
        warren_link_backlog_abandoned queue=out: 1
      quiet:
        warren_link_backlog_bytes queue=partner: 300
        warren_link_backlog_bytes queue=empty: 0
        warren_link_backlog_abandoned queue=empty: 1
      says: { Queue out of vhost shop holds the backlog of a removed link: queue=out }
  LinkBacklogUnlimited:
    - fires: { warren_link_backlog_bytes queue=out: 209715200 }
      quiet:
        <<: *abandoned
        warren_link_backlog_bytes queue=partner: 300
        warren_link_backlog_bytes queue=own: 209715200
        warren_link_backlog_limit_bytes queue=own: 1073741824
      says: { "Queue out of vhost shop holds 200MiB for a link, without a limit": queue=out }
  LinkUnfed:
    - fires: { fed: 0 }
      quiet: { fed: 1x20 0x4 1x400 } # the link started again, and laid its bindings
      says: { "Link west.east:news lacks the binding from exchange notes": "fed,peer=east" }
      when: [1m]
  LinkVanished:
    - fires: { news in: null, notes out: null }
      # Nobody measures: that is told, and not of each link.
      quiet: { news in: null, notes out: null, warren_warden_active: 0 }
      says:
        There are no metrics of link east.west:news:
          link=east.west:news,from=east,to=west,by=heartbeat,peer=east
        There are no metrics of link west.east:news:
          link=west.east:news,from=west,to=east,by=backlog,peer=east
      when: [4m]
  MessagesUnprotected:
    - fires: { warren_region_open: 1, undeclared: 100, bypassed: 20, left out: 5 }
      quiet: { warren_region_open: 1, undeclared: 0, left out: 5, unexamined: 9 }
      says: { A failover to east would leave 120 messages behind: standby=east }
      when: [4m]
    # Without fencing; and in a closed region, which nobody fails over from.
    - fires: { warren_region_open: null, undeclared: 100 }
      quiet: { undeclared: 100 }
      says: { A failover to east would leave 100 messages behind: standby=east }
      when: [4m]
  LinkDown:
    - fires: &stopped
        { rabbitmq_shovel_dynamic 2 status=running: null, rabbitmq_shovel_dynamic 2 status=starting: 1 }
      # All that leads to a region that is gone is one alert.
      quiet: { <<: *stopped, heard: 0, replica in: 60x20 60+15x400, notes out: 60x20 60+15x400 }
      says: { "Only 0 links of type shovel run, fewer than are declared": carrier=shovel }
      when: [45s]
    - fires: { rabbitmq_federation_links status=running: null }
      says: { "Only 1 links of type federation run, fewer than are declared": carrier=federation }
      when: [45s]

  PrimaryClosed:
    - fires: { warren_region_primary: 1 }
      quiet: { warren_region_primary: 1, warren_region_open: 1 }
      says: The region is primary and refuses connections of applications
      when: [45s]
  FenceUnattended:
    - fires: { warren_region_open: null }
      quiet: { warren_region_open: 0x20 _x4 0x400 } # another agent takes over
      says: Fencing is out of order in this region
      when: [1m]
  ClosedRegionReached:
    - fires: { warren_region_published_while_closed_total: 0x20 3x400 }
      quiet: { warren_region_published_while_closed_total: 3 } # counted before, and nothing comes since
      says: Messages are published to a region that is closed
      when: [5m, 6m]
  PrimaryReplaced:
    - fires: { "warren_automatic_promotion_lag_seconds from=east,epoch=2,votes=west": 1.5 }
      quiet: { "warren_automatic_promotion_lag_seconds from=east,epoch=2,votes=west": 1.5x10 stale }
      says:
        "west has replaced east, 1.5 s behind it. Write dr.primary west, dr.epoch 2": from=east,epoch=2,votes=west
      when: [null]
  PrimaryStalled:
    - &stalled
      fires: { warren_primary_stalled: 1 }
      quiet: { warren_primary_stalled: 0x35 1 0x10 } # one short alarm
      says: The primary keeps publishers waiting
    - { <<: *stalled, fires: { warren_primary_stalled: 0x29 1 0 1 0 1 0 1 0 1 0 1 0 } } # short alarms, again and again
  FailoverNeedsPerson:
    - fires: { warren_election_blocked reason=lag: 1 }
      quiet: { warren_election_blocked reason=undecided: _x39 1 } # an election under way
      says: The primary seems lost or stalled from this region, and no standby is promoted
  AutomaticFailoverPaused:
    - fires: { warren_automatic_paused: 1 }
      quiet: { warren_automatic_paused: 1x20 0x400 }
      says: The automatic failover is paused
      when: [null]
  AutomaticFailoverUnarmed:
    - &unarmed
      fires: { warren_automatic_armed: 0 }
      quiet: { warren_automatic_armed: 0x20 1x400 }
      says: The automatic failover is not in force in this region
      when: [9m, 11m]
    - { <<: *unarmed, fires: { warren_automatic_armed: null } }
  VoterSilent:
    - fires: { warren_voter_heard peer=east: 0 }
      quiet: { warren_voter_heard peer=east: 1x36 0x4 }
      says: { The voter east is not heard in this region: peer=east }
      when: [1m]
  SynchronousStandbyMissing:
    - fires: { warren_synchronous_state state=alone: 1 }
      quiet: { warren_synchronous_state state=alone: 0, warren_synchronous_state state=joining: 1 }
      says: { "Synchronous queues have no standby, and the primary is alone": state=alone }
      when: [null]
    - fires: { warren_synchronous_state state=refusing: 1 }
      quiet: { warren_synchronous_state state=refusing: 0, warren_synchronous_state state=joining: 1 }
      says: { "Synchronous queues have no standby, and the primary is refusing": state=refusing }
      when: [null]
  QueuesNotSynchronous:
    - &asynchronous
      fires: { warren_region_open: 1, synchronous: 0 }
      quiet: { warren_region_open: 1, synchronous: 1x30 0x10 } # a standby joins
      says: Queues in dr.synchronous are not synchronous
      when: [4m]
    - { <<: *asynchronous, fires: { warren_region_open: 1, synchronous: null }, quiet: { synchronous: null } }
    - <<: *asynchronous
      fires: { warren_region_open: 1, warren_synchronous_uncovered_queues: 2 }
      quiet: { warren_region_open: 1, warren_synchronous_uncovered_queues: 0 }
  BackupOld:
    - fires: { warren_backup_timestamp_seconds: -10860 }
      quiet: { warren_backup_timestamp_seconds: -3600 }
      says: No backup has succeeded for 3h
      when: [null]
  BackupGap:
    - fires: { warren_backup_gap_timestamp_seconds: -3600 }
      quiet: { warren_backup_gap_timestamp_seconds: -90000 }
      says: A backup of the last day has a gap
      when: [null]
  DrillOld:
    - fires: { warren_drill_timestamp_seconds: -7862400 } # 91 days
      quiet: { warren_drill_timestamp_seconds: null } # nobody measures: it is not known
      says: No drill has passed for 90d
      when: [null]
  EpochsDiffer:
    # It does not hear that it was replaced; or it came back a moment ago, and learns of it.
    - fires: { told: 2 }
      quiet: { told: _x20 2x3 3x400 }
      says: { "Region east is at epoch 2, and this one is not": peer=east }
      when: [45s]
    # This one has failed to take over what it hears; what is not heard of says nothing.
    - fires: { told: 4 }
      quiet: { told: 3x10 stale }
      says: { "Region east is at epoch 4, and this one is not": peer=east }
      when: [45s]
