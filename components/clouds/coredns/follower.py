"""A sidecar of each name server, which points the global name to the primary.

It requests `/primary` from the regions once a second, and writes the zone file that the name server reads.
Its code is the application `warren_dns`; `warren_dns_zone.erl` describes its configuration files. It runs in
the brokers' image. If it ends, a shell restarts it, and the name server keeps the last zone.
"""

from __future__ import annotations

import json
from collections.abc import Mapping

import pulumi
from pulumi_kubernetes import core

from warren.components.clouds.coredns import zone_file as zone
from warren.components.clouds.dns.contract import PrimaryFollowing, RegionCluster
from warren.components.shared.kubernetes import (
    LOW_CPU_FLAGS,
    container_security,
    pack_erlang_program,
    project_config_map,
    render_restart_loop,
)

CODE_CONFIG_MAP = "coredns-follower"
"""Name of the ConfigMap with the program."""
ZONE_CONFIG_MAP = "coredns-zone"
"""Name of the ConfigMap with the declared zone."""
SERVED_VOLUME = "served"
"""Name of the volume with the zone that is served."""

EPHEMERAL_STORAGE = "64Mi"
"""The ephemeral storage of each container, for its log, the zone and the compiled program."""

_DIRECTORY = "/etc/warren-names"
_SERVED_DIRECTORY = "/var/lib/warren-names"
_COMPILED = "/tmp/names"  # noqa: S108 - an emptyDir of the container


def read_follower_program() -> Mapping[str, str]:
    return pack_erlang_program("warren_dns")


def render_follower_files(
    region: str, zones: Mapping[str, pulumi.Input[str]], following: PrimaryFollowing
) -> dict[str, pulumi.Input[str]]:
    """Returns the sidecar's configuration files.

    Args:
        region: the region that it runs in, which it queries without leaving the cluster.
        zones: a zone file for each region that can be primary.
        following: the regions' `/primary` endpoints.
    """
    endpoints = {
        name: page.internal if name == region else page.external
        for name, page in following.endpoints.items()
    }

    def render_regions(hosts: Mapping[str, str]) -> str:
        regions = {
            name: {"url": f"https://{hosts[name]}:{page.port}/primary", "name": page.server_name}
            for name, page in endpoints.items()
        }
        return json.dumps({"primary": following.primary, "regions": regions}, sort_keys=True)

    return {
        **{f"{zone.ZONE_FILE}.{name}": zone_file for name, zone_file in zones.items()},
        "regions.json": pulumi.Output.all(
            **{name: page.host for name, page in endpoints.items()}
        ).apply(render_regions),
        "ca.crt": following.authority,
    }


def move_primary(files: Mapping[str, str], primary: str) -> dict[str, str]:
    """Returns a name server's deployed files with another primary; none if they have no zone for it."""
    if (zone_file := files.get(f"{zone.ZONE_FILE}.{primary}")) is None:
        return {}
    regions = json.dumps(json.loads(files["regions.json"]) | {"primary": primary}, sort_keys=True)
    return {**files, zone.ZONE_FILE: zone_file, "regions.json": regions}


def build_follower_container(cluster: RegionCluster) -> core.v1.ContainerArgs:
    """Returns the sidecar's container, which runs the image of the region's brokers."""
    served = f"{_SERVED_DIRECTORY}/{zone.ZONE_FILE}"
    # A program that never ran must not leave the name server without a zone: it gets the declared one.
    fallback = (
        f"touch {_SERVED_DIRECTORY}/alive; [ -e {_SERVED_DIRECTORY}/region ] || "
        f"{{ cp {_DIRECTORY}/{zone.ZONE_FILE} {served}.new && mv {served}.new {served}; }}"
    )
    command = f"erl -noinput -pa {_COMPILED} -s warren_dns -extra {_DIRECTORY} {_SERVED_DIRECTORY}"
    env = {"HOME": "/tmp", "LANG": "C.UTF-8", "ERL_FLAGS": LOW_CPU_FLAGS}  # noqa: S108
    return core.v1.ContainerArgs(
        name="follower",
        image=cluster.image,
        image_pull_policy=cluster.image_pull_policy,
        command=["sh", "-c", render_restart_loop(_DIRECTORY, _COMPILED, command, on_exit=fallback)],
        env=[core.v1.EnvVarArgs(name=key, value=value) for key, value in env.items()],
        # A name server is ready once the primary is known. Each probe starts a process, which takes 0.1 s
        # of CPU, so they are infrequent.
        startup_probe=core.v1.ProbeArgs(
            exec_=core.v1.ExecActionArgs(command=["test", "-e", served]),
            period_seconds=3,
            failure_threshold=40,
        ),
        readiness_probe=core.v1.ProbeArgs(
            exec_=core.v1.ExecActionArgs(command=["test", "-e", served]), period_seconds=10
        ),
        # The process, or its shell, creates the file again within seconds.
        liveness_probe=core.v1.ProbeArgs(
            exec_=core.v1.ExecActionArgs(command=["rm", f"{_SERVED_DIRECTORY}/alive"]),
            period_seconds=60,
            failure_threshold=3,
        ),
        resources=core.v1.ResourceRequirementsArgs(
            requests={"cpu": "10m", "memory": "64Mi", "ephemeral-storage": EPHEMERAL_STORAGE},
            limits={"memory": "192Mi", "ephemeral-storage": EPHEMERAL_STORAGE},
        ),
        security_context=container_security(),
        volume_mounts=[
            core.v1.VolumeMountArgs(name="declared", mount_path=_DIRECTORY, read_only=True),
            core.v1.VolumeMountArgs(name=SERVED_VOLUME, mount_path=_SERVED_DIRECTORY),
            core.v1.VolumeMountArgs(name="follower-tmp", mount_path="/tmp"),  # noqa: S108
        ],
    )


def build_follower_volumes() -> list[core.v1.VolumeArgs]:
    return [
        core.v1.VolumeArgs(
            name="declared",
            projected=core.v1.ProjectedVolumeSourceArgs(
                sources=[project_config_map(CODE_CONFIG_MAP), project_config_map(ZONE_CONFIG_MAP)]
            ),
        ),
        *(
            core.v1.VolumeArgs(name=name, empty_dir=core.v1.EmptyDirVolumeSourceArgs())
            for name in (SERVED_VOLUME, "follower-tmp")
        ),
    ]
