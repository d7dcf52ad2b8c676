"""The arguments that all kinds of monitoring share."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Protocol

import pulumi

from warren.components.prometheus.remote_write import WriterIdentity, create_writer_identity
from warren.components.prometheus.scope import RegionScope, build_region_scope
from warren.components.rabbitmq.certificates import CertificateAuthority
from warren.components.settings import Settings
from warren.components.settings.models.broker.placement import Toleration
from warren.components.settings.models.broker.pods import Pods
from warren.components.settings.models.monitoring import Monitoring
from warren.components.settings.models.stack import Tls
from warren.components.shared.context import Context
from warren.components.shared.link_monitoring import WatchedLink


@dataclass(frozen=True)
class MonitoringArgs:
    """Arguments of a region's monitoring.

    Attributes:
        authority: the stack's CA.
        storage_class: the volumes' StorageClass; None for the cluster's default.
        network_policies: whether to create NetworkPolicies.
        secrets: the receivers' secrets, by receiver.
        pods: the region's settings of all pods.
        volumes_after: resources that must exist before a volume is claimed, such as the storage class.
        writer: Prometheus' workload identity for `remote_write`; None if it needs none.
    """

    context: Context
    settings: Monitoring
    scope: RegionScope
    authority: CertificateAuthority
    tls: Tls
    storage_class: pulumi.Input[str] | None = None
    network_policies: bool = True
    tolerations: Sequence[Toleration] = ()
    secrets: Mapping[str, pulumi.Input[str]] = field(default_factory=dict[str, pulumi.Input[str]])
    pods: Pods = field(default_factory=Pods)
    volumes_after: Sequence[pulumi.Resource] = ()
    writer: WriterIdentity | None = None


class VolumeSource(Protocol):
    """What monitoring needs of a region's cloud."""

    storage_class: pulumi.Input[str] | None
    volumes_after: Sequence[pulumi.Resource]


def build_monitoring_args(
    region: str,
    context: Context,
    settings: Settings,
    links: Sequence[WatchedLink],
    volumes: VolumeSource,
    authority: CertificateAuthority,
    secrets: Mapping[str, pulumi.Input[str]],
) -> MonitoringArgs:
    """Returns the arguments of a region's monitoring, and has its cloud create the identity for
    `remote_write`. `links` may be those of the whole stack.
    """
    broker = settings.regions[region].broker
    return MonitoringArgs(
        context=context,
        settings=settings.monitoring,
        scope=build_region_scope(region, context, settings.narrow_to_region(region), links),
        authority=authority,
        tls=settings.tls,
        storage_class=volumes.storage_class,
        volumes_after=volumes.volumes_after,
        network_policies=broker.network_policies,
        tolerations=broker.placement.tolerations,
        pods=broker.pods,
        secrets=secrets,
        writer=create_writer_identity(settings.monitoring.list_remote_writes(region), volumes),
    )
