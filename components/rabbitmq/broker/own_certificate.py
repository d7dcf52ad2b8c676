"""The objects of `broker.certificate`: cert-manager's Certificate, and a Job that checks the Secret.

The brokers depend on the Job. Without it, a broker would stop for a Secret that does not exist, or become
ready with a certificate that no application accepts. The key never gets into the stack's state.
"""

from __future__ import annotations

import pulumi
from pulumi_kubernetes import apiextensions, batch, core, meta

from warren.components.rabbitmq.broker.job_pod import build_job_container, build_job_pod
from warren.components.rabbitmq.broker.names import OWN_TLS_DIRECTORY
from warren.components.rabbitmq.broker.pod import own_certificate_volume
from warren.components.rabbitmq.broker.pod_settings import apply_pod_settings
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.broker.certificates import OwnCertificate
from warren.components.shared.context import Context
from warren.components.shared.inputs import as_input, as_input_map
from warren.components.shared.kubernetes import (
    ERLANG,
    LOW_CPU_FLAGS,
    Workload,
)

CHECK = Workload("rabbitmq", "certificate-check")
SCRIPT = ERLANG / "apps/warren_broker/priv/check_certificate.escript"

_NAME = "rabbitmq-certificate-check"
_DIRECTORY = "/etc/warren-check"

_RETRIES = 5
"""Kubernetes doubles the delay between retries, starting at 10 s, so an issuer has five minutes."""


def create_own_certificate(
    name: str, context: Context, region: str, settings: Broker, opts: pulumi.ResourceOptions
) -> list[pulumi.Resource]:
    """Creates the objects of `settings.certificate`, if it is set, and returns what brokers wait for."""
    certificate = settings.certificate
    if certificate is None:
        return []
    hosts, labels = certificate.host_names(context.global_name), CHECK.labels(context, region)
    metadata = meta.v1.ObjectMetaArgs(name=_NAME, namespace=context.namespace, labels=labels)
    dependencies: list[pulumi.Resource] = [
        core.v1.ConfigMap(
            f"{name}-certificate-check",
            metadata=metadata,
            data={SCRIPT.name: SCRIPT.read_text("utf-8")},
            opts=opts,
        )
    ]
    if certificate.issuer is not None:
        dependencies.append(
            apiextensions.CustomResource(
                f"{name}-applications",
                api_version="cert-manager.io/v1",
                kind="Certificate",
                metadata=meta.v1.ObjectMetaArgs(
                    name="rabbitmq-applications",
                    namespace=context.namespace,
                    labels=Workload("rabbitmq", "certificate").labels(context, region),
                ),
                spec={
                    "secretName": as_input(certificate.effective_secret_name),
                    "dnsNames": hosts,
                    "issuerRef": as_input_map(dict(certificate.issuer)),
                    "usages": ["digital signature", "key encipherment", "server auth"],
                    "privateKey": {"rotationPolicy": "Always"},
                },
                opts=opts,
            )
        )
    template = core.v1.PodTemplateSpecArgs(
        metadata=meta.v1.ObjectMetaArgs(labels=labels),
        spec=_build_check_pod(settings, certificate, hosts),
    )
    # Other settings change the template, which replaces the Job and so runs it again.
    job = batch.v1.Job(
        f"{name}-certificate-check",
        metadata=metadata,
        spec=batch.v1.JobSpecArgs(
            backoff_limit=_RETRIES,
            active_deadline_seconds=600,
            template=apply_pod_settings(settings.pods, template, erlang_image=settings.image),
        ),
        opts=pulumi.ResourceOptions.merge(
            opts, pulumi.ResourceOptions(depends_on=dependencies, delete_before_replace=True)
        ),
    )
    return [job]


def _build_check_pod(
    settings: Broker, certificate: OwnCertificate, hosts: list[str]
) -> core.v1.PodSpecArgs:
    # Optional, so that the Job reports a missing Secret instead of waiting for it.
    volume = own_certificate_volume(certificate, optional=True)
    container = build_job_container(
        "check",
        settings,
        command=["escript", f"{_DIRECTORY}/{SCRIPT.name}"],
        args=[certificate.effective_secret_name, OWN_TLS_DIRECTORY, certificate.ca or "", *hosts],
        env={"ERL_FLAGS": LOW_CPU_FLAGS},
        mounts=[
            core.v1.VolumeMountArgs(name="code", mount_path=_DIRECTORY, read_only=True),
            core.v1.VolumeMountArgs(name=volume.name, mount_path=OWN_TLS_DIRECTORY, read_only=True),
        ],
    )
    code = core.v1.VolumeArgs(name="code", config_map=core.v1.ConfigMapVolumeSourceArgs(name=_NAME))
    return build_job_pod(settings, container, [code, volume])
