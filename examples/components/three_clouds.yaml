# The stack's config for three_clouds.py, in a project named shop. Write your own accounts, ranges and digests, and run:
#   pulumi config set --secret key              (encrypts the backups; keep a copy elsewhere)
#   pulumi config set --secret partnerPassword
secretsprovider: awskms://alias/warren-prod-state?region=ca-central-1
config:
  aws:region: us-east-1
  aws:skipCredentialsValidation: true # or the provider would sign in at a region that may be lost
  aws:skipRequestingAccountId: true
  warren:production: true
  warren:dr: { primary: use1, standby: [swe], epoch: 1 }
  shop:awsAccount: "123456789012"
  shop:azureSubscription: 00000000-0000-4000-8000-000000000001
  shop:azureTenant: 00000000-0000-4000-8000-000000000002
  shop:azureAdminGroup: 00000000-0000-4000-8000-000000000003
  # The identities that preview pull requests:
  shop:awsReader: arn:aws:iam::123456789012:role/warren-read
  shop:awsPreviewer: arn:aws:iam::123456789012:role/warren-preview
  shop:azureReader: 00000000-0000-4000-8000-000000000004
  shop:azurePreviewer: 00000000-0000-4000-8000-000000000005
  shop:gcpReader: warren-read@example-messaging.iam.gserviceaccount.com
  shop:gcpPreviewer: warren-preview@example-messaging.iam.gserviceaccount.com
  shop:operatorRange: 203.0.113.0/26
  shop:applicationRange: 198.51.100.0/24
  shop:image: rabbitmq:4.4.2-management@sha256:0000000000000000000000000000000000000000000000000000000000000000
  shop:replicas: 3
  shop:storage: 20Gi
  shop:cpu: "2"
  shop:memory: 4Gi
  shop:diskFreeLimit: 4G
  shop:drainTimeout: 10m
  shop:backupSchedule: "0 * * * *"
  shop:backupImage: restic/restic:0.18.1@sha256:0000000000000000000000000000000000000000000000000000000000000000
