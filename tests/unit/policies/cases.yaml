# Rules about one resource. Of a type: paths with a value that keeps the rule, and others each of which breaks
# it; or a document that keeps it (`kept`), and what breaks it by path (`broken`). Null is not there.

workload: &workload
  metadata: { name: rabbitmq, namespace: rabbitmq, labels: &labels { app.kubernetes.io/component: broker } }
  spec:
    replicas: 3.0
    template:
      metadata: { labels: *labels }
      spec: # $pod
        securityContext: { seccompProfile: { type: RuntimeDefault } }
        containers:
          - name: rabbitmq # $box
            image: rabbitmq:4.3.5-management@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
            securityContext:
              { allowPrivilegeEscalation: false, runAsNonRoot: true, capabilities: { drop: [ALL] } }
            resources: { requests: { cpu: "2", memory: 8Gi }, limits: { memory: 8Gi } }
            env: [{ name: HOME, value: /home/rabbitmq }]
        volumes: [{ name: tmp, emptyDir: {} }]
    persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }

pod-no-privilege:
  kubernetes:apps/v1:StatefulSet:
    kept: *workload
    broken: { $box.securityContext.privileged: [true], $box.securityContext.allowPrivilegeEscalation: [null] }
pod-not-root:
  kubernetes:batch/v1:Job:
    kept: *workload
    broken:
      $box.securityContext.runAsNonRoot: [null]
      $box.securityContext.runAsUser: [0]
      $pod.securityContext.runAsUser: [0.0]
pod-seccomp:
  kubernetes:apps/v1:StatefulSet:
    kept: *workload
    broken: { $pod.securityContext.seccompProfile: [null] }
pod-capabilities:
  kubernetes:apps/v1:StatefulSet:
    kept: *workload
    broken:
      $box.securityContext.capabilities: [null]
      $box.securityContext.capabilities.add: [[SYS_ADMIN]]
pod-not-on-host:
  kubernetes:apps/v1:StatefulSet:
    kept: *workload
    broken: { $pod.hostNetwork: [true], $pod.volumes: [[{ name: x, hostPath: { path: / } }]] }
pod-resources:
  kubernetes:batch/v1:Job:
    kept: *workload
    broken: { $box.resources.limits: [null], $box.resources.requests.cpu: [null] }
image-pinned:
  kubernetes:apps/v1:StatefulSet:
    kept: *workload
    broken:
      $box.image:
        - rabbitmq
        - registry.test:5000/rabbitmq:latest
        - rabbitmq:4.3-management
        - rabbitmq:4.3.5-management
    elsewhere: { $box.image: ["rabbitmq:latest"] } # than in production
odd-replicas:
  kubernetes:apps/v1:StatefulSet: { kept: *workload, broken: { spec.replicas: [4.0, 1] } }
no-secret-in-environment:
  kubernetes:apps/v1:StatefulSet:
    kept: *workload
    broken: { $box.env: [[{ name: RABBITMQ_ERLANG_COOKIE, value: abc }]] }
autoscaler-only-out:
  kubernetes:autoscaling/v2:HorizontalPodAutoscaler:
    spec.scaleTargetRef: [{ apiVersion: apps/v1, kind: StatefulSet, name: rabbitmq }]
    spec.behavior:
      - { scaleDown: { selectPolicy: Disabled } }
      - null
      - { scaleDown: { stabilizationWindowSeconds: 3600 } }
      - { scaleDown: { selectPolicy: Min } }
namespace-pod-security:
  kubernetes:core/v1:Namespace:
    metadata.labels:
      - { pod-security.kubernetes.io/enforce: restricted }
      - null
      - { pod-security.kubernetes.io/enforce: baseline }
secret-marked:
  kubernetes:core/v1:Secret:
    kept: { stringData: { password: x, ca.crt: CERTIFICATE } }
    broken: { data: [{ key: eA== }, { tls.crt: "-----BEGIN PRIVATE KEY-----" }] }
    secrets: [stringData.password]
