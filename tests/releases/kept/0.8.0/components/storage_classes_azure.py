"""Two tiers of storage class on a cluster of yours on Azure."""

import pulumi
import pulumi_kubernetes as kubernetes

from warren.components import azure

on_cluster = pulumi.ResourceOptions(providers=[kubernetes.Provider("shop", context="shop")])

economy = azure.StorageClass("economy", reclaim="Delete", opts=on_cluster)
fast = azure.StorageClass("fast", sku="PremiumV2_LRS", iops=16000, throughput=600, opts=on_cluster)

pulumi.export("storage_classes", [economy.name, fast.name])
