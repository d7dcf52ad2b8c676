"""What the brokers that run a link need to connect: its files, and a way out of their namespace."""

from __future__ import annotations

from collections.abc import Mapping

import pulumi
from pulumi_kubernetes import core, meta

from warren.components.hold.certificates import read_deployed_files, renew_files
from warren.components.hold.held_resources import is_needed
from warren.components.hold.outage import get_outage
from warren.components.hold.purposes import Purpose, add_purpose
from warren.components.rabbitmq.broker.names import BROKER
from warren.components.regions.region import RegionResources
from warren.components.shared.kubernetes import (
    NetworkPolicyArgs,
    create_network_policy,
    encode_secret_data,
)
from warren.components.shared.kubernetes.network_rules import Egress, allow_to_namespace
from warren.components.shared.kubernetes.uid import read_uid
from warren.components.state.deployed import get_known_state
from warren.components.state.resources import ResourceKey
from warren.components.topology.owned import OwnerName, build_patch_metadata


def add_link_files(
    name: str,
    owner: OwnerName,
    cluster: RegionResources,
    files: Mapping[str, pulumi.Input[str]],
    parent: pulumi.Resource,
    certificates: Mapping[str, pulumi.Resource] | None = None,
) -> pulumi.Resource:
    """Adds certificates and keys to a Secret that the brokers have mounted.

    Args:
        certificates: the `Certificate`s among the files, by the files' stem.
    """
    uid = cluster.broker.links_secret.metadata.apply(read_uid)
    key = ResourceKey(
        (parent.pulumi_resource_type, "kubernetes:core/v1:SecretPatch"), f"{name}-key"
    )
    opts = cluster.as_reference.build_options(parent).merge(
        pulumi.ResourceOptions(deleted_with=cluster.component)
    )
    if get_outage().holds_definitions:
        renewed = renew_files(key, files, certificates or {})
        # A renewal may replace the Secret, which then needs each patch again. `ignore_changes` can't keep
        # the files: the provider would take them from the live Secret, and a replacement from the program.
        state = get_known_state()
        is_deleted = state.objects.get(key) in state.unfinished.deleted  # by an earlier try
        if renewed or is_deleted or is_needed(cluster.broker.links_secret):
            files = renewed or read_deployed_files(key) or files
            opts = add_purpose(opts, Purpose.FOLLOWS_ROLES)
    return core.v1.SecretPatch(
        key.name,
        metadata=build_patch_metadata(
            owner, f"{cluster.broker.names.name}-links", cluster.context.namespace, uid
        ),
        data=encode_secret_data(files),
        opts=opts,
    )


def allow_link_egress(
    name: str,
    owner: OwnerName,
    cluster: RegionResources,
    rule: pulumi.Input[Egress],
    parent: pulumi.Resource,
    namespace: str | None = None,
) -> list[pulumi.Resource]:
    """`namespace` is that of the other end, if it runs in the same Kubernetes cluster."""
    if not cluster.facts.broker.network_policies:
        return []
    policy = NetworkPolicyArgs(
        owner.object_name,
        cluster.context.namespace,
        BROKER.labels(cluster.context, cluster.region),
        meta.v1.LabelSelectorArgs(match_labels=BROKER.selector()),
        egress=[rule] if namespace is None else [rule, allow_to_namespace(namespace)],
    )
    return [create_network_policy(name, policy, cluster.as_reference.build_options(parent))]
