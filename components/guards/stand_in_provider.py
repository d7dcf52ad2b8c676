"""The Kubernetes provider that a lost region has in place of the caller's.

warren can't change the caller's provider, which would wait a minute for the lost cluster in each preview and
update. Pulumi replaces nothing when objects move to the stand-in or back, since that names no other cluster.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any
from weakref import WeakKeyDictionary

import pulumi
import pulumi_kubernetes as kubernetes

from warren.components.shared.engine_protocol import LOST_CONTEXT
from warren.components.shared.sdk_internals import (
    fetch_resource_state,
    get_run_values,
    has_stack_resource,
)
from warren.components.state.deployed import read_state_once
from warren.components.state.ownership import STAND_IN
from warren.components.state.resources import PROVIDER, ResourceKey

_ACCESS = ("kubeconfig", "context", "cluster")
_replaced: WeakKeyDictionary[pulumi.ProviderResource, pulumi.ProviderResource | None] = (
    WeakKeyDictionary()
)


def is_stand_in(key: ResourceKey) -> bool:
    return key.type == PROVIDER and key.name.endswith(STAND_IN)


def choose_provider(
    name: str, given: pulumi.ProviderResource | None, parent: pulumi.Resource, *, is_lost: bool
) -> tuple[pulumi.ProviderResource | None, Sequence[pulumi.Resource]]:
    """Returns the provider of a region that has the caller's, and what its objects have to wait for.

    Pulumi deletes a replaced object by the provider that the object had before. So once the region is back,
    the stand-in leads to the caller's cluster.

    Args:
        name: the region's name in the state.
        given: None for the default provider.
    """
    state = read_state_once()
    if state is None or state.skips_lost:
        return given, ()
    name = f"{name}{STAND_IN}"
    opts = pulumi.ResourceOptions(parent=parent, protect=False)
    if is_lost:
        opts.depends_on = given  # by which commands find the way to the region when it is back
        stand_in = _create_disconnected_provider(name, opts)
        _replaced[stand_in] = given
        return stand_in, ()
    # It stays once it exists: its deletion would show as drift in the next preview.
    if not any(key.type == PROVIDER and key.name == name for key in state.objects):
        return given, ()
    return given, [copy_provider(name, given, opts)]


def find_replaced_provider(
    provider: pulumi.ProviderResource | None,
) -> pulumi.ProviderResource | None:
    """Returns the caller's provider for a stand-in, and any other provider itself."""
    return None if provider is None else _replaced.get(provider, provider)


def get_offline_provider(name: str) -> pulumi.ProviderResource:
    """Returns the program's provider for placeholders outside a lost region's own provider.

    Args:
        name: that of the object that needs it. For another language, each component is a run of its own.
    """
    values = get_run_values()
    if "offline_provider" not in values:
        name = "placeholders" if has_stack_resource() else f"{name}-placeholder"
        parent = pulumi.ComponentResource("warren:guards:Offline", name)
        opts = pulumi.ResourceOptions(parent=parent)
        values["offline_provider"] = _create_disconnected_provider(name, opts)
    return values["offline_provider"]


def _create_disconnected_provider(
    name: str, opts: pulumi.ResourceOptions
) -> pulumi.ProviderResource:
    return kubernetes.Provider(
        name, kubeconfig="{}", context=LOST_CONTEXT, skip_update_unreachable=True, opts=opts
    )


def copy_provider(
    name: str, given: pulumi.ProviderResource | None, opts: pulumi.ResourceOptions, **more: Any
) -> pulumi.ProviderResource:
    """Creates a provider for the cluster that another one leads to in this very run.

    Args:
        given: None for the default provider.
        more: further arguments of the new provider.
    """
    settings: pulumi.Output[dict[str, Any]] = (
        pulumi.Output.from_input({key: pulumi.Config("kubernetes").get(key) for key in _ACCESS})
        if given is None
        else given.urn.apply(_fetch_access)
    )
    access: dict[str, Any] = {key: settings[key] for key in _ACCESS}
    access["kubeconfig"] = settings["kubeconfig"].apply(
        lambda text: text and pulumi.Output.secret(text)
    )
    return kubernetes.Provider(name, opts=opts, **access, **more)


async def _fetch_access(urn: str) -> dict[str, Any]:
    settings = await fetch_resource_state(urn)
    return {key: settings.get(key) for key in _ACCESS}
