"""Refuses a provider that is an Output, on which Pulumi's SDK would fail without naming the argument."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import cast

import pulumi

from warren.components.settings.keywords.validation import refuse_arguments
from warren.components.settings.validation.model import Finding, Loc

_REMEDY = (
    "is an Output, but Pulumi needs the provider itself; create the provider outside `apply`, and give it "
    'the Output as a setting: kubernetes.Provider("east", kubeconfig=cluster.kubeconfig)'
)


def find_provider_outputs(loc: Loc, providers: object) -> Iterator[Finding]:
    """Reports the Outputs in an argument that is a provider, or a list or mapping of providers."""
    if isinstance(providers, pulumi.Output):
        yield loc, _REMEDY
    elif isinstance(providers, Mapping):
        for key, one in cast("Mapping[str, object]", providers).items():
            yield from find_provider_outputs((*loc, key), one)
    elif isinstance(providers, list | tuple):
        for number, one in enumerate(cast("Sequence[object]", providers)):
            yield from find_provider_outputs((*loc, number), one)


def refuse_provider_outputs(component: str, name: str, opts: pulumi.ResourceOptions | None) -> None:
    """Raises an `ArgumentError` if a provider in a component's options is an Output."""
    if opts is not None:
        given = {"provider": opts.provider, "providers": opts.providers}
        refuse_arguments(component, name, find_provider_outputs(("opts",), given))
