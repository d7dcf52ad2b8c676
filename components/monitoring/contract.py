"""What a region's monitoring is made from, whichever kind it is."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

import pulumi

from components.certificates import CertificateAuthority
from components.context import Context
from components.monitoring.scope import Scope
from components.settings.broker import Toleration
from components.settings.monitoring import Monitoring
from components.settings.pods import Pods
from components.settings.stack import Tls


@dataclass(frozen=True)
class MonitoringArgs:
    """What a region's monitoring is made from.

    Attributes:
        context: of the stack.
        settings: of monitoring.
        scope: the region.
        authority: the stack's CA.
        tls: lifetimes.
        storage_class: of volumes; None for the cluster's default class.
        network_policies: whether traffic is refused that nothing needs.
        tolerations: of the region's brokers.
        secrets: what nobody else may know of the receivers, by their names; secret.
        pods: the region's settings of all pods.
        volumes_after: resources that must exist before a volume is claimed, such as the storage class.
    """

    context: Context
    settings: Monitoring
    scope: Scope
    authority: CertificateAuthority
    tls: Tls
    storage_class: pulumi.Input[str] | None = None
    network_policies: bool = True
    tolerations: Sequence[Toleration] = ()
    secrets: Mapping[str, pulumi.Input[str]] = field(default_factory=dict[str, pulumi.Input[str]])
    pods: Pods = field(default_factory=Pods)
    volumes_after: Sequence[pulumi.Resource] = ()
