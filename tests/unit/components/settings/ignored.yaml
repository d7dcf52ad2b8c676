# Vhosts, each with the keys that are `refused` or `warned` of, and a part of each text. `in_effect` has the
# values that queues then get, and `alternates` the exchanges' alternate exchanges.

- name: a policy for all queues with only keys of streams
  queues: { work: { max_length: 10 }, log: { type: stream } }
  policies: { old: { pattern: .*, definition: { max-age: 7D } } }

- name: a key of streams voids no limit for a quorum queue
  queues: { work: {}, log: { type: stream } }
  policies: { old: { pattern: .*, definition: { max-age: 7D, max-length-bytes: 9 } } }
  in_effect:
    work: { max-length-bytes: 9, overflow: reject-publish, delivery-limit: -1 }
    log: { max-length-bytes: 9, max-age: 7D }

- name: a limit that refuses new messages gives no stream a retention
  queues: { log: { type: stream } }
  policies: { all: { pattern: .*, definition: { max-length-bytes: 9, overflow: reject-publish } } }
  in_effect: { log: {} }

- name: a lower policy takes the place of one with dead letters
  queues: { replies: { type: classic } }
  policies:
    quorum: { pattern: .*, priority: 1, definition: { delivery-limit: 5, dead-letter-exchange: "" } }
    rest: { pattern: .*, definition: { max-length: 1000 } }
  refused: { policies.quorum.definition: and no dead-letter-exchange }

- name: the defaults of each kind of queue
  queues:
    plain: {}
    limited: { max_length: 9 }
    latest: { max_length: 9, overflow: drop-head, dead_letter_exchange: "" }
    dead: { dead_letter_exchange: "" }
    lossy: { dead_letter_exchange: "", dead_letter_strategy: at-most-once }
    classic: { type: classic, max_length_bytes: 9, dead_letter_exchange: "" }
    converted: { converted: true, dead_letter_exchange: "" }
    by arguments:
      arguments: { x-dead-letter-exchange: "", x-overflow: reject-publish, x-dead-letter-strategy: at-least-once }
    counted: { arguments: { x-delivery-limit: 50 } }
  in_effect:
    plain: { delivery-limit: -1 }
    limited: { max-length: 9, overflow: reject-publish, delivery-limit: -1 }
    latest: { max-length: 9, overflow: drop-head, dead-letter-exchange: "" }
    dead: &safe { dead-letter-exchange: "", overflow: reject-publish, dead-letter-strategy: at-least-once }
    lossy: { dead-letter-exchange: "", dead-letter-strategy: at-most-once }
    classic: { max-length-bytes: 9, overflow: reject-publish, dead-letter-exchange: "" }
    converted: { <<: *safe, delivery-limit: -1 }
    by arguments: { <<: *safe, delivery-limit: 20 }
    counted: { delivery-limit: 50 }

- name: a policy has the name of another one's part
  queues: { a: {}, b: {} }
  policies:
    p: { pattern: a, definition: { message-ttl: 1 } }
    p [quorum]: { pattern: b, apply_to: quorum_queues, definition: { message-ttl: 2 } }
  in_effect: { a: { message-ttl: 1, delivery-limit: -1 }, b: { message-ttl: 2, delivery-limit: -1 } }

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

- name: a policy that no queue type takes whole
  queues: { work: { type: classic }, log: { type: stream } }
  policies: { both: { pattern: .*, definition: { max-age: 7D, message-ttl: 9 } } }
  in_effect: { work: { message-ttl: 9 }, log: { max-age: 7D } }

- name: an operator policy is not skipped either
  queues: { cache: { type: classic } }
  operator_policies: { cap: { pattern: cache, definition: { delivery-limit: 3, max-length: 9 } } }
  in_effect: { cache: { max-length: 9, overflow: reject-publish } }

- name: operator policies tie
  queues: { work: {} }
  operator_policies:
    a: { pattern: work, definition: { max-length: 1 } }
    b: { pattern: w, definition: { max-length: 2 } }
  refused: { operator_policies.a.priority: only one of them applies }

- name: policies tie for an exchange
  exchanges: { in: {}, one: {}, two: {} }
  policies:
    a: { pattern: ^in, apply_to: exchanges, definition: { alternate-exchange: one } }
    b: { pattern: ^i, apply_to: all, definition: { alternate-exchange: two } }
  refused: { policies.a.priority: the exchange 'in' }