no-secret-in-configmap:
  kubernetes:core/v1:ConfigMap:
    data: [{ rabbitmq.conf: heartbeat = 30 }, { x: '{"password_hash": "abc"}' }]
role-no-wildcard:
  kubernetes:rbac.authorization.k8s.io/v1:Role:
    kept: { rules: [{ verbs: [get], resources: [endpoints], apiGroups: [""] }] }
    broken: { rules.0.verbs: [["*"]], rules.0.resources: [[pods, "*"]] }
port-not-public:
  kubernetes:core/v1:Service:
    spec.type: [LoadBalancer]
    spec.loadBalancerSourceRanges: [[198.51.100.0/24]]
    spec.ports:
      - [{ port: 5671.0, targetPort: amqps }]
      - [{ port: 15672, targetPort: 15672 }]
      - [{ port: 5672.0 }]
      - [{ port: 443, targetPort: management }]
sources-named:
  kubernetes:core/v1:Service:
    spec.type: [LoadBalancer]
    spec.ports: [[{ port: 5671.0, targetPort: amqps }]]
    spec.loadBalancerSourceRanges:
      [[198.51.100.0/24], null, [0.0.0.0/0], [0.0.0.0/1, 128.0.0.0/1], ["2000::/3"]]
sources-enforced:
  kubernetes:networking.k8s.io/v1:Ingress:
    metadata.labels: [*labels]
    spec.ingressClassName: [nginx, traefik, null]
    metadata.annotations:
      - &ranges { nginx.ingress.kubernetes.io/whitelist-source-range: "192.0.2.0/24,198.51.100.0/24" }
      - null
      - { nginx.ingress.kubernetes.io/whitelist-source-range: "" }
      - { nginx.ingress.kubernetes.io/whitelist-source-range: "0.0.0.0/1, 128.0.0.0/1" }
      - { <<: *ranges, nginx.ingress.kubernetes.io/allowlist-source-range: 0.0.0.0/0 }
      - { <<: *ranges, nginx.ingress.kubernetes.io/satisfy: any }
storage-class-encrypted:
  kubernetes:storage.k8s.io/v1:StorageClass:
    provisioner: [ebs.csi.aws.com, disk.csi.azure.com, pd.csi.storage.gke.io]
    parameters.encrypted: ["true", "false"]
    parameters.kmsKeyId: [k, null]
storage-class-csi:
  kubernetes:storage.k8s.io/v1:StorageClass: { provisioner: [ebs.csi.aws.com, kubernetes.io/aws-ebs] }
storage-class-binding:
  kubernetes:storage.k8s.io/v1:StorageClass: { volumeBindingMode: [WaitForFirstConsumer, null, Immediate] }
storage-class-retain:
  kubernetes:storage.k8s.io/v1:StorageClass: { reclaimPolicy: [Retain, null, Delete] }
claims-retained:
  kubernetes:apps/v1:StatefulSet:
    kept: *workload
    broken: { spec.persistentVolumeClaimRetentionPolicy.whenDeleted: [Delete] }
certificate-lifetime:
  tls:index/locallySignedCert:LocallySignedCert:
    { validityPeriodHours: [8760.0, 87600], earlyRenewalHours: [2160.0, null] }
private-key-strong:
  tls:index/privateKey:PrivateKey: { algorithm: [ECDSA, RSA] }
aws-security-group-closed:
  aws:ec2/securityGroup:SecurityGroup:
    kept: { ingress: [{ fromPort: 5671, toPort: 5671, cidrBlocks: [0.0.0.0/0] }] }
    # The last: both of the entry's ports, and all that lies between.
    broken: { ingress.0.fromPort: [22], ingress.0.toPort: [5672, 15682] }
azure-security-group-closed:
  azure-native:network:NetworkSecurityGroup:
    kept:
      securityRules:
        - { name: x, direction: Inbound, access: Allow, sourceAddressPrefix: Internet,
            destinationPortRanges: ["5671"] }
    broken: { securityRules.0.destinationPortRanges: [["5671", "15671"], [5000-6000]] }
