"""Tolerations. All pods of a region have those of its brokers, or they could not be scheduled if every node
is tainted.
"""

from __future__ import annotations

from collections.abc import Sequence

from pulumi_kubernetes import core

from warren.components.settings.models.broker.placement import Toleration


def build_tolerations(settings: Sequence[Toleration]) -> list[core.v1.TolerationArgs] | None:
    """Converts tolerations to those of a pod spec; returns None if there are none."""
    return [
        core.v1.TolerationArgs(
            key=item.key,
            # Leave out Equal, Kubernetes' default.
            operator=item.operator if "operator" in item.model_fields_set else None,
            value=item.value,
            effect=item.effect,
            toleration_seconds=item.toleration_seconds,
        )
        for item in settings
    ] or None
