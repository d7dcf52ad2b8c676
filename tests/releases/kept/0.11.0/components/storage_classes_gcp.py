"""Two tiers of storage class on a cluster of yours on Google Cloud."""

import pulumi
import pulumi_kubernetes as kubernetes

from warren.components import gcp

# Your key for the volumes. A cluster that warren creates has one, as `volume_key`.
KEY = "projects/example-messaging/locations/asia-northeast1/keyRings/shop/cryptoKeys/volumes"

on_cluster = pulumi.ResourceOptions(providers=[kubernetes.Provider("shop", context="shop")])

economy = gcp.StorageClass("economy", type="pd-balanced", key=KEY, opts=on_cluster)
fast = gcp.StorageClass(
    "fast",
    type="hyperdisk-balanced",
    iops=16000,
    throughput=600,
    key=KEY,
    opts=on_cluster,
)

pulumi.export("storage_classes", [economy.name, fast.name])
