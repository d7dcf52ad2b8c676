# What a preview and a refresh need of each cloud, and what the clouds' own roles allow of that.
#
# The roles are excerpts of github.com/iann0036/iam-dataset at 2073fa52a (2026-08-22), which copies them from the
# clouds' APIs. The calls of AWS' refresh are recorded on an emulator instead: tests/clouds/test_moto.py.

# An empty list: every identity that is signed in may ask.
lookups:
  aws:ec2/getSubnet:getSubnet: [ec2:DescribeSubnets]
  aws:ec2/getVpc:getVpc: [ec2:DescribeVpcs, ec2:DescribeVpcAttribute, ec2:DescribeRouteTables]
  aws:eks/getAddonVersion:getAddonVersion: [eks:DescribeAddonVersions]
  aws:iam/getSessionContext:getSessionContext: [iam:GetRole]
  aws:index/getCallerIdentity:getCallerIdentity: []
  aws:index/getRegion:getRegion: []
  azure-native:authorization:getClientConfig: []
  azure-native:containerservice:listManagedClusterUserCredentials:
    - Microsoft.ContainerService/managedClusters/listClusterUserCredential/action
  azure-native:network:getVirtualNetwork: [Microsoft.Network/virtualNetworks/read]
  gcp:compute/getSubnetwork:getSubnetwork: [compute.subnetworks.get]
  gcp:organizations/getProject:getProject: [resourcemanager.projects.get]

refresh:
  gcp:compute/address:Address: [compute.addresses.get]
  gcp:compute/firewall:Firewall: [compute.firewalls.get]
  gcp:compute/healthCheck:HealthCheck: [compute.healthChecks.get]
  gcp:compute/network:Network: [compute.networks.get]
  gcp:compute/router:Router: [compute.routers.get]
  gcp:compute/routerNat:RouterNat: [compute.routers.get]
  gcp:compute/subnetwork:Subnetwork: [compute.subnetworks.get]
  gcp:container/cluster:Cluster: [container.clusters.get, compute.instanceGroupManagers.list]
  gcp:container/nodePool:NodePool: [container.clusters.get, compute.instanceGroupManagers.list]
  gcp:dns/managedZone:ManagedZone: [dns.managedZones.get]
  gcp:dns/recordSet:RecordSet: [dns.resourceRecordSets.list]
  gcp:kms/cryptoKey:CryptoKey: [cloudkms.cryptoKeys.get]
  gcp:kms/cryptoKeyIAMMember:CryptoKeyIAMMember: [cloudkms.cryptoKeys.getIamPolicy]
  gcp:kms/keyRing:KeyRing: [cloudkms.keyRings.get]
  gcp:logging/projectBucketConfig:ProjectBucketConfig: [logging.buckets.get]
  gcp:logging/projectSink:ProjectSink: [logging.sinks.get]
  gcp:projects/iAMMember:IAMMember: [resourcemanager.projects.getIamPolicy]
  gcp:serviceaccount/account:Account: [iam.serviceAccounts.get]
  gcp:storage/bucket:Bucket: [storage.buckets.get]
  gcp:storage/bucketIAMMember:BucketIAMMember: [storage.buckets.getIamPolicy]

roles:
  Reader: ["*/read"]
  4abbcc35-e782-43d8-92c5-2d3f1bd2253f: # Azure Kubernetes Service Cluster User Role
    - Microsoft.ContainerService/managedClusters/listClusterUserCredential/action
    - Microsoft.ContainerService/managedClusters/read
  roles/cloudkms.viewer: [cloudkms.cryptoKeys.get, cloudkms.keyRings.get]
  roles/compute.networkViewer:
    - compute.addresses.get
    - compute.firewalls.get
    - compute.healthChecks.get
    - compute.instanceGroupManagers.list
    - compute.networks.get
    - compute.routers.get
    - compute.subnetworks.get
  roles/container.clusterViewer: [container.clusters.get, resourcemanager.projects.get]
  roles/dns.reader: [dns.managedZones.get, dns.resourceRecordSets.list]
  roles/iam.securityReviewer:
    - cloudkms.cryptoKeys.getIamPolicy
    - iam.serviceAccounts.get
    - resourcemanager.projects.getIamPolicy
    - storage.buckets.getIamPolicy
  roles/logging.viewer: [logging.buckets.get, logging.sinks.get]
  roles/storage.bucketViewer: [storage.buckets.get]
