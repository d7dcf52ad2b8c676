# What links from east to west add to the definitions of both regions; `test_links.py` says what is left out.

every shovel:
  { src-protocol: amqp091, src-predeclared: true, src-prefetch-count: 1000, src-delete-after: never,
    dest-protocol: amqp091, dest-uri: "amqp:///shop", dest-predeclared: true, dest-add-forward-headers: false,
    dest-add-timestamp-header: false, ack-mode: on-confirm, reconnect-delay: 5 }

federation:
  east: &federated
    connections of link:east.west:1: 8
    rights of link:east.west:1:
      - '^(federation: .+ -> (warren\-dev\-west)( [ABC])?)$'
      - '^(federation: .+ -> (warren\-dev\-west)( [ABC])?)$'
      - '^(federation: .+ -> (warren\-dev\-west)( [ABC])?|warren\.heartbeat|(?!warren[.]|federation: |amq[.])(?=.*(?:^orders$)).+)$'
    exchange warren.heartbeat: fanout
    # With reject-publish a full one would have the primary's publishers nacked, and after twenty cuts a
    # quorum queue would drop what it had handed out each time.
    'warren.backlog.west of queues ^federation: (orders) -> warren\-dev\-west$':
      { max-length-bytes: 1000, overflow: reject-publish, delivery-limit: -1 }
    'warren.heartbeat.west of queues ^federation:\ warren\.heartbeat\ \->\ warren\-dev\-west$': &beats
      { max-length: 100, message-ttl: 60000, overflow: drop-head }
  west: &federating
    exchange warren.heartbeat: fanout
    queue warren.heartbeats: { x-queue-type: quorum }
    warren.heartbeat to warren.heartbeats: ""
    federation-upstream east:
      { prefetch-count: 1000, reconnect-delay: 5, ack-mode: on-confirm, trust-user-id: false, max-hops: 1,
        queue-type: quorum, resource-cleanup-mode: never }
    federation-upstream-set east: [{ upstream: east }]
    # The link's own max_hops would bring the beats of others by it.
    federation-upstream-set warren.heartbeat: [{ upstream: east, max-hops: 1, message-ttl: 60000 }]
    warren.federation.orders of exchanges ^(orders)$: { federation-upstream-set: east }
    warren.federation.warren.heartbeat of exchanges ^(warren\.heartbeat)$:
      { federation-upstream-set: warren.heartbeat }
    warren.heartbeats of queues ^(warren\.heartbeats)$: *beats

federation with a bound of its own:
  east:
    <<: *federated
    'warren.backlog.west of queues ^federation: (orders) -> warren\-dev\-west$':
      { max-length-bytes: 500000000, overflow: reject-publish, delivery-limit: -1, message-ttl: 604800000 }
  west: *federating # a link that says another age than its queue was made with would be refused

queue federation:
  east:
    connections of link:east.west:1: 4
    rights of link:east.west:1: [^$, ^$, '^((?!warren[.]|federation: |amq[.])(?=.*(?:^work$)).+)$']
  west:
    federation-upstream east.queues:
      { prefetch-count: 1000, reconnect-delay: 5, ack-mode: on-confirm, trust-user-id: false,
        consumer-tag: warren.west }
    federation-upstream-set east.queues: [{ upstream: east.queues }]
    policy of queue work: { federation-upstream-set: east.queues }

shovel that moves:
  east: { "connections of link:east.west:1": 4, "rights of link:east.west:1": [^$, ^$, ^(work)$] }
  west:
    shovel warren.shovel.east.s:
      { src-queue: work, src-prefetch-count: 7, src-delete-after: 3, dest-queue: work }

shovel that copies:
  east:
    connections of link:east.west:1: 4
    rights of link:east.west:1: [^$, ^$, '^(warren\.tee\.west\.shovel:s)$']
    queue warren.tee.west.shovel:s: { x-queue-type: quorum, x-delivery-limit: -1 }
    orders to warren.tee.west.shovel:s: "#"
    warren.tee.west.shovel:s of queues ^warren\.tee\.west\.shovel:s$:
      { max-length-bytes: 5000000, overflow: drop-head, message-ttl: 3600000 }
  west:
    shovel warren.shovel.east.s: { src-queue: "warren.tee.west.shovel:s", dest-exchange: orders }

shovel from a stream:
  east: { "connections of link:east.west:1": 4, "rights of link:east.west:1": [^$, ^$, ^(log)$] }
  west:
    shovel warren.shovel.east.s:
      { src-queue: log, src-consumer-args: { x-stream-offset: 2h }, dest-queue: work }