gcp-firewall-closed:
  gcp:compute/firewall:Firewall:
    kept: { sourceRanges: [0.0.0.0/0], allows: [{ protocol: tcp, ports: ["5671", "15682"] }] }
    broken: { allows.0.ports: [["22"], null] }
disk-encrypted:
  aws:ec2/launchTemplate:LaunchTemplate:
    kept: { blockDeviceMappings: [{ deviceName: /dev/xvda, ebs: { encrypted: "true" } }] }
    broken: { blockDeviceMappings.0.ebs.encrypted: [null] }
  azure-native:containerservice:AgentPool: { enableEncryptionAtHost: [true, false] }
  gcp:container/nodePool:NodePool: { nodeConfig.bootDiskKmsKey: [k, null] }
  aws:ebs/volume:Volume: { encrypted: [true, false] }
storage-not-public:
  aws:s3/bucketPublicAccessBlock:BucketPublicAccessBlock:
    { blockPublicAcls: [true, false], blockPublicPolicy: [true, null], restrictPublicBuckets: [true, false] }
  gcp:storage/bucket:Bucket: { publicAccessPrevention: [enforced, inherited] }
  azure-native:storage:StorageAccount:
    { allowBlobPublicAccess: [false, null], enableHttpsTrafficOnly: [null, false] }
cluster-api-restricted:
  aws:eks/cluster:Cluster:
    vpcConfig.endpointPublicAccess: [true]
    vpcConfig.publicAccessCidrs: [[203.0.113.0/26], null, [0.0.0.0/0]]
  azure-native:containerservice:ManagedCluster:
    apiServerAccessProfile: [{ authorizedIPRanges: [203.0.113.0/26] }, null]
  gcp:container/cluster:Cluster:
    masterAuthorizedNetworksConfig:
      - { cidrBlocks: [{ cidrBlock: 203.0.113.0/26 }] }
      - null
      - { cidrBlocks: [{ cidrBlock: 0.0.0.0/0 }] }
cluster-secrets-encrypted:
  aws:eks/cluster:Cluster:
    encryptionConfig: [{ resources: [secrets], provider: { keyArn: k } }, null, { provider: { keyArn: k } }]
  azure-native:containerservice:ManagedCluster: { securityProfile.azureKeyVaultKms.enabled: [true, false] }
  gcp:container/cluster:Cluster: { databaseEncryption.state: [ENCRYPTED, DECRYPTED] }
cluster-logs:
  aws:eks/cluster:Cluster: { enabledClusterLogTypes: [[api, audit, authenticator], [api], null] }
  gcp:container/cluster:Cluster:
    loggingConfig: [{ enableComponents: [APISERVER, SYSTEM_COMPONENTS] }, null]
aks-logs:
  azure-native:monitor:DiagnosticSetting:
    kept: { logs: [{ category: kube-apiserver, enabled: true }, { category: kube-audit, enabled: true }] }
    broken: { logs.0.enabled: [false], logs.1.enabled: [false] }
cluster-no-shared-account:
  aws:eks/cluster:Cluster: { accessConfig.authenticationMode: [API, API_AND_CONFIG_MAP] }
  azure-native:containerservice:ManagedCluster: { disableLocalAccounts: [true, null] }
  gcp:container/cluster:Cluster:
    enableLegacyAbac: [false, true]
    masterAuth.clientCertificateConfig.issueClientCertificate: [null, true]
cluster-workload-identity:
  gcp:container/cluster:Cluster: { workloadIdentityConfig: [{ workloadPool: p.svc.id.goog }, null] }
cluster-deletion-protection:
  aws:eks/cluster:Cluster: { deletionProtection: [true, null] }
