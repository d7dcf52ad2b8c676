"""The Kubernetes provider that a lost region has in place of the caller's.

warren can't change the caller's provider, which would wait a minute for the lost cluster in each preview and
update. Pulumi replaces nothing when objects move to the stand-in or back, since that names no other cluster.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

import pulumi
import pulumi_kubernetes as kubernetes

from warren.components.shared.engine_protocol import LOST_CONTEXT
from warren.components.state.deployed import DeployedState, read_state_once
from warren.components.state.ownership import STAND_IN
from warren.components.state.resources import PROVIDER, ResourceKey, Urn


def is_stand_in(key: ResourceKey) -> bool:
    return key.type == PROVIDER and key.name.endswith(STAND_IN)


def choose_provider(
    name: str, given: pulumi.ProviderResource | None, parent: pulumi.Resource, *, is_lost: bool
) -> tuple[pulumi.ProviderResource | None, Sequence[pulumi.Resource]]:
    """Returns the provider of a region that has the caller's, and what its objects have to wait for.

    Pulumi deletes a replaced object by the provider that the object had before. So in the update that brings
    a region back, the stand-in leads to the caller's cluster. The next update deletes the stand-in.

    Args:
        name: the region's name in the state.
        given: None for the default provider.
    """
    state = read_state_once()
    if state is None or state.skips_lost:
        return given, ()
    name, opts = f"{name}{STAND_IN}", pulumi.ResourceOptions(parent=parent, protect=False)
    if is_lost:
        return kubernetes.Provider(
            name, kubeconfig="{}", context=LOST_CONTEXT, skip_update_unreachable=True, opts=opts
        ), ()
    if _read_provider(state, name).get("context") != LOST_CONTEXT:
        return given, ()
    access = _read_provider(state, given.pulumi_resource_name) if given else {}
    kubeconfig, context, cluster = (
        access.get(key) if given else pulumi.Config("kubernetes").get(key)
        for key in ("kubeconfig", "context", "cluster")
    )
    secret = None if kubeconfig is None else pulumi.Output.secret(kubeconfig)
    return given, [
        kubernetes.Provider(name, kubeconfig=secret, context=context, cluster=cluster, opts=opts)
    ]


def _read_provider(state: DeployedState, name: str) -> Mapping[str, Any]:
    """Returns the settings that a Kubernetes provider had in the last update; none of a new one."""
    for text, outputs in state.outputs.items():
        urn = Urn.parse(text)
        if (urn.types[-1], urn.name) == (PROVIDER, name):
            return outputs
    return {}
