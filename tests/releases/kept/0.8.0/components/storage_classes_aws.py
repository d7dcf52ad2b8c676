"""Two tiers of storage class on a cluster of yours on AWS."""

import pulumi
import pulumi_kubernetes as kubernetes

from warren.components import aws

on_cluster = pulumi.ResourceOptions(providers=[kubernetes.Provider("shop", context="shop")])

economy = aws.StorageClass("economy", reclaim="Delete", opts=on_cluster)
fast = aws.StorageClass("fast", type="io2", iops=16000, tags={"tier": "fast"}, opts=on_cluster)

pulumi.export("storage_classes", [economy.name, fast.name])
