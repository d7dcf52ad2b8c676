"""The Job that restarts a region's brokers after a change of their pods, and waits until they are ready.

Kubernetes' rolling update stops a broker even while another is away. So the StatefulSet's own strategy is
always OnDelete, no engine waits for the StatefulSet, and `warren_rollout.erl` deletes the pods. The Job runs
once for each template and number of brokers, so an update that changes neither needs no particular broker.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from typing import Any, cast

import pulumi
from pulumi_kubernetes import apps, batch

from warren.components.rabbitmq.broker.api_job import (
    BROKER_CLAIMS,
    BROKER_PODS,
    ApiProgram,
    build_rule,
)
from warren.components.rabbitmq.broker.names import METRICS_PORT, BrokerNames
from warren.components.rabbitmq.broker.stopping import compute_deregistration_seconds
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.values import duration_seconds
from warren.components.shared.context import Context
from warren.components.shared.kubernetes import (
    Workload,
    pack_erlang_program,
)

ROLLOUT = Workload("rabbitmq", "rollout")


def create_rollout_job(
    name: str,
    context: Context,
    region: str,
    settings: Broker,
    brokers: apps.v1.StatefulSet,
    opts: pulumi.ResourceOptions,
) -> batch.v1.Job:
    """Creates the Job, with its program and its permissions."""
    program = ApiProgram(name, ROLLOUT, context, region, settings, opts)
    rules = [
        build_rule("statefulsets", ["get"], [BrokerNames.name]),
        build_rule("pods", ["list"]),
        build_rule("pods", ["delete"], BROKER_PODS),
        build_rule("persistentvolumeclaims", ["get"], BROKER_CLAIMS),
        build_rule("events", ["list", "create"]),
    ]
    digest = brokers.spec.apply(lambda spec: _compute_brokers_digest(settings.replicas, spec))
    return program.create_job(
        "rollout",
        [region, context.namespace, BrokerNames.name, str(METRICS_PORT)],
        _compute_deadline_minutes(settings),
        [brokers, *program.create_parts(pack_erlang_program("warren_rollout"), rules)],
        {"warren.dev/brokers-digest": pulumi.Output.unsecret(digest)},
    )


def _compute_brokers_digest(replicas: int, spec: Mapping[str, Any] | None) -> str:
    """Returns a digest of the deployed template, which includes what a caller's transformations add."""
    template: Mapping[str, Any] = (spec or {}).get("template") or {}
    metadata: Mapping[str, Any] = template.get("metadata") or {}
    annotations: dict[str, str] = dict(metadata.get("annotations") or {})
    # Or a `kubectl rollout restart` of long ago would restart brokers in an update that previews none.
    annotations.pop("kubectl.kubernetes.io/restartedAt", None)
    parts = [replicas, annotations, metadata.get("labels"), template.get("spec")]
    return hashlib.sha256(json.dumps(_copy_as_plain(parts), sort_keys=True).encode()).hexdigest()[
        :16
    ]


def _copy_as_plain(value: object) -> object:
    """The SDK's outputs are dictionaries that `json` can't read: a volume's field hides their `items`."""
    if isinstance(value, dict):
        fields = cast("dict[str, object]", value)
        return {key: _copy_as_plain(fields[key]) for key in fields}
    if isinstance(value, list):
        return [_copy_as_plain(item) for item in cast("list[object]", value)]
    return value


def _compute_deadline_minutes(settings: Broker) -> int:
    """Each broker may take its two waits to stop, and ten minutes to start. Ten more let the Job say
    itself which broker has not started.
    """
    stopping = compute_deregistration_seconds(settings) + duration_seconds(settings.drain_timeout)
    return settings.max_replicas * (stopping // 60 + 10) + 10
