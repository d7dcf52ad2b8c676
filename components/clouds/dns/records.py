"""Which record points where, for all clouds."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import pulumi

from warren.components.clouds.dns.contract import NamingArgs
from warren.components.hold.outage import get_outage
from warren.components.hold.purposes import Purpose, add_purpose
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.naming import NamingBase, record_type_of_host
from warren.components.settings.models.naming import record_type_of_region as known_type
from warren.components.settings.models.region import RegionBase


@dataclass(frozen=True)
class FailoverPair:
    """One failover pair of a chain.

    Attributes:
        record: the name, relative to the domain.
        region: its target while healthy.
        fallback: the target while `region` is unhealthy: a region, or the next pair's record.
        is_last: whether `fallback` is a region.
    """

    record: str
    region: str
    fallback: str
    is_last: bool


def order_regions(naming: NamingBase, dr: Dr) -> tuple[str, ...]:
    """Returns the regions that the global name can point to, in order of preference.

    A health check that knows the role needs no particular order. It is alphabetical, so that a failover
    changes no records. Without checks, or with one that only tests reachability, the primary has to be first,
    so a failover changes the records. With active-active all regions pass, and the primary is first too.
    """
    roles = [dr.primary, *dr.standby]
    if naming.is_moved_by_updates():
        return tuple(roles)
    checks_role = naming.health_check.kind == "https" and dr.shape != "active-active"
    return tuple(sorted(roles) if checks_role else roles)


def hold_disabled_checks[Naming: NamingBase](
    naming: Naming, args: NamingArgs, *, is_deployed_unchecked: bool
) -> tuple[Naming, NamingArgs]:
    """Returns the settings with which a failover moves a global name that no health check moves yet.

    The program may turn the checks on, such as by making the load balancers public. A failover holds that.
    """
    if not (is_deployed_unchecked and naming.health_check.enabled and get_outage().is_failover):
        return naming, args
    check = naming.health_check.model_copy(update={"enabled": False})
    return naming.model_copy(update={"health_check": check}), replace(args, order=args.by_role)


def build_global_record_options(
    naming: NamingBase, args: NamingArgs, opts: pulumi.ResourceOptions, held: Sequence[str]
) -> pulumi.ResourceOptions:
    """Returns the options of a resource with the regions' order.

    Where health checks move the global name, a failover needs no DNS service.

    Args:
        held: the resource's properties that have nothing to do with that order.
    """
    follows = args.has_roles and (naming.is_moved_by_updates() or get_outage().is_active_active)
    return add_purpose(opts, Purpose.FOLLOWS_ROLES, held=held) if follows else opts


def build_failover_chain(record: str, regions: Sequence[str]) -> list[FailoverPair]:
    """Returns the failover pairs that together choose the first healthy region.

    DNS failover has a primary and a secondary record. With more regions, the secondary is the record of the
    next pair: amqp -> use1, else amqp-2; amqp-2 -> weu, else ane1.
    """
    tiers: list[FailoverPair] = []
    for number, region in enumerate(regions[:-1]):
        name = record if number == 0 else f"{record}-{number + 1}"
        last = number == len(regions) - 2
        fallback = regions[-1] if last else f"{record}-{number + 2}"
        tiers.append(FailoverPair(record=name, region=region, fallback=fallback, is_last=last))
    return tiers


def record_type(region: RegionBase, host: pulumi.Input[str]) -> pulumi.Input[str]:
    """Returns the record type of a region's address, as a plain string if the settings determine it."""
    declared_type = known_type(region)
    return (
        pulumi.Output.from_input(host).apply(record_type_of_host)
        if declared_type is None
        else declared_type
    )


def location_on_zone_cloud(naming: NamingBase, region: RegionBase) -> str | None:
    """Returns a region's location on the zone's cloud; None for a region on another cloud."""
    return region.cloud_location() if region.cloud == naming.cloud else None
