"""The pod that takes a backup: the broker's image, for Erlang, with restic copied in."""

from __future__ import annotations

from collections.abc import Mapping

from pulumi_kubernetes import core, meta

from warren.components.backup.storage import REPOSITORY_MOUNT_PATH, StorageAccess
from warren.components.rabbitmq.broker.job_pod import build_job_pod
from warren.components.rabbitmq.broker.names import BrokerNames
from warren.components.rabbitmq.broker.pod_settings import apply_pod_settings
from warren.components.settings.models.backup import Backup, BackupStorage
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.topology.users import ADMIN, user_secret_name
from warren.components.shared.kubernetes import (
    LOW_CPU_FLAGS,
    container_security,
    project_config_map,
)
from warren.components.shared.names.backup import BACKUP_OBJECT_NAME, RESTIC_PATH

STORAGE_CA = "storage-ca.pem"

_CONFIG_DIRECTORY = "/warren/given"
_WORK_DIRECTORY = "/tmp"  # noqa: S108 - the pod's own emptyDir
_BIN_DIRECTORY = RESTIC_PATH.rpartition("/")[0]

# The broker's image need not have the public CAs.
_COPY_RESTIC_SCRIPT = (
    f'cp "$(command -v restic)" /etc/ssl/certs/ca-certificates.crt {_BIN_DIRECTORY}/'
)

_BACKUP_SCRIPT = f"""
escript {_CONFIG_DIRECTORY}/compile.escript {_WORK_DIRECTORY}/ebin
exec erl -noshell {LOW_CPU_FLAGS} +Q 1024 -pa {_WORK_DIRECTORY}/ebin \
-run warren_backup main {_CONFIG_DIRECTORY} {_WORK_DIRECTORY}/backup {RESTIC_PATH}
"""


def build_backup_pod(
    backup: Backup,
    storage: BackupStorage,
    access: StorageAccess,
    *,
    broker: Broker,
    names: BrokerNames,
    labels: Mapping[str, str],
) -> core.v1.PodTemplateSpecArgs:
    binaries = core.v1.VolumeMountArgs(name="bin", mount_path=_BIN_DIRECTORY)
    mounts = [
        binaries,
        core.v1.VolumeMountArgs(name="given", mount_path=_CONFIG_DIRECTORY, read_only=True),
        core.v1.VolumeMountArgs(name="work", mount_path=_WORK_DIRECTORY),
    ]
    volumes = _build_volumes(names)
    if storage.volume is not None:
        claim = core.v1.PersistentVolumeClaimVolumeSourceArgs(claim_name=storage.volume.claim)
        volumes.append(core.v1.VolumeArgs(name="repository", persistent_volume_claim=claim))
        mounts.append(core.v1.VolumeMountArgs(name="repository", mount_path=REPOSITORY_MOUNT_PATH))
    resources = core.v1.ResourceRequirementsArgs(
        requests={"cpu": "50m", "memory": "256Mi"}, limits={"memory": "1Gi"}
    )
    container = core.v1.ContainerArgs(
        name="backup",
        image=broker.image,
        image_pull_policy=broker.image_pull_policy,
        command=["sh", "-ec", _BACKUP_SCRIPT],
        env=_build_environment(access),
        resources=resources,
        security_context=container_security(),
        volume_mounts=mounts,
    )
    # The pod needs no token of Kubernetes, since the clouds project their own.
    pod = build_job_pod(broker, container, volumes, service_account=BACKUP_OBJECT_NAME)
    # An interrupted backup has stored nothing, and the next one covers its messages.
    pod.termination_grace_period_seconds = 1
    pod.init_containers = [
        core.v1.ContainerArgs(
            name="restic",
            image=backup.image,
            image_pull_policy=backup.image_pull_policy,
            command=["sh", "-ec", _COPY_RESTIC_SCRIPT],
            resources=resources,
            security_context=container_security(),
            volume_mounts=[binaries],
        )
    ]
    template = core.v1.PodTemplateSpecArgs(
        metadata=meta.v1.ObjectMetaArgs(labels={**labels, **access.labels}), spec=pod
    )
    return apply_pod_settings(broker.pods, template, erlang_image=broker.image)


def _build_environment(access: StorageAccess) -> list[core.v1.EnvVarArgs]:
    plain = {
        "HOME": _WORK_DIRECTORY,
        "LANG": "C.UTF-8",
        "SSL_CERT_FILE": f"{_BIN_DIRECTORY}/ca-certificates.crt",
        # restic takes memory for each processor of the node.
        "GOMAXPROCS": "2",
        "RESTIC_PASSWORD_FILE": f"{_CONFIG_DIRECTORY}/backup-password",
        **({"RESTIC_CACERT": f"{_CONFIG_DIRECTORY}/{STORAGE_CA}"} if access.ca else {}),
        **access.environment,
    }
    variables = [core.v1.EnvVarArgs(name=name, value=value) for name, value in plain.items()]
    for name, secret in access.secret_variables.items():
        key = core.v1.SecretKeySelectorArgs(name=secret, key=name)
        source = core.v1.EnvVarSourceArgs(secret_key_ref=key)
        variables.append(core.v1.EnvVarArgs(name=name, value_from=source))
    return variables


def _build_volumes(names: BrokerNames) -> list[core.v1.VolumeArgs]:
    def project_secret(name: str, key: str, path: str) -> core.v1.VolumeProjectionArgs:
        items = [core.v1.KeyToPathArgs(key=key, path=path)]
        return core.v1.VolumeProjectionArgs(
            secret=core.v1.SecretProjectionArgs(name=name, items=items)
        )

    projected = core.v1.ProjectedVolumeSourceArgs(
        default_mode=0o440,
        sources=[
            project_config_map(BACKUP_OBJECT_NAME),
            project_secret(BACKUP_OBJECT_NAME, "password", "backup-password"),
            project_secret(user_secret_name(ADMIN), "password", "admin-password"),
            project_secret(f"{names.name}-tls", "ca.crt", "ca.crt"),
            project_secret("rabbitmq-definitions", "definitions.json", "declared.json"),
        ],
    )
    return [
        core.v1.VolumeArgs(name="given", projected=projected),
        *(
            core.v1.VolumeArgs(name=name, empty_dir=core.v1.EmptyDirVolumeSourceArgs())
            for name in ("bin", "work")
        ),
    ]
