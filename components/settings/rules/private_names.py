"""Rules on the global name of regions with private addresses, which no cloud's health check reaches."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator

from warren.components.settings.models.clouds.load_balancer import (
    has_private_address,
    is_internal_load_balancer,
)
from warren.components.settings.models.region import RegionBase
from warren.components.settings.models.stack import Settings
from warren.components.shared.argument_names import name_key
from warren.components.shared.pending import Pending

_PRIVATE_RANGES = ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "fc00::/7")


def is_private_stack(settings: Settings) -> bool:
    """Returns whether the settings make each region private that can become primary.

    A controller's default does not count, since the cluster's owner may have changed that default.
    """
    regions = [settings.regions[name] for name in settings.dr.candidates]
    return all(
        _is_private(region)
        and (region.advertise or is_internal_load_balancer(region.broker.service.annotations))
        for region in regions
    )


def list_private_name_warnings(settings: Settings) -> Iterator[str]:
    """Yields warnings of a global name that would stay with a closed region."""
    if settings.naming is None or not settings.dr.standby:
        return
    enabled = settings.naming.health_check.enabled
    private = sorted(name for name in settings.dr.candidates if _is_private(settings.regions[name]))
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


def _is_private(region: RegionBase) -> bool:
    if region.advertise is None:
        return has_private_address(region.broker.service.annotations)
    if isinstance(region.advertise.host, Pending):
        return False
    try:
        address = ipaddress.ip_address(region.advertise.host)
    except ValueError:
        return False
    return any(address in ipaddress.ip_network(range_) for range_ in _PRIVATE_RANGES)
