# Vhosts, each with the keys that `rules/ignored/` finds, and a part of each text. The policy pack reports
# `violations`, and not those that are only `warned` of.

- name: a policy for all queues with only keys of streams
  queues: { work: { max_length: 10 }, log: { type: stream } }
  policies: { old: { pattern: .*, definition: { max-age: 7D } } }

- name: a key of streams voids a limit for a quorum queue
  queues: { work: {} }
  policies: { old: { pattern: .*, definition: { max-age: 7D, max-length-bytes: 9 } } }
  violations: { policies.old.definition: so it gets no max-length-bytes }

- name: a skipped policy below the one that applies
  queues: { work: {} }
  policies:
    old: { pattern: .*, definition: { max-age: 7D, max-length-bytes: 9 } }
    own: { pattern: work, priority: 1, definition: { max-length: 5 } }

- name: a queue falls back to the policy below a skipped one
  queues: { work: {}, replies: { type: classic } }
  policies:
    quorum: { pattern: .*, priority: 1, definition: { delivery-limit: 5, max-length: 100000 } }
    rest: { pattern: .*, definition: { max-length: 1000 } }

- name: queues have their own limits in place of a skipped policy's
  queues: { a: { type: classic, arguments: { x-max-length: 100 } }, b: { type: classic, max_length: 100 } }
  policies: { all: { pattern: .*, definition: { delivery-limit: 5, max-length: 1000 } } }

- name: an operator policy has the limit of a skipped policy
  queues: { cache: { type: classic } }
  policies: { all: { pattern: .*, definition: { delivery-limit: 5, max-length: 9 } } }
  operator_policies: { cap: { pattern: cache, definition: { max-length: 9 } } }

- name: a policy that no queue type takes
  policies: { both: { pattern: .*, definition: { max-age: 7D, message-ttl: 9 } } }
  violations: { policies.both.definition: to no queue }

- name: an operator policy is skipped too
  queues: { cache: { type: classic } }
  operator_policies: { cap: { pattern: cache, definition: { delivery-limit: 3, max-length: 9 } } }
  violations: { operator_policies.cap.definition: does not support delivery-limit }

- name: operator policies tie
  queues: { work: {} }
  operator_policies:
    a: { pattern: work, definition: { max-length: 1 } }
    b: { pattern: w, definition: { max-length: 2 } }
  violations: { operator_policies.a.priority: only one of them applies }

- name: policies tie for an exchange
  exchanges: { in: {}, one: {}, two: {} }
  policies:
    a: { pattern: ^in, apply_to: exchanges, definition: { alternate-exchange: one } }
    b: { pattern: ^i, apply_to: all, definition: { alternate-exchange: two } }
  violations: { policies.a.priority: the exchange 'in' }

- name: policies tie below a skipped one
  queues: { work: {} }
  policies:
    a: { pattern: work, definition: { max-length: 1 } }
    b: { pattern: w, definition: { max-length: 2 } }
    old: { pattern: .*, priority: 1, definition: { max-age: 7D } }
  violations: { policies.a.priority: only one of them applies }

- name: policies tie below one for another queue type
  queues: { work: {} }
  policies:
    a: { pattern: work, definition: { max-length: 1 } }
    b: { pattern: w, definition: { max-length: 2 } }
    old: { pattern: .*, apply_to: streams, priority: 1, definition: { max-age: 7D } }
  violations: { policies.a.priority: only one of them applies }

- name: operator policies of different regions do not tie
  queues: { work: {} }
  operator_policies:
    a: { pattern: work, regions: [east], definition: { max-length: 1 } }
    b: { pattern: work, regions: [west], definition: { max-length: 2 } }

- name: a policy for all hides an alternate exchange
  exchanges: { in: {}, rest: {} }
  policies:
    limit: { pattern: .*, apply_to: all, priority: 1, definition: { max-length: 1 } }
    rest: { pattern: ^in$, apply_to: exchanges, definition: { alternate-exchange: rest } }
  violations: { policies.limit.apply_to: keeps 'rest' from it }

- name: an exchange has its own alternate exchange in place of a hidden policy's
  exchanges: { in: { alternate_exchange: rest }, rest: {} }
  policies:
    limit: { pattern: .*, apply_to: all, priority: 1, definition: { max-length: 1 } }
    rest: { pattern: ^in$, apply_to: exchanges, definition: { alternate-exchange: rest } }

- name: an operator policy caps a queue at the value of a policy
  queues: { work: { max_length: 99 } }
  policies: { all: { pattern: .*, definition: { max-length: 9 } } }
  operator_policies: { cap: { pattern: work, definition: { max-length: 9 } } }
  violations: { queues.work.max_length: from the operator policy 'cap' }

- name: an operator policy overrides no delivery limit
  queues: { outbox: { delivery_limit: -1 } }
  operator_policies: { poison: { pattern: ^outbox$, definition: { delivery-limit: 3 } } }
  violations: { queues.outbox.delivery_limit: gets delivery-limit 3 from the operator policy 'poison' }

- name: a queue's own values win over a policy, below an operator policy
  queues: { work: { max_length: 50, arguments: { x-message-ttl: 5 } } }
  policies: { all: { pattern: .*, definition: { max-length: 9, message-ttl: 9 } } }
  operator_policies: { cap: { pattern: work, definition: { max-length: 99 } } }

