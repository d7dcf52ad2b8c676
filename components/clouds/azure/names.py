"""Globally unique names in Azure, and role definitions."""

from __future__ import annotations

import hashlib

from warren.components.settings.models.clouds.azure.facts import azure_environment

AKS_CLUSTER_USER = "4abbcc35-e782-43d8-92c5-2d3f1bd2253f"
NETWORK_CONTRIBUTOR = "4d97b98b-1d4f-4787-a291-c67834d212e7"
KEY_VAULT_CRYPTO_USER = "12338af0-0e69-4776-bea7-57ae8d297424"
KEY_VAULT_CRYPTO_SERVICE_ENCRYPTION_USER = "e147488a-f6f5-4113-8e2d-b22465e65bf6"
MONITORING_METRICS_PUBLISHER = "3913510d-42f4-4e42-8a64-420c390055eb"
READER = "acdd72a7-3385-48ef-bd42-f606fba81ae7"
STORAGE_BLOB_DATA_CONTRIBUTOR = "ba92f5b4-2d11-453d-a403-e96b0029c9fe"
STORAGE_BLOB_DATA_READER = "2a2b9908-6ea1-4ae2-8e65-a410df84e7d1"
VIRTUAL_MACHINE_CONTRIBUTOR = "9980e02c-c2be-4d73-94e8-173b1dc7cf3c"
"""Azure's built-in roles; their identifiers are the same in every tenant."""

GLOBAL_NAME_LIMIT = 24
"""Key vaults and storage accounts have globally unique names of up to 24 characters."""


def globally_unique_name(purpose: str, *owner: str) -> str:
    """Returns a name of letters and digits from its purpose and a hash of its owner."""
    digest = hashlib.sha256("/".join(owner).encode()).hexdigest()
    return (purpose + digest)[:GLOBAL_NAME_LIMIT]


def suffixed_name(suffix: str, purpose: str, *owner: str) -> str:
    """Returns a globally unique name with a suffix, for resources that can't reuse their former name."""
    return globally_unique_name(purpose, *owner)[: GLOBAL_NAME_LIMIT - len(suffix)] + suffix


def role_definition_id(subscription: str, role: str) -> str:
    """Returns the resource identifier of a built-in role."""
    return f"/subscriptions/{subscription}/providers/Microsoft.Authorization/roleDefinitions/{role}"


def kubelogin_environment(location: str) -> str:
    """Returns the Azure environment, by its name in kubelogin's `--environment` (kubelogin's
    documentation, "get-token").

    Without it kubelogin always uses the public cloud's login server.
    """
    return _KUBELOGIN_ENVIRONMENTS[azure_environment(location)]


_KUBELOGIN_ENVIRONMENTS = {
    "public": "AzurePublicCloud",
    "china": "AzureChinaCloud",
    "usgovernment": "AzureUSGovernmentCloud",
}
