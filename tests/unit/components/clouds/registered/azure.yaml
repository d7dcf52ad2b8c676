# What Azure is asked for. `test_registered.py` says how to read this.

a region:
  the cluster encrypts secrets and disks, and lets in Entra ID's users alone:
    ManagedCluster:
      resourceName: warren-test-here
      kubernetesVersion: "1.36"
      sku: { name: Base, tier: Standard }
      disableLocalAccounts: true
      enableRBAC: true
      aadProfile:
        managed: true
        enableAzureRBAC: true
        tenantID: 00000000-0000-4000-8000-000000000002
        adminGroupObjectIDs: [00000000-0000-4000-8000-000000000003]
      apiServerAccessProfile.disableRunCommand: true
      # The operators, and the nodes' own three addresses.
      apiServerAccessProfile.authorizedIPRanges:
        [203.0.113.0/26, !later 198.18.220.117/32, !later 198.18.141.207/32, !later 198.18.189.89/32]
      oidcIssuerProfile: { enabled: true }
      securityProfile.workloadIdentity: { enabled: true }
      securityProfile.azureKeyVaultKms: { enabled: true, keyVaultNetworkAccess: Public,
        keyId: !later "https://vault.test/keys/here-cluster/1" }
      diskEncryptionSetID: !later here-id
      identity.type: UserAssigned
      storageProfile.diskCSIDriver: { enabled: true }
      autoUpgradeProfile: { upgradeChannel: patch, nodeOSUpgradeChannel: NodeImage }
      networkProfile.networkPolicy: cilium
      networkProfile.networkDataplane: cilium
      networkProfile.outboundType: userAssignedNATGateway
      networkProfile.serviceCidr: 172.20.0.0/16
      networkProfile.dnsServiceIP: 172.20.0.10
      networkProfile.podCidr: 172.21.0.0/16

  nodes boot what is signed, encrypt their disks, and let nobody in:
    ManagedCluster:
      agentPoolProfiles.0.nodeTaints: ["CriticalAddonsOnly=true:NoSchedule"]
      agentPoolProfiles.0.enableEncryptionAtHost: true
      agentPoolProfiles.0.enableNodePublicIP: false
      agentPoolProfiles.0.securityProfile: &guarded
        { enableSecureBoot: true, enableVTPM: true, sshAccess: Disabled }
      agentPoolProfiles.0.upgradeSettings.maxUnavailable: "0"
      agentPoolProfiles.1: null
    AgentPool:
      vmSize: Standard_D4s_v5
      mode: System # AKS' pods must survive the loss of any zone
      count: 1
      enableEncryptionAtHost: true
      enableNodePublicIP: false
      securityProfile: *guarded
      upgradeSettings.maxUnavailable: "0"
    azure-native:containerservice:AgentPool:
      - { agentPoolName: zone1, availabilityZones: ["1"], vnetSubnetID: !later here-1-id }
      - { agentPoolName: zone2, availabilityZones: ["2"], vnetSubnetID: !later here-2-id }
      - { agentPoolName: zone3, availabilityZones: ["3"], vnetSubnetID: !later here-3-id }

  keys are in hardware, rotate, and stay for 90 days after they are deleted:
    Vault:
      properties.enablePurgeProtection: true
      properties.enableSoftDelete: true
      properties.softDeleteRetentionInDays: 90
      properties.enableRbacAuthorization: true
      properties.tenantId: 00000000-0000-4000-8000-000000000002
    Vault here-cluster: { vaultName: !later warrencd6852eeae560ff75f }
    Vault here-volumes:
      vaultName: !later warrenvd6852eeae560ff75f
      properties.networkAcls: { bypass: AzureServices, defaultAction: Deny }
    Key:
      properties.kty: RSA-HSM
      properties.keySize: 3072
      properties.attributes: { enabled: true, exportable: false }
      properties.rotationPolicy.lifetimeActions:
        [{ action: { type: rotate }, trigger: { timeAfterCreate: P365D } }]
    # AKS names one version of it for good; the disk encryption set moves on by itself.
    Key here-cluster: { properties.rotationPolicy.attributes: null }
    Key here-volumes: { properties.rotationPolicy.attributes: { expiryTime: P2Y } }
    DiskEncryptionSet:
      [{ rotationToLatestKeyVersionEnabled: true, encryptionType: EncryptionAtRestWithCustomerKey }]

  each subnet has a NAT gateway of its zone, and no other way out:
    PublicIPAddress: { publicIPAllocationMethod: Static, sku: { name: Standard, tier: Regional } }
    azure-native:network:PublicIPAddress:
      [{ zones: ["1"] }, { zones: ["2"] }, { zones: ["3"] }, { zones: ["1", "2", "3"] }]
    NatGateway: [{ zones: ["1"] }, { zones: ["2"] }, { zones: ["3"] }]
    Subnet: { defaultOutboundAccess: false, networkSecurityGroup: { id: !later here-id } }
    azure-native:network:Subnet:
      - { addressPrefix: 10.20.0.0/18, natGateway: { id: !later here-1-id } }
      - { addressPrefix: 10.20.64.0/18, natGateway: { id: !later here-2-id } }
      - { addressPrefix: 10.20.128.0/18, natGateway: { id: !later here-3-id } }

  only the load balancer's ports are open to the internet:
    NetworkSecurityGroup:
      - securityRules.0.access: Allow
        securityRules.0.protocol: Tcp
        securityRules.0.destinationPortRanges: ["5671", "15682"]
        securityRules.0.priority: 100
        securityRules.1.access: Allow
        securityRules.1.sourceAddressPrefix: AzureLoadBalancer
        securityRules.1.priority: 110
        securityRules.2.access: Deny
        securityRules.2.protocol: "*"
        securityRules.2.destinationPortRange: "*"
        securityRules.2.sourceAddressPrefix: Internet
        securityRules.2.priority: 4000
        securityRules.3: null

  logs are kept, and only by their owner's key:
    StorageAccount:
      - minimumTlsVersion: TLS1_2
        enableHttpsTrafficOnly: true
        allowBlobPublicAccess: false
        allowSharedKeyAccess: false
        networkRuleSet: { bypass: AzureServices, defaultAction: Deny }
    FlowLog:
      - enabled: true
        storageId: !later here-flow-id
        targetResourceId: !later here-id
        networkWatcherName: NetworkWatcher_westeurope
        retentionPolicy: { enabled: true, days: 90 }
    Workspace: [{ retentionInDays: 90 }]
    DiagnosticSetting:
      - resourceUri: !later here-id
        workspaceId: !later here-id
        logs:
          - { category: kube-apiserver, enabled: true }
          - { category: kube-audit-admin, enabled: true }
          - { category: kube-controller-manager, enabled: true }
          - { category: kube-scheduler, enabled: true }
          - { category: cloud-controller-manager, enabled: true }
          - { category: guard, enabled: true }

  upgrades keep to the window:
    MaintenanceConfiguration:
      maintenanceWindow.schedule: { weekly: { dayOfWeek: Sunday, intervalWeeks: 1 } }
      maintenanceWindow.startTime: "00:00"
      maintenanceWindow.durationHours: 12
    azure-native:containerservice:MaintenanceConfiguration:
      [{ configName: aksManagedAutoUpgradeSchedule }, { configName: aksManagedNodeOSUpgradeSchedule }]

  volumes are encrypted and stay:
    StorageClass:
      - provisioner: disk.csi.azure.com
        reclaimPolicy: Retain
        volumeBindingMode: WaitForFirstConsumer
        allowVolumeExpansion: true
        parameters:
          { skuName: Premium_LRS, cachingMode: None, networkAccessPolicy: DenyAll,
            csi.storage.k8s.io/fstype: ext4, diskEncryptionSetID: !later here-id, resourceGroup: !later here,
            tags: "project=warren,region=here,stack=test" }

