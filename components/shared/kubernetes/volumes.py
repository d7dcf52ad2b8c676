"""Volumes that several workloads use."""

from __future__ import annotations

from pulumi_kubernetes import core


def project_config_map(name: str) -> core.v1.VolumeProjectionArgs:
    """Returns a ConfigMap with all its files, as one source of a projected volume."""
    return core.v1.VolumeProjectionArgs(config_map=core.v1.ConfigMapProjectionArgs(name=name))
