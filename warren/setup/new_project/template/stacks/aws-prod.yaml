# The cloud bills for this stack even while it is idle: warren docs clouds
# Encrypts the state's secrets. Keep this key, like the state, outside the stack's regions.
secretsprovider: awskms://alias/warren-prod-state?region=ca-central-1
config:
  pulumi:disable-default-providers: [aws, kubernetes]
  warren:regions:
    east:
      cloud: aws
      account: "123456789012"
      region: us-east-2
      admins:
        - arn:aws:iam::123456789012:role/operators # the role that your operators sign in with
        - arn:aws:iam::123456789012:role/warren-deploy
        - arn:aws:iam::123456789012:role/warren-renew
      readers: [arn:aws:iam::123456789012:role/warren-read] # the search for drift
      previewers: [arn:aws:iam::123456789012:role/warren-preview] # pull requests' previews
      permissions_boundary: arn:aws:iam::123456789012:policy/warren-boundary
      api: { authorized: [203.0.113.0/26] } # your operators and runners
      network: { cidr: 10.10.0.0/16 }
    west:
      cloud: aws
      account: "123456789012"
      region: us-west-2
      admins:
        - arn:aws:iam::123456789012:role/operators # the role that your operators sign in with
        - arn:aws:iam::123456789012:role/warren-deploy
        - arn:aws:iam::123456789012:role/warren-renew
      readers: [arn:aws:iam::123456789012:role/warren-read] # the search for drift
      previewers: [arn:aws:iam::123456789012:role/warren-preview] # pull requests' previews
      permissions_boundary: arn:aws:iam::123456789012:policy/warren-boundary
      api: { authorized: [203.0.113.0/26] } # your operators and runners
      network: { cidr: 10.11.0.0/16 }
  warren:naming: # amqp.mq.example.com follows the primary
    cloud: aws
    account: "123456789012"
