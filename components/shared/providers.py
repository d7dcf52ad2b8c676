"""Chooses between the caller's provider and one that a component creates."""

from __future__ import annotations

import copy
from collections.abc import Mapping

import pulumi

from warren.components.shared.context import Context


def find_given_provider(
    component: pulumi.ComponentResource, package: str, context: Context
) -> pulumi.ProviderResource | None:
    """Returns the caller's provider of a package; None if the component has to create one.

    What the state has under warren's own provider keeps it, with a warning, since the caller's may lead to
    another account.

    Args:
        component: a component that has been registered, and names its own provider like itself.
        package: such as `aws` or `azure-native`.
    """
    given = component.get_provider(f"{package}:index:Provider")
    name = component.pulumi_resource_name
    if given is None or (package, name) not in context.deployed_providers:
        return given
    pulumi.log.warn(
        f"{name} was deployed by warren's own {package} provider, so your provider "
        f"'{given.pulumi_resource_name}' is not used for it",
        component,
    )
    return None


def find_provider_in_options(
    opts: pulumi.ResourceOptions | None, package: str
) -> pulumi.ProviderResource | None:
    """Returns the provider of a package that a component with these options would have."""
    if opts is None:
        return None
    listed = (
        opts.providers.values() if isinstance(opts.providers, Mapping) else opts.providers or ()
    )
    for provider in (opts.provider, *listed):
        if provider is not None and provider.package == package:
            return provider
    return opts.parent.get_provider(f"{package}:index:Provider") if opts.parent else None


def replace_provider(
    opts: pulumi.ResourceOptions, provider: pulumi.ProviderResource | None
) -> pulumi.ResourceOptions:
    """Returns options with this provider alone. `merge` would keep the one in `providers`."""
    options = copy.copy(opts)
    options.provider, options.providers = provider, None
    return options
