# Changes that lose something or let somebody in, and what is said of them: one regular expression a line.
# A plan takes most of a test's time, so that changes which leave one another alone are planned together.
#
# `before` and `change` are laid over a stack's settings: null takes one away, and a list's members go by
# their places. `before` is in both versions.

- stack: shop
  change:
    warren:broker: { image: "rabbitmq:4.2-management", version: "4.2", storage: 5Gi,
      service: { allowed_sources: [0.0.0.0/0] }, configuration: { max_message_size: 2048 } }
    warren:links: { 0: { ack_mode: no-ack } }
    warren:topology:
      users: { producer: { role: administrator, vhosts: null }, consumer: { role: consumer } }
      vhosts:
        audit: null
        shop:
          queues:
            orders.work: { message_ttl: 1h, max_length: 10, max_length_bytes: 1000, overflow: drop-head, delivery_limit: 2 }
  says: |
    RabbitMQ is downgraded, rabbitmq:4\.4\.2-management -> rabbitmq:4\.2-management, which it does not
    A PersistentVolumeClaim can't shrink
    The AMQPS load balancer is opened to the public internet
    Port 5671 is opened to the public internet
    max_message_size 16777216 -> 2048: publishing a larger message closes
    ack-mode on-confirm -> no-ack
    User 'producer' becomes an administrator
    Vhost 'audit' is no longer declared
    message-ttl none -> 1 h
    max-length 1,000 -> 10: messages beyond this limit are dropped
    max-length-bytes none -> 1,000
    delivery-limit -1 -> 2.*dropped

- stack: shop
  change:
    warren:domain: amqp.example.org
    warren:broker:
      image: registry.example/mq@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
      network_policies: false
      resources: { memory: 1Gi }
      placement: { host: preferred }
      configuration: { consumer_timeout: 60000, disk_free_limit: 1Gi }
    warren:dr: { standby: [] }
    warren:topology:
      users: { producer: { role: producer }, consumer: { role: consumer }, boss: { role: administrator } }
      vhosts:
        shop:
          exchanges: { refunds: { type: fanout } }
          policies: { old: { pattern: ^refunds$, definition: { expires: 60000 } } }
  says: |
    All host names change from mq\.example\.com to amqp\.example\.org
    The certificate no longer contains amqp\.mq\.example\.com, east\.mq\.example\.com
    its tag does not say RabbitMQ's version
    ports that this policy closed are open to all pods
    Brokers get less memory
    Brokers may share a node
    consumer_timeout .*-> 60000
    disk_free_limit\.absolute
    No longer standby: west\. No standby is left
    User 'boss' becomes an administrator
    Exchange 'shop/refunds': type can't be changed from topic to fanout
    expires none -> 1 min: a queue without consumers is deleted

- stack: shop
  change:
    warren:broker: { replicas: 1 }
    warren:dr: { primary: west, standby: [east] }
    warren:topology:
      vhosts:
        shop:
          exchanges: { refunds: null }
          queues: { orders.work: { type: classic } }
          bindings: { 1: null }
  says: |
    2 of 3 brokers are removed
    The primary becomes west, but dr\.epoch stays 1.*Set dr\.epoch to 2
    Exchange 'shop/refunds' is no longer declared
    Queue 'shop/orders\.work': x-queue-type can't be changed from quorum to classic

- stack: shop
  before:
    warren:topology: { users: { producer: { vhosts: [shop, audit] } } }
  change:
    warren:links: []
    warren:topology:
      users: { producer: { vhosts: [shop] } }
      vhosts: { shop: { bindings: { 1: null } } }
  says: |
    Link east -> west \(vhost shop\) is removed: .*west is a standby: after a failover it lacks
    ^User 'producer' loses its permissions in vhost 'audit'\.$
    Binding 'shop/refunds -> refunds by '#'' is removed: queue 'refunds' gets no more

- stack: shop
  before:
    warren:broker: { image: "rabbitmq:4.3.6-management" }
    warren:dr: { epoch: 3 }
    warren:links: { 0: { message_ttl: 7d } }
    warren:topology:
      vhosts: { shop: { queues: { orders.work: { message_ttl: 7d, dead_letter_exchange: refunds } } } }
  change:
    warren:broker: { image: "rabbitmq:4.3.4-management" }
    warren:dr: { epoch: 2 }
    warren:links: { 0: { message_ttl: 1s } }
    warren:topology:
      vhosts: { shop: { queues: { orders.work: { message_ttl: 1s, dead_letter_exchange: null } } } }
  says: |
    RabbitMQ is downgraded.*4\.3\.6.*4\.3\.4
    dr\.epoch is lowered, 3 -> 2
    Policy 'shop/warren.backlog.west', message-ttl 7 d -> 1 s: messages of that age expire
    message-ttl 7 d -> 1 s: messages of that age expire at once
    dead-letter-exchange refunds -> none

