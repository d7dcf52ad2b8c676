"""Facts about Azure: its locations, its quotas, and the changes that replace a resource."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date

from warren.components.settings.models.clouds.azure.machines import parse_vm_size
from warren.components.settings.models.clouds.quotas import QuotaNeed, Resource, inputs_of_type
from warren.components.settings.models.clouds.registry import LoadBalancerFacts
from warren.components.settings.models.clouds.versions import KubernetesVersions

ZONAL_LOCATIONS: tuple[str, ...] = (
    "australiaeast", "austriaeast", "belgiumcentral", "brazilsouth", "canadacentral",
    "centralindia", "centralus", "chilecentral", "chinanorth3", "eastasia", "eastus", "eastus2",
    "francecentral", "germanywestcentral", "indonesiacentral", "israelcentral", "italynorth",
    "japaneast", "japanwest", "koreacentral", "malaysiawest", "mexicocentral", "newzealandnorth",
    "northeurope", "norwayeast", "polandcentral", "qatarcentral", "southafricanorth",
    "southcentralus", "southeastasia", "spaincentral", "swedencentral", "switzerlandnorth",
    "uaenorth", "uksouth", "usgovvirginia", "westeurope", "westus2", "westus3",
)  # fmt: skip

LOCATIONS_WITHOUT_ZONES: tuple[str, ...] = (
    "australiacentral", "australiacentral2", "australiasoutheast", "brazilsoutheast",
    "canadaeast", "chinaeast", "chinaeast2", "chinaeast3", "chinanorth", "chinanorth2",
    "francesouth", "germanynorth", "jioindiacentral", "jioindiawest", "koreasouth",
    "northcentralus", "norwaywest", "southafricawest", "southindia", "swedensouth",
    "switzerlandwest", "uaecentral", "ukwest", "usgovarizona", "usgovtexas", "westcentralus",
    "westindia", "westus",
)  # fmt: skip


def is_azure_location(name: str) -> bool:
    return name in ZONAL_LOCATIONS or name in LOCATIONS_WITHOUT_ZONES


def require_zones(name: str) -> str:
    """Refuses a location without zones, which a majority of brokers needs."""
    if name in LOCATIONS_WITHOUT_ZONES:
        raise ValueError(
            f"'{name}' has no availability zones; choose one that has, such as swedencentral"
        )
    return name


def azure_environment(location: str) -> str:
    if location.startswith("china"):
        return "china"
    return "usgovernment" if location.startswith("usgov") else "public"


def count_azure_quotas(resources: Sequence[Resource]) -> list[QuotaNeed]:
    """Counts vCPUs and addresses. vCPUs count against two quotas: the location's and that of the size's
    family. Each pool has one more node during an update (`maxSurge`). Spot pools have a separate quota, and
    no such node."""
    clusters = inputs_of_type(resources, "azure-native:containerservice:ManagedCluster")
    pools = [pool for cluster in clusters for pool in cluster["agentPoolProfiles"]]
    pools += inputs_of_type(resources, "azure-native:containerservice:AgentPool")
    if not pools:
        return []
    regular = surge = spot = 0
    for pool in pools:
        specs = parse_vm_size(str(pool["vmSize"]))
        cores = (specs and specs.cores) or 0
        if pool.get("scaleSetPriority") == "Spot":
            spot += int(pool["count"]) * cores
        else:
            regular += int(pool["count"]) * cores
            surge += cores
    return [
        QuotaNeed("vCPUs", regular, surge),
        *([QuotaNeed("spot vCPUs", spot)] if spot else []),
        QuotaNeed(
            "public addresses",
            len(inputs_of_type(resources, "azure-native:network:PublicIPAddress")),
        ),
    ]


REPLACING: Mapping[str, tuple[str, ...]] = {
    "azure-native:": (
        r"location",
        # The parts of a resource's URL.
        r"(resourceGroup|resource|account|vault|agentPool|key|config|container)Name",
        r"(networkWatcher|virtualNetwork|zone|relativeRecordSet)Name",
        r"recordType",
        r"resourceUri",
    ),
    "azure-native:authorization:RoleAssignment": (r"principalId", r"scope", r"roleDefinitionId"),
    "azure-native:containerservice:AgentPool": (r"vmSize", r"gpuInstanceProfile"),
    "azure-native:containerservice:ManagedCluster": (
        r"diskEncryptionSetID",
        r"dnsPrefix",
        r"nodeResourceGroup",
        r"networkProfile\.(serviceCidrs?.*|dnsServiceIP|networkMode|networkPlugin|networkPluginMode)",
        r"networkProfile\.(podCidr|networkDataplane|networkPolicy|outboundType)",
    ),
    "azure-native:storage:BlobContainer": (r"containerName",),
    "azure-native:network:PublicIPAddress": (
        r"publicIPAddressVersion",
        r"publicIPPrefix",
        r"sku.*",
    ),
}
"""Properties of Azure resources whose change replaces the resource: `x-ms-mutability` and
`provider/pkg/gen/replacement.go` in pulumi-azure-native."""

AKS_NEWEST_FOR_NEW = "1.36"
"""New clusters of later versions always have KMS data encryption, which is asked for by API version
2026-07-01 (AKS, "Enable KMS data encryption"); pulumi-azure-native 3.29 speaks 2025-09-01. A test
compares."""

AKS = KubernetesVersions(
    "AKS",
    "azure-native:containerservice:ManagedCluster",
    "kubernetesVersion",
    {"1.35": date(2027, 3, 31), "1.36": date(2027, 6, 30), "1.37": date(2027, 10, 31)},
    running_key="currentKubernetesVersion",
    newest_for_new=(AKS_NEWEST_FOR_NEW, "needs another kind of Secret encryption"),
)
"""End of life (AKS, "Supported Kubernetes versions"; Azure names the month). Older ones are for the Premium
tier's long-term support."""

_AZURE = "service.beta.kubernetes.io/azure"
AZURE_ADDRESS = f"{_AZURE}-load-balancer-ipv4"
AZURE_SUBNET = f"{_AZURE}-load-balancer-internal-subnet"

LOAD_BALANCER = LoadBalancerFacts(
    # cloud-provider-azure, `requiresInternalLoadBalancer`.
    internal={f"{_AZURE}-load-balancer-internal": ["true"]},
    provider_words=("azure",),
    addresses=(AZURE_ADDRESS, f"{_AZURE}-pip-name"),
    address_sources=(f"{_AZURE}-load-balancer-resource-group", f"{_AZURE}-pip-prefix-id"),
    replacing=tuple(
        f"{_AZURE}-{key}"
        for key in ("load-balancer-internal-subnet", "load-balancer-ipv6", "pip-ip-tags")
    ),
    internal_addresses=(AZURE_ADDRESS, AZURE_SUBNET),
)
