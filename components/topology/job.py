"""The Job that applies a definitions document to a cluster's running brokers."""

from __future__ import annotations

from collections.abc import Mapping

import pulumi
from pulumi_kubernetes import batch, core, meta

from warren.components.rabbitmq.broker.job_pod import (
    JOB_CPU,
    JOB_ENV,
    build_job_container,
    build_job_pod,
)
from warren.components.rabbitmq.broker.names import MANAGEMENT_PORT, BrokerNames
from warren.components.rabbitmq.broker.pod_settings import apply_pod_settings
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.topology.users import ADMIN, user_secret_name
from warren.components.shared.kubernetes import Workload

JOB = Workload("rabbitmq", "topology")

PROGRAM_CONFIG_MAP = "rabbitmq-reconcile"
"""The ConfigMap with the Job's program. Jobs of other stacks mount it too."""

DOCUMENT_FILE = "definitions.json"

_MOUNTS = {
    "document": "/warren/document",
    "script": "/warren/script",
    "admin": "/warren/admin",
    "tls": "/warren/tls",
}


def mount_document(secret: str) -> core.v1.VolumeArgs:
    """Returns the volume of a document that is in a Secret."""
    return _mount_secret("document", secret, DOCUMENT_FILE)


def mount_annotation(key: str) -> core.v1.VolumeArgs:
    """Returns the volume of a document that is an annotation of the pod, and so needs no other object."""
    field = core.v1.ObjectFieldSelectorArgs(field_path=f"metadata.annotations['{key}']")
    file = core.v1.DownwardAPIVolumeFileArgs(path=DOCUMENT_FILE, field_ref=field)
    return core.v1.VolumeArgs(
        name="document", downward_api=core.v1.DownwardAPIVolumeSourceArgs(items=[file])
    )


def build_job_spec(
    settings: Broker,
    names: BrokerNames,
    labels: Mapping[str, str],
    document: core.v1.VolumeArgs,
    annotations: Mapping[str, pulumi.Input[str]] | None = None,
    *,
    program: str = PROGRAM_CONFIG_MAP,
    cpu: str = JOB_CPU,
) -> batch.v1.JobSpecArgs:
    """Returns the Job's spec. Its pod runs in the broker's image.

    Args:
        document: the volume `document`, with the file `DOCUMENT_FILE`.
        annotations: the pod's annotations.
        program: the ConfigMap with the Job's program.
        cpu: the container's request.
    """
    volumes = [
        document,
        core.v1.VolumeArgs(
            name="script", config_map=core.v1.ConfigMapVolumeSourceArgs(name=program)
        ),
        _mount_secret("admin", user_secret_name(ADMIN), "password"),
        _mount_secret("tls", f"{names.name}-tls", "ca.crt"),
        core.v1.VolumeArgs(name="tmp", empty_dir=core.v1.EmptyDirVolumeSourceArgs()),
    ]
    template = core.v1.PodTemplateSpecArgs(
        metadata=meta.v1.ObjectMetaArgs(labels=dict(labels), annotations=annotations),
        spec=build_job_pod(settings, _build_container(settings, names, cpu), volumes, names.name),
    )
    return batch.v1.JobSpecArgs(
        backoff_limit=4,
        active_deadline_seconds=600,
        template=apply_pod_settings(settings.pods, template, erlang_image=settings.image),
    )


def _build_container(settings: Broker, names: BrokerNames, cpu: str) -> core.v1.ContainerArgs:
    return build_job_container(
        "reconcile",
        settings,
        command=[
            "escript",
            "/warren/script/reconcile.escript",
            f"https://{names.client_service}.{names.namespace}.svc:{MANAGEMENT_PORT}",
            f"/warren/document/{DOCUMENT_FILE}",
            "/warren/admin/password",
            "/warren/tls/ca.crt",
            ADMIN,
        ],
        env={**JOB_ENV, "WARDEN_FAILURE_FILE": "/dev/termination-log"},
        mounts=[
            *(
                core.v1.VolumeMountArgs(name=volume, mount_path=path, read_only=True)
                for volume, path in _MOUNTS.items()
            ),
            core.v1.VolumeMountArgs(name="tmp", mount_path="/tmp"),  # noqa: S108
        ],
        cpu=cpu,
    )


def _mount_secret(volume: str, secret: str, key: str) -> core.v1.VolumeArgs:
    items = [core.v1.KeyToPathArgs(key=key, path=key)]
    return core.v1.VolumeArgs(
        name=volume,
        secret=core.v1.SecretVolumeSourceArgs(secret_name=secret, default_mode=0o440, items=items),
    )
