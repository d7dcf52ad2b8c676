"""`orders:worker:Worker`: takes orders off a queue, in a namespace of its own."""

from __future__ import annotations

from dataclasses import dataclass

import pulumi
from pulumi_kubernetes import apps, core, meta

from warren.components.broker import CLIENT_NAMESPACE
from warren.components.kubernetes import container_security, pod_security
from warren.components.region import Region
from warren.components.topology import CREDENTIALS

NAMESPACE = "orders"
SECRET = "rabbitmq"  # noqa: S105 - its name
LABELS = {"app": "worker"}
USER_ID = 1000
"""Of the worker's image."""

_BINDINGS = "/bindings"


@dataclass(frozen=True)
class WorkerArgs:
    """What works, and where.

    Attributes:
        region: with its services; the worker runs in its cluster.
        image: of the worker.
        user: of RabbitMQ that it logs in as.
        queue: that it takes from.
        replicas: pods.
    """

    region: Region
    image: str
    user: str
    queue: str
    replicas: int


class Worker(pulumi.ComponentResource):
    """The worker."""

    def __init__(
        self, name: str, args: WorkerArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("orders:worker:Worker", name, None, opts)
        child = pulumi.ResourceOptions(parent=self, provider=args.region.cloud.provider)
        namespace = core.v1.Namespace(
            f"{name}-orders",
            # With this label its pods may dial the brokers by AMQPS.
            metadata=meta.v1.ObjectMetaArgs(name=NAMESPACE, labels={CLIENT_NAMESPACE: "true"}),
            opts=child,
        )
        inside = pulumi.ResourceOptions.merge(child, pulumi.ResourceOptions(depends_on=[namespace]))
        topology = args.region.services.topology
        secret = core.v1.Secret(
            f"{name}-rabbitmq",
            metadata=_metadata(SECRET),
            type=CREDENTIALS,
            string_data=dict(topology.credentials[args.user]),
            opts=inside,
        )
        config = core.v1.ConfigMap(
            f"{name}-worker",
            metadata=_metadata("worker"),
            data={"worker.toml": f'queue = "{args.queue}"\nprefetch = 20\n'},
            opts=inside,
        )
        apps.v1.Deployment(
            f"{name}-worker",
            metadata=_metadata("worker"),
            spec=apps.v1.DeploymentSpecArgs(
                replicas=args.replicas,
                selector=meta.v1.LabelSelectorArgs(match_labels=LABELS),
                template=core.v1.PodTemplateSpecArgs(
                    metadata=meta.v1.ObjectMetaArgs(labels=LABELS), spec=_pod(args.image)
                ),
            ),
            # The user and the queue are there when the topology's job is done.
            opts=pulumi.ResourceOptions.merge(
                inside, pulumi.ResourceOptions(depends_on=[topology, secret, config])
            ),
        )
        self.register_outputs({})


def _metadata(name: str) -> meta.v1.ObjectMetaArgs:
    return meta.v1.ObjectMetaArgs(name=name, namespace=NAMESPACE, labels=LABELS)


def _pod(image: str) -> core.v1.PodSpecArgs:
    return core.v1.PodSpecArgs(
        automount_service_account_token=False,
        security_context=pod_security(USER_ID),
        containers=[
            core.v1.ContainerArgs(
                name="worker",
                image=image,
                # Where libraries of the Service Binding specification look for credentials.
                env=[core.v1.EnvVarArgs(name="SERVICE_BINDING_ROOT", value=_BINDINGS)],
                resources=core.v1.ResourceRequirementsArgs(
                    requests={"cpu": "50m", "memory": "64Mi"}, limits={"memory": "128Mi"}
                ),
                security_context=container_security(),
                volume_mounts=[
                    core.v1.VolumeMountArgs(
                        name="rabbitmq", mount_path=f"{_BINDINGS}/rabbitmq", read_only=True
                    ),
                    core.v1.VolumeMountArgs(
                        name="config", mount_path="/etc/worker", read_only=True
                    ),
                ],
            )
        ],
        volumes=[
            core.v1.VolumeArgs(
                name="rabbitmq",
                secret=core.v1.SecretVolumeSourceArgs(secret_name=SECRET, default_mode=0o440),
            ),
            core.v1.VolumeArgs(
                name="config", config_map=core.v1.ConfigMapVolumeSourceArgs(name="worker")
            ),
        ],
    )
