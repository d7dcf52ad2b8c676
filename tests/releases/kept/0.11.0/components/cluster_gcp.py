"""A GKE cluster in a VPC network of yours, created by a provider that impersonates a service account."""

import pulumi
from pulumi_gcp import Provider, compute

from warren.components import gcp

provider = Provider(
    "platform",
    project="example-messaging",
    region="asia-northeast1",
    impersonate_service_account="deploy@example-messaging.iam.gserviceaccount.com",
)
mine = pulumi.ResourceOptions(providers=[provider])

network = compute.Network("platform", auto_create_subnetworks=False, opts=mine)
subnet = compute.Subnetwork(
    "nodes",
    network=network.id,
    ip_cidr_range="10.60.0.0/24",
    secondary_ip_ranges=[{"range_name": "pods", "ip_cidr_range": "10.61.0.0/20"}],
    opts=mine,
)
nat = compute.RouterNat(
    "platform",
    router=compute.Router("platform", network=network.id, opts=mine).name,
    nat_ip_allocate_option="AUTO_ONLY",
    source_subnetwork_ip_ranges_to_nat="ALL_SUBNETWORKS_ALL_IP_RANGES",
    opts=mine,
)

# The provider gives the project and the region, and the kubeconfig impersonates the same account.
cluster = gcp.Cluster(
    "asia",
    vpc_id=network.id,
    subnet_id=subnet.id,
    pods_range="pods",
    api={"authorized": ["203.0.113.0/26"]},
    opts=pulumi.ResourceOptions(providers=[provider], depends_on=[nat]),
)

pulumi.export("kubeconfig", cluster.kubeconfig)
