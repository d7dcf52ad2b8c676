"""Keeps an update from making a running load balancer internal unless its own annotation says so."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.rabbitmq.broker.services import read_load_balancer_annotations
from warren.components.settings.models.clouds.load_balancer import (
    choose_internal_annotations,
    choose_region_annotations,
)
from warren.components.settings.models.region import RegionBase
from warren.components.settings.validation.model import Finding


def find_replaced_load_balancer(
    name: str, region: RegionBase, deployed_as: str
) -> Iterator[Finding]:
    """Reports a deployed load balancer that has asked in vain to be internal. Clients and links may depend
    on its public address, which warren's own annotation would take away.

    Args:
        deployed_as: the region's name in the stack's state.
    """
    chosen = choose_region_annotations(region)
    deployed = read_load_balancer_annotations(deployed_as) if chosen else None
    kind = region.broker.service.load_balancer_class
    if deployed and choose_internal_annotations(deployed, region.cloud, kind):
        lines = " and ".join(f'{key}: "{value}"' for key, value in chosen.items())
        yield (
            ("regions", name, "broker", "service", "annotations"),
            "ask for an internal load balancer in words that the cloud does not read, so the running one is "
            f"public. To replace it by an internal one, write {lines}. To keep it public, remove the "
            "annotation. Either gives it another address (docs/networks.md#make-a-running-region-internal)",
        )
