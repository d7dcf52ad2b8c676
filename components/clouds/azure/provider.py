"""The Azure provider of a component, and how a kubeconfig signs in like it."""

from __future__ import annotations

from collections.abc import Sequence

import pulumi
from pulumi_azure_native import Provider, authorization

from warren.components.clouds.clusters.given_provider import (
    ProviderSettings,
    build_pinned_options,
    warn_of_other_login,
)
from warren.components.clouds.clusters.lookups import Ask, ask_cloud
from warren.components.settings.models.clouds.azure import AzureNaming
from warren.components.settings.models.clouds.azure.facts import azure_environment
from warren.components.settings.models.clouds.azure.region import AksSettings
from warren.components.shared.context import Context
from warren.components.shared.inputs import (
    apply_inputs,
    as_input,
)
from warren.components.shared.providers import find_given_provider

PACKAGE = "azure-native"

_SECRET_VARIABLES = {
    "clientSecret": "AZURE_CLIENT_SECRET",
    "clientCertificatePassword": "AZURE_CLIENT_CERTIFICATE_PASSWORD",
    "oidcToken": "AZURE_FEDERATED_TOKEN_FILE",
}
"""Secrets of a provider, which no kubeconfig gets, and the variables in which kubelogin looks for them."""


def choose_provider(
    component: pulumi.ComponentResource,
    context: Context,
    settings: AksSettings | AzureNaming,
    *,
    is_global: bool = False,
) -> tuple[pulumi.ResourceOptions, pulumi.ProviderResource | None]:
    """Returns the options of a component's children, and the caller's provider.

    If the caller has given none, the children get a new provider.

    Args:
        is_global: whether the component belongs to no region of the stack, like a DNS zone.
    """
    name = component.pulumi_resource_name
    given = find_given_provider(component, PACKAGE, context)
    if given or not context.has_own_providers:
        is_lost = context.may_be_lost(name, is_global=is_global)
        return use_callers_provider(component, settings, lost=is_lost), given
    own = Provider(
        name,
        subscription_id=as_input(settings.subscription),
        tenant_id=as_input(settings.tenant),
        location=settings.location,
        environment=azure_environment(settings.location),
        opts=pulumi.ResourceOptions(parent=component),
    )
    return pulumi.ResourceOptions(parent=component, providers={PACKAGE: own}), None


def use_callers_provider(
    component: pulumi.ComponentResource,
    settings: AksSettings | AzureNaming,
    *,
    lost: bool = False,
    ask: Ask = ask_cloud,
) -> pulumi.ResourceOptions:
    """Returns options that put children into the settings' location, and fail if the provider has another
    subscription or tenant.

    Args:
        lost: whether the region is unavailable. A lookup would fail the whole `up`, so there is none.
    """

    def require_owner(client: Sequence[str | None], subscription: str, tenant: str) -> None:
        for key, signed_in, wanted in (
            ("subscription", client[0], subscription),
            ("tenant", client[1], tenant),
        ):
            if signed_in and signed_in.lower() != wanted:
                raise pulumi.RunError(
                    f"{component.pulumi_resource_name}: the Azure provider is signed in to {key} "
                    f"{signed_in}, but `{key}` is {wanted}. Pass a provider of that {key}, or correct "
                    f"`{key}`."
                )

    def look_up() -> pulumi.Output[list[str]]:
        found = authorization.get_client_config_output(
            opts=pulumi.InvokeOutputOptions(parent=component)
        )
        return found.apply(lambda known: [known.subscription_id, known.tenant_id])

    check = None
    if not lost:
        client = ask("login", look_up)
        check = pulumi.Output.from_input(
            apply_inputs(require_owner, client, settings.subscription, settings.tenant)
        )
    return build_pinned_options(component, PACKAGE, {"location": settings.location}, check)


def build_login(
    cluster: pulumi.Resource, provider: ProviderSettings
) -> tuple[str, list[str]] | None:
    """Returns the login method and the arguments with which `kubelogin` signs in like a provider.

    Returns None if the provider's settings name no method. It warns of one that needs a secret.
    """
    client = ["--client-id", provider["clientId"]] if provider.get("clientId") else []
    certificate, token_file = (
        provider.get("clientCertificatePath"),
        provider.get("oidcTokenFilePath"),
    )
    for key, variable in _SECRET_VARIABLES.items():
        if provider.get(key):
            warn_of_other_login(cluster, f"a secret ({key})", f"Set {variable} where you deploy.")
    if certificate:
        return "spn", [*client, "--client-certificate", certificate]
    if provider.get("clientSecret"):
        return "spn", client
    if provider.get("useOidc") in (True, "true"):
        return "workloadidentity", [
            *client,
            *(("--federated-token-file", token_file) if token_file else ()),
        ]
    return ("msi", client) if provider.get("useMsi") in (True, "true") else None
