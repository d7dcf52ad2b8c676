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
from pulumi_kubernetes import apps, batch, core, meta, rbac

from warren.components.rabbitmq.broker.job_pod import (
    JOB_ENV,
    RETRIED,
    build_job_container,
    build_job_pod,
)
from warren.components.rabbitmq.broker.names import MAX_NODES, METRICS_PORT, BrokerNames
from warren.components.rabbitmq.broker.pod_settings import apply_pod_settings
from warren.components.rabbitmq.broker.stopping import compute_deregistration_seconds
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.values import duration_seconds
from warren.components.shared.context import Context
from warren.components.shared.kubernetes import (
    LOW_CPU_FLAGS,
    NetworkPolicyArgs,
    Workload,
    create_network_policy,
    pack_erlang_program,
)
from warren.components.shared.kubernetes.network_rules import API_PORTS, Egress, select_ports

ROLLOUT = Workload("rabbitmq", "rollout")

_DIRECTORY = "/etc/warren-rollout"

# The shell stays process 1, which ignores SIGTERM. Erlang would exit with 0, and an evicted Job be complete.
_SCRIPT = (
    f"escript {_DIRECTORY}/compile.escript /tmp && "
    f'erl -noinput {LOW_CPU_FLAGS} -pa /tmp -s warren_rollout -extra "$@"; exit $?'
)


def create_rollout_job(
    name: str,
    context: Context,
    region: str,
    settings: Broker,
    brokers: apps.v1.StatefulSet,
    opts: pulumi.ResourceOptions,
) -> batch.v1.Job:
    """Creates the Job, with its program and its permissions."""
    names, labels = BrokerNames(context.namespace), ROLLOUT.labels(context, region)
    name, object_name = f"{name}-rollout", f"{names.name}-rollout"
    metadata = meta.v1.ObjectMetaArgs(name=object_name, namespace=names.namespace, labels=labels)
    needed: list[pulumi.Resource] = [
        brokers,
        core.v1.ConfigMap(
            name, metadata=metadata, data=pack_erlang_program("warren_rollout"), opts=opts
        ),
        *_create_access(name, object_name, names, metadata, opts),
    ]
    if settings.network_policies:
        policy = _build_network_policy(object_name, names, labels)
        needed.append(create_network_policy(name, policy, opts))
    digest = brokers.spec.apply(lambda spec: _compute_brokers_digest(settings.replicas, spec))
    pod = core.v1.PodTemplateSpecArgs(
        # Another template replaces the Job, and so runs it again.
        metadata=meta.v1.ObjectMetaArgs(
            labels=labels, annotations={"warren.dev/brokers-digest": pulumi.Output.unsecret(digest)}
        ),
        spec=_build_pod(object_name, region, settings, names),
    )
    minutes = _compute_deadline_minutes(settings)
    return batch.v1.Job(
        name,
        metadata=meta.v1.ObjectMetaArgs(
            name=object_name,
            namespace=names.namespace,
            labels=labels,
            annotations=RETRIED,
        ),
        spec=batch.v1.JobSpecArgs(
            # A refusal is final, and an eviction of the Job's own pod is none.
            backoff_limit=0,
            pod_failure_policy=batch.v1.PodFailurePolicyArgs(
                rules=[
                    batch.v1.PodFailurePolicyRuleArgs(
                        action="Ignore",
                        on_pod_conditions=[
                            batch.v1.PodFailurePolicyOnPodConditionsPatternArgs(
                                type="DisruptionTarget", status="True"
                            )
                        ],
                    )
                ]
            ),
            active_deadline_seconds=60 * minutes,
            template=apply_pod_settings(settings.pods, pod, erlang_image=settings.image),
        ),
        opts=pulumi.ResourceOptions.merge(
            opts,
            pulumi.ResourceOptions(
                depends_on=needed,
                delete_before_replace=True,
                custom_timeouts=pulumi.CustomTimeouts(create=f"{minutes}m", update=f"{minutes}m"),
            ),
        ),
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


def _create_access(
    name: str,
    account: str,
    names: BrokerNames,
    metadata: meta.v1.ObjectMetaArgs,
    opts: pulumi.ResourceOptions,
) -> list[pulumi.Resource]:
    """Creates a ServiceAccount that may read the StatefulSet and pods, and delete only the brokers' pods."""
    pods = [f"{names.name}-{ordinal}" for ordinal in range(MAX_NODES)]
    rule = rbac.v1.PolicyRuleArgs
    role = rbac.v1.Role(
        name,
        metadata=metadata,
        rules=[
            rule(
                api_groups=["apps"],
                resources=["statefulsets"],
                resource_names=[names.name],
                verbs=["get"],
            ),
            rule(api_groups=[""], resources=["pods"], verbs=["list"]),
            rule(api_groups=[""], resources=["pods"], resource_names=pods, verbs=["delete"]),
        ],
        opts=opts,
    )
    return [
        core.v1.ServiceAccount(
            name, metadata=metadata, automount_service_account_token=False, opts=opts
        ),
        rbac.v1.RoleBinding(
            name,
            metadata=metadata,
            role_ref=rbac.v1.RoleRefArgs(
                api_group="rbac.authorization.k8s.io", kind="Role", name=account
            ),
            subjects=[
                rbac.v1.SubjectArgs(kind="ServiceAccount", name=account, namespace=names.namespace)
            ],
            # Only a cluster's administrator may bind a Role that does not exist yet.
            opts=pulumi.ResourceOptions.merge(opts, pulumi.ResourceOptions(depends_on=[role])),
        ),
    ]


def _build_network_policy(
    name: str, names: BrokerNames, labels: Mapping[str, str]
) -> NetworkPolicyArgs:
    """Lets the Job reach the Kubernetes API; the policy of all tools lets it read the brokers' metrics.

    The rule names no addresses, since Cilium matches no range against a cluster's own nodes. Besides the
    usual ports it has those of minikube and MicroK8s.
    """
    return NetworkPolicyArgs(
        name,
        names.namespace,
        labels,
        meta.v1.LabelSelectorArgs(match_labels=ROLLOUT.selector()),
        egress=[Egress(ports=select_ports(*API_PORTS, 8443, 16443))],
    )


def _build_pod(name: str, region: str, settings: Broker, names: BrokerNames) -> core.v1.PodSpecArgs:
    container = build_job_container(
        "rollout",
        settings,
        command=["sh", "-c", _SCRIPT, "sh"],
        args=[region, names.namespace, names.name, str(METRICS_PORT)],
        env=JOB_ENV,
        mounts=[
            core.v1.VolumeMountArgs(name="code", mount_path=_DIRECTORY, read_only=True),
            core.v1.VolumeMountArgs(name="tmp", mount_path="/tmp"),  # noqa: S108
        ],
    )
    volumes = [
        core.v1.VolumeArgs(name="code", config_map=core.v1.ConfigMapVolumeSourceArgs(name=name)),
        core.v1.VolumeArgs(name="tmp", empty_dir=core.v1.EmptyDirVolumeSourceArgs()),
    ]
    pod = build_job_pod(settings, container, volumes, service_account=name)
    pod.automount_service_account_token = True
    pod.termination_grace_period_seconds = 1
    return pod
