"""Consequences of changes to a Kubernetes provider."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.shared.engine_protocol import LOST_CONTEXT
from warren.plan.comparison.consequences.model import Consequence, ResourceChange

KUBERNETES_PROVIDER = "pulumi:providers:kubernetes"


def describe_provider_change(change: ResourceChange) -> Iterator[Consequence]:
    """The objects of a provider keep their names in another cluster, so they look unchanged."""
    old, new = (side.get("context") for side in (change.old, change.new))
    if change.kind in ("added", "removed") or old == new or LOST_CONTEXT in (old, new):
        return
    yield Consequence(
        f"The context changes, {old or 'the current one'} -> {new or 'the current one'}. If that is another "
        "cluster, the brokers, their messages and the load balancer's address do not move to it: add a "
        "region with another name instead, and switch over. A new name for the same cluster is harmless.",
        is_dangerous=True,
    )
