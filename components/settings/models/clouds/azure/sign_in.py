"""How an operator reaches a region's AKS cluster without the stack's state."""

from __future__ import annotations

import shlex

from warren.components.settings.models.clouds.sign_in import SignIn, WrittenRegion

CLUSTER_NAME_LIMIT = 63
"""The longest name of an AKS cluster."""


def describe_sign_in(region: WrittenRegion) -> SignIn:
    """Pulumi adds a random suffix to the name of the cluster's resource group, so `az` looks the group up."""
    name = region.build_cluster_name(CLUSTER_NAME_LIMIT)
    subscription = f"--subscription {shlex.quote(region.read_text('subscription'))}"
    query, quoted = shlex.quote(f'[?name==`"{name}"`].resourceGroup'), shlex.quote(name)
    return SignIn(
        name,
        [
            f"group=$(az aks list {subscription} --query {query} --output tsv)",
            f'az aks get-credentials {subscription} --resource-group "$group" --name {quoted} '
            "--overwrite-existing",
            f"kubelogin convert-kubeconfig --login azurecli --context {quoted}",
        ],
        "a member of the region's admin_groups",
        job_login=[
            'az login --service-principal --username "$AZURE_CLIENT_ID" --tenant "$AZURE_TENANT_ID" '
            '--federated-token "$(cat "$AZURE_FEDERATED_TOKEN_FILE")" --output none'
        ],
    )
