"""EKS as the primary, AKS as its standby, and GKE with a copy of the orders; backups, a partner, and DNS.

three_clouds.yaml is the stack's config.
"""

import pulumi

import warren.components as mq
from warren.components import aws, azure, gcp
from warren.components.types import BackupArgs

config = pulumi.Config()
operators = config.require("operatorRange")
protect = config.get_bool("protect", True)
tags: dict[str, str] = config.get_object("tags", {})

dr = mq.Failover.from_config()
ca = mq.CertificateAuthority("ca")

eks = aws.Cluster(
    "use1",
    region="us-east-1",
    account=config.require("awsAccount"),
    readers=[config.require("awsReader")],
    previewers=[config.require("awsPreviewer")],
    api={"authorized": [operators]},
    protect=protect,
    tags=tags,
)
aks = azure.Cluster(
    "swe",
    location="swedencentral",
    subscription=config.require("azureSubscription"),
    tenant=config.require("azureTenant"),
    admin_groups=[config.require("azureAdminGroup")],
    readers=[config.require("azureReader")],
    previewers=[config.require("azurePreviewer")],
    api={"authorized": [operators]},
    protect=protect,
    tags=tags,
)
gke = gcp.Cluster(
    "ane1",
    region="asia-northeast1",
    readers=[config.require("gcpReader")],
    previewers=[config.require("gcpPreviewer")],
    api={"authorized": [operators]},
    protect=protect,
    tags=tags,
)


def create_brokers(
    name: str,
    kubernetes: aws.Cluster | azure.Cluster | gcp.Cluster,
    failover: mq.Failover | None = None,
    backup: BackupArgs | None = None,
) -> mq.RabbitMQCluster:
    return mq.RabbitMQCluster(
        name,
        kubernetes=kubernetes,
        failover=failover,
        authority=ca,
        domain="mq.example.com",
        allowed_sources=[config.require("applicationRange")],
        image=config.require("image"),
        replicas=config.require_int("replicas"),
        storage=config.require("storage"),
        resources={"cpu_request": config.require("cpu"), "memory": config.require("memory")},
        configuration={"disk_free_limit": config.require("diskFreeLimit")},
        drain_timeout=config.require("drainTimeout"),
        placement={"host": "required"},
        backup=backup,
        backup_password=config.require_secret("key") if backup else None,
    )


backup: BackupArgs = {
    "to": {"managed": {"aws": "us-west-2", "azure": "northeurope"}},
    "schedule": config.get("backupSchedule"),
    "image": config.require("backupImage"),
}
use1 = create_brokers("use1", eks, failover=dr, backup=backup)
swe = create_brokers("swe", aks, failover=dr, backup=backup)
ane1 = create_brokers("ane1", gke)

shop = mq.VirtualHost(
    "shop",
    clusters=[use1, swe, ane1],
    exchanges={"orders": {"type": "topic"}},
    queues={
        "orders.work": {},
        "outbox": {"regions": ["use1", "swe"]},
    },
    bindings=[
        {"exchange": "orders", "queue": "orders.work"},
        {"exchange": "orders", "queue": "outbox", "regions": ["use1", "swe"]},
    ],
    users={"shop": {"role": "producer"}, "worker": {"role": "consumer"}},
)

# As the end of a link, `dr` is whichever member is the primary.
mq.FederationLink("orders", source=dr, target=ane1, vhost=shop, exchanges="^orders$")
partner = mq.ExternalBroker(
    "partner",
    uri="amqps://mq.example.net",
    user="shop",
    password=config.require_secret("partnerPassword"),
)
mq.ShovelLink(
    "partner",
    source=dr,
    target=partner,
    vhost=shop,
    mode="move",
    source_queue="outbox",
    shared=True,  # the role consumer may read this queue too
)

aws.Dns("names", failover=dr)
