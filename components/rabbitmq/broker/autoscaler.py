"""The brokers' HorizontalPodAutoscaler. It adds brokers under load, and never removes any.

Fields: Kubernetes, `autoscaling/v2`. Removing a broker removes its members of quorum queues, and CPU usage
does not say which queues would keep a majority.
"""

from __future__ import annotations

from collections.abc import Iterator

import pulumi
from pulumi_kubernetes import apps, autoscaling, meta

from warren.components.rabbitmq.broker.names import CONTAINER
from warren.components.settings.models.broker.autoscaling import Autoscaling
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.values import duration_seconds
from warren.components.state.deployed import read_broker_part
from warren.components.state.resources import STATEFUL_SET, read_property

AUTOSCALED_ANNOTATION = {"warren/autoscaled": "true"}
"""Annotation of a StatefulSet whose `replicas` an autoscaler sets."""

AUTOSCALED_PROPERTIES = ["spec.replicas"]
"""Properties of a StatefulSet that its autoscaler sets, so that `up` does not remove the added brokers."""

FORCED = {"pulumi.com/patchForce": "true"}
"""Annotation with which Pulumi takes back a field that the autoscaler or a Job has set."""

_WAS_AUTOSCALED = "warren.dev/was-autoscaled"
FORMERLY_AUTOSCALED = {_WAS_AUTOSCALED: "true", **FORCED}
"""Annotations of a StatefulSet whose autoscaler was removed, and still owns the field `replicas`."""


def has_had_autoscaler(name: str) -> bool:
    """Returns whether a region's deployed brokers have an autoscaler, or have had one."""
    brokers = read_broker_part(STATEFUL_SET, name)
    return any(
        read_property(brokers, "metadata", "annotations", key)
        for key in (*AUTOSCALED_ANNOTATION, _WAS_AUTOSCALED)
    )


def create_autoscaler(
    name: str,
    settings: Broker,
    metadata: meta.v1.ObjectMetaArgs,
    brokers: apps.v1.StatefulSet,
    opts: pulumi.ResourceOptions,
) -> None:
    scaling = settings.autoscaling
    if scaling is None:
        return
    autoscaling.v2.HorizontalPodAutoscaler(
        name,
        metadata=metadata,
        spec=autoscaling.v2.HorizontalPodAutoscalerSpecArgs(
            scale_target_ref=autoscaling.v2.CrossVersionObjectReferenceArgs(
                api_version="apps/v1", kind="StatefulSet", name=brokers.metadata.name
            ),
            min_replicas=settings.replicas,
            max_replicas=scaling.max_replicas,
            metrics=list(_build_metrics(scaling)),
            behavior=autoscaling.v2.HorizontalPodAutoscalerBehaviorArgs(
                scale_up=autoscaling.v2.HPAScalingRulesArgs(
                    stabilization_window_seconds=duration_seconds(scaling.sustained),
                    select_policy="Max",
                    # Kubernetes' own defaults would double the cluster every 15 seconds.
                    policies=[
                        autoscaling.v2.HPAScalingPolicyArgs(
                            type="Pods", value=1, period_seconds=duration_seconds(scaling.pause)
                        )
                    ],
                ),
                scale_down=autoscaling.v2.HPAScalingRulesArgs(select_policy="Disabled"),
            ),
        ),
        opts=opts,
    )


def _build_metrics(scaling: Autoscaling) -> Iterator[autoscaling.v2.MetricSpecArgs]:
    """Yields the metrics of the broker's container, which leave out its sidecars."""
    for resource, share in (("cpu", scaling.cpu), ("memory", scaling.memory)):
        if share is not None:
            yield autoscaling.v2.MetricSpecArgs(
                type="ContainerResource",
                container_resource=autoscaling.v2.ContainerResourceMetricSourceArgs(
                    name=resource,
                    container=CONTAINER,
                    target=autoscaling.v2.MetricTargetArgs(
                        type="Utilization", average_utilization=round(100 * share)
                    ),
                ),
            )
