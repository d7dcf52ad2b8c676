"""The StatefulSet of a region's brokers."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import pulumi
from pulumi_kubernetes import apps, core, meta

from warren.components.rabbitmq.broker import updates
from warren.components.rabbitmq.broker.arguments import BrokerArgs
from warren.components.rabbitmq.broker.autoscaler import FORMERLY_AUTOSCALED, has_had_autoscaler
from warren.components.rabbitmq.broker.names import BROKER, COOKIE_ANNOTATION, BrokerNames
from warren.components.rabbitmq.broker.pod import build_broker_pod
from warren.components.rabbitmq.broker.secrets import (
    build_secret_conf,
)


def create_stateful_set(
    name: str,
    args: BrokerArgs,
    files: Mapping[str, str],
    after: Sequence[pulumi.Resource],
    parent: pulumi.Resource,
) -> apps.v1.StatefulSet:
    """Creates the StatefulSet.

    Args:
        files: the configuration files, whose change restarts the brokers.
        after: the resources that a broker needs to start.
    """
    names = BrokerNames(args.context.namespace, args.settings.cluster_domain)
    labels = BROKER.labels(args.context, args.region)
    secret = pulumi.Output.from_input(args.boot_definitions)
    if args.logins:
        secret = pulumi.Output.concat(secret, build_secret_conf(args.logins))
    plugin = args.plugin.files if args.plugin else {}
    checksum = updates.compute_config_checksum(args.settings, {**files, **plugin}, secret)
    annotations = updates.build_stateful_set_annotations(args.settings, args.storage_class)
    annotations[COOKIE_ANNOTATION] = str(args.settings.cookie_generation)
    if not args.settings.autoscaling and has_had_autoscaler(name):
        annotations |= FORMERLY_AUTOSCALED
    return apps.v1.StatefulSet(
        name,
        metadata=meta.v1.ObjectMetaArgs(
            name=names.name,
            annotations=annotations,
            namespace=names.namespace,
            labels=labels,
        ),
        spec=apps.v1.StatefulSetSpecArgs(
            service_name=names.nodes_service,
            replicas=args.settings.replicas,
            # Parallel: after a full stop, nodes wait for one another and must start together.
            pod_management_policy="Parallel",
            # The Job of `rollout.py` restarts the brokers, or else their owner does.
            update_strategy=apps.v1.StatefulSetUpdateStrategyArgs(type="OnDelete"),
            selector=meta.v1.LabelSelectorArgs(match_labels=labels),
            template=build_broker_pod(
                args.settings, names, labels, checksum, args.companions, plugin=args.plugin
            ),
            persistent_volume_claim_retention_policy=(
                apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicyArgs(
                    when_deleted="Retain", when_scaled="Retain"
                )
            ),
            volume_claim_templates=[
                core.v1.PersistentVolumeClaimArgs(
                    metadata=meta.v1.ObjectMetaArgs(name="data", labels=labels),
                    spec=core.v1.PersistentVolumeClaimSpecArgs(
                        access_modes=["ReadWriteOnce"],
                        storage_class_name=args.storage_class,
                        resources=core.v1.VolumeResourceRequirementsArgs(
                            requests={"storage": args.settings.storage}
                        ),
                    ),
                )
            ],
        ),
        opts=pulumi.ResourceOptions(
            parent=parent,
            protect=args.protect or None,  # False would override the caller's
            ignore_changes=updates.list_ignored_properties(args.settings),
            depends_on=after,
        ),
    )
