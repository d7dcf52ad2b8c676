"""Two tiers of storage class on a cluster of yours on Google Cloud."""

import pulumi
import pulumi_kubernetes as kubernetes

from warren.components import gcp

on_cluster = pulumi.ResourceOptions(providers=[kubernetes.Provider("shop", context="shop")])

economy = gcp.StorageClass("economy", type="pd-balanced", reclaim="Delete", opts=on_cluster)
fast = gcp.StorageClass(
    "fast",
    type="hyperdisk-balanced",
    iops=16000,
    throughput=600,
    opts=on_cluster,
)

pulumi.export("storage_classes", [economy.name, fast.name])
