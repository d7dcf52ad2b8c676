"""Facts about Google Cloud: its regions and zones, its quotas, and the changes that replace a resource."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from warren.components.settings.models.clouds.gcp.machines import parse_machine_type
from warren.components.settings.models.clouds.quotas import (
    QuotaNeed,
    Resource,
    inputs_of_type,
    volumes_gib,
)
from warren.components.settings.models.clouds.registry import LoadBalancerFacts

REGIONS: tuple[str, ...] = (
    "africa-south1", "asia-east1", "asia-east2", "asia-northeast1", "asia-northeast2",
    "asia-northeast3", "asia-south1", "asia-south2", "asia-southeast1", "asia-southeast2",
    "asia-southeast3", "australia-southeast1", "australia-southeast2", "europe-central2",
    "europe-north1", "europe-north2", "europe-southwest1", "europe-west1", "europe-west2",
    "europe-west3", "europe-west4", "europe-west6", "europe-west8", "europe-west9",
    "europe-west10", "europe-west12", "me-central1", "me-central2", "me-west1",
    "northamerica-northeast1", "northamerica-northeast2", "northamerica-south1",
    "southamerica-east1", "southamerica-west1", "us-central1", "us-east1", "us-east4",
    "us-east5", "us-south1", "us-west1", "us-west2", "us-west3", "us-west4",
)  # fmt: skip

_ZONES = {"us-east1": ("b", "c", "d"), "europe-west1": ("b", "c", "d")}


def default_zone_names(region: str) -> tuple[str, ...]:
    """Returns three zones of a Google Cloud region."""
    return tuple(f"{region}-{letter}" for letter in _ZONES.get(region, ("a", "b", "c")))


SSDS = ("pd-ssd", "pd-balanced")
"""Disks that SSD_TOTAL_GB counts; Hyperdisks have separate quotas (Compute Engine, "Disk quotas")."""


def count_gcp_quotas(resources: Sequence[Resource]) -> list[QuotaNeed]:
    """Counts CPUs, SSDs and addresses. Each pool has one more node during an update (`maxSurge`)."""
    pools = inputs_of_type(resources, "gcp:container/nodePool:NodePool")
    if not pools:
        return []
    node = pools[0]["nodeConfig"]
    specs = parse_machine_type(str(node["machineType"]))
    cores = (specs and specs.cores) or 0
    nodes = sum(int(pool["nodeCount"]) for pool in pools)
    boot = int(node["diskSizeGb"]) if node["diskType"] in SSDS else 0
    classes = inputs_of_type(resources, "kubernetes:storage.k8s.io/v1:StorageClass")
    on_ssd = any((item.get("parameters") or {}).get("type") in SSDS for item in classes)
    volumes = volumes_gib(resources) if on_ssd else 0
    return [
        QuotaNeed(
            "preemptible CPUs" if node.get("spot") else "CPUs", nodes * cores, len(pools) * cores
        ),
        QuotaNeed("GB of SSD", nodes * boot + volumes, len(pools) * boot),
        QuotaNeed(
            "static addresses", len(inputs_of_type(resources, "gcp:compute/address:Address"))
        ),
    ]


REPLACING: Mapping[str, tuple[str, ...]] = {
    "gcp:compute/address:Address": (r"addressType", r"name", r"networkTier", r"region"),
    "gcp:compute/network:Network": (r"name", r"autoCreateSubnetworks"),
    "gcp:compute/router:Router": (r"name", r"network", r"region"),
    "gcp:compute/routerNat:RouterNat": (r"name", r"region", r"router"),
    # A range that only grows is updated, but the ranges of `network.cidr` move with its size.
    "gcp:compute/subnetwork:Subnetwork": (r"ipCidrRange", r"name", r"network", r"region"),
    "gcp:container/cluster:Cluster": (
        r"name",
        r"location",
        r"network",
        r"subnetwork",
        r"networkingMode",
        r"ipAllocationPolicy\..*",
        r"privateClusterConfig\.(enablePrivateNodes|masterIpv4CidrBlock)",
    ),
    "gcp:container/nodePool:NodePool": (
        r"cluster",
        r"location",
        r"name",
        r"nodeConfig\.(bootDiskKmsKey|localSsdCount|preemptible|serviceAccount|spot)",
        r"nodeConfig\.(shieldedInstanceConfig|metadata|oauthScopes).*",
    ),
    "gcp:storage/bucket:Bucket": (r"location", r"name"),
    "gcp:storage/bucketIAMMember:BucketIAMMember": (r"bucket", r"member", r"role"),
    "gcp:kms/keyRing:KeyRing": (r"location", r"name"),
    "gcp:kms/cryptoKey:CryptoKey": (r"keyRing", r"name", r"purpose"),
    "gcp:kms/cryptoKeyIAMMember:CryptoKeyIAMMember": (r"cryptoKeyId", r"member", r"role"),
    "gcp:dns/managedZone:ManagedZone": (r"dnsName", r"name"),
    "gcp:dns/recordSet:RecordSet": (r"managedZone", r"name", r"routingPolicy([.]healthCheck)?"),
    "gcp:logging/projectBucketConfig:ProjectBucketConfig": (r"bucketId", r"location", r"project"),
    "gcp:logging/projectSink:ProjectSink": (r"name", r"project"),
    "gcp:projects/iAMMember:IAMMember": (r"member", r"project", r"role"),
    "gcp:serviceaccount/account:Account": (r"accountId", r"project"),
}
"""Properties of Google Cloud resources whose change replaces the resource: `ForceNew` in the Terraform
provider behind pulumi-gcp."""

GCP_NETWORK_TIER = "cloud.google.com/network-tier"
GCP_TYPE = "networking.gke.io/load-balancer-type"
GCP_INTERNAL_CLASS = "networking.gke.io/l4-regional-internal"
GCP_GLOBAL_ACCESS = "networking.gke.io/internal-load-balancer-allow-global-access"
GCP_ADDRESSES = "networking.gke.io/load-balancer-ip-addresses"
GCP_SUBNETS = (
    "networking.gke.io/internal-load-balancer-subnet",
    "networking.gke.io/load-balancer-subnet",
)

LOAD_BALANCER = LoadBalancerFacts(
    # ingress-gce and cloud-provider-gcp, `GetLoadBalancerAnnotationType`.
    internal={
        GCP_TYPE: ["Internal", "internal"],
        "cloud.google.com/load-balancer-type": ["Internal", "internal"],
    },
    provider_words=("gke", "google"),
    addresses=(GCP_ADDRESSES,),
    replacing=(
        "cloud.google.com/l4-rbs",
        GCP_NETWORK_TIER,
        *GCP_SUBNETS,
    ),
    internal_addresses=(GCP_ADDRESSES, *GCP_SUBNETS),
)
