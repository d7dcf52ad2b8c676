"""Jobs that run an Erlang program against the Kubernetes API, with a Role of their own."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import pulumi
from pulumi_kubernetes import batch, core, meta, rbac

from warren.components.rabbitmq.broker.job_pod import (
    JOB_ENV,
    RETRIED,
    build_job_container,
    build_job_pod,
)
from warren.components.rabbitmq.broker.names import MAX_NODES, BrokerNames
from warren.components.rabbitmq.broker.pod_settings import apply_pod_settings
from warren.components.settings.models.broker.broker import Broker
from warren.components.shared.context import Context
from warren.components.shared.kubernetes import (
    LOW_CPU_FLAGS,
    NetworkPolicyArgs,
    Workload,
    create_network_policy,
)
from warren.components.shared.kubernetes.network_rules import API_PORTS, Egress, select_ports

BROKER_PODS = [f"{BrokerNames.name}-{ordinal}" for ordinal in range(MAX_NODES)]
BROKER_CLAIMS = [f"data-{pod}" for pod in BROKER_PODS]

_GROUPS = {"statefulsets": "apps", "horizontalpodautoscalers": "autoscaling"}


def build_rule(
    resource: str, verbs: Sequence[str], names: Sequence[str] | None = None
) -> rbac.v1.PolicyRuleArgs:
    group = _GROUPS.get(resource, "")
    return rbac.v1.PolicyRuleArgs(
        api_groups=[group], resources=[resource], resource_names=names, verbs=verbs
    )


@dataclass(frozen=True)
class ApiProgram:
    """A program in a region.

    Attributes:
        name: the start of its resources' names.
        workload: its component is the application's name after `warren_`.
    """

    name: str
    workload: Workload
    context: Context
    region: str
    settings: Broker
    opts: pulumi.ResourceOptions

    @property
    def directory(self) -> str:
        """Where its pods have its files."""
        return f"/etc/warren-{self.workload.component}"

    @property
    def _object_name(self) -> str:
        return f"{BrokerNames.name}-{self.workload.component}"

    @property
    def _labels(self) -> Mapping[str, str]:
        return self.workload.labels(self.context, self.region)

    def create_parts(
        self, files: Mapping[str, str], rules: Sequence[rbac.v1.PolicyRuleArgs]
    ) -> list[pulumi.Resource]:
        """Creates what its Jobs need: its files, its permissions, and its way to the API."""
        name, opts = f"{self.name}-{self.workload.component}", self.opts
        account, namespace = self._object_name, self.context.namespace
        metadata = meta.v1.ObjectMetaArgs(name=account, namespace=namespace, labels=self._labels)
        code = core.v1.ConfigMap(name, metadata=metadata, data=files, opts=opts)
        role = rbac.v1.Role(name, metadata=metadata, rules=rules, opts=opts)
        parts: list[pulumi.Resource] = [
            code,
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
                    rbac.v1.SubjectArgs(kind="ServiceAccount", name=account, namespace=namespace)
                ],
                # Only a cluster's administrator may bind a Role that does not exist yet.
                opts=opts.merge(pulumi.ResourceOptions(depends_on=[role])),
            ),
        ]
        if self.settings.network_policies:
            # The rule names no addresses, since Cilium matches no range against a cluster's own nodes.
            # Besides the usual ports it has those of minikube and MicroK8s.
            egress = [Egress(ports=select_ports(*API_PORTS, 8443, 16443))]
            pods = meta.v1.LabelSelectorArgs(match_labels=self.workload.selector())
            policy = NetworkPolicyArgs(account, namespace, self._labels, pods, egress=egress)
            parts.append(create_network_policy(name, policy, opts))
        return parts

    def create_job(
        self,
        task: str,
        arguments: Sequence[pulumi.Input[str]],
        minutes: int,
        after: Sequence[pulumi.Resource],
        annotations: Mapping[str, pulumi.Input[str]] | None = None,
    ) -> batch.v1.Job:
        """Creates a Job. It runs again after a failure, and if its arguments or `annotations` change."""
        pod = core.v1.PodTemplateSpecArgs(
            metadata=meta.v1.ObjectMetaArgs(labels=self._labels, annotations=annotations),
            spec=self._build_pod(arguments),
        )
        evicted = batch.v1.PodFailurePolicyOnPodConditionsPatternArgs(
            type="DisruptionTarget", status="True"
        )
        timeouts = pulumi.CustomTimeouts(create=f"{minutes}m", update=f"{minutes}m")
        return batch.v1.Job(
            f"{self.name}-{task}",
            metadata=meta.v1.ObjectMetaArgs(
                name=f"{BrokerNames.name}-{task}",
                namespace=self.context.namespace,
                labels=self._labels,
                annotations=RETRIED,
            ),
            spec=batch.v1.JobSpecArgs(
                # A refusal is final, and an eviction of the Job's own pod is none.
                backoff_limit=0,
                pod_failure_policy=batch.v1.PodFailurePolicyArgs(
                    rules=[
                        batch.v1.PodFailurePolicyRuleArgs(
                            action="Ignore", on_pod_conditions=[evicted]
                        )
                    ]
                ),
                active_deadline_seconds=60 * minutes,
                template=apply_pod_settings(
                    self.settings.pods, pod, erlang_image=self.settings.image
                ),
            ),
            opts=self.opts.merge(
                pulumi.ResourceOptions(
                    depends_on=after, delete_before_replace=True, custom_timeouts=timeouts
                )
            ),
        )

    def _build_pod(self, arguments: Sequence[pulumi.Input[str]]) -> core.v1.PodSpecArgs:
        component = self.workload.component
        # The shell stays process 1, which ignores SIGTERM. Erlang would exit with 0, and an evicted Job be
        # complete.
        script = (
            f"escript {self.directory}/compile.escript /tmp && "
            f'erl -noinput {LOW_CPU_FLAGS} -pa /tmp -s warren_{component} -extra "$@"; exit $?'
        )
        mounts = [
            core.v1.VolumeMountArgs(name="code", mount_path=self.directory, read_only=True),
            core.v1.VolumeMountArgs(name="tmp", mount_path="/tmp"),  # noqa: S108
        ]
        container = build_job_container(
            component, self.settings, ["sh", "-c", script, "sh"], JOB_ENV, mounts, arguments
        )
        code = core.v1.ConfigMapVolumeSourceArgs(name=self._object_name)
        volumes = [
            core.v1.VolumeArgs(name="code", config_map=code),
            core.v1.VolumeArgs(name="tmp", empty_dir=core.v1.EmptyDirVolumeSourceArgs()),
        ]
        pod = build_job_pod(self.settings, container, volumes, service_account=self._object_name)
        pod.automount_service_account_token = True
        pod.termination_grace_period_seconds = 1
        return pod
