"""Works with a cloud provider of the caller's, whose settings may differ from those of the component."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import pulumi

from warren.components.shared.inputs import as_input
from warren.components.shared.sdk_internals import fetch_resource_state, list_arguments

ProviderSettings = Mapping[str, Any]
"""A provider's settings by their names in Pulumi's schema. What is no string there is JSON."""


def build_pinned_options(
    parent: pulumi.Resource,
    package: str,
    pinned: Mapping[str, pulumi.Input[str]],
    check: pulumi.Output[None] | None = None,
) -> pulumi.ResourceOptions:
    """Returns the options of children that use the parent's provider.

    Args:
        pinned: inputs that each resource of the package gets if it takes them and has none, such as
            `region`. They override the provider's own.
        check: fails if the provider can't be used. No child is registered before it has passed.
    """

    def pin_inputs(
        args: pulumi.ResourceTransformationArgs,
    ) -> pulumi.ResourceTransformationResult | None:
        if not args.type_.startswith(f"{package}:"):
            return None
        missing = {
            key: as_input(value)
            for key, value in pinned.items()
            if key in list_arguments(type(args.resource)) and args.props.get(key) is None
        }
        return pulumi.ResourceTransformationResult({**args.props, **missing}, args.opts)

    return pulumi.ResourceOptions(
        parent=parent,
        transformations=[pin_inputs],
        depends_on=None if check is None else check.apply(lambda _: list[pulumi.Resource]()),
    )


def read_provider_settings(
    provider: pulumi.ProviderResource | None,
) -> pulumi.Input[ProviderSettings]:
    """Returns the settings that a provider was created with; none without a provider.

    They come from the engine: the SDKs have attributes for few of them, and in a preview an attribute that
    is not set can't be told from one that is not known.
    """
    if provider is None:
        return {}
    return pulumi.Output.secret(provider.urn.apply(fetch_resource_state))


def read_provider_setting(provider: pulumi.ProviderResource, key: str) -> pulumi.Output[Any]:
    """Returns one setting of a provider that is no secret, such as its region; None if it is not set."""
    settings = pulumi.Output.from_input(read_provider_settings(provider))
    return pulumi.Output.unsecret(settings.apply(lambda known: known.get(key)))


def warn_of_other_login(cluster: pulumi.Resource, problem: str, remedy: str) -> None:
    """Warns that a cluster's kubeconfig can't sign in the way its provider does."""
    pulumi.log.warn(
        f"The provider of {cluster.pulumi_resource_name} signs in with {problem}, which its kubeconfig "
        f"can't repeat, so Kubernetes may refuse it. {remedy}",
        cluster,
    )