- name: policies tie below a skipped one
  queues: { work: {} }
  policies:
    a: { pattern: work, definition: { max-length: 1 } }
    b: { pattern: w, definition: { max-length: 2 } }
    old: { pattern: .*, priority: 1, definition: { max-age: 7D } }
  refused: { policies.a.priority: only one of them applies }

- name: policies tie below one for another queue type
  queues: { work: {} }
  policies:
    a: { pattern: work, definition: { max-length: 1 } }
    b: { pattern: w, definition: { max-length: 2 } }
    old: { pattern: .*, apply_to: streams, priority: 1, definition: { max-age: 7D } }
  refused: { policies.a.priority: only one of them applies }

- name: operator policies of different regions do not tie
  queues: { work: {} }
  operator_policies:
    a: { pattern: work, regions: [east], definition: { max-length: 1 } }
    b: { pattern: work, regions: [west], definition: { max-length: 2 } }

- name: a policy for all hides no alternate exchange
  exchanges: { in: {}, rest: {} }
  policies:
    limit: { pattern: .*, apply_to: all, priority: 1, definition: { max-length: 1 } }
    rest: { pattern: ^in$, apply_to: exchanges, definition: { alternate-exchange: rest } }
  alternates: { in: rest }

- name: a policy for all hides a queue's dead-letter exchange
  queues: { work: {} }
  policies:
    rest: { pattern: .*, apply_to: all, priority: 1, definition: { alternate-exchange: amq.fanout } }
    dead: { pattern: .*, definition: { dead-letter-exchange: "" } }
  refused: { policies.rest.apply_to: keeps 'dead' from it }

- name: an exchange has its own alternate exchange in place of a hidden policy's
  exchanges: { in: { alternate_exchange: rest }, rest: {} }
  policies:
    limit: { pattern: .*, apply_to: all, priority: 1, definition: { max-length: 1 } }
    rest: { pattern: ^in$, apply_to: exchanges, definition: { alternate-exchange: rest } }

- name: an operator policy caps a queue at the value of a policy
  queues: { work: { max_length: 99 } }
  policies: { all: { pattern: .*, definition: { max-length: 9 } } }
  operator_policies: { cap: { pattern: work, definition: { max-length: 9 } } }
  warned: { queues.work.max_length: from the operator policy 'cap' }

- name: an operator policy overrides no delivery limit
  queues: { outbox: { delivery_limit: -1 } }
  operator_policies: { poison: { pattern: ^outbox$, definition: { delivery-limit: 3 } } }
  warned: { queues.outbox.delivery_limit: gets delivery-limit 3 from the operator policy 'poison' }

- name: a queue's own values win over a policy, below an operator policy
  queues: { work: { max_length: 50, arguments: { x-message-ttl: 5 } } }
  policies: { all: { pattern: .*, definition: { max-length: 9, message-ttl: 9 } } }
  operator_policies: { cap: { pattern: work, definition: { max-length: 99 } } }

- name: a policy overrides no queue's own overflow
  queues:
    work: { arguments: { x-overflow: reject-publish } }
    cache: { type: classic, arguments: { x-overflow: reject-publish } }
  policies: { all: { pattern: .*, definition: { overflow: drop-head } } }
  in_effect: { work: { overflow: reject-publish, delivery-limit: -1 }, cache: { overflow: reject-publish } }

- name: an operator policy makes a queue drop that should refuse
  queues: { work: { max_length: 9, overflow: reject-publish } }
  operator_policies: { cap: { pattern: work, definition: { overflow: drop-head } } }
  refused: { queues.work.overflow: gets overflow drop-head from the operator policy 'cap' }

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
  in_effect: { work: { max-length: 9, overflow: reject-publish, delivery-limit: -1 } }

- name: reject-publish-dlx is meant for quorum queues
  queues: { work: {} }
  policies: { full: { pattern: .*, apply_to: quorum_queues, definition: { overflow: reject-publish-dlx } } }
  in_effect: { work: { overflow: reject-publish, delivery-limit: -1 } }

