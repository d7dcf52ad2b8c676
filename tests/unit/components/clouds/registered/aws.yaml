# What AWS is asked for. `test_registered.py` says how to read this.

a region:
  the control plane encrypts secrets, logs all, and lets in nobody but declared roles:
    Cluster:
      name: warren-test-here
      version: "1.36"
      enabledClusterLogTypes: [api, audit, authenticator, controllerManager, scheduler]
      encryptionConfig: { provider: { keyArn: !later "arn:aws:kms:::here-cluster" }, resources: [secrets] }
      accessConfig: { authenticationMode: API, bootstrapClusterCreatorAdminPermissions: false }
      deletionProtection: true
      bootstrapSelfManagedAddons: false
      upgradePolicy: { supportType: STANDARD }
      zonalShiftConfig: { enabled: true }
      kubernetesNetworkConfig.serviceIpv4Cidr: 172.20.0.0/16
      vpcConfig:
        endpointPrivateAccess: true
        endpointPublicAccess: true
        publicAccessCidrs: [203.0.113.0/26]
        subnetIds: [!later here-1-private-id, !later here-2-private-id, !later here-3-private-id]
    AccessEntry: [{ principalArn: "arn:aws:iam::123456789012:role/deploy" }]
    AccessPolicyAssociation:
      - policyArn: arn:aws:eks::aws:cluster-access-policy/AmazonEKSClusterAdminPolicy
        accessScope: { type: cluster }

  keys rotate, and only their account and named services use them:
    Key:
      enableKeyRotation: true
      rotationPeriodInDays: 365
      deletionWindowInDays: 30
      policy.Statement.0.Principal: { AWS: "arn:aws:iam::123456789012:root" }
    Key here-cluster:
      policy.Statement.1.Principal: { Service: logs.us-east-1.amazonaws.com }
      policy.Statement.1.Condition.ArnLike:
        "kms:EncryptionContext:aws:logs:arn": arn:aws:logs:us-east-1:123456789012:log-group:*
      policy.Statement.2: null
    Key here-volumes:
      policy.Statement.1.Principal: &scaling
        AWS: arn:aws:iam::123456789012:role/aws-service-role/autoscaling.amazonaws.com/AWSServiceRoleForAutoScaling
      policy.Statement.2.Principal: *scaling
      policy.Statement.2.Condition: { Bool: { "kms:GrantIsForAWSResource": "true" } }
      policy.Statement.3: null

  pods do not reach the nodes' metadata, disks are encrypted, and all that a node has is tagged:
    LaunchTemplate:
      instanceType: m7i.xlarge
      metadataOptions:
        httpEndpoint: enabled
        httpTokens: required
        httpPutResponseHopLimit: 1
        instanceMetadataTags: disabled
      blockDeviceMappings:
        - deviceName: /dev/xvda
          ebs:
            { volumeSize: 50, volumeType: gp3, encrypted: "true", deleteOnTermination: "true",
              kmsKeyId: !later "arn:aws:kms:::here-volumes" }
      networkInterfaces: null # a public address would come by there
      tagSpecifications:
        - { resourceType: instance, tags: &tags { Name: here, project: warren, region: here, stack: test } }
        - { resourceType: volume, tags: *tags }
        - { resourceType: network-interface, tags: *tags }

  one node group in each zone is renewed node by node:
    NodeGroup:
      amiType: AL2023_x86_64_STANDARD
      capacityType: ON_DEMAND
      updateConfig: { maxUnavailable: 1 }
      remoteAccess: null
      scalingConfig.desiredSize: 1
    aws:eks/nodeGroup:NodeGroup:
      - subnetIds: [!later here-1-private-id]
      - subnetIds: [!later here-2-private-id]
      - subnetIds: [!later here-3-private-id]

  add-ons are those of the cluster's version, and have roles of their own:
    Addon:
      - addonName: aws-ebs-csi-driver
        addonVersion: !later v1-of-aws-ebs-csi-driver-for-1.36
        podIdentityAssociations:
          [{ serviceAccount: ebs-csi-controller-sa, roleArn: !later "arn:aws:iam:::here-volume-driver" }]
      - { addonName: coredns, addonVersion: !later v1-of-coredns-for-1.36 }
      - { addonName: eks-pod-identity-agent, addonVersion: !later v1-of-eks-pod-identity-agent-for-1.36 }
      - { addonName: kube-proxy, addonVersion: !later v1-of-kube-proxy-for-1.36 }
      - addonName: vpc-cni
        addonVersion: !later v1-of-vpc-cni-for-1.36
        configurationValues.enableNetworkPolicy: "true"
        podIdentityAssociations:
          [{ serviceAccount: aws-node, roleArn: !later "arn:aws:iam:::here-network-driver" }]

  the nodes' role has no right of an application, and a pod's is for one account of one cluster:
    Role:
      - assumeRolePolicy.Statement.0.Principal.Service: eks.amazonaws.com
      - assumeRolePolicy.Statement.0.Principal.Service: vpc-flow-logs.amazonaws.com
      - assumeRolePolicy.Statement.0.Principal.Service: pods.eks.amazonaws.com
        assumeRolePolicy.Statement.0.Condition:
          StringEquals:
            aws:RequestTag/eks-cluster-arn: arn:aws:eks:us-east-1:123456789012:cluster/warren-test-here
            aws:RequestTag/kubernetes-namespace: kube-system
            aws:RequestTag/kubernetes-service-account: aws-node
      - assumeRolePolicy.Statement.0.Principal.Service: ec2.amazonaws.com
      - assumeRolePolicy.Statement.0.Principal.Service: pods.eks.amazonaws.com
    RolePolicyAttachment:
      - { role: !later here-control-plane, policyArn: "arn:aws:iam::aws:policy/AmazonEKSClusterPolicy" }
      - { role: !later here-network-driver, policyArn: "arn:aws:iam::aws:policy/AmazonEKS_CNI_Policy" }
      - { role: !later here-nodes, policyArn: "arn:aws:iam::aws:policy/AmazonEC2ContainerRegistryPullOnly" }
      - { role: !later here-nodes, policyArn: "arn:aws:iam::aws:policy/AmazonEKSWorkerNodePolicy" }
      - role: !later here-volume-driver
        policyArn: arn:aws:iam::aws:policy/service-role/AmazonEBSCSIDriverPolicy
    RolePolicy:
      - policy.Statement.0.Resource: !later "arn:aws:kms:::here-cluster"
        policy.Statement.1: null
      - policy.Statement.0.Resource:
          !later ["arn:aws:cloudwatch:::here-flow", "arn:aws:cloudwatch:::here-flow:*"]
        policy.Statement.1: null
      - policy.Statement.0.Resource: !later "arn:aws:kms:::here-volumes"
        policy.Statement.0.Condition: !later { Bool: { "kms:GrantIsForAWSResource": "true" } }
        policy.Statement.1.Resource: !later "arn:aws:kms:::here-volumes"
        policy.Statement.2: null

  nodes have no public address and a way out in their own zone:
    DefaultSecurityGroup: [{ ingress: [], egress: [] }]
    Vpc: [{ cidrBlock: 10.10.0.0/16 }]
    Subnet: { mapPublicIpOnLaunch: false, tags.kubernetes.io/cluster/warren-test-here: shared }
    aws:ec2/subnet:Subnet:
      - { availabilityZoneId: use1-az1, tags.kubernetes.io/role/internal-elb: "1" }
      - { availabilityZoneId: use1-az1, tags.kubernetes.io/role/elb: "1" }
      - { availabilityZoneId: use1-az2, tags.kubernetes.io/role/internal-elb: "1" }
      - { availabilityZoneId: use1-az2, tags.kubernetes.io/role/elb: "1" }
      - { availabilityZoneId: use1-az4, tags.kubernetes.io/role/internal-elb: "1" }
      - { availabilityZoneId: use1-az4, tags.kubernetes.io/role/elb: "1" }
    NatGateway:
      - subnetId: !later here-1-public-id
      - subnetId: !later here-2-public-id
      - subnetId: !later here-3-public-id
    RouteTable:
      - routes: [{ cidrBlock: 0.0.0.0/0, natGatewayId: !later here-1-id }]
      - routes: [{ cidrBlock: 0.0.0.0/0, natGatewayId: !later here-2-id }]
      - routes: [{ cidrBlock: 0.0.0.0/0, natGatewayId: !later here-3-id }]
      - routes: [{ cidrBlock: 0.0.0.0/0, gatewayId: !later here-id }]

  logs are encrypted and end:
    LogGroup:
      - { name: /aws/eks/warren-test-here/cluster }
      - { name: null }
    aws:cloudwatch/logGroup:LogGroup: { retentionInDays: 90, kmsKeyId: !later "arn:aws:kms:::here-cluster" }
    FlowLog:
      - trafficType: ALL
        logDestinationType: cloud-watch-logs
        logDestination: !later "arn:aws:cloudwatch:::here-flow"
        iamRoleArn: !later "arn:aws:iam:::here-flow"
        vpcId: !later here-id

  volumes are encrypted and stay:
    StorageClass:
      - provisioner: ebs.csi.aws.com
        reclaimPolicy: Retain
        volumeBindingMode: WaitForFirstConsumer
        allowVolumeExpansion: true
        parameters:
          { type: gp3, iops: "3000", throughput: "125", encrypted: "true", csi.storage.k8s.io/fstype: ext4,
            kmsKeyId: !later "arn:aws:kms:::here-volumes", tagSpecification_1: project=warren,
            tagSpecification_2: region=here, tagSpecification_3: stack=test }

