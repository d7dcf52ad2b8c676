"""The pods of a region's name servers."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import pulumi
from pulumi_kubernetes import apps, core, meta

from warren.components.clouds.coredns import follower
from warren.components.clouds.coredns import zone_file as zone
from warren.components.clouds.dns.contract import RegionCluster
from warren.components.rabbitmq.broker.pod_settings import apply_pod_settings
from warren.components.rabbitmq.broker.tolerations import build_tolerations
from warren.components.settings.models.broker.placement import Toleration
from warren.components.settings.models.broker.pods import Pods
from warren.components.settings.models.clouds.coredns import CorednsNaming
from warren.components.shared.inputs import apply_inputs
from warren.components.shared.kubernetes import container_security, pod_security

USER_ID = 65532
"""The user of CoreDNS' own image ("nonroot")."""

CONFIG_MAP = "coredns"
"""Name of the ConfigMap with the configuration. The zone's is mounted whole, so that a running server gets
a new one."""


def deployment_spec(
    settings: CorednsNaming,
    labels: Mapping[str, str],
    selector: Mapping[str, str],
    checksum: pulumi.Input[str],
    node_tolerations: Sequence[Toleration] = (),
    following: RegionCluster | None = None,
    pods: Pods | None = None,
) -> apps.v1.DeploymentSpecArgs:
    """Returns the Deployment's spec for a region's name servers.

    Args:
        checksum: a digest of the files that a running server does not reload.
        following: the region's cluster if the global name follows the primary; None if it points to the
            declared one.
        pods: the region's settings of all pods; None for the defaults.
    """
    secrets = [*settings.image_pull_secrets, *(following.image_pull_secrets if following else ())]
    zone_volume = follower.ZONE_CONFIG_MAP if following is None else follower.SERVED_VOLUME
    template = core.v1.PodTemplateSpecArgs(
        metadata=meta.v1.ObjectMetaArgs(
            labels=dict(labels), annotations={"warren.dev/config-checksum": checksum}
        ),
        spec=core.v1.PodSpecArgs(
            automount_service_account_token=False,
            enable_service_links=False,
            security_context=pod_security(USER_ID),
            image_pull_secrets=apply_inputs(_refer_to_secrets, secrets) or None,
            affinity=core.v1.AffinityArgs(
                pod_anti_affinity=core.v1.PodAntiAffinityArgs(
                    preferred_during_scheduling_ignored_during_execution=[
                        core.v1.WeightedPodAffinityTermArgs(
                            weight=100,
                            pod_affinity_term=core.v1.PodAffinityTermArgs(
                                topology_key="kubernetes.io/hostname",
                                label_selector=meta.v1.LabelSelectorArgs(
                                    match_labels=dict(selector)
                                ),
                            ),
                        )
                    ]
                )
            ),
            tolerations=build_tolerations(node_tolerations),
            containers=[
                _build_container(settings, zone_volume),
                *([follower.build_follower_container(following)] if following else []),
            ],
            volumes=[
                *(
                    core.v1.VolumeArgs(
                        name=name, config_map=core.v1.ConfigMapVolumeSourceArgs(name=name)
                    )
                    for name in (
                        (CONFIG_MAP,) if following else (CONFIG_MAP, follower.ZONE_CONFIG_MAP)
                    )
                ),
                *(follower.build_follower_volumes() if following else ()),
            ],
        ),
    )
    return apps.v1.DeploymentSpecArgs(
        replicas=settings.replicas,
        selector=meta.v1.LabelSelectorArgs(match_labels=dict(selector)),
        template=apply_pod_settings(
            pods or Pods(), template, erlang_image=following.image if following else None
        ),
    )


def _refer_to_secrets(names: Sequence[str]) -> list[core.v1.LocalObjectReferenceArgs]:
    return [core.v1.LocalObjectReferenceArgs(name=name) for name in dict.fromkeys(names)]


def _build_container(settings: CorednsNaming, served: str) -> core.v1.ContainerArgs:
    """Returns CoreDNS' container, which reads its zone from the volume `served`."""
    memory = settings.resources.memory
    mounts = {CONFIG_MAP: zone.CONFIG_DIRECTORY, served: zone.ZONE_DIRECTORY}
    return core.v1.ContainerArgs(
        name="coredns",
        image=settings.image,
        image_pull_policy=settings.image_pull_policy,
        command=["/coredns", "-conf", f"{zone.CONFIG_DIRECTORY}/Corefile"],
        ports=[
            core.v1.ContainerPortArgs(name="dns", container_port=zone.DNS_PORT, protocol="UDP"),
            core.v1.ContainerPortArgs(name="dns-tcp", container_port=zone.DNS_PORT, protocol="TCP"),
            core.v1.ContainerPortArgs(name="metrics", container_port=zone.METRICS_PORT),
        ],
        readiness_probe=core.v1.ProbeArgs(
            http_get=core.v1.HTTPGetActionArgs(path="/ready", port=zone.READY_PORT),
            period_seconds=2,
        ),
        liveness_probe=core.v1.ProbeArgs(
            http_get=core.v1.HTTPGetActionArgs(path="/health", port=zone.HEALTH_PORT),
            period_seconds=10,
            failure_threshold=5,
        ),
        resources=core.v1.ResourceRequirementsArgs(
            requests={
                "cpu": settings.resources.cpu_request,
                "memory": memory,
                "ephemeral-storage": follower.EPHEMERAL_STORAGE,
            },
            limits={"memory": memory, "ephemeral-storage": follower.EPHEMERAL_STORAGE},
        ),
        # CoreDNS' own image gives its program file this capability.
        security_context=container_security(bind_service=True),
        volume_mounts=[
            core.v1.VolumeMountArgs(name=name, mount_path=path, read_only=True)
            for name, path in mounts.items()
        ],
    )
