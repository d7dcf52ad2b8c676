"""DNS of a stack: a name for each region, and one global name that follows the primary.

The code for each cloud is in `components/clouds/<cloud>/dns_zone.py`, chosen by `naming.cloud`; this is the
common part. A cloud's SDK is only imported if it is used.
"""

from __future__ import annotations

from warren.components.clouds.dns.contract import (
    HttpsAddress,
    Naming,
    NamingArgs,
    PrimaryEndpoint,
    PrimaryFollowing,
    RegionAddress,
    RegionCluster,
)
from warren.components.clouds.dns.records import location_on_zone_cloud, order_regions, record_type
from warren.components.settings.models.naming import health_checker_ranges

__all__ = [
    "HttpsAddress",
    "Naming",
    "NamingArgs",
    "PrimaryEndpoint",
    "PrimaryFollowing",
    "RegionAddress",
    "RegionCluster",
    "health_checker_ranges",
    "location_on_zone_cloud",
    "order_regions",
    "record_type",
]