a region whose API has no public address:
  operators come in by the VPC:
    Cluster: { vpcConfig.endpointPublicAccess: false, vpcConfig.publicAccessCidrs: null }
    SecurityGroupIngressRule:
      - securityGroupId: !later sg-here
        cidrIpv4: 203.0.113.0/26
        ipProtocol: tcp
        fromPort: 443
        toPort: 443

a zone:
  regions have a name each, and checks of their ports decide who has the global one:
    Zone: [{ name: mq.test }]
    Record: { ttl: 30 }
    Record names-east: { type: CNAME, records: [nlb.example.com] }
    Record names-west: { type: A, records: [192.0.2.3] }
    Record names-amqp-first:
      name: amqp.mq.test
      records: [north.mq.test]
      failoverRoutingPolicies: [{ type: PRIMARY }]
      setIdentifier: names-amqp-first
      healthCheckId: !later names-north-id
    Record names-amqp-second:
      name: amqp.mq.test
      records: [amqp-2.mq.test]
      failoverRoutingPolicies: [{ type: SECONDARY }]
      setIdentifier: names-amqp-second
    Record names-amqp-2-first: { records: [east.mq.test] }
    Record names-amqp-2-second: { records: [west.mq.test] }
    HealthCheck: { type: TCP, port: 5671, requestInterval: 10, failureThreshold: 3, resourcePath: null }
    aws:route53/healthCheck:HealthCheck:
      [{ fqdn: east.mq.test }, { fqdn: north.mq.test }, { fqdn: west.mq.test }]

a zone that is there, of regions that know their role:
  checks ask who is primary:
    Zone: []
    Record: { zoneId: Z123 }
    HealthCheck:
      type: HTTPS
      port: 15682
      resourcePath: /primary
      enableSni: true
      regions: [us-east-1, eu-west-1, ap-southeast-1]
