"""The pods of a region's own Prometheus and Alertmanager."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

import pulumi
from pulumi_kubernetes import apps, core, meta

from warren.components.prometheus import alertmanager
from warren.components.prometheus.configuration import DATA_DIRECTORY, TLS_DIRECTORY
from warren.components.prometheus.contract import MonitoringArgs
from warren.components.prometheus.remote_write import SECRETS_DIRECTORY, WriterIdentity
from warren.components.rabbitmq.broker.pod_settings import apply_pod_settings
from warren.components.rabbitmq.broker.tolerations import build_tolerations
from warren.components.settings.models.monitoring import MonitoringResources
from warren.components.shared.kubernetes import Workload, container_security, pod_security

USER_ID = 65534
"""The user of both programs' own images ("nobody")."""


@dataclass(frozen=True)
class MonitoringServer:
    """A Prometheus or an Alertmanager.

    Attributes:
        name: the name of its Service and of its other objects.
        port: its HTTPS port.
        files: its configuration, by directory and file.
        reloads: whether it reloads changed files; otherwise a change restarts it.
        secrets: names of the receivers whose secrets it has as files.
        storage: size of its volume.
        logins: names of the user's Secrets for `remote_write`.
        identity: its workload identity, with a ServiceAccount of its name; None for the namespace's default.
    """

    name: str
    workload: Workload
    image: str
    command: Sequence[str]
    port: int
    files: Mapping[str, Mapping[str, str]]
    storage: str
    resources: MonitoringResources
    secrets: Sequence[str] = field(default_factory=tuple)
    reloads: bool = False
    logins: Sequence[str] = ()
    identity: WriterIdentity | None = None


def build_stateful_set_spec(
    server: MonitoringServer,
    args: MonitoringArgs,
    labels: Mapping[str, str],
    checksum: pulumi.Input[str],
) -> apps.v1.StatefulSetSpecArgs:
    """Returns the spec of a server's StatefulSet, which has one pod.

    Args:
        checksum: a digest of what the server does not reload, so that a change restarts it.
    """
    settings, identity = args.settings, server.identity
    template = core.v1.PodTemplateSpecArgs(
        metadata=meta.v1.ObjectMetaArgs(
            labels={**labels, **(identity.labels if identity else {})},
            annotations={"warren.dev/config-checksum": checksum},
        ),
        spec=core.v1.PodSpecArgs(
            service_account_name=server.name if identity else None,
            automount_service_account_token=False,
            enable_service_links=False,
            security_context=pod_security(USER_ID),
            image_pull_secrets=[
                core.v1.LocalObjectReferenceArgs(name=name) for name in settings.image_pull_secrets
            ]
            or None,
            tolerations=build_tolerations(args.tolerations),
            containers=[_build_container(server, settings.image_pull_policy)],
            volumes=_build_volumes(server),
        ),
    )
    return apps.v1.StatefulSetSpecArgs(
        service_name=server.name,
        replicas=1,
        selector=meta.v1.LabelSelectorArgs(match_labels=server.workload.selector()),
        template=apply_pod_settings(args.pods, template),
        persistent_volume_claim_retention_policy=(
            apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicyArgs(
                when_deleted="Retain", when_scaled="Retain"
            )
        ),
        volume_claim_templates=[
            core.v1.PersistentVolumeClaimArgs(
                metadata=meta.v1.ObjectMetaArgs(name="data", labels=dict(labels)),
                spec=core.v1.PersistentVolumeClaimSpecArgs(
                    access_modes=["ReadWriteOnce"],
                    storage_class_name=args.storage_class,
                    resources=core.v1.VolumeResourceRequirementsArgs(
                        requests={"storage": server.storage}
                    ),
                ),
            )
        ],
    )


def _build_container(server: MonitoringServer, pull_policy: str) -> core.v1.ContainerArgs:
    memory = server.resources.memory
    mounts = {
        **{f"config-{number}": path for number, path in enumerate(server.files)},
        "tls": TLS_DIRECTORY,
        **({"receivers": alertmanager.SECRETS_DIRECTORY} if server.secrets else {}),
        **{
            f"login-{number}": f"{SECRETS_DIRECTORY}/{name}"
            for number, name in enumerate(server.logins)
        },
    }
    return core.v1.ContainerArgs(
        name=server.workload.name,
        image=server.image,
        image_pull_policy=pull_policy,
        command=list(server.command),
        ports=[core.v1.ContainerPortArgs(name="https", container_port=server.port)],
        # Both programs have these endpoints. Prometheus replays its write-ahead log before it is ready.
        startup_probe=_build_probe("/-/ready", 2, 450),
        readiness_probe=_build_probe("/-/ready", 5, 3),
        liveness_probe=_build_probe("/-/healthy", 10, 6),
        resources=core.v1.ResourceRequirementsArgs(
            requests={"cpu": server.resources.cpu_request, "memory": memory},
            limits={"memory": memory},
        ),
        security_context=container_security(),
        volume_mounts=[
            *(
                core.v1.VolumeMountArgs(name=name, mount_path=path, read_only=True)
                for name, path in mounts.items()
            ),
            core.v1.VolumeMountArgs(name="data", mount_path=DATA_DIRECTORY),
        ],
    )


def _build_probe(path: str, period: int, failures: int) -> core.v1.ProbeArgs:
    return core.v1.ProbeArgs(
        http_get=core.v1.HTTPGetActionArgs(path=path, port="https", scheme="HTTPS"),
        period_seconds=period,
        timeout_seconds=5,
        failure_threshold=failures,
    )


def _build_volumes(server: MonitoringServer) -> list[core.v1.VolumeArgs]:
    secrets = {"tls": f"{server.name}-tls"}
    if server.secrets:
        secrets["receivers"] = f"{server.name}-receivers"
    return [
        *(
            core.v1.VolumeArgs(
                name=f"config-{number}",
                config_map=core.v1.ConfigMapVolumeSourceArgs(name=f"{server.name}-{number}"),
            )
            for number in range(len(server.files))
        ),
        *(
            core.v1.VolumeArgs(
                name=name,
                secret=core.v1.SecretVolumeSourceArgs(secret_name=secret, default_mode=0o440),
            )
            for name, secret in secrets.items()
        ),
        # Optional, so that a missing Secret stops the remote write and not the alerts.
        *(
            core.v1.VolumeArgs(
                name=f"login-{number}",
                secret=core.v1.SecretVolumeSourceArgs(
                    secret_name=secret, default_mode=0o440, optional=True
                ),
            )
            for number, secret in enumerate(server.logins)
        ),
    ]
