"""Checks that the brokers' image has the functions that agents call, before a broker runs it.

A Job in that image: `rabbitmq-server` finds RabbitMQ's modules in the image, and `warren_agent_rabbitmq.erl`
checks them before RabbitMQ starts. The brokers depend on the Job, so if a function is missing, `up` fails
with its name before any broker restarts. The Job's name depends on the image and the functions, so it runs
once for each. Only for fenced regions: without fencing, an agent that lacks a function only measures less.
"""

from __future__ import annotations

import hashlib

import pulumi
from pulumi_kubernetes import batch, core, meta

from warren.components.broker.names import DATA_DIRECTORY, USER_ID, BrokerNames
from warren.components.broker.pod_settings import apply_pod_settings
from warren.components.broker.tolerations import build_tolerations
from warren.components.context import Context
from warren.components.kubernetes import SourcePlugin, Workload, container_security, pod_security
from warren.components.settings.models.broker.broker import Broker

CHECK = Workload("rabbitmq", "image-check")

MODULE = "warren_agent_rabbitmq"

_DIRECTORY = "/etc/warren-check"

_SCRIPT = (
    f"erlc -o /tmp {_DIRECTORY}/{MODULE}.erl && "
    f"exec env 'ERL_AFLAGS=-pa /tmp -s {MODULE} check' rabbitmq-server"
)

# The escript compiles the agents' list too, as it lies beside the plugin's modules.
_SCRIPT_WITH_PLUGIN = (
    f"escript {_DIRECTORY}/compile_plugin.escript /tmp && exec env "
    f"'ERL_AFLAGS=-pa /tmp/{{name}}-1/ebin -s {{name}}_image check -s {MODULE} check' rabbitmq-server"
)


def create_image_check_job(
    name: str,
    context: Context,
    region: str,
    settings: Broker,
    names: BrokerNames,
    source: str,
    opts: pulumi.ResourceOptions,
    plugin: SourcePlugin | None = None,
) -> batch.v1.Job:
    """Creates the Job that checks the image, and the ConfigMap that it reads.

    Args:
        source: text of `warren_agent_rabbitmq.erl`.
        plugin: a plugin that has to compile in the image, and whose calls the image has to provide.
    """
    files = {f"{MODULE}.erl": source, **(plugin.files if plugin else {})}
    digest = hashlib.sha256("\n".join([settings.image, *files.values()]).encode()).hexdigest()[:10]
    labels = CHECK.labels(context, region)
    object_name = f"{names.name}-image-check"
    code = core.v1.ConfigMap(
        f"{name}-image-check",
        metadata=meta.v1.ObjectMetaArgs(name=object_name, namespace=names.namespace, labels=labels),
        data=files,
        opts=opts,
    )
    writable = {"tmp": "/tmp", "data": DATA_DIRECTORY, "log": "/var/log/rabbitmq"}  # noqa: S108
    container = core.v1.ContainerArgs(
        name="check",
        image=settings.image,
        image_pull_policy=settings.image_pull_policy,
        command=["sh", "-c", _SCRIPT_WITH_PLUGIN.format(name=plugin.name) if plugin else _SCRIPT],
        env=[
            core.v1.EnvVarArgs(name=key, value=value)
            for key, value in {
                "HOME": "/tmp",  # noqa: S108
                "LANG": "C.UTF-8",
                "RABBITMQ_NODENAME": "check@localhost",
                "RABBITMQ_LOGS": "-",
            }.items()
        ],
        resources=core.v1.ResourceRequirementsArgs(
            requests={"cpu": "20m", "memory": "64Mi"}, limits={"memory": "256Mi"}
        ),
        security_context=container_security(),
        volume_mounts=[
            core.v1.VolumeMountArgs(name="code", mount_path=_DIRECTORY, read_only=True),
            *(
                core.v1.VolumeMountArgs(name=volume, mount_path=path)
                for volume, path in writable.items()
            ),
        ],
    )
    template = core.v1.PodTemplateSpecArgs(
        metadata=meta.v1.ObjectMetaArgs(labels=labels),
        spec=core.v1.PodSpecArgs(
            restart_policy="Never",
            automount_service_account_token=False,
            enable_service_links=False,
            security_context=pod_security(USER_ID),
            image_pull_secrets=[
                core.v1.LocalObjectReferenceArgs(name=secret)
                for secret in settings.image_pull_secrets
            ]
            or None,
            tolerations=build_tolerations(settings.placement.tolerations),
            containers=[container],
            volumes=[
                core.v1.VolumeArgs(
                    name="code",
                    config_map=core.v1.ConfigMapVolumeSourceArgs(name=object_name),
                ),
                *(
                    core.v1.VolumeArgs(name=volume, empty_dir=core.v1.EmptyDirVolumeSourceArgs())
                    for volume in writable
                ),
            ],
        ),
    )
    return batch.v1.Job(
        f"{name}-image-check",
        metadata=meta.v1.ObjectMetaArgs(
            name=f"{object_name}-{digest}", namespace=names.namespace, labels=labels
        ),
        spec=batch.v1.JobSpecArgs(
            backoff_limit=1,
            active_deadline_seconds=600,
            template=apply_pod_settings(settings.pods, template, erlang_image=settings.image),
        ),
        opts=pulumi.ResourceOptions.merge(
            opts, pulumi.ResourceOptions(depends_on=[code], delete_before_replace=True)
        ),
    )
