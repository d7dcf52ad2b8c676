"""Rules on the stack's DNS names: the global name, and the addresses that regions advertise."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from warren.components.settings.models.dr import NEEDS_STANDBY
from warren.components.settings.models.fence import fenced_regions
from warren.components.settings.models.naming import global_names, record_type_of_region
from warren.components.settings.models.region import RegionBase
from warren.components.settings.models.stack import Settings
from warren.components.settings.validation.model import Finding, prefix_findings
from warren.components.settings.validation.suggestions import suggest_dns
from warren.components.shared.argument_names import is_stack_shaped, name_key


def validate_zone_labels(settings: Settings) -> Iterator[Finding]:
    """Reports names that the zone needs, and that are taken."""
    naming, regions = settings.naming, settings.regions
    if naming is None:
        return
    chain = global_names(naming, len(settings.dr.candidates))
    for name in chain:
        if name in regions:
            yield (
                ("naming", "record"),
                f"the global name needs '{name}' in the zone, which is the name of region '{name}'; "
                "write another record, such as mq",
            )
    for name in naming.name_server_labels(regions):
        if name in regions or name in chain:
            owner = "the global name" if name in chain else f"region '{name}'"
            yield (
                ("naming", "cloud"),
                f"the name servers need '{name}' in the zone, which {owner} already uses; rename one "
                "of them",
            )


def validate_name_server_load_balancers(settings: Settings) -> Iterator[Finding]:
    """Reports regions whose cloud can't put the stack's own name servers behind a load balancer."""
    for name, region, given in _list_name_server_load_balancers(settings):
        if obstacle := region.find_name_server_obstacle(given):
            yield (
                ("naming", "cloud"),
                f"the name servers of '{name}' could not be reached, since {obstacle}, or "
                f"{name_key('naming.service.type')}: ClusterIP",
            )


def list_name_server_warnings(settings: Settings) -> Iterator[str]:
    """Yields warnings about regions whose cloud may refuse the name servers' load balancer."""
    for name, region, _ in _list_name_server_load_balancers(settings):
        if region.can_refuse_mixed_protocols():
            key = "naming.cloud: " if is_stack_shaped() else ""
            yield (
                f"{key}the name servers of '{name}' need a load balancer with both UDP and TCP, "
                f"which that cluster may refuse. If `up` gets no address, {suggest_dns(region.cloud)}, "
                f"or {name_key('naming.service.type')}: ClusterIP"
            )


def _list_name_server_load_balancers(
    settings: Settings,
) -> Iterator[tuple[str, RegionBase, Mapping[str, str]]]:
    """Yields the regions whose name servers get a load balancer of the default class, and its annotations."""
    annotations = settings.naming.name_server_annotations() if settings.naming else None
    for name, region in settings.regions.items():
        if annotations is not None and region.broker.service.load_balancer_class is None:
            yield name, region, annotations


def validate_global_name_targets(settings: Settings) -> Iterator[Finding]:
    """Reports regions that can become primary, and that the global name can't point to in this zone."""
    naming, roles = settings.naming, settings.dr.candidates
    if naming is None:
        return
    for name in roles:
        region = settings.regions[name]
        obstacle = naming.find_record_obstacle(
            record_type_of_region(region),
            region.count_reserved_addresses(),
            is_only_candidate=len(roles) == 1,
        )
        if obstacle is not None:
            key, reason = obstacle
            yield ("naming", key), reason.format(region=name)


def validate_checkers(settings: Settings) -> Iterator[Finding]:
    """Reports settings with which the DNS service can't make its health checks."""
    if settings.naming is not None and settings.naming.health_check.enabled:
        yield from prefix_findings(("naming",), settings.naming.find_check_errors())


def validate_health_checks(settings: Settings) -> Iterator[Finding]:
    """Reports regions that would fail the global name's health check although they are healthy."""
    naming, fenced = settings.naming, fenced_regions(settings.dr)
    if naming is None or not naming.health_check.enabled or naming.health_check.kind != "https":
        return
    if not fenced:
        yield (
            ("naming", "health_check", "kind"),
            f"https asks a region for its role, and so {NEEDS_STANDBY}, or write tcp",
        )
    for name in settings.dr.candidates if fenced else ():
        advertise = settings.regions[name].advertise
        if advertise is not None and advertise.primary_port != naming.health_check.port:
            yield (
                ("naming", "health_check", "port"),
                f"the health checks use {naming.health_check.port} for every region, and region "
                f"'{name}' has /primary on {advertise.primary_port} (advertise.primary_port); use one "
                "port for all regions, and write it here",
            )


def validate_advertised_addresses(settings: Settings) -> Iterator[Finding]:
    """Reports advertised addresses that do not lead to their region."""
    regions, naming, istio = settings.regions, settings.naming, settings.mesh.istio
    shared = global_names(naming, len(settings.dr.candidates))
    seen: dict[tuple[str, int], str] = {}
    for name, region in regions.items():
        if region.advertise is None:
            continue
        loc, host = ("regions", name, "advertise", "host"), region.advertise.host.lower()
        label, _, rest = host.partition(".")
        if rest == settings.domain:
            if label in shared:
                yield loc, f"'{host}' resolves to whichever region is primary; {_REMEDY}"
            elif label in regions and label != name:
                yield loc, f"'{host}' is the name of region '{label}'; {_REMEDY}"
            elif label == name and naming is not None:
                yield (
                    loc,
                    f"'{host}' is the record that the stack's zone makes for this region, so it would "
                    f"point to itself; {_REMEDY}",
                )
        place = (host, region.advertise.port)
        # A gateway can route by SNI.
        if place in seen and (istio is None or istio.gateway is None):
            yield (
                loc,
                f"region '{seen[place]}' already advertises {host} with port {place[1]}; write "
                "another address or port. Behind a gateway that routes by SNI, give each region its "
                "own DNS name",
            )
        seen.setdefault(place, name)


_REMEDY = "write the address, or another name, of this region's load balancer or proxy"
