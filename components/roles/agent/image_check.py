"""Checks that warren can run on the brokers' image, before a broker does.

A Job in that image looks for the functions that agents and the plugin call. Then it starts an empty broker
without listeners, and tries what they rely on. The brokers depend on the Job, so `up` fails with the cause
before any broker restarts. The Job's name depends on the image and the code, so it runs once for each.
Without fencing, an agent that lacks a function only measures less, so such a region checks only that the
image can be pulled.
"""

from __future__ import annotations

from collections.abc import Sequence

import pulumi
from pulumi_kubernetes import batch, core, meta

from warren.components.hold.outage import get_outage
from warren.components.rabbitmq.broker.job_pod import (
    JOB_ENV,
    RETRIED,
    URGENT_CPU,
    build_job_container,
    build_job_pod,
)
from warren.components.rabbitmq.broker.names import DATA_DIRECTORY, BrokerNames
from warren.components.rabbitmq.broker.pod_settings import apply_pod_settings
from warren.components.rabbitmq.broker.source_plugin import config_map_name
from warren.components.settings.models.broker.broker import Broker
from warren.components.shared.context import Context
from warren.components.shared.erlang_archive import compute_digest, strip_comments
from warren.components.shared.inputs import apply_inputs, as_input, format_input
from warren.components.shared.kubernetes import (
    SourcePlugin,
    Workload,
    project_config_map,
    read_erlang_modules,
)
from warren.components.state.deployed import read_broker_part
from warren.components.state.resources import STATEFUL_SET, read_property

CHECK = Workload("rabbitmq", "image-check")

_MODULES = ("broker", "parameter", "rabbitmq", "trial")

_DIRECTORY = "/etc/warren-check"

ENVIRONMENT = JOB_ENV | {
    "ERL_EPMD_ADDRESS": "127.0.0.1",
    "RABBITMQ_ENABLED_PLUGINS_FILE": "/tmp/none",  # noqa: S108
    "RABBITMQ_LOGS": "/tmp/log",  # noqa: S108 - a failed boot is printed all the same
    "RABBITMQ_MNESIA_BASE": "/tmp/data",  # noqa: S108
    "RABBITMQ_NODENAME": "check@localhost",
    "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": "+S 1:1 -rabbit tcp_listeners [] "
    "-kernel inet_dist_use_interface {127,0,0,1}",
}

_MEMORY = "512Mi"
"""The limit, with room for a broker."""


def read_sources() -> dict[str, str]:
    """Returns copies of a few of the agent's modules. Its own ConfigMap changes only in the region's turn."""
    modules = read_erlang_modules("warren_agent")
    files = (f"warren_agent_{name}.erl" for name in _MODULES)
    return {file: strip_comments(modules[file]) for file in files}


def build_script(plugin: str | None, series: str) -> str:
    """Returns the Job's shell script. With a plugin, the image has to have the series."""
    checks = "-s warren_agent_rabbitmq check -s warren_agent_trial start"
    steps, code = list[str](), "/tmp"  # noqa: S108
    if plugin:
        steps.append(f"escript {_DIRECTORY}/compile_plugin.escript {code}")
        # Among the plugin's modules, the agent's are covered by its check of imports.
        code += f"/{plugin}-1/ebin"
        checks = f"-s {plugin}_image check {series} {checks} {plugin}_trial"
    steps.append(f"erlc -o {code} {_DIRECTORY}/warren_agent_*.erl")
    return " && ".join([*steps, f"exec env 'ERL_AFLAGS=-pa {code} {checks}' rabbitmq-server"])


def announce_new_image(name: str, settings: Broker) -> None:
    """Says how to see a failed pull. Pulumi's provider hides it while it waits for a Job."""
    image = as_input(settings.image)
    if not isinstance(image, str) or pulumi.runtime.is_dry_run() or get_outage().lost:
        return
    pod = read_property(read_broker_part(STATEFUL_SET, name), "spec", "template", "spec")
    deployed = read_property(pod, "containers", 0, "image")
    # A caller's transform may have put a mirror before the image.
    is_new = not str(deployed).endswith(image) if deployed else "image" in settings.model_fields_set
    if is_new:
        pulumi.log.info(
            f"{name}: a Job pulls the new image before any broker changes. If that takes over a minute, "
            f"`warren status --stack {pulumi.get_stack()}` or Ctrl-C shows why"
        )


