"""EKS as the primary, AKS as its standby, and GKE with a copy of the orders; backups, a partner, and DNS."""

import pulumi

import warren.components as mq
from warren.components import aws, azure, gcp

config = pulumi.Config()
eks = aws.Cluster("use1", region="us-east-1", **config.require_object("aws"))
aks = azure.Cluster("weu", location="westeurope", **config.require_object("azure"))
gke = gcp.Cluster("ane1", region="asia-northeast1", **config.require_object("gcp"))

dr, ca = mq.Failover.from_config(), mq.CertificateAuthority("ca")
common = config.require_object("brokers") | {"authority": ca, "domain": "mq.example.com"}
saved = {"backup": config.require_object("backup"), "backup_password": config.require_secret("key")}
use1 = mq.RabbitMQCluster("use1", kubernetes=eks, failover=dr, **common | saved)
weu = mq.RabbitMQCluster("weu", kubernetes=aks, failover=dr, **common | saved)
ane1 = mq.RabbitMQCluster("ane1", kubernetes=gke, **common)

shop = mq.VirtualHost("shop", clusters=[use1, weu, ane1], **config.require_object("shop"))
mq.FederationLink("orders", source=dr, target=ane1, vhost=shop, exchanges="^orders$")
password = config.require_secret("partnerPassword")
partner = mq.ExternalBroker("partner", uri="amqps://mq.example.net", user="shop", password=password)
mq.ShovelLink("partner", source=dr, target=partner, vhost=shop, mode="move", source_queue="outbox")
aws.Dns("names", failover=dr)
