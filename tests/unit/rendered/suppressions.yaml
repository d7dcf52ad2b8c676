# What the linters say against our Kubernetes objects and we don't follow, and why. A finding that is not
# here fails the tests; so does an entry here that no finding matches any more.
#
# tool: checkov or kube-score; check: the tool's name of it; kinds: the kinds that it is said of.

- tool: checkov
  check: CKV_K8S_8 # a liveness probe
  kinds: [StatefulSet]
  reason: >-
    A broker that waits for its peers, or for a disk, is alive: a probe that restarts it makes an outage of
    a delay, and RabbitMQ's guidance is to have none. Whoever wants one sets broker.liveness_probe.
- tool: kube-score
  check: pod-probes
  kinds: [StatefulSet]
  reason: The same liveness probe; readiness and startup probes are there, and unit tests hold them.

- tool: checkov
  check: CKV_K8S_9 # a readiness probe
  kinds: [StatefulSet]
  reason: >-
    The broker has one. The agent beside it has none on purpose: an agent that fails must not take its
    broker out of service.

- tool: checkov
  check: CKV_K8S_11 # CPU limits
  kinds: [CronJob, Deployment, Job, StatefulSet]
  reason: >-
    A CPU limit stalls the Erlang schedulers within each 100 ms period, which shows as missed heartbeats and
    lost elections, and a name server's answers, which shows as connections that fail; the CPU request gives
    the share, and memory has its limit.
- tool: kube-score
  check: container-resources
  kinds: [CronJob, Deployment, Job, StatefulSet]
  reason: The same CPU limit; requests and the memory limit are there, and unit tests hold them.

- tool: kube-score
  check: statefulset-has-servicename
  kinds: [StatefulSet]
  reason: >-
    Prometheus and Alertmanager are one pod each, asked by the address of their service: nobody needs a pod's
    own name, for which a headless service would be. The brokers have one.

- tool: checkov
  check: CKV_K8S_15 # imagePullPolicy Always
  kinds: [Deployment, Job, StatefulSet]
  reason: >-
    A broker, or a name server, must start again while the registry can't be reached, which is when it
    matters. The policy is the stack's own (image_pull_policy), IfNotPresent by default.
- tool: kube-score
  check: container-image-pull-policy
  kinds: [CronJob, Deployment, Job, StatefulSet]
  reason: The same pull policy.

- tool: checkov
  check: CKV_K8S_40 # a user id of 10000 or more
  kinds: [CronJob, Job, StatefulSet]
  reason: >-
    The RabbitMQ image's own files and its data belong to user 999; as another user it can't read them. No
    host path is mounted, so the number means nothing on the host.
- tool: kube-score
  check: container-security-context-user-group-id
  kinds: [CronJob, Job, StatefulSet]
  reason: The same user, and its group.

- tool: checkov
  check: CKV_K8S_38 # no token of a service account
  kinds: [Job]
  reason: The Job that restarts brokers deletes their pods, and its Role allows no other change.

- tool: checkov
  check: CKV_K8S_43 # an image by digest
  kinds: [Deployment, Job, StatefulSet]
  reason: >-
    Which registry or mirror an image comes from, and so its digest, is the user's: broker.image and
    naming.image take one with a digest. The stacks of this repository name a patch release.

- tool: kube-score
  check: container-ephemeral-storage-request-and-limit
  kinds: [CronJob, Job, StatefulSet]
  reason: >-
    With such a limit the kubelet evicts a broker for what it writes outside its volume, its last words
    (a crash dump) among it. Messages lie on the claim, logs go to the node's rotation, and the root file
    system is read-only.

- tool: checkov
  check: CKV_K8S_25 # an added capability
  kinds: [Deployment]
  reason: >-
    The program file of CoreDNS' own image carries NET_BIND_SERVICE, and a file that carries a capability
    which was dropped can't be executed. Pod Security 'restricted' lets this one in, and no other is added.

- tool: kube-score
  check: cronjob-has-deadline
  kinds: [CronJob]
  reason: With a deadline, a backup that could not start in time is skipped. A late backup is better than none.
