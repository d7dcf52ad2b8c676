"""The pod and the container of a Job that runs beside a region's brokers, in their image."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import pulumi
from pulumi_kubernetes import core

from warren.components.rabbitmq.broker.names import USER_ID
from warren.components.rabbitmq.broker.tolerations import build_tolerations
from warren.components.settings.models.broker.broker import Broker
from warren.components.shared.kubernetes import container_security, pod_security

JOB_ENV = {"HOME": "/tmp", "LANG": "C.UTF-8"}  # noqa: S108

JOB_CPU = "100m"
"""A Job compiles its program first, and on a busy node it gets little more than it requests."""
URGENT_CPU = "250m"
"""For a Job that compiles the plugin, or that applications wait for. A region runs one of them at a time."""

RETRIED = {"pulumi.com/replaceUnready": "true"}
"""The annotation by which a Job that has failed runs again in the next update."""


def build_job_pod(
    settings: Broker,
    container: core.v1.ContainerArgs,
    volumes: Sequence[core.v1.VolumeArgs],
    service_account: str | None = None,
) -> core.v1.PodSpecArgs:
    """Returns a pod that runs once, as the brokers' user and without a token for the Kubernetes API."""
    secrets = [core.v1.LocalObjectReferenceArgs(name=name) for name in settings.image_pull_secrets]
    return core.v1.PodSpecArgs(
        restart_policy="Never",
        service_account_name=service_account,
        automount_service_account_token=False,
        enable_service_links=False,
        security_context=pod_security(USER_ID),
        image_pull_secrets=secrets or None,
        tolerations=build_tolerations(settings.placement.tolerations),
        containers=[container],
        volumes=volumes or None,
    )


def build_job_container(
    name: str,
    settings: Broker,
    command: Sequence[str],
    env: Mapping[str, str],
    mounts: Sequence[core.v1.VolumeMountArgs],
    args: Sequence[pulumi.Input[str]] | None = None,
    cpu: str = JOB_CPU,
    memory: str = "256Mi",
) -> core.v1.ContainerArgs:
    """Returns a small container in the brokers' image, which requests `cpu` and may use `memory`."""
    return core.v1.ContainerArgs(
        name=name,
        image=settings.image,
        image_pull_policy=settings.image_pull_policy,
        command=command,
        args=args,
        env=[core.v1.EnvVarArgs(name=key, value=value) for key, value in env.items()] or None,
        resources=core.v1.ResourceRequirementsArgs(
            requests={"cpu": cpu, "memory": "64Mi"}, limits={"memory": memory}
        ),
        security_context=container_security(),
        # Pulumi prints this message when the Job fails.
        termination_message_policy="FallbackToLogsOnError",
        volume_mounts=mounts or None,
    )
