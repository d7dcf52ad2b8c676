"""The agent's container, a sidecar of the broker with the broker's own image.

A shell restarts the process if it ends, and no liveness or readiness probe checks it after the start, so that
a failing agent does not affect its broker. Code and configuration are mounted from ConfigMaps without
subPath, so that running pods get changes without a restart.
"""

from __future__ import annotations

from pulumi_kubernetes import core

from warren.components.rabbitmq.broker.names import (
    AGENT_PORT,
    DIST_DIRECTORY,
    HOME_DIRECTORY,
    TLS_DIRECTORY,
    BrokerNames,
)
from warren.components.rabbitmq.broker.stopping import build_sidecar_lifecycle
from warren.components.settings.models.broker.broker import Broker
from warren.components.shared.kubernetes import (
    LOW_CPU_FLAGS,
    Sidecar,
    container_security,
    project_config_map,
    render_restart_loop,
)

DIRECTORY = "/etc/warren-warden"
CONFIGURATION_FILE = f"{DIRECTORY}/orders.json"
_TLS = f"{DIRECTORY}/inter_node_tls.config"
_COMPILED = "/tmp/warden"  # noqa: S108 - an emptyDir of the container

MEMORY_LIMIT = "256Mi"
"""More than the agent needs (under 100 MiB), since a container that runs out of memory makes its pod unready.
The agent limits its own processes below that (`warren_agent_worker.erl`)."""

_LARGE_MEMORY = ("384Mi", "1Gi")
"""Request and limit with thousands of queues."""

_CPU_WITH_PLUGIN = "100m"
"""On a busy node a container gets only the share that it requests. The agent uses nearly 20m on average, and
has to renew the primary's lease in time."""

_POD_FIELDS = {
    "POD_NAME": "metadata.name",
    "WARDEN_MACHINE": "spec.nodeName",
    # Empty before Kubernetes 1.35, which copies this label from the node.
    "WARDEN_ZONE": "metadata.labels['topology.kubernetes.io/zone']",
}

_FLAGS = " ".join(
    (
        "-name warden@$(WARDEN_HOST) -hidden",
        # It connects to its broker, and accepts no connections: it has no distribution port, and no entry in
        # epmd.
        "-dist_listen false -start_epmd false",
        f"-proto_dist inet_tls -ssl_dist_optfile {_TLS}",
        LOW_CPU_FLAGS,
    )
)

SCRIPT = render_restart_loop(
    DIRECTORY,
    _COMPILED,
    f"erl -noinput -pa {_COMPILED} -s warden -extra rabbit@$WARDEN_HOST {DIRECTORY} {CONFIGURATION_FILE} "
    f"{TLS_DIRECTORY} {AGENT_PORT}",
)


_STARTUP_PROBE = core.v1.ProbeArgs(
    http_get=core.v1.HTTPGetActionArgs(path="/gate", port="warden", scheme="HTTPS"),
    period_seconds=2,
    timeout_seconds=5,
    # The same time as the broker's start-up (`components/rabbitmq/broker/pod.py`); afterwards only this
    # container restarts.
    failure_threshold=450,
)
"""The startup probe: a rolling restart continues once the broker accepts connections, and stops at the first
broker that does not."""


def build_agent_sidecar(
    broker: Broker,
    names: BrokerNames,
    code_config_map: str,
    configuration_config_map: str,
    *,
    fenced: bool = False,
    large: bool = False,
    has_plugin: bool = False,
) -> Sidecar:
    """Returns the agent's container and its volumes.

    Args:
        broker: the broker settings, for the image and its pull policy.
        fenced: whether the pod is ready only once the broker accepts connections.
        large: whether the configuration has more than a MiB, for which the agent needs more memory.
        has_plugin: whether the brokers have the plugin, by which the agent replicates and votes.
    """
    request, limit = _LARGE_MEMORY if large else ("96Mi", MEMORY_LIMIT)
    env = {
        "HOME": HOME_DIRECTORY,
        "LANG": "C.UTF-8",
        "WARDEN_HOST": f"$(POD_NAME).{names.nodes_domain}",
        "ERL_FLAGS": _FLAGS,
    }
    mounts = {
        "warden": DIRECTORY,
        # The Erlang cookie, the certificate for inter-node TLS, and the server certificate.
        "home": HOME_DIRECTORY,
        "distribution": DIST_DIRECTORY,
        "tls": TLS_DIRECTORY,
    }
    return Sidecar(
        container=core.v1.ContainerArgs(
            name="warden",
            image=broker.image,
            image_pull_policy=broker.image_pull_policy,
            command=["sh", "-c", SCRIPT],
            env=[
                *(
                    core.v1.EnvVarArgs(
                        name=key,
                        value_from=core.v1.EnvVarSourceArgs(
                            field_ref=core.v1.ObjectFieldSelectorArgs(field_path=path)
                        ),
                    )
                    for key, path in _POD_FIELDS.items()
                ),
                *(core.v1.EnvVarArgs(name=key, value=value) for key, value in env.items()),
            ],
            ports=[core.v1.ContainerPortArgs(name="warden", container_port=AGENT_PORT)],
            startup_probe=_STARTUP_PROBE if fenced else None,
            lifecycle=build_sidecar_lifecycle(broker),
            resources=core.v1.ResourceRequirementsArgs(
                requests={"cpu": _CPU_WITH_PLUGIN if has_plugin else "20m", "memory": request},
                limits={"memory": limit},
            ),
            security_context=container_security(),
            volume_mounts=[
                *(
                    core.v1.VolumeMountArgs(name=volume, mount_path=path, read_only=True)
                    for volume, path in mounts.items()
                ),
                core.v1.VolumeMountArgs(name="warden-tmp", mount_path="/tmp"),  # noqa: S108
            ],
        ),
        volumes=[
            core.v1.VolumeArgs(
                name="warden",
                projected=core.v1.ProjectedVolumeSourceArgs(
                    # The whole ConfigMap, so that a new module does not change the pod template.
                    sources=[
                        project_config_map(code_config_map),
                        project_config_map(configuration_config_map),
                        core.v1.VolumeProjectionArgs(
                            config_map=core.v1.ConfigMapProjectionArgs(
                                name=f"{names.name}-config",
                                items=[
                                    core.v1.KeyToPathArgs(
                                        key="inter_node_tls.config", path="inter_node_tls.config"
                                    )
                                ],
                            )
                        ),
                    ]
                ),
            ),
            core.v1.VolumeArgs(name="warden-tmp", empty_dir=core.v1.EmptyDirVolumeSourceArgs()),
        ],
    )
