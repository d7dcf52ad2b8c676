# The rules about queues, from rabbitmq_prometheus' page /metrics/detailed, and from the agent.
# ../templates.py has the format of this file.

- section: Queues

# Streams have no length here, since they keep consumed messages.
- record: warren:queue_messages_ready
  expr: >-
    max by (vhost, queue) (rabbitmq_detailed_queue_messages_ready{job="warren-queues"})
    unless on (vhost, queue) rabbitmq_detailed_queue_info{job="warren-queues",queue_type="rabbit_stream_queue"}
    or max by (vhost, queue) (warren_client_queue_messages_ready{job="warren-warden"})

- record: warren:queue_messages_unacknowledged
  expr: >-
    max by (vhost, queue) (rabbitmq_detailed_queue_messages_unacked{job="warren-queues"})
    unless on (vhost, queue) rabbitmq_detailed_queue_info{job="warren-queues",queue_type="rabbit_stream_queue"}
    or max by (vhost, queue) (warren_client_queue_messages_unacknowledged{job="warren-warden"})

- record: warren:queue_oldest_message_age_seconds
  expr: >-
    max by (vhost, queue) (warren_queue_oldest_message_age_seconds{job="warren-warden"})
    or max by (vhost, queue) (warren_client_queue_oldest_message_age_seconds{job="warren-warden"})

# RabbitMQ counts a member whose process has ended as long as its broker runs; the agent does not.
- record: warren:queue_members
  expr: >-
    (max by (vhost, queue) (warren_queue_members_running{job="warren-warden"}) <
    count by (vhost, queue) (rabbitmq_detailed_queue_info{job="warren-queues",queue_type="rabbit_quorum_queue"})) or
    count by (vhost, queue) (rabbitmq_detailed_queue_info{job="warren-queues",queue_type="rabbit_quorum_queue"})

- insert: queue_settings

- alert: QueueDeep
  expr: >-
    warren:queue_messages_ready{queue!~"warren[.].+|federation: .+"} > ${thresholds.queue_ready}
    unless on (vhost, queue) warren:queue_of_dead_letters
  for: 5m
  severity: warning
  summary: "{{ $value }} messages are ready in queue {{ $labels.queue }} of vhost {{ $labels.vhost }}"
  description: Consumers are slower than publishers, or there are none.
  remedy: Look at the queue's consumers first, then at its publishers.
  runbook: |2
        kubectl --namespace rabbitmq exec rabbitmq-0 -- rabbitmqctl list_queues --vhost shop name messages consumers

- alert: QueueUnacknowledged
  expr: >-
    warren:queue_messages_unacknowledged{queue!~"warren[.].+|federation: .+"} > ${thresholds.queue_unacknowledged}
  for: 5m
  severity: warning
  summary: "{{ $value }} messages of queue {{ $labels.queue }} of vhost {{ $labels.vhost }} are unacknowledged"
  description: >-
    Consumers hang, or prefetch more than they can process. After the consumer timeout RabbitMQ closes their channels
    and delivers all of it again.
  remedy: Look at the consumers, and at their prefetch.
  runbook: |
    Since RabbitMQ 4.3 only quorum queues have a consumer timeout: consumers of classic queues and streams can hang
    forever. So can consumers of [converted queues](converted-queues.md), unless a policy sets `consumer-timeout`.

- alert: QueueOld
  expr: >-
    warren:queue_oldest_message_age_seconds{queue!~"warren[.].+|federation: .+"} > ${thresholds.queue_age.seconds}
    unless on (vhost, queue) warren:queue_of_dead_letters${unless_delayed}
  for: 1m
  severity: warning
  summary: >-
    The oldest message in queue {{ $labels.queue }} of vhost {{ $labels.vhost }} is {{ $value | humanizeDuration }} old
  description: >-
    No consumer has acknowledged the message: consumers are slow or gone, or they requeue it again and again.
  remedy: Look at the queue's consumers, and at its oldest message.
  runbook: |
    A message that crashes its consumers comes back for ever, unless the queue has a dead-letter exchange or a
    `delivery_limit`: see [Defaults](policies.md#defaults).
    [Queues of dead letters](monitoring.md#retries-and-dead-letters) are left out, and a retry queue's TTL is added to
    the threshold.

- alert: QueuesUnwatched
  expr: max(warren_client_queues_capped{job="warren-warden"}) == 1
  for: 15m
  severity: warning
  summary: Applications have declared more than 500 queues, and only the 500 deepest are watched
  description: An old message in one of the other queues raises no alert, and the dashboards' sums leave them out.
  remedy: Delete queues that nobody uses, or declare those that matter in their vhost's `queues`.

- alert: QueueFilling
  if: has_max_length
  expr: >-
    (warren:queue_messages_ready + warren:queue_messages_unacknowledged) / on (vhost, queue) warren:queue_max_length
    > ${thresholds.queue_filling}
  for: 2m
  severity: warning
  summary: >-
    Queue {{ $labels.queue }} of vhost {{ $labels.vhost }} is at {{ $value | humanizePercentage }} of its max-length
  description: When it is full, it refuses publishers or drops its oldest messages, as its overflow setting says.
  remedy: Look at the queue's consumers, or raise its max_length.

- alert: DeadLetters
  if: has_dead_letters
  expr: delta(warren:queue_messages_ready[15m]) > 0 and on (vhost, queue) warren:queue_of_dead_letters
  for: 0s
  severity: warning
  summary: Dead letters arrive in queue {{ $labels.queue }} of vhost {{ $labels.vhost }}
  description: Consumers rejected messages, messages reached their delivery limit, or they expired.
  remedy: The header x-death of a message says from which queue it came, and why.
  runbook: |
    Dead letters are not delivered to anyone. Once the consumers can process them, send them back with
    [`warren queues redrive`](monitoring.md#look-into-a-queue).

- alert: DeadLettersStuck
  expr: max by (vhost, queue) (warren_queue_dead_letters_waiting{job="warren-warden"}) > 0
  for: 10m
  severity: warning
  summary: "{{ $value }} dead letters can't leave queue {{ $labels.queue }} of vhost {{ $labels.vhost }}"
  description: >-
    The dead-letter exchange has no route for them, or leads to a full queue. They wait on disk, and count towards the
    queue's length limit.
  remedy: Bind a queue to the dead-letter exchange, or make room in the queue that is bound.
  runbook: |
    RabbitMQ tries again every three minutes. A message that has expired in every queue of a circle has no route either.
    Purging the queue deletes its dead letters together with its ready messages.

- alert: QueueMemberMissing
  if: has_several_members
  expr: ${members_missing}
  for: 2m
  severity: warning
  summary: Quorum queue {{ $labels.queue }} of vhost {{ $labels.vhost }} has only {{ $value }} running members
  description: It goes on while a majority of its members runs; the next loss may stop it.
  remedy: Bring the broker back, or let the queue grow onto another one.

- alert: QueueWithoutMajority
  if: has_several_members
  expr: ${members_without_majority}
  for: 30s
  severity: critical
  summary: >-
    Quorum queue {{ $labels.queue }} of vhost {{ $labels.vhost }} has no majority ({{ $value }} members run)
  description: >-
    It takes and delivers nothing until a majority of its members is back. No confirmed message is lost.
  remedy: Bring the brokers back that have its members.
  runbook: |
    To list the members:

        kubectl --namespace rabbitmq exec rabbitmq-0 -- rabbitmq-queues quorum_status orders.work --vhost shop

    The alert counts running members only: a member whose process has ended is missing even if its broker runs.