metadata-guarded:
  aws:ec2/launchTemplate:LaunchTemplate:
    metadataOptions: [{ httpTokens: required }, null, { httpTokens: optional }]
  gcp:container/nodePool:NodePool: { nodeConfig.workloadMetadataConfig.mode: [GKE_METADATA, GCE_METADATA] }
nodes-shielded:
  azure-native:containerservice:AgentPool:
    securityProfile:
      [{ enableSecureBoot: true, enableVTPM: true }, null, { enableSecureBoot: false, enableVTPM: true }]
  gcp:container/nodePool:NodePool:
    nodeConfig.shieldedInstanceConfig.enableSecureBoot: [true, false]
    nodeConfig.shieldedInstanceConfig.enableIntegrityMonitoring: [true]
nodes-private:
  aws:ec2/subnet:Subnet: { mapPublicIpOnLaunch: [false, true] }
  azure-native:containerservice:AgentPool: { enableNodePublicIP: [false, true] }
  gcp:container/nodePool:NodePool: { networkConfig: [{ enablePrivateNodes: true }, null] }
nodes-on-demand:
  aws:eks/nodeGroup:NodeGroup: { capacityType: [ON_DEMAND, SPOT] }
  azure-native:containerservice:AgentPool: { scaleSetPriority: [Regular, Spot] }
  gcp:container/nodePool:NodePool: { nodeConfig.spot: [false, true] }
no-static-keys:
  pulumi:providers:aws: { region: [us-east-1], accessKey: [null, AKIA], secretKey: [null, x] }
policy-no-wildcard: # in texts of JSON
  aws:iam/rolePolicy:RolePolicy:
    kept:
      policy:
        Statement:
          - { Effect: Allow, Action: "kms:Decrypt", Resource: "*",
              Principal: { AWS: &role "arn:aws:iam::1:role/x" } }
    broken: { policy.Statement.0.Action: ["*", "s3:*"], policy.Statement.0.Principal.AWS: ["*"] }
  aws:kms/key:Key:
    kept:
      policy:
        Statement:
          [{ Effect: Allow, Action: "kms:*", Principal: { AWS: "arn:aws:iam::1:root" }, Resource: "*" }]
    broken: { policy.Statement.0.Principal.AWS: [*role, "*"] }
role-narrow:
  gcp:storage/bucketIAMMember:BucketIAMMember: { member: ["principal://x", allUsers] }
  azure-native:authorization:RoleAssignment:
    roleDefinitionId: [/x/ba92f5b4-2d11-453d-a403-e96b0029c9fe, /x/8e3af657-a8ff-443c-a75c-2fe8c4bcb635]
  gcp:projects/iAMMember:IAMMember:
    role: [roles/container.defaultNodeServiceAccount, roles/editor]
    member: ["serviceAccount:x", allUsers]
  aws:iam/rolePolicyAttachment:RolePolicyAttachment:
    policyArn:
      ["arn:aws:iam::aws:policy/AmazonEKSClusterPolicy", "arn:aws:iam::aws:policy/AdministratorAccess"]
tagged:
  aws:eks/cluster:Cluster:
    tags: [&tags { project: warren, stack: prod, region: use1 }, null, { project: warren, stack: prod }]
  gcp:container/cluster:Cluster: { resourceLabels: [*tags, { project: warren, region: use1 }] }
  aws:s3/bucket:Bucket: { tags: [*tags, null] }
  azure-native:storage:StorageAccount: { tags: [*tags, null] }
  gcp:storage/bucket:Bucket: { labels: [*tags, null] }
vault-guarded:
  azure-native:keyvault:Vault:
    { properties.enableRbacAuthorization: [true, false], properties.enablePurgeProtection: [true, null] }
key-rotated:
  aws:kms/key:Key: { enableKeyRotation: [true, null] }
  gcp:kms/cryptoKey:CryptoKey: { rotationPeriod: [31536000s, null], purpose: [ENCRYPT_DECRYPT] }
  azure-native:keyvault:Key: { properties.rotationPolicy: [{ lifetimeActions: [{}] }, null] }