- name: at-least-once without reject-publish
  queues: { work: { dead_letter_exchange: "", arguments: { x-dead-letter-strategy: at-least-once } } }
  in_effect: { work: *safe }

- name: at-least-once with drop-head
  queues: { work: { dead_letter_exchange: "", dead_letter_strategy: at-least-once, overflow: drop-head } }
  refused: { queues.work.dead_letter_strategy: falls back to at-most-once }

- name: at-least-once without a dead-letter exchange
  queues: { work: { dead_letter_strategy: at-least-once } }
  refused: { queues.work.dead_letter_strategy: has no dead-letter-exchange }

- name: dead letters that no declared binding takes
  exchanges: { dead: { type: direct }, theirs: { type: direct } }
  queues:
    retry: {}
    typo: { dead_letter_exchange: dead, dead_letter_routing_key: retyr }
    by name: { dead_letter_exchange: "", dead_letter_routing_key: retr }
    waits: { dead_letter_exchange: dead, dead_letter_routing_key: bound.by.an.application }
    drops: { type: classic, dead_letter_exchange: dead, dead_letter_routing_key: nowhere }
    right: { dead_letter_exchange: dead, dead_letter_routing_key: retry }
    unknown: { dead_letter_exchange: theirs, dead_letter_routing_key: retyr }
  bindings: [{ exchange: dead, queue: retry, routing_key: retry }]
  refused:
    queues.typo.dead_letter_routing_key: did you mean 'retry'?
    queues.by name.dead_letter_routing_key: did you mean 'retry'?
    queues.drops.dead_letter_routing_key: no declared binding of 'dead' takes the key 'nowhere'
  warned: { queues.waits.dead_letter_routing_key: no declared binding of 'dead' }

- name: dead letters have a route in one region only
  queues: { work: { type: classic, dead_letter_exchange: amq.direct, dead_letter_routing_key: dead }, parked: {} }
  bindings:
    - { exchange: amq.direct, queue: parked, routing_key: dead, regions: [east] }
    - { exchange: amq.direct, queue: parked, routing_key: other }
  refused: { queues.work.dead_letter_routing_key: no declared binding }

- name: at-least-once as a default for the queues with dead letters
  queues: { work: { dead_letter_exchange: "" }, parked: {} }
  policies: { safe: { pattern: .*, definition: { dead-letter-strategy: at-least-once, overflow: reject-publish } } }

- name: keys that lack another one
  queues: { work: { arguments: { x-delayed-retry-type: all } } }
  policies: { dead: { pattern: .*, definition: { dead-letter-routing-key: parked } } }
  warned:
    queues.work.arguments.x-delayed-retry-type: has no delayed-retry-min
    policies.dead.definition.dead-letter-routing-key: has no dead-letter-exchange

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
  refused: { "bindings[1]": with the weight 1 too }

- name: an argument of another exchange type
  exchanges: { in: { arguments: { hash-header: id } }, ring: { arguments: { hash-header: id } } }
  queues: { a: {} }
  bindings: [{ exchange: ring, queue: a, routing_key: "1" }]
  warned: { exchanges.in.arguments.hash-header: x-consistent-hash }
  refused: { exchanges.ring.arguments.hash-header: x-consistent-hash }

- name: bindings that match no message
  queues: { a: {} }
  bindings:
    - { exchange: amq.headers, queue: a, arguments: { x-tenant: one } }
    - { exchange: amq.headers, queue: a, arguments: { x-match: any } }
    - { exchange: amq.headers, queue: a, arguments: { x-match: all-with-x, x-tenant: one } }
    - { exchange: amq.direct, queue: a }
  refused: { "bindings[1].arguments": matches no message, "bindings[3].routing_key": "routing_key: a" }

- name: filters that the exchange does not read
  queues: { a: {} }
  bindings:
    - { exchange: amq.fanout, queue: a, routing_key: eu }
    - { exchange: amq.topic, queue: a, arguments: { region: eu } }
    - { exchange: amq.fanout, queue: a, routing_key: a }
    - { exchange: amq.direct, queue: a, routing_key: "0", arguments: { x-stream-partition-order: 0 } }
  refused: { "bindings[0].routing_key": filters no messages, "bindings[1].arguments": filters no messages }
  warned: { "bindings[2].routing_key": filters no messages }
