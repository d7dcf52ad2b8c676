# The cloud bills for this stack even while it is idle: warren docs clouds
config:
  pulumi:disable-default-providers: [gcp, kubernetes]
  warren:regions:
    east:
      cloud: gcp
      project: example-messaging
      project_number: "123456789012"
      region: us-east4
      api: { authorized: [203.0.113.0/26] } # your operators and runners
      network: { cidr: 10.20.0.0/16 }
      protect: false
