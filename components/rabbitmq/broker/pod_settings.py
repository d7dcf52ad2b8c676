"""Applies `broker.pods` to the pods of any workload."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import cast

import pulumi
from pulumi_kubernetes import core, meta

from warren.components.settings.models.broker.pods import Pods, SecurityContext, VariableSource
from warren.components.settings.values import parse_quantity
from warren.components.shared.inputs import as_input, as_nested_inputs
from warren.components.shared.kubernetes import NetworkPolicyArgs, create_network_policy
from warren.components.shared.kubernetes.network_rules import (
    allow_to,
    select_namespace,
    select_ports,
)
from warren.components.shared.kubernetes.workload import INSTANCE, PART_OF

_OPENSHIFT_DNS_PORT = 5353

PORT_LIMIT = {"ERL_MAX_PORTS": "65536"}
"""The value of RabbitMQ's own scripts. Without it Erlang sizes its port table by the limit of open files, and
allocates 2 GiB at its start where that is a billion."""


def apply_pod_settings(
    pods: Pods, template: core.v1.PodTemplateSpecArgs, *, erlang_image: str | None = None
) -> core.v1.PodTemplateSpecArgs:
    """Applies `broker.pods` to a pod template, and returns it. The template's own labels, annotations and
    variables take precedence. Settings anywhere in the result that stand for Outputs are those Outputs.

    Args:
        pods: the region's settings; the defaults change nothing.
        template: a template whose metadata, containers and security context are plain values, not
            outputs.
        erlang_image: the broker's image; its containers get `PORT_LIMIT`, unless the settings have their own.
    """
    metadata = cast("meta.v1.ObjectMetaArgs", template.metadata)
    spec = cast("core.v1.PodSpecArgs", template.spec)
    metadata.labels = _merge_metadata(pods.labels, metadata.labels)
    metadata.annotations = _merge_metadata(pods.annotations, metadata.annotations)
    for containers in (spec.init_containers or (), spec.containers):
        for container in cast("Sequence[core.v1.ContainerArgs]", containers):
            variables = cast("Sequence[core.v1.EnvVarArgs]", container.env or ())
            if erlang_image is not None and as_input(container.image) == as_input(erlang_image):
                limits = PORT_LIMIT.keys() - pods.env.keys()
                variables = [
                    *variables,
                    *(_build_variable(name, PORT_LIMIT[name]) for name in limits),
                ]
            added = pods.env.keys() - {item.name for item in variables}
            # Sorted, so that the order in the stack file restarts nothing. Plain values come last, since
            # `$(NAME)` only refers to earlier variables.
            order = sorted(added, key=lambda name: (isinstance(pods.env[name], str), name))
            container.env = [
                *variables,
                *(_build_variable(name, pods.env[name]) for name in order),
            ] or None
            if pods.cpu_limit is not None:
                _limit_cpu(container, pods.cpu_limit)
    security = cast("core.v1.PodSecurityContextArgs", spec.security_context)
    if pods.security_context == "platform":
        security.run_as_user = security.run_as_group = security.fs_group = None
    elif isinstance(pods.security_context, SecurityContext):
        _set_ids(security, pods.security_context)
    return as_nested_inputs(template)


def _limit_cpu(container: core.v1.ContainerArgs, limit: str) -> None:
    """Gives a container a CPU limit unless it has one. Kubernetes refuses a limit below the request."""
    resources = cast("core.v1.ResourceRequirementsArgs", container.resources)
    request = cast("Mapping[str, str]", resources.requests)["cpu"]
    own = cast("Mapping[str, str]", resources.limits)
    resources.limits = {"cpu": max(limit, request, key=parse_quantity), **own}


def _merge_metadata(added: Mapping[str, str], own: object) -> dict[str, pulumi.Input[str]] | None:
    return {**added, **cast("Mapping[str, pulumi.Input[str]]", own or {})} or None


def _set_ids(security: core.v1.PodSecurityContextArgs, ids: SecurityContext) -> None:
    security.run_as_user = user = ids.run_as_user
    security.run_as_group = user if ids.run_as_group is None else ids.run_as_group
    security.fs_group = user if ids.fs_group is None else ids.fs_group
    security.supplemental_groups = ids.supplemental_groups or None
    # If the user changes and the group stays, OnRootMismatch leaves the earlier user's files read-only.
    security.fs_group_change_policy = "Always"


def _build_variable(name: str, value: str | VariableSource) -> core.v1.EnvVarArgs:
    if isinstance(value, str):
        return core.v1.EnvVarArgs(name=name, value=value)
    source, key = core.v1.EnvVarSourceArgs(), value.key or ""
    if value.field is not None:
        source.field_ref = core.v1.ObjectFieldSelectorArgs(field_path=value.field)
    elif value.secret_name is not None:
        source.secret_key_ref = core.v1.SecretKeySelectorArgs(name=value.secret_name, key=key)
    else:
        source.config_map_key_ref = core.v1.ConfigMapKeySelectorArgs(name=value.config_map, key=key)
    return core.v1.EnvVarArgs(name=name, value_from=source)


def allow_openshift_dns(
    name: str, in_namespace: str, labels: Mapping[str, str], opts: pulumi.ResourceOptions
) -> None:
    """Lets a region's pods ask OpenShift's DNS, which is neither in kube-system nor on port 53."""
    dns = [*select_ports(_OPENSHIFT_DNS_PORT, protocol="UDP"), *select_ports(_OPENSHIFT_DNS_PORT)]
    create_network_policy(
        f"{name}-openshift-dns",
        NetworkPolicyArgs(
            "rabbitmq-openshift-dns",
            in_namespace,
            labels,
            meta.v1.LabelSelectorArgs(
                match_labels={key: labels[key] for key in (INSTANCE, PART_OF)}
            ),
            egress=[allow_to([select_namespace("openshift-dns")], dns)],
        ),
        opts,
    )
