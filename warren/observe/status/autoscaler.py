"""Finds out whether a region's autoscaler would add brokers."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from warren.clients.kubernetes import ApiError, Cluster
from warren.clients.objects import ObjectRef
from warren.clients.reasons import explain_status
from warren.project.suggestions import suggest_kubectl

AUTOSCALED = "warren/autoscaled"
"""The annotation of a StatefulSet with an autoscaler (`components/rabbitmq/broker/autoscaler.py`)."""


def is_autoscaled(brokers: Mapping[str, Any]) -> bool:
    return AUTOSCALED in ((brokers.get("metadata") or {}).get("annotations") or {})


def list_autoscaler_problems(
    cluster: Cluster, namespace: str, brokers: Mapping[str, Any]
) -> Iterator[str]:
    """Yields why the autoscaler would not add brokers under load."""
    if not is_autoscaled(brokers):
        return
    try:
        live = cluster.get(
            ObjectRef("autoscaling/v2", "HorizontalPodAutoscaler", namespace, "rabbitmq")
        )
    except ApiError as error:
        yield f"cannot read its HorizontalPodAutoscaler: the API {explain_status(error.status)}"
        return
    if live is None:
        yield "its HorizontalPodAutoscaler is missing, so no brokers are added under load"
        return
    for item in (live.get("status") or {}).get("conditions") or []:
        if item["type"] == "ScalingActive" and item["status"] == "False":
            yield (
                f"its autoscaler has no metrics ({item.get('reason', 'no reason given')}), so no brokers are "
                "added: check the cluster's metrics server "
                f"({suggest_kubectl(cluster, namespace, 'top pods')})"
            )
