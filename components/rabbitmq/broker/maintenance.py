"""The two Jobs that do to running brokers what a change of their StatefulSet does not.

`rabbitmq-prepare` comes before the StatefulSet: cookie, volumes, feature flags, and brokers that leave.
`rabbitmq-grow` comes after the rollout, and gives queues their members (`warren_maintenance.erl`).
"""

from __future__ import annotations

from collections.abc import Sequence

import pulumi
from pulumi_kubernetes import batch

from warren.components.rabbitmq.broker.api_job import (
    BROKER_CLAIMS,
    BROKER_PODS,
    ApiProgram,
    build_rule,
)
from warren.components.rabbitmq.broker.arguments import BrokerArgs
from warren.components.rabbitmq.broker.autoscaler import has_had_autoscaler
from warren.components.rabbitmq.broker.names import BrokerNames
from warren.components.settings.rabbitmq.images import find_oldest_upgradable_series
from warren.components.shared.cluster_program import read_call_script, read_cluster_sources
from warren.components.shared.kubernetes import Workload, pack_erlang_program, read_erlang_modules
from warren.components.shared.kubernetes.uid import read_uid

MAINTENANCE = Workload("rabbitmq", "maintenance")

SHARED_MODULES = ("warren_rollout_api.erl", "warren_rollout_events.erl", "warren_rollout_pods.erl")

_MINUTES = 90
"""The limit of each Job, below that of the workflow's update. The next update continues."""


class MaintenanceJobs:
    """Creates the Jobs' program and permissions, and then each Job in its place."""

    def __init__(self, name: str, args: BrokerArgs, opts: pulumi.ResourceOptions) -> None:
        settings, shared = args.settings, read_erlang_modules("warren_rollout")
        files = pack_erlang_program(
            "warren_maintenance", {one: shared[one] for one in SHARED_MODULES}
        )
        files |= {"call.sh": read_call_script(), **read_cluster_sources()}
        tasks = ("cookie", "restart", "scale", "statefulset")
        checkpoints = [f"warren-unfinished-{task}" for task in tasks]
        rules = [
            build_rule("statefulsets", ["get", "create", "patch", "delete"], [BrokerNames.name]),
            build_rule("statefulsets", ["create", "patch"], [f"{BrokerNames.name}-dry-run"]),
            build_rule("configmaps", ["get", "create", "patch", "delete"], checkpoints),
            build_rule("persistentvolumeclaims", ["get", "patch", "delete"], BROKER_CLAIMS),
            build_rule("secrets", ["get"], [f"{BrokerNames.name}-cookie"]),
            build_rule("pods", ["list"]),
            build_rule("pods", ["delete"], BROKER_PODS),
            build_rule("pods/exec", ["get", "create"], BROKER_PODS),
            build_rule("events", ["list", "create"]),
        ]
        if settings.autoscaling or has_had_autoscaler(name):
            rules.append(
                build_rule("horizontalpodautoscalers", ["get", "patch"], [BrokerNames.name])
            )
        self._program = ApiProgram(name, MAINTENANCE, args.context, args.region, settings, opts)
        self._parts = self._program.create_parts(files, rules)
        self._target = pulumi.Output.json_dumps(
            {
                "name": name,
                "region": args.region,
                "namespace": args.context.namespace,
                "replicas": settings.replicas,
                "max_replicas": settings.max_replicas,
                "storage": settings.storage,
                "storage_class": args.storage_class,
                "cookie_generation": str(settings.cookie_generation),
                "series": settings.version,
                "oldest_series": find_oldest_upgradable_series(settings.version),
                "accepts_loss": args.accepts_broker_loss,
            }
        )

    def create_job(
        self, phase: str, after: Sequence[pulumi.Resource], earlier: batch.v1.Job | None = None
    ) -> batch.v1.Job:
        """Creates the Job of a phase, which also runs again whenever an `earlier` one has."""
        arguments = [phase, self._program.directory, self._target]
        follows = earlier and {"warren.dev/after": earlier.metadata.apply(read_uid)}
        return self._program.create_job(phase, arguments, _MINUTES, [*self._parts, *after], follows)