- stack: shop
  before:
    warren:broker: { image: "rabbitmq:4.1-management", version: "4.1" }
    warren:links: { 0: { exchanges: ^(orders|extra)$ } }
    warren:topology: { vhosts: { shop: { exchanges: { extra: {} } } } }
  change:
    warren:broker: { image: "rabbitmq:4.3-management", version: "4.3" }
    warren:links: { 0: { exchanges: ^orders$ } }
  says: |
    skips a series.*Upgrade to 4\.2 first
    linked what matches '\^\(extra\)\$'; this is no longer linked

- stack: shop
  before: { "warren:links": [] }
  change: { "warren:dr": { shape: null } }
  says: |
    connection_max none -> 0: fencing is turned on

- stack: shop
  before: { "warren:dr": { shape: active-passive }, "warren:links": [] }
  change: { "warren:dr": { shape: none } }
  says: |
    connection_max 0 -> none: fencing is turned off

- stack: trading
  change:
    warren:naming: { record: broker }
    warren:regions:
      use1: { kubernetes: "1.34", storage: { reclaim: Delete } }
      weu: { network: { cidr: 10.40.0.0/16 }, protect: false }
    warren:topology:
      vhosts: { orders: { queues: { orders.work: { max_length: 10, overflow: drop-head } } } }
  says: |
    The DNS name amqp\.mq\.example\.com is removed
    Kubernetes is downgraded, 1\.[0-9]+ -> 1\.34
    is deleted with all messages
    A network's range can't be changed while it is in use \(10\.20\.0\.0/16 -> 10\.40
    It is no longer protected
    max-length 5,000,000 -> 10: messages beyond this limit are dropped at once

- stack: trading
  change:
    warren:naming: null
    # The entry is inside the cluster, which a linked region's can't be.
    warren:links: []
    warren:broker: { service: { type: ClusterIP } }
    warren:topology: { vhosts: { orders: { queues: { orders.work: { overflow: drop-head } } } } }
  says: |
    The DNS name amqp\.mq\.example\.com is removed
    Its address is lost: clients and links
    overflow reject-publish -> drop-head: a full queue drops its oldest

# And what is harmless: a longer queue, a failover, a narrower entry.

- stack: shop
  change:
    warren:broker: { service: { allowed_sources: [10.1.0.0/16] }, resources: { memory: 8Gi },
      configuration: { max_message_size: 33554432 } }
    warren:dr: { primary: west, standby: [east], epoch: 2 }
    warren:topology:
      users: { producer: { role: producer }, consumer: { role: consumer }, till: { role: producer, vhosts: [fresh] } }
      vhosts:
        fresh: { exchanges: { a: {} }, queues: { a: {} } }
        shop:
          exchanges: { fresh: {} }
          queues: { orders.work: { max_length: 2000 }, fresh: { max_length: 10, message_ttl: 1s } }

- stack: shop
  before:
    warren:broker: { image: "rabbitmq:4.3.6-management", network_policies: false }
    warren:topology: { vhosts: { shop: { queues: { orders.work: { message_ttl: 1d } } } } }
  change:
    warren:broker: { image: "rabbitmq:4.3.7-management", network_policies: null }
    warren:topology: { vhosts: { shop: { queues: { orders.work: { message_ttl: 7d } } } } }

- stack: shop
  before: { "warren:broker": { image: "rabbitmq:4.2-management", version: "4.2" } }
  change: { "warren:broker": { image: "rabbitmq:4.3-management", version: "4.3" } }

- stack: trading
  change:
    warren:topology: { vhosts: { orders: { queues: { orders.work: { max_length: 10 } } } } }

# A policy is deployed whole at first, and then once for each queue type.
- stack: shop
  before:
    warren:topology:
      vhosts: { shop: { policies: { old: { pattern: ^orders, definition: { max-length: 1000, delivery-limit: 5, overflow: drop-head }, apply_to: quorum_queues } } } }
  change:
    warren:topology: { vhosts: { shop: { policies: { old: { apply_to: queues } } } } }
  says: |
    Policy 'shop/old', max-length none -> 1,000: messages beyond this limit are dropped
