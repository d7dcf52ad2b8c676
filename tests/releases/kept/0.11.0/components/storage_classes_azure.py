"""Two tiers of storage class on a cluster of yours on Azure."""

import pulumi
import pulumi_kubernetes as kubernetes

from warren.components import azure

# Your key for the volumes. A cluster that warren creates has one, as `volume_key`.
KEY = (
    "/subscriptions/00000000-0000-4000-8000-000000000001/resourceGroups/shop"
    "/providers/Microsoft.Compute/diskEncryptionSets/volumes"
)

on_cluster = pulumi.ResourceOptions(providers=[kubernetes.Provider("shop", context="shop")])

economy = azure.StorageClass("economy", key=KEY, opts=on_cluster)
fast = azure.StorageClass(
    "fast", sku="PremiumV2_LRS", iops=16000, throughput=600, key=KEY, opts=on_cluster
)

pulumi.export("storage_classes", [economy.name, fast.name])
