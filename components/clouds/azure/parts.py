"""The parts of an AKS cluster to which the brokers' resources in Azure refer."""

from __future__ import annotations

from typing import NamedTuple

import pulumi
from pulumi_azure_native import containerservice

from warren.components.clouds.azure.identity import AzureIdentity


class AksParts(NamedTuple):
    """`group` is the name of the cluster's resource group."""

    cluster: containerservice.ManagedCluster
    identity: AzureIdentity
    group: pulumi.Output[str]
    volume_key: pulumi.Output[str]
