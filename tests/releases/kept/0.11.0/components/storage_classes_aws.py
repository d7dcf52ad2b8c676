"""Two tiers of storage class on a cluster of yours on AWS."""

import pulumi
import pulumi_kubernetes as kubernetes

from warren.components import aws

# Your key for the volumes. A cluster that warren creates has one, as `volume_key`.
KEY = "arn:aws:kms:us-east-2:123456789012:key/00000000-0000-4000-8000-000000000001"

on_cluster = pulumi.ResourceOptions(providers=[kubernetes.Provider("shop", context="shop")])

economy = aws.StorageClass("economy", key=KEY, opts=on_cluster)
fast = aws.StorageClass(
    "fast", type="io2", iops=16000, tags={"tier": "fast"}, key=KEY, opts=on_cluster
)

pulumi.export("storage_classes", [economy.name, fast.name])
