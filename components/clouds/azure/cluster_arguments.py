"""Validates the arguments of `azure.Cluster`, and asks the provider for those that are left out."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Any

import pulumi
from pulumi_azure_native import authorization

from warren.components.clouds.clusters.given_provider import (
    read_provider_setting,
)
from warren.components.clouds.clusters.keywords import (
    parse_cluster_arguments,
)
from warren.components.clouds.clusters.lookups import Ask
from warren.components.settings.models.clouds.azure.arguments import (
    AzureClusterArguments,
)


def parse_azure_arguments(
    name: str, arguments: Mapping[str, Any], given: pulumi.ProviderResource | None, ask: Ask
) -> AzureClusterArguments:
    def look_up(key: str) -> pulumi.Output[str]:
        client = authorization.get_client_config_output(
            opts=pulumi.InvokeOutputOptions(provider=given)
        )
        return client.apply(lambda known: (getattr(known, key) or "").lower())

    def read_location(provider: pulumi.ProviderResource) -> pulumi.Output[str]:
        # A provider also takes the display name, such as "West Europe".
        location = read_provider_setting(provider, "location")
        return location.apply(lambda known: (known or "").replace(" ", "").lower())

    lookups = {
        "subscription": partial(look_up, "subscription_id"),
        "tenant": partial(look_up, "tenant_id"),
        "location": partial(read_location, given) if given else None,
    }
    return parse_cluster_arguments(
        "azure.Cluster", name, AzureClusterArguments, arguments, lookups, ask
    )
