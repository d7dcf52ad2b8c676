# The stack's config for three_clouds.py, in a project named shop. Write your own accounts, ranges and digests, and run:
#   pulumi config set --secret key              (encrypts the backups; keep a copy elsewhere)
#   pulumi config set --secret partnerPassword
secretsprovider: awskms://alias/warren-prod-state?region=ca-central-1
config:
  aws:region: us-east-1
  aws:skipCredentialsValidation: true # or the provider would sign in at a region that may be lost
  aws:skipRequestingAccountId: true
  warren:production: true
  warren:dr: { primary: use1, standby: [weu], epoch: 1 }
  shop:aws:
    account: "123456789012"
    api: { authorized: [203.0.113.0/26] }
  shop:azure:
    subscription: 00000000-0000-4000-8000-000000000001
    tenant: 00000000-0000-4000-8000-000000000002
    admin_groups: [00000000-0000-4000-8000-000000000003]
    api: { authorized: [203.0.113.0/26] }
  shop:gcp:
    api: { authorized: [203.0.113.0/26] }
  shop:brokers:
    allowed_sources: [198.51.100.0/24] # your applications
    image: rabbitmq:4.3.6-management@sha256:0000000000000000000000000000000000000000000000000000000000000000
  shop:backup:
    to: { managed: { aws: us-west-2, azure: northeurope } }
    image: restic/restic:0.18.1@sha256:0000000000000000000000000000000000000000000000000000000000000000
  shop:shop:
    exchanges: { orders: { type: topic } }
    queues: { orders.work: {}, outbox: { delivery_limit: -1, regions: [use1, weu] } }
    bindings: [{ exchange: orders, queue: orders.work }, { exchange: orders, queue: outbox, regions: [use1, weu] }]
    users: { shop: { role: producer }, worker: { role: consumer } }
