# What Google Cloud is asked for. `test_registered.py` says how to read this.

a region:
  the cluster encrypts secrets, logs all, and is reached by operators alone:
    Cluster:
      name: warren-test-here
      location: asia-northeast1 # a regional control plane survives a zone
      nodeLocations: [asia-northeast1-a, asia-northeast1-b, asia-northeast1-c]
      privateClusterConfig:
        { enablePrivateNodes: true, enablePrivateEndpoint: false, masterIpv4CidrBlock: 10.30.255.240/28 }
      controlPlaneEndpointsConfig: { dnsEndpointConfig: { allowExternalTraffic: false } }
      masterAuthorizedNetworksConfig:
        cidrBlocks: [{ cidrBlock: 203.0.113.0/26 }]
        gcpPublicCidrsAccessEnabled: false
        privateEndpointEnforcementEnabled: true
      databaseEncryption: { state: ENCRYPTED, keyName: !later here-cluster-id }
      workloadIdentityConfig: { workloadPool: example-messaging.svc.id.goog }
      loggingConfig.enableComponents: [SYSTEM_COMPONENTS, WORKLOADS, APISERVER, SCHEDULER, CONTROLLER_MANAGER]
      datapathProvider: ADVANCED_DATAPATH
      enableShieldedNodes: true
      enableLegacyAbac: false
      masterAuth: { clientCertificateConfig: { issueClientCertificate: false } }
      anonymousAuthenticationConfig: { mode: LIMITED }
      rbacBindingConfig:
        { enableInsecureBindingSystemAuthenticated: false, enableInsecureBindingSystemUnauthenticated: false }
      releaseChannel: { channel: STABLE }
      deletionProtection: true
      addonsConfig: { gcePersistentDiskCsiDriverConfig: { enabled: true } }

  the pool that GKE makes and drops has the region's key, and takes nothing of the SSD quota:
    Cluster:
      removeDefaultNodePool: true
      nodeConfig.bootDiskKmsKey: !later here-volumes-id
      nodeConfig.diskType: pd-standard
      nodeConfig.diskSizeGb: 20

  nodes boot what is signed, have no public address, and are renewed one by one:
    NodePool:
      nodeConfig.machineType: n2-standard-4
      nodeConfig.shieldedInstanceConfig: { enableSecureBoot: true, enableIntegrityMonitoring: true }
      nodeConfig.workloadMetadataConfig: { mode: GKE_METADATA }
      nodeConfig.metadata: { disable-legacy-endpoints: "true" }
      nodeConfig.kubeletConfig: { insecureKubeletReadonlyPortEnabled: "FALSE" }
      nodeConfig.bootDiskKmsKey: !later here-volumes-id
      nodeConfig.imageType: COS_CONTAINERD
      nodeConfig.resourceLabels: { project: warren, stack: test, region: here }
      nodeConfig.serviceAccount: !later here-nodes@test.iam.gserviceaccount.com
      networkConfig: { enablePrivateNodes: true }
      management: { autoRepair: true, autoUpgrade: true }
      upgradeSettings: { strategy: SURGE, maxSurge: 1, maxUnavailable: 0 }
      nodeCount: 1
    gcp:container/nodePool:NodePool:
      - nodeLocations: [asia-northeast1-a]
      - nodeLocations: [asia-northeast1-b]
      - nodeLocations: [asia-northeast1-c]

  the nodes' account may write logs and metrics alone, and has no key:
    Account: [{ accountId: warren-test-here }]
    IAMMember: [{ role: roles/container.defaultNodeServiceAccount, project: example-messaging }]
    gcp:serviceaccount/key:Key: []

  keys are in hardware, rotate, and are used by one agent each:
    KeyRing: [{ location: asia-northeast1 }]
    CryptoKey:
      rotationPeriod: 31536000s
      destroyScheduledDuration: 2592000s
      purpose: ENCRYPT_DECRYPT
      versionTemplate.protectionLevel: HSM
    CryptoKeyIAMMember: { role: roles/cloudkms.cryptoKeyEncrypterDecrypter }
    gcp:kms/cryptoKeyIAMMember:CryptoKeyIAMMember:
      - member: serviceAccount:service-998877665544@container-engine-robot.iam.gserviceaccount.com
      - member: serviceAccount:service-998877665544@compute-system.iam.gserviceaccount.com

  nothing comes in that no rule lets in, and all goes out by two fixed addresses:
    Network: [{ autoCreateSubnetworks: false }]
    Subnetwork:
      - ipCidrRange: 10.30.192.0/19
        privateIpGoogleAccess: true
        logConfig.metadata: INCLUDE_ALL_METADATA
        secondaryIpRanges:
          - { rangeName: pods, ipCidrRange: 10.30.0.0/17 }
          - { rangeName: services, ipCidrRange: 10.30.128.0/20 }
    Firewall: [{ denies: [{ protocol: all }], sourceRanges: [0.0.0.0/0], direction: INGRESS, allows: null }]
    RouterNat:
      - natIpAllocateOption: MANUAL_ONLY
        logConfig.enable: true
        natIps: [!later link-here-1, !later link-here-2]
    Address: { addressType: EXTERNAL }

  logs are kept as long as the settings say:
    ProjectBucketConfig:
      [{ retentionDays: 90, location: asia-northeast1, bucketId: !later warren-test-here-1ec320 }]
    ProjectSink:
      - destination: !later logging.googleapis.com/here-id
        filter: !later >-
          (resource.labels.cluster_name="warren-test-here" AND resource.labels.location:"asia-northeast1")
          OR resource.labels.subnetwork_name="here-subnet" OR resource.labels.gateway_name="here-nat"

  volumes are encrypted and stay:
    StorageClass:
      - provisioner: pd.csi.storage.gke.io
        reclaimPolicy: Retain
        volumeBindingMode: WaitForFirstConsumer
        allowVolumeExpansion: true
        parameters:
          { type: pd-ssd, csi.storage.k8s.io/fstype: ext4, disk-encryption-kms-key: !later here-volumes-id,
            labels: "project=warren,region=here,stack=test" }

a region whose API has no public address:
  operators come in by the network:
    Cluster: { privateClusterConfig.enablePrivateEndpoint: true }

a zone:
  regions have a name each, and checks of their ports decide who has the global one:
    ManagedZone: [{ dnsName: mq.test., dnssecConfig: { state: "on" } }]
    RecordSet names-west: { name: west.mq.test., rrdatas: [192.0.2.3] }
    RecordSet names:
      routingPolicy.primaryBackup.primary: { externalEndpoints: [192.0.2.2] }
      routingPolicy.primaryBackup.trickleRatio: 0
      routingPolicy.primaryBackup.enableGeoFencingForBackups: false
      routingPolicy.primaryBackup.backupGeos:
        - { location: africa-south1, healthCheckedTargets: { externalEndpoints: [192.0.2.1] } }
        - { location: asia-east1, healthCheckedTargets: { externalEndpoints: [192.0.2.3] } }
    HealthCheck:
      - tcpHealthCheck: { port: 5671 }
        checkIntervalSec: 30
        sourceRegions: [us-central1, europe-west1, asia-east1]

a zone that is there, of regions that know their role:
  checks ask who is primary:
    ManagedZone: []
    HealthCheck: [{ httpsHealthCheck: { port: 15682, requestPath: /primary } }]