def create_image_check_job(
    name: str,
    context: Context,
    region: str,
    settings: Broker,
    names: BrokerNames,
    opts: pulumi.ResourceOptions,
    plugin: SourcePlugin | None = None,
    plugin_source: Sequence[pulumi.Resource] = (),
) -> batch.v1.Job:
    """Creates the Job that checks the image, and the ConfigMap that it reads.

    Args:
        plugin: a plugin that has to compile in the image, and whose series, calls and records the
            image has to have.
        plugin_source: the plugin's ConfigMap.
    """
    sources = read_sources()
    script = build_script(plugin.name if plugin else None, settings.version)
    checked = "\n".join([*sources.values(), script, plugin.digest if plugin else ""])
    digest = apply_inputs(lambda image: compute_digest(f"{image}\n{checked}"), settings.image)
    labels = CHECK.labels(context, region)
    object_name = f"{names.name}-image-check"
    code = core.v1.ConfigMap(
        f"{name}-image-check",
        metadata=meta.v1.ObjectMetaArgs(name=object_name, namespace=names.namespace, labels=labels),
        data=sources,
        opts=opts,
    )
    mounted = [object_name, *([config_map_name(names, plugin)] if plugin else [])]
    writable = {"tmp": "/tmp", "data": DATA_DIRECTORY, "log": "/var/log/rabbitmq"}  # noqa: S108
    container = build_job_container(
        "check",
        settings,
        command=["sh", "-c", script],
        env=ENVIRONMENT,
        mounts=[
            core.v1.VolumeMountArgs(name="code", mount_path=_DIRECTORY, read_only=True),
            *(
                core.v1.VolumeMountArgs(name=volume, mount_path=path)
                for volume, path in writable.items()
            ),
        ],
        cpu=URGENT_CPU,
        memory=_MEMORY,
    )
    # With a policy the template would differ from the deployed one, which replaces the Job.
    container.termination_message_policy = None
    projected = core.v1.ProjectedVolumeSourceArgs(
        sources=[project_config_map(one) for one in mounted]
    )
    volumes = [
        core.v1.VolumeArgs(name="code", projected=projected),
        *(
            core.v1.VolumeArgs(name=volume, empty_dir=core.v1.EmptyDirVolumeSourceArgs())
            for volume in writable
        ),
    ]
    template = core.v1.PodTemplateSpecArgs(
        metadata=meta.v1.ObjectMetaArgs(labels=labels),
        spec=build_job_pod(settings, container, volumes),
    )
    return batch.v1.Job(
        f"{name}-image-check",
        metadata=meta.v1.ObjectMetaArgs(
            name=format_input("{}-{}", object_name, digest),
            namespace=names.namespace,
            labels=labels,
            annotations=RETRIED,
        ),
        spec=_build_job_spec(settings, template),
        opts=pulumi.ResourceOptions.merge(
            opts,
            pulumi.ResourceOptions(depends_on=[code, *plugin_source], delete_before_replace=True),
        ),
    )


def create_image_pull_job(
    name: str, context: Context, region: str, settings: Broker, opts: pulumi.ResourceOptions
) -> batch.v1.Job:
    """Creates a Job that fails for a mistyped image in ten minutes. The rollout would take over an hour."""
    labels = CHECK.labels(context, region)
    container = build_job_container(
        "pull", settings, ["sh", "-c", "command -v rabbitmq-server"], {}, []
    )
    template = core.v1.PodTemplateSpecArgs(
        metadata=meta.v1.ObjectMetaArgs(labels=labels), spec=build_job_pod(settings, container, [])
    )
    return batch.v1.Job(
        f"{name}-image-pull",
        metadata=meta.v1.ObjectMetaArgs(
            name=f"{BrokerNames.name}-image-pull",
            namespace=context.namespace,
            labels=labels,
            annotations=RETRIED,
        ),
        spec=_build_job_spec(settings, template),
        opts=opts.merge(pulumi.ResourceOptions(delete_before_replace=True)),
    )


def _build_job_spec(
    settings: Broker, template: core.v1.PodTemplateSpecArgs
) -> batch.v1.JobSpecArgs:
    return batch.v1.JobSpecArgs(
        backoff_limit=1,
        active_deadline_seconds=600,
        template=apply_pod_settings(settings.pods, template, erlang_image=settings.image),
    )
