# The cloud bills for this stack even while it is idle: warren docs clouds
config:
  pulumi:disable-default-providers: [azure-native, kubernetes]
  warren:regions:
    east:
      cloud: azure
      subscription: 00000000-0000-4000-8000-000000000001
      tenant: 00000000-0000-4000-8000-000000000002
      location: eastus2
      admin_groups: [00000000-0000-4000-8000-000000000003]
      api: { authorized: [203.0.113.0/26] } # your operators and runners
      network: { cidr: 10.20.0.0/16 }
      protect: false
