"""Istio's objects against its own definitions, those of version 1.24.2.

They come as models in a pinned package, as the Prometheus Operator's do. What its definitions don't know,
an API server would throw away in silence ("pruning"), so that counts as wrong here.
"""

from __future__ import annotations

from typing import Any

from tests.unit.components.prometheus.crds import faults_by


def faults(document: dict[str, Any]) -> list[str]:
    """What is wrong with an object."""
    # The import takes seconds, which each process that collects tests would pay.
    from cloudcoil.models.istio.networking import v1

    models = {
        ("networking.istio.io/v1", "DestinationRule"): v1.DestinationRule,
        ("networking.istio.io/v1", "VirtualService"): v1.VirtualService,
    }
    return faults_by(models, document)