- name: a policy overrides a quorum queue's overflow, and not a classic queue's
  queues:
    work: { arguments: { x-overflow: reject-publish } }
    cache: { type: classic, arguments: { x-overflow: reject-publish } }
  policies: { all: { pattern: .*, definition: { overflow: drop-head } } }
  warned: { queues.work.arguments.x-overflow: gets overflow drop-head from the policy 'all' }

- name: a policy raises a stream's limit
  queues: { log: { type: stream, arguments: { x-max-length-bytes: 9 } } }
  policies: { all: { pattern: .*, definition: { max-length-bytes: 99 } } }
  warned: { queues.log.arguments.x-max-length-bytes: gets max-length-bytes 99 }

- name: an operator policy caps a policy that a queue's own policy repeats
  queues: { work: { message_ttl: 1h } }
  policies: { all: { pattern: .*, definition: { max-length: 99 } } }
  operator_policies: { cap: { pattern: work, definition: { max-length: 9 } } }
  warned: { policies.all.definition.max-length: gets max-length 9 }

- name: an operator policy caps a policy, and loses to a classic queue's overflow
  queues: { cache: { type: classic, arguments: { x-overflow: drop-head } } }
  policies: { all: { pattern: .*, definition: { max-length: 99 } } }
  operator_policies: { cap: { pattern: cache, definition: { max-length: 9, overflow: reject-publish } } }
  warned:
    policies.all.definition.max-length: gets max-length 9
    operator_policies.cap.definition.overflow: from its own argument

- name: reject-publish-dlx reaches a quorum queue that is never full
  queues: { work: {} }
  policies: { full: { pattern: .*, definition: { overflow: reject-publish-dlx } } }

- name: reject-publish-dlx reaches a quorum queue with a limit
  queues: { work: { max_length: 9 } }
  policies: { full: { pattern: .*, definition: { overflow: reject-publish-dlx } } }
  violations: { policies.full.definition.overflow: drops its oldest }

- name: reject-publish-dlx is meant for quorum queues
  policies: { full: { pattern: .*, apply_to: quorum_queues, definition: { overflow: reject-publish-dlx } } }
  violations: { policies.full.definition.overflow: drop their oldest }

- name: at-least-once without reject-publish
  queues: { work: { dead_letter_exchange: "", arguments: { x-dead-letter-strategy: at-least-once } } }
  violations: { queues.work.arguments.x-dead-letter-strategy: falls back to at-most-once }

- name: at-least-once as a default for the queues with dead letters
  queues: { work: { dead_letter_exchange: "" }, parked: {} }
  policies: { safe: { pattern: .*, definition: { dead-letter-strategy: at-least-once, overflow: reject-publish } } }

- name: keys that lack another one
  queues: { work: { arguments: { x-delayed-retry-type: all } } }
  policies: { dead: { pattern: .*, definition: { dead-letter-routing-key: parked } } }
  violations: { queues.work.arguments.x-delayed-retry-type: has no delayed-retry-min }
  warned: { policies.dead.definition.dead-letter-routing-key: has no dead-letter-exchange }

- name: keys of RabbitMQ 3
  queues: { work: { arguments: { x-max-in-memory-length: 5 } } }
  policies: { lazy: { pattern: .*, definition: { queue-mode: lazy } } }
  warned:
    queues.work.arguments.x-max-in-memory-length: no effect in RabbitMQ 4
    policies.lazy.definition.queue-mode: no effect in RabbitMQ 4

- name: more than the brokers do
  queues: { work: { arguments: { x-quorum-initial-group-size: 5 } }, cache: { type: classic } }
  policies:
    members: { pattern: work, definition: { target-group-size: 3 } }
    slow: { pattern: cache, definition: { consumer-timeout: 9 } }
  warned:
    queues.work.arguments.x-quorum-initial-group-size: only 3
    policies.members.definition.target-group-size: continuous_membership_reconciliation
    policies.slow.definition.consumer-timeout: since RabbitMQ 4.3

- name: two weights for one queue
  exchanges: { ring: { type: x-consistent-hash } }
  queues: { a: {} }
  bindings: [{ exchange: ring, queue: a, routing_key: "1" }, { exchange: ring, queue: a, routing_key: "2" }]
  violations: { "bindings[1]": with the weight 1 too }

- name: an argument of another exchange type
  exchanges: { in: { arguments: { hash-header: id } } }
  violations: { exchanges.in.arguments.hash-header: x-consistent-hash }

- name: headers that are not compared
  queues: { a: {} }
  bindings:
    - { exchange: amq.headers, queue: a, arguments: { x-tenant: one } }
    - { exchange: amq.headers, queue: a, arguments: { x-match: any } }
    - { exchange: amq.headers, queue: a, arguments: { x-match: all-with-x, x-tenant: one } }
  violations: { "bindings[0].arguments.x-tenant": all-with-x, "bindings[1].arguments": matches no message }

- name: filters that the exchange does not read
  queues: { a: {} }
  bindings:
    - { exchange: amq.fanout, queue: a, routing_key: eu }
    - { exchange: amq.topic, queue: a, arguments: { region: eu } }
  warned: { "bindings[0].routing_key": selects no messages, "bindings[1].arguments": select no messages }
