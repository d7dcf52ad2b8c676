# The cloud bills for this stack even while it is idle: warren docs clouds
config:
  pulumi:disable-default-providers: [aws, kubernetes]
  warren:regions:
    east:
      cloud: aws
      account: "123456789012"
      region: us-east-2
      admins: [arn:aws:iam::123456789012:role/warren-deploy, arn:aws:iam::123456789012:role/operators]
      api: { authorized: [203.0.113.0/26] } # your operators and runners
      network: { cidr: 10.20.0.0/16 }
      protect: false