a region whose API has no public address:
  operators come in by the network:
    ManagedCluster:
      apiServerAccessProfile.enablePrivateCluster: true
      apiServerAccessProfile.enablePrivateClusterPublicFQDN: false
      apiServerAccessProfile.authorizedIPRanges: null

a zone:
  regions have a name each, and Traffic Manager's checks of their ports decide who has the global one:
    Zone: [{ zoneName: mq.test, zoneType: Public }]
    # Azure takes the answer of one type.
    RecordSet names-west:
      { recordType: A, aRecords: [{ ipv4Address: 192.0.2.3 }], aaaaRecords: null, cnameRecord: null }
    RecordSet names-east:
      { recordType: CNAME, cnameRecord: { cname: nlb.example.com }, aRecords: null, aaaaRecords: null }
    RecordSet names: { relativeRecordSetName: amqp, targetResource: { id: !later names-id } }
    Profile:
      - trafficRoutingMethod: Priority
        dnsConfig.ttl: 30
        monitorConfig:
          protocol: TCP
          port: 5671
          intervalInSeconds: 10
          timeoutInSeconds: 5
          toleratedNumberOfFailures: 2
        endpoints.0.target: north.mq.test
        endpoints.0.priority: 1
        endpoints.1.target: east.mq.test
        endpoints.1.priority: 2
        endpoints.2.target: west.mq.test
        endpoints.2.priority: 3
        endpoints.3: null

a zone that is there, of regions that know their role:
  checks ask who is primary:
    Zone: []
    ResourceGroup: []
    RecordSet: { resourceGroupName: dns }
    Profile: [{ monitorConfig.protocol: HTTPS, monitorConfig.port: 15682, monitorConfig.path: /primary }]
