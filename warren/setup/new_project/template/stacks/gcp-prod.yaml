# The cloud bills for this stack even while it is idle: warren docs clouds
# Encrypts the state's secrets. Keep this key, like the state, outside the stack's regions.
secretsprovider: gcpkms://projects/example-messaging/locations/us-central1/keyRings/state/cryptoKeys/warren-prod
config:
  pulumi:disable-default-providers: [gcp, kubernetes]
  warren:regions:
    east:
      cloud: gcp
      project: example-messaging
      project_number: "123456789012"
      region: us-east4
      readers: [warren-read@example-messaging.iam.gserviceaccount.com] # the search for drift
      previewers: [warren-preview@example-messaging.iam.gserviceaccount.com] # pull requests' previews
      api: { authorized: [203.0.113.0/26] } # your operators and runners
      network: { cidr: 10.10.0.0/16 }
      maintenance: { day: Tuesday, start: "00:00" }
    west:
      cloud: gcp
      project: example-messaging
      project_number: "123456789012"
      region: us-west1
      readers: [warren-read@example-messaging.iam.gserviceaccount.com] # the search for drift
      previewers: [warren-preview@example-messaging.iam.gserviceaccount.com] # pull requests' previews
      api: { authorized: [203.0.113.0/26] } # your operators and runners
      network: { cidr: 10.11.0.0/16 }
      maintenance: { day: Thursday, start: "00:00" }
  warren:naming: # amqp.mq.example.com follows the primary
    cloud: gcp
    project: example-messaging
    health_check: { interval: 30 }
