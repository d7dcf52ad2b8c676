"""The Google Cloud provider of a component, and how a kubeconfig signs in like it."""

from __future__ import annotations

import json

import pulumi
from pulumi_gcp import Provider

from warren.components.clouds.clusters.given_provider import (
    ProviderSettings,
    build_pinned_options,
    warn_of_other_login,
)
from warren.components.shared.context import Context
from warren.components.shared.inputs import (
    as_input,
)
from warren.components.shared.providers import find_given_provider

PACKAGE = "gcp"

PLUGIN_ARGUMENTS = ("--use_application_default_credentials",)
"""Without this flag `gke-gcloud-auth-plugin` asks `gcloud`, and ignores the application default credentials
that the provider uses (cloud-provider-gcp, cmd/gke-gcloud-auth-plugin/cred.go: `tokenProvider`)."""


def choose_provider(
    component: pulumi.ComponentResource, context: Context, project: str, region: str
) -> tuple[pulumi.ResourceOptions, pulumi.ProviderResource | None]:
    """Returns the options of a component's children, and the caller's provider.

    If the caller has given none, the children get a new provider.
    """
    given = find_given_provider(component, PACKAGE, context)
    if given or not context.has_own_providers:
        return use_callers_provider(component, project), given
    own = Provider(
        component.pulumi_resource_name,
        project=as_input(project),
        region=region,
        opts=pulumi.ResourceOptions(parent=component),
    )
    return pulumi.ResourceOptions(parent=component, providers={PACKAGE: own}), None


def use_callers_provider(
    component: pulumi.ComponentResource, project: str
) -> pulumi.ResourceOptions:
    """Returns options that put children into `project`. Each regional resource names its region itself."""
    return build_pinned_options(component, PACKAGE, {"project": project})


def build_login(
    cluster: pulumi.Resource, provider: ProviderSettings
) -> tuple[list[str], dict[str, str]]:
    """Returns the arguments and the environment with which `gke-gcloud-auth-plugin` signs in like a provider.

    It warns of a way to sign in that needs a secret.
    """
    credentials: str = provider.get("credentials") or ""
    is_inline = credentials.lstrip().startswith("{")
    if is_inline or provider.get("accessToken") or provider.get("externalCredentials"):
        remedy = "Give the provider the path of a file as `credentials`, or `impersonate_service_account`."
        warn_of_other_login(cluster, "a key or a token", remedy)
    file = "" if is_inline else credentials
    if not (account := provider.get("impersonateServiceAccount")):
        return list(PLUGIN_ARGUMENTS), {"GOOGLE_APPLICATION_CREDENTIALS": file} if file else {}
    # The plugin impersonates through gcloud only, which takes a chain of delegates before the account.
    delegates = provider.get("impersonateServiceAccountDelegates") or []
    chain = [*(json.loads(delegates) if isinstance(delegates, str) else delegates), account]
    environment = {"CLOUDSDK_AUTH_CREDENTIAL_FILE_OVERRIDE": file} if file else {}
    return [f"--impersonate_service_account={','.join(chain)}"], environment
