"""A sidecar for the pods of another workload."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import pulumi
from pulumi_kubernetes import core


@dataclass(frozen=True)
class Sidecar:
    """What a sidecar adds to a pod template.

    Attributes:
        container: the container. It may also mount the pod's own volumes.
        volumes: additional volumes, with names that the pod does not use itself.
        dependencies: resources that a pod needs before it can start.
    """

    container: core.v1.ContainerArgs
    volumes: Sequence[core.v1.VolumeArgs] = ()
    dependencies: Sequence[pulumi.Resource] = ()
