# The cloud bills for this stack even while it is idle: warren docs clouds
# Encrypts the state's secrets. Keep this key, like the state, outside the stack's regions.
secretsprovider: azurekeyvault://example-state.vault.azure.net/keys/warren-prod
config:
  pulumi:disable-default-providers: [azure-native, kubernetes]
  warren:regions:
    east:
      cloud: azure
      subscription: 00000000-0000-4000-8000-000000000001
      tenant: 00000000-0000-4000-8000-000000000002
      location: eastus2
      admin_groups: [00000000-0000-4000-8000-000000000003]
      readers: [00000000-0000-4000-8000-000000000004] # the search for drift
      previewers: [00000000-0000-4000-8000-000000000005] # pull requests' previews
      api: { authorized: [203.0.113.0/26] } # your operators and runners
      network: { cidr: 10.10.0.0/16 }
      maintenance: { day: Tuesday, start: "00:00" }
    west:
      cloud: azure
      subscription: 00000000-0000-4000-8000-000000000001
      tenant: 00000000-0000-4000-8000-000000000002
      location: westus3
      admin_groups: [00000000-0000-4000-8000-000000000003]
      readers: [00000000-0000-4000-8000-000000000004] # the search for drift
      previewers: [00000000-0000-4000-8000-000000000005] # pull requests' previews
      api: { authorized: [203.0.113.0/26] } # your operators and runners
      network: { cidr: 10.11.0.0/16 }
      maintenance: { day: Thursday, start: "00:00" }
  warren:naming: # amqp.mq.example.com follows the primary
    cloud: azure
    subscription: 00000000-0000-4000-8000-000000000001
    tenant: 00000000-0000-4000-8000-000000000002
    location: centralus
    checker_ranges: [192.0.2.0/24] # write those of the service tag AzureTrafficManager
