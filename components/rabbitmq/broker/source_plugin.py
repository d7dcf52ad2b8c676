"""What a broker's pod needs to run a plugin that comes as source: an init container compiles it.

Each release of the source has a ConfigMap of its own, named by its digest. The check of the image and the
brokers mount the same one, and yet a pod gets a new source only with the template that follows the check. The
engine deletes the earlier ConfigMap at the end of the update, when no pod mounts it any more.

With `update_strategy: OnDelete` pods outlive that update. Such a region also has a copy with a constant name,
which changes after the check, and which a pod compiles if its own release is gone.
"""

from __future__ import annotations

from collections.abc import Mapping

import pulumi
from pulumi_kubernetes import core, meta

from warren.components.rabbitmq.broker.names import BrokerNames
from warren.components.settings.models.broker.broker import Broker
from warren.components.shared.kubernetes import SourcePlugin, container_security

COMPILER = "plugin"
"""The name of the init container."""

_SOURCE = "/etc/warren-plugin"
_COPY = "/etc/warren-plugin-copy"
_PLUGINS = "/var/lib/warren-plugins"

# RabbitMQ has one variable for all directories of plugins, and images have theirs in different places.
_SCRIPT = (
    'server=$(readlink -f "$(command -v rabbitmq-server)"); '
    'image="${RABBITMQ_PLUGINS_DIR:-${server%/sbin/*}/plugins}"; '
    f'ln -sfn "${{image%%:*}}" {_PLUGINS}/image; '
    f"source={_SOURCE}; [ -e $source/compile_plugin.escript ] || source={_COPY}; "
    f"escript $source/compile_plugin.escript {_PLUGINS}/own"
)


def config_map_name(names: BrokerNames, plugin: SourcePlugin) -> str:
    """Returns the name of the ConfigMap with this release of the source."""
    return f"{names.name}-plugin-{plugin.digest}"


def create_plugin_config_map(
    name: str,
    names: BrokerNames,
    labels: Mapping[str, str],
    plugin: SourcePlugin,
    opts: pulumi.ResourceOptions,
) -> core.v1.ConfigMap:
    """Creates the ConfigMap with this release of the source."""
    # The digest is in the resource's name too. A replacement would leave the ConfigMap of the running pods
    # marked for deletion after a refused update, and the update that undoes the change would delete it.
    return core.v1.ConfigMap(
        f"{name}-plugin-{plugin.digest}",
        metadata=meta.v1.ObjectMetaArgs(
            name=config_map_name(names, plugin), namespace=names.namespace, labels=labels
        ),
        data=plugin.files,
        opts=opts,
    )


def lasting_copy_name(names: BrokerNames) -> str:
    """Returns the name of the ConfigMap that has a copy of the source with `update_strategy: OnDelete`."""
    return f"{names.name}-plugin"


def plugins_variable() -> core.v1.EnvVarArgs:
    """Returns the variable by which the broker and its command line tools find all plugins."""
    return core.v1.EnvVarArgs(name="RABBITMQ_PLUGINS_DIR", value=f"{_PLUGINS}/image:{_PLUGINS}/own")


def plugins_mount(*, read_only: bool = True) -> core.v1.VolumeMountArgs:
    """Returns the mount of the compiled plugin."""
    return core.v1.VolumeMountArgs(name="plugins", mount_path=_PLUGINS, read_only=read_only)


def plugin_volumes(names: BrokerNames, plugin: SourcePlugin) -> list[core.v1.VolumeArgs]:
    """Returns the volumes of the source and of the compiled plugin.

    They are the same for both update strategies, so that a change of the strategy restarts no broker.
    """
    sources = {
        "plugin-source": config_map_name(names, plugin),
        "plugin-copy": lasting_copy_name(names),
    }
    return [
        *(
            core.v1.VolumeArgs(
                name=volume, config_map=core.v1.ConfigMapVolumeSourceArgs(name=name, optional=True)
            )
            for volume, name in sources.items()
        ),
        core.v1.VolumeArgs(name="plugins", empty_dir=core.v1.EmptyDirVolumeSourceArgs()),
    ]


def compiler_container(broker: Broker) -> core.v1.ContainerArgs:
    return core.v1.ContainerArgs(
        name=COMPILER,
        image=broker.image,
        image_pull_policy=broker.image_pull_policy,
        command=["sh", "-ec", _SCRIPT],
        security_context=container_security(),
        resources=core.v1.ResourceRequirementsArgs(
            requests={"cpu": "20m", "memory": "96Mi"}, limits={"memory": "256Mi"}
        ),
        volume_mounts=[
            core.v1.VolumeMountArgs(name="plugin-source", mount_path=_SOURCE, read_only=True),
            core.v1.VolumeMountArgs(name="plugin-copy", mount_path=_COPY, read_only=True),
            plugins_mount(read_only=False),
        ],
    )
