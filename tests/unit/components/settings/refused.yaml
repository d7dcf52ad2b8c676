# What `parse` refuses, and some words of the error.

# Changes of the stack `dev`, by path: the new value, and the key of the error below that path.
stack:
  broker/replicas: [[4, '', 3 or 5], [true, '', should be a number]]
  regions/east/broker:
    - [{replica: 3}, replica, unknown key]
    - [{replicas: x}, replicas, integer]
    - [{configuration: {heartbeat: 1}}, configuration.heartbeat, should be greater than or equal to 5]
  links/0/name: [[orders, '', unknown key for this kind of link; see]]
  regions/east/subscription: [[x, '', unknown key for this cloud; see]]
  regions/east/subscripton: [[x, '', unknown key; see]]
  broker/configuration:
    - [{additional: {cluster_name: x}}, additional.cluster_name, has no setting for it]
    - [{additional: {heartbeat: 9}}, additional.heartbeat, write broker.configuration.heartbeat instead]
    - [{additional: {ssl_options.fail_if_no_peer_cert: true}}, additional.ssl_options.fail_if_no_peer_cert, 'password: none']
  links/0/to:
    - [mars, '', 'declared: east, west']
    - [east, 'warren:links[0]', write another region for one]
  links/0/exchanges: [[^nothing$, '', 'declared: orders']]
  links/0/vhost: [[other, '', 'declared: shop']]
  dr/primary: [[mars, '', 'declared: east, west']]
  dr/standby: [[[east], '[0]', already dr.primary; remove it]]
  dr/lost:
    - [[mars], '[0]', "no region 'mars' (declared: east, west)"]
    - [[west, wst], '[1]', "did you mean 'west'?"]
    - [[east], '[0]', "is the primary, which can't be left out"]
    - [[west, west], '[1]', is listed twice; remove one]
  broker/storage:
    - ['0', '', greater than zero]
    - [50M, 'warren:broker.configuration.disk_free_limit', not less than storage]
    - [1, '', put quotes]
  dr/epoch:
    - [9.223372036854776e+18, '', too many digits; write a smaller one]
    - [true, '', should be a number]
  regions: [[{}, '', empty mapping; write one or more]]
  regions/east/context: [['', '', empty; write a value]]
  topology/vhosts/shop/queues:
    - [{}, 'warren:topology.vhosts.shop.bindings[0].queue', 'declared: none']
  broker/resources:
    - [{memory: 64Mi}, memory, 256Mi]
    - [{cpu_request: 2Gi}, cpu_request, write for example 2]
    - [{memory: 768m}, memory, 4Gi]
    - [{cpu_request: '2', cpu_limit: '1'}, cpu_limit, less than cpu_request]
    - [{cpu_limit: '0'}, cpu_limit, "'0' is less than Kubernetes supports"]
    - [{memory: '9999999999999999999999999999999999999999'}, memory, not a Kubernetes quantity]
  broker/version: [[4.3, '', quotes], ['3.13', '', not supported]]
  domain:
    - [no domain, '', write for example mq.example.com]
    - [10.0.0.1, '', "'10.0.0.1' is not a DNS name"]
    - [mq.1, '', "'mq.1' is not a DNS name"]
    - [localhost, '', "'localhost' is not a DNS name"]
  namespace:
    - [kube-system, '', write another for the brokers]
    - [default, '', write another for the brokers]
    - [kube-public, '', "'kube-public'"]
    - [kube-node-lease, '', "'kube-node-lease'"]
    - [kube-flannel, '', "'kube-flannel'"]
    - [istio-system, '', "'istio-system' is used by other workloads"]
    - [monitoring, '', "'monitoring' is used by other workloads"]
    - [ingress-nginx, '', "'ingress-nginx' is used by other workloads"]
    - [cert-manager, '', "'cert-manager' is used by other workloads"]
    - [flux-system, '', "'flux-system' is used by other workloads"]
  topology/vhosts/shop/bindings/0/queue: [[none, '', 'declared: orders.work']]
  broker/configuration/additional:
    - [{' listeners.tcp.default': 5672}, '', not a rabbitmq.conf key]
    - [{"listeners.tcp.default\t": 5672}, '', not a rabbitmq.conf key]
    - [{LISTENERS.tcp.default: 5672}, LISTENERS.tcp.default, warren sets]
    - [{listeners.tcp.default: 5672}, listeners.tcp.default, warren sets]
    - [{default_pass: hunter2}, default_pass, no place for a secret]
    - [{a.b: "x\nlisteners.tcp.default = 5672"}, a.b, line break]
    - [{load_definitions: /x}, load_definitions, warren sets this key]
    - [{management.load_definitions: /x}, management.load_definitions, warren sets]
    - [{"\u200Blisteners.tcp.default": 1}, '', is not a rabbitmq.conf key]
    - [{Listeners.SSL.default: 1}, Listeners.SSL.default, warren sets this key]
    - [{mqtt.prefetc: 1}, mqtt.prefetc, "RabbitMQ 4.3 has no such key, and would not start; did you mean 'mqtt.prefetch'"]
    - [{no.such.key: 1}, no.such.key, would not start; remove it]
    - [{mqtt.subscription_ttl: 86400000}, mqtt.subscription_ttl, 'write mqtt.max_session_expiry_interval_seconds']
    - [{log.console.level: debug}, log.console.level, write broker.configuration.log_level]
    - [{log.file: true}, log.file, to the console alone]
    - [{log.syslog.level: info}, log.syslog.level, to the console alone]
    - [{auth_backends.1: http}, auth_backends.1, need RabbitMQ's internal backend first]
  broker/image:
    - ['rabbit mq:latest!!', '', 'write for example rabbitmq:4.4.2-management']
    - ["rabbitmq:4.3\n", '', 'write for example rabbitmq:4.4.2-management']
    - ['rabbitmq:3.13.7', 'warren:broker.version', 'write version: "3.13"']
    - ['rabbitmq:4.2.1-management', 'warren:broker.version', 'write version: "4.2"']
    - ['RabbitMQ:4.3', '', "'RabbitMQ:4.3' is not a container image"]
    - ['rabbitmq:4.3.5@sha256:abc', '', is not a container image]
    - ['https://r.example.com/x:4.3', '', is not a container image]
  broker/placement:
    - [{node_selector: {a b: c}}, node_selector.a b, label]
    - [{node_selector: {a: c d}}, node_selector.a, label]
    - [{tolerations: [{kye: x}]}, 'tolerations[0].kye', "did you mean 'key'"]
    - [{tolerations: [{value: x}]}, 'tolerations[0].operator', Exists]
    - [{tolerations: [{key: x, operator: Exists, value: y}]},
       'tolerations[0].value', 'not allowed with operator: Exists']
    - [{priority_class: High!}, priority_class, lower-case]
    - [{tolerations: [{key: a, effect: NoWay}]}, 'tolerations[0].effect', "should be 'NoSchedule'"]
    - [{tolerations: [{key: a, tolerationSeconds: 5}]},
       'tolerations[0].tolerationSeconds', 'only allowed with effect: NoExecute']
  broker/image_pull_secrets: [[[My Secret], '[0]', lower-case]]
  broker/service/annotations: [[{bad key: x}, bad key, annotation]]
  broker/configuration/heartbeat: [[true, '', should be a number]]
  broker/autoscaling:
    - [{}, max_replicas, missing]
    - [{max_replicas: 6}, max_replicas, write 5 or 7]
    - [{max_replicas: 11}, max_replicas, should be less than or equal to 9]
    - [{max_replicas: 5, cpu: 70}, cpu, should be less than or equal to 1]
    - [{max_replicas: 5, pause: 31m}, pause, 31m is out of range]
    - [{max_replicas: 5, sustained: 2h}, sustained, 2h is out of range]
    - [{max_replicas: 5, cpu: null}, '', neither cpu nor memory]
  broker/authentication:
    - [{backends: [ldap]}, servers, missing]
    - [{backends: [lpad], servers: [10.0.0.0/8], ports: [636]}, 'backends[0]', "should be 'ldap', 'oauth2' or 'http'"]
    - [{backends: [ldap, ldap], servers: [10.0.0.0/8], ports: [636]}, backends, listed twice]
    - [{backends: [ldap], servers: [10.0.0.0/8], ports: [636], ca: ca.pem}, ca, write the CA's certificate in PEM]
    - [{backends: [ldap], servers: [10.0.0.0/8], ports: [636], secrets: [auth_ldap.port]},
       'secrets[0]', holds no secret]
  broker/plugins:
    - [[rabbitmq-mqtt], '[0]', "is not a plugin's name; write it as `rabbitmq-plugins list` does"]
    - ["rabbitmq_mqtt]. [x", '', should be a list]
  broker:
    - [{plugins: [rabbitmq_web_mqtt], configuration: {additional: {mqtt.listeners.tcp.default: 1883}}},
       configuration.additional.mqtt.listeners.tcp.default, mqtts by TLS on 8883]
    - [{plugins: [rabbitmq_stream], configuration: {additional: {stream.listeners.ssl: none}}},
       configuration.additional.stream.listeners.ssl, streams by TLS on 5551]
    - [{configuration: {log_format: json, additional: {log.console.formatter: plaintext}}},
       configuration.additional.log.console.formatter, 'log_format: json sets this key']
    - [{replicas: 1, autoscaling: {max_replicas: 5}}, autoscaling, 'write replicas: 3']
    - [{replicas: 5, autoscaling: {max_replicas: 5}}, autoscaling.max_replicas, not more than replicas (5)]
    - [{autoscaling: {max_replicas: 5}, configuration: {additional: {
         quorum_queue.continuous_membership_reconciliation.enabled: true}}},
       configuration.additional.quorum_queue.continuous_membership_reconciliation.enabled,
       autoscaling sets this key]
  broker/drain_timeout:
    - [5 min, '', '30s, 12h']
    - ["60s\n", '', '30s, 12h']
    - [999999999999d, '', hundred years]
  tls:
    - [{certificate_validity: 1ms}, certificate_validity, 1h or more]
    - [{certificate_validity: 0d}, certificate_validity, 1h or more]
    - [{ca_validity: 0s}, ca_validity, 1h or more]
    - [{renew_before: 400d}, renew_before, write less]
    - [{renew_before: 365d}, renew_before, write less]
    - [{renew_before: 1ms}, renew_before, 1h or more]
    - [{ca_validity: 300d}, certificate_validity, longer than ca_validity]
    - [{ca_validity: 99999d}, ca_validity, hundred years]
    - [{renew_before: 0s}, renew_before, 0s is too short for an `up` to renew in time]
    - [{ca_validity: 1h}, certificate_validity, 365d is longer than ca_validity (1h)]
    - [{certificate_validity: 1h, renew_before: 1h}, renew_before, is not less than certificate_validity (1h)]
  regions/east/advertise/host:
    - [127.0.0.1, '', "can't be reached from another machine"]
    - [0.0.0.0, '', "can't be reached from another machine"]
    - ['::1', '', "'::1' can't be reached from another machine"]
    - ['::', '', "'::' can't be reached from another machine"]
    - [169.254.1.1, '', "can't be reached from another machine"]
    - ['fe80::1%eth0', '', "can't be reached from another machine"]
    - [224.0.0.1, '', "can't be reached from another machine"]
    - [localhost, '', on one machine or in one cluster only]
    - [mq.localhost, '', on one machine or in one cluster only]
    - [rabbitmq.rabbitmq.svc, '', on one machine or in one cluster only]
    - [rabbitmq.rabbitmq.svc.cluster.local, '', on one machine or in one cluster only]
    - [east.rabbit.lab, '', "that the stack's zone makes for this region"]
    - [East.Rabbit.Lab, '', "that the stack's zone makes for this region"]
    - [amqp.rabbit.lab, '', resolves to whichever region is primary]
    - [west.rabbit.lab, '', "is the name of region 'west'"]
    - ['', '', without scheme]
    - [' ', '', without scheme]
    - ['https://mq.example.com', '', without scheme]
    - ['mq.example.com:5671', '', without scheme]
    - ['[2001:db8::1]', '', without scheme]
    - [a b, '', without scheme]
    - [10.0.0.0/8, '', without scheme]
    - [1.2.3, '', without scheme]
  naming/record:
    - [xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx, '', 64 characters are too many]
    - [AMQP, '', "'AMQP' is not a name of lower-case letters"]
  regions/west:
    - [{cloud: existing, context: lab-east, kubeconfig: ./.lab/../.lab/kubeconfig},
       context, "'lab-east' is already the context of region 'east'"]
  topology/vhosts/shop/queues/other:
    - [{type: stream, arguments: {x-max-length: 5}}, arguments.x-max-length, not supported by streams]
    - [{type: stream, max_priority: 3}, max_priority, not supported by stream queues]
    - [{type: classic, arguments: {x-quorum-initial-group-size: 3}},
       arguments.x-quorum-initial-group-size, not supported by classic queues]
    - [{arguments: {x-max-length-bytes: '5'}},
       arguments.x-max-length-bytes, should be an integer of 0 or more]
    - [{arguments: {x-single-active-consumer: 'true'}},
       arguments.x-single-active-consumer, should be true or false]
    - [{arguments: {x-expires: 0}}, arguments.x-expires, should be an integer from 1 to 315360000000]
    - [{type: stream, max_length: 5}, max_length, classic queues and quorum queues]
    - [{type: stream, overflow: drop-head}, overflow, quorum]
    - [{type: stream, single_active_consumer: true}, single_active_consumer, quorum]
    - [{type: stream, message_ttl: 5m}, message_ttl, quorum]
    - [{type: stream, dead_letter_routing_key: x}, dead_letter_routing_key, quorum]
    - [{type: quorum, max_priority: 5}, max_priority, classic]
    - [{type: classic, delivery_limit: 5}, delivery_limit, quorum]
    - [{dead_letter_routing_key: x}, dead_letter_routing_key, write both]
    - [{arguments: {x-max-priority: 5}}, arguments.x-max-priority, only by classic queues]
    - [{arguments: {x-message-ttl: abc}}, arguments.x-message-ttl, an integer]
    - [{arguments: {x-message-ttl: 315360000001}},
       arguments.x-message-ttl, should be an integer from 0 to 315360000000]
    - [{arguments: {x-max-length: 1.5}}, arguments.x-max-length, an integer]
    - [{arguments: {x-max-length: true}}, arguments.x-max-length, an integer]
    - [{type: classic, arguments: {x-delivery-limit: 5}}, arguments.x-delivery-limit, only by quorum queues]
    - [{arguments: {x-queue-type: classic}}, arguments.x-queue-type, 'type: classic']
    - [{arguments: {x-max-lenght: 5}}, arguments.x-max-lenght, "did you mean 'x-max-length'"]
    - [{arguments: {x-overflow: reject-publish-dlx}}, arguments.x-overflow, reject-publish]
    - [{type: stream, arguments: {x-max-age: 5 days}}, arguments.x-max-age, 7D]
    - [{max_length: 5, arguments: {x-max-length: 6}}, arguments.x-max-length, already]
    - [{durable: false}, durable, 'false is not supported by quorum queues, only by classic queues']
    - [{type: stream, auto_delete: true}, auto_delete, 'remove it, or write type: classic']
  topology/vhosts/shop/exchanges/other:
    - [{type: x-delayed-message}, arguments.x-delayed-type, missing; write the type by which]
    - [{type: x-delayed-message, arguments: {x-delayed-type: x-delayed-message}},
       arguments.x-delayed-type, "'x-delayed-message' is not valid"]
    - [{type: x-recent-history, arguments: {x-recent-history-length: 0}},
       arguments.x-recent-history-length, an integer of 1 or more]
  topology/vhosts/shop/policies/mine:
    - [{pattern: ^a$, definition: {max-length: true}}, definition.max-length, should be]
    - [{pattern: ^a$, definition: {expires: 0}}, definition.expires, should be]
    - [{pattern: ^a$, definition: {queue-leader-locator: x}},
       definition.queue-leader-locator, should be one of client-local]
    - [{pattern: ^none$, definition: {nonsense: 1}}, definition.nonsense, unknown policy key]
    - [{pattern: ^none$, definition: {max-lenght: 1}}, definition.max-lenght, "did you mean 'max-length'"]
    - [{pattern: ^none$, definition: {max-length: 1.5}}, definition.max-length, an integer]
    - [{pattern: ^none$, definition: {overflow: banana}}, definition.overflow, drop-head]
    - [{pattern: ^none$, definition: {message-ttl: 5m}}, definition.message-ttl, an integer]
    - [{pattern: ^none$, definition: {ha-mode: all}}, definition.ha-mode, quorum queues]
    - [{pattern: ^none$, definition: {alternate-exchange: orders}}, definition.alternate-exchange, exchanges]
    - [{pattern: ^none$, definition: {dead-letter-exchange: gone}},
       definition.dead-letter-exchange, no exchange]
    - [{pattern: ^none$, apply_to: streams, definition: {delivery-limit: 5}},
       definition.delivery-limit, only on quorum queues]
    - [{pattern: .*, apply_to: exchanges, definition: {alternate-exchange: orders}},
       '', only one policy applies to an exchange]
    - [{pattern: .*, apply_to: all, definition: {alternate-exchange: orders}},
       '', only one policy applies to an exchange]
    - [{pattern: ^none$, apply_to: all, definition: {nonsense: 1}}, definition.nonsense, unknown policy key]
  lab/regions: [[[true], '[0]', should be a string]]
  regions/True: [[{cloud: existing, context: x}, '', "'True' is not a name of lower-case letters"]]
  topology/vhosts/shop/exchanges/warren.heartbeat: [[{}, '', write another]]
  topology/vhosts/shop/queues/warren.heartbeat: [[{}, '', write another]]
  topology/vhosts/shop/policies/warren.heartbeat:
    - [{pattern: ^none$, definition: {max-length: 1}}, '', write another]
  topology/users/legacy:
    - [{role: application}, permissions, missing; a user of role application needs them]
    - [{role: application, permissions: {shop: {}}, vhosts: [shop]},
       vhosts, has no effect with role application]
    - [{role: producer, permissions: {shop: {}}}, permissions, role producer has fixed permissions]
    - [{role: application, permissions: {shopp: {}}},
       permissions.shopp, "no vhost 'shopp' (declared: shop); did you mean 'shop'?"]
    - [{role: application, permissions: {shop: {read: .*}}},
       permissions.shop.read, "'.*' also matches 'warren.tee.west.orders'"]
    - [{role: application, permissions: {shop: {write: orders}}},
       permissions.shop.write, "'orders' also matches"]
    - [{role: application, permissions: {shop: {configure: ^federation}}},
       permissions.shop.configure, "'^federation' also matches 'federation: orders"]
    - [{role: consumer, topics: {shop: {orders.work: {}}}},
       topics.shop.orders.work, "no exchange 'orders.work'"]
    - [{role: consumer, topics: {shop: {amq.direct: {}}}},
       topics.shop.amq.direct, a direct exchange has no topic permissions]
    - [{role: monitoring, topics: {shop: {}}}, topics, has no effect on a user of role monitoring]
    - [{role: administrator, password: given},
       password, a user of role administrator has a different password in each region]
    - [{role: monitoring, password: hashed}, password, has a different password in each region]
    - [{role: consumer, tags: [management, administrator]}, 'tags[1]', 'write role: administrator']
    - [{role: consumer, tags: ['a,b']}, 'tags[0]', "'a,b' is not a tag"]
    - [{role: consumer, limits: {max_connections: 0}}, limits.max_connections, '-1 for no limit']
    - [{role: consumer, limits: {max_channels: -2}}, limits.max_channels, greater than or equal to -1]
    - [{role: administrator, limits: {max_connections: 5}},
       limits, has no effect on a user of role administrator]
  topology/vhosts/shop/operator_policies/bound:
    - [{pattern: ^orders, definition: {max-age: 1D}}, definition.max-age, valid in policies only]
    - [{pattern: ^orders, definition: {nonsense: 1}}, definition.nonsense, unknown policy key]
    - [{pattern: ^orders, definition: {max-length: -1}}, definition.max-length, should be]
    - [{pattern: .*, definition: {max-length: 5}}, pattern, "'.*' also matches 'warren.tee"]
    - [{pattern: ^o, definition: {max-length: 5}, regions: [mars]},
       'regions[0]', "no region 'mars' (declared: east, west)"]
    - [{pattern: ^o, definition: {max-length: 5}, regions: []}, regions, empty]
    - [{pattern: ^o, definition: {delayed-retry-type: all}}, definition.delayed-retry-min, missing]
    - [{pattern: ^o, definition: {delayed-retry-min: 9, delayed-retry-max: 5}},
       definition.delayed-retry-max, 5 is less than delayed-retry-min (9)]
  topologie: [[{}, '', "did you mean 'topology'?"]]
  broker/replica: [[3, '', "did you mean 'replicas'?"]]
  regions/east/contxt: [[x, '', "did you mean 'context'?"]]
  links/0/exchange: [[x, '', "did you mean 'exchanges'?"]]
  topology/vhosts/shop/queues/orders.work/max_lenght: [[5, '', "did you mean 'max_length'?"]]
  tls/renewbefore: [[5d, '', "did you mean 'renew_before'?"]]
  topology/vhosts/shop/queues/orders.work/type: [[quorm, '', "did you mean 'quorum'?"]]
  topology/vhosts/shop/queues/orders.work/message_ttl:
    - [60000, '', 60000 has no unit; write 60000ms]
  tls/ca_secret: [[company-ca, '', unknown key]]
  links/0/message_ttl: [[0s, '', not a valid TTL], [3651d, '', up to 3650d]]
  links/0/reconnect_delay: [[0s, '', without a delay]]
  links/0/max_backlog: [['0', '', greater than zero]]

# Regions that differ from tests/support/cloud_regions.py, by cloud: the changes, and the key of the error.
regions:
  azure:
    - [{location: us-east-1}, location, "'us-east-1' is a region of AWS, not of Azure; write cloud: aws"]
    - [{location: westus}, location, "'westus' has no availability zones"]
    - [{nodes: {machine_type: m7i.xlarge}}, nodes.machine_type, is a machine type of AWS]
    - [{network: {cidr: 'fd00::/18'}}, network.cidr, "'fd00::/18' is not an IPv4 range"]
    - [{storage: {iops: 5000}}, storage.iops, "Premium_LRS derives it from the disk's size"]
    - [{subscription: one}, subscription, "'one' is not a UUID"]
    - [{admin_groups: [one]}, 'admin_groups[0]', "'one' is not a UUID"]
    - [{broker: {autoscaling: {max_replicas: 7}}},
       nodes.per_zone, '7 brokers need a node each, and there are 3; write 3']
    - [{broker: {resources: {cpu_request: '4'}}}, nodes.machine_type, Standard_D4s_v5 has 4 vCPUs]
    - [{broker: {plugins: [rabbitmq_mqtt]}}, network.public_ports, would block clients on 8883; add 8883]
  aws:
    - [{region: westeurope}, region, "'westeurope' is a region of Azure"]
    - [{region: us-east-9}, region, "AWS has no region 'us-east-9'; write for example us-east-1"]
    - [{region: us-west-1}, region, us-west-1 has only two zones]
    - [{nodes: {machine_type: Standard_D4s_v5}},
       nodes.machine_type, "'Standard_D4s_v5' is a machine type of Azure, not of AWS"]
    - [{account: '12345'}, account, "'12345' is not an AWS account: twelve digits in quotes"]
    - [{api: {authorized: [0.0.0.0/0]}},
       'api.authorized[0]', "'0.0.0.0/0' opens the Kubernetes API to the public internet"]
    - [{network: {cidr: 10.0.0.0/24}}, network.cidr, "'10.0.0.0/24' is not between"]
    - [{network: {cidr: 8.8.0.0/16}}, network.cidr, "'8.8.0.0/16' is not a private range"]
    - [{storage: {type: gp2}}, storage.type, "should be 'gp3' or 'io2'"]
    - [{storage: {type: io2, throughput: 500}}, storage.throughput, io2 derives it from iops]
    - [{project: x}, project, unknown key]
    - [{admins: [me]},
       'admins[0]', "'me' is not the ARN of a role or user; write for example arn:aws:iam::"]
    - [{zones: [a]}, zones, 1 is too few; write 3 or more]
    - [{zones: [a, a, a, a]}, zones, 4 are too many; write 3 or fewer]
    - [{kubernetes: 1.35}, kubernetes, put quotes around 1.35]
    - [{broker: {resources: {memory: 15Gi}}},
       nodes.machine_type, 'm7i.xlarge has 16 GiB, of which 12.8 are available to a broker that']
  gcp:
    - [{region: us-east-1}, region, "'us-east-1' is a region of AWS"]
    - [{nodes: {machine_type: n2-standrad-4}}, nodes.machine_type, Google Cloud has no machine type]
    - [{api: {authorized: []}}, api.authorized, empty list; write one or more]
    - [{storage: {iops: 5000}}, storage.iops, "pd-ssd derives it from the disk's size"]
    - [{vm_size: x}, vm_size, unknown key]
    - [{project: One}, project, "'One' is not a project's ID"]
    - [{maintenance: {start: '25:00'}}, maintenance.start, "'25:00' is not a time of day; write hh:mm"]
    - [{broker: {replicas: 5}}, nodes.per_zone, '5 brokers need a node each, and there are 3; write 2']
