"""Rules on the global name of regions with private addresses, which no cloud's health check reaches."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.settings.models.clouds.load_balancer import is_internal_load_balancer
from warren.components.settings.models.region import RegionBase
from warren.components.settings.models.stack import Settings
from warren.components.settings.rules.private_networks import (
    is_reached_privately,
    read_advertised_address,
)
from warren.components.shared.argument_names import name_key


def is_private_stack(settings: Settings) -> bool:
    """Returns whether the settings make each region private that can become primary.

    A controller's default does not count, since the cluster's owner may have changed that default.
    """
    return all(_is_unchecked(settings.regions[name]) for name in settings.dr.candidates)


def _is_unchecked(region: RegionBase) -> bool:
    is_internal = is_internal_load_balancer(region.broker.service.annotations)
    return is_reached_privately(region) and bool(is_internal or read_advertised_address(region))


def list_private_name_warnings(settings: Settings) -> Iterator[str]:
    """Yields warnings of a global name that would stay with a closed region."""
    if settings.naming is None or not settings.dr.standby:
        return
    enabled = settings.naming.health_check.enabled
    private = sorted(
        name for name in settings.dr.candidates if is_reached_privately(settings.regions[name])
    )
    if enabled and private:
        yield (
            f"{name_key('naming.health_check.enabled')}: the checks come from the internet and can't reach "
            f"the private address of {' and '.join(private)}, so the global name may point to a closed "
            "region; write false, and each update points the name to the primary"
        )
    if enabled is False and settings.dr.automatic is not None:
        yield (
            f"{name_key('naming.health_check.enabled')}: without health checks the global name follows an "
            "automatic failover only at the next update with the new roles; give clients a list of all "
            "regions' hosts"
        )
