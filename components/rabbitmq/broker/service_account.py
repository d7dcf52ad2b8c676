"""The brokers' ServiceAccount. It has no permissions, except for peer discovery before RabbitMQ 4.1."""

from __future__ import annotations

from collections.abc import Mapping

import pulumi
from pulumi_kubernetes import core, meta, rbac

from warren.components.rabbitmq.broker.names import BrokerNames
from warren.components.settings.models.broker.broker import Broker


def create_service_account(
    name: str,
    broker: Broker,
    names: BrokerNames,
    labels: Mapping[str, str],
    opts: pulumi.ResourceOptions,
) -> list[pulumi.Resource]:
    """Creates the ServiceAccount, with a Role on endpoints if peer discovery uses the Kubernetes API."""
    metadata = meta.v1.ObjectMetaArgs(
        name=names.name, namespace=names.namespace, labels=dict(labels)
    )
    account = core.v1.ServiceAccount(
        name, metadata=metadata, automount_service_account_token=False, opts=opts
    )
    if broker.is_at_least(4, 1):
        return [account]
    role = rbac.v1.Role(
        name,
        metadata=metadata,
        rules=[
            rbac.v1.PolicyRuleArgs(
                api_groups=[""], resources=["endpoints"], verbs=["get", "list", "watch"]
            ),
            rbac.v1.PolicyRuleArgs(api_groups=[""], resources=["events"], verbs=["create"]),
        ],
        opts=opts,
    )
    binding = rbac.v1.RoleBinding(
        name,
        metadata=metadata,
        role_ref=rbac.v1.RoleRefArgs(
            api_group="rbac.authorization.k8s.io", kind="Role", name=names.name
        ),
        subjects=[
            rbac.v1.SubjectArgs(kind="ServiceAccount", name=names.name, namespace=names.namespace)
        ],
        # Only a cluster's administrator may bind a Role that does not exist yet.
        opts=pulumi.ResourceOptions.merge(opts, pulumi.ResourceOptions(depends_on=[role])),
    )
    return [account, role, binding]
