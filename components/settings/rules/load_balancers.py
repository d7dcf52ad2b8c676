"""Rules on load balancers: which are internal, and whether links can connect to them."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from warren.components.settings.models.broker.annotations import (
    AWS_CERTIFICATE,
    has_reencrypted_amqps,
)
from warren.components.settings.models.clouds.gcp.facts import GCP_ADDRESSES
from warren.components.settings.models.clouds.load_balancer import (
    choose_internal_annotations,
    find_unclear_annotations,
    has_private_address,
    has_private_load_balancer,
)
from warren.components.settings.models.stack import Settings
from warren.components.settings.rules.private_networks import is_reached_privately
from warren.components.settings.validation.model import Finding, format_warnings
from warren.components.shared.argument_names import is_stack_shaped, name_key
from warren.components.shared.pending import Pending


def list_annotation_warnings(settings: Settings) -> Iterator[str]:
    """Yields warnings of load balancers whose annotations are not read as they are meant."""
    for name, region in settings.regions.items():
        service = region.broker.service
        if service.type != "LoadBalancer":
            continue
        yield from format_warnings(("regions", name), region.find_misread_load_balancer())
        if _has_ip_address(service.annotations.get(GCP_ADDRESSES, "")):
            yield (
                f"{name_key('regions', name, 'broker.service.annotations', GCP_ADDRESSES)}: GKE takes the "
                "name of a reserved Address here, and no IP address; write that name, or remove the "
                "annotation. Either edit replaces a running internal load balancer, so change a standby "
                "first (docs/networks.md#make-a-running-region-internal)"
            )


def find_unsafe_load_balancers(settings: Settings) -> Iterator[Finding]:
    """Reports load balancers that may be meant to be internal and are not, and those that links can't reach
    once warren has made them internal."""
    for name, region in settings.regions.items():
        loc = ("regions", name, "broker", "service", "annotations")
        service = region.broker.service
        if service.type == "LoadBalancer":
            for key, text in find_unclear_annotations(
                service.annotations, region.cloud, service.load_balancer_class
            ):
                yield (*loc, key), text
    for name, peers in _list_connecting_regions(settings):
        region = settings.regions[name]
        if region.advertise is None and (why := _find_internal_obstacle(settings, name, peers)):
            yield ("regions", name, "broker", "service", "annotations"), why
    yield from dict.fromkeys(_find_public_name_servers(settings))


def _find_public_name_servers(settings: Settings) -> Iterator[Finding]:
    """All regions' name servers share their annotations, so one cloud's may be meant for that cloud alone."""
    annotations = settings.naming.name_server_annotations() if settings.naming else None
    if not annotations:
        return
    loc = ("naming", "service", "annotations")
    for key, text in find_unclear_annotations(annotations, "existing", None):
        yield (*loc, key), text
    for name, region in settings.regions.items():
        kind = region.broker.service.load_balancer_class
        for key, value in choose_internal_annotations(annotations, region.cloud, kind).items():
            yield (
                loc,
                f"ask for an internal load balancer, and region '{name}' would get a public one; write "
                f'{key}: "{value}", or that key with "false" to keep it public',
            )


def _has_ip_address(names: str) -> bool:
    """No name of a Google Cloud resource has a dot or a colon."""
    return not isinstance(names, Pending) and ("." in names or ":" in names)


def find_unusable_load_balancers(settings: Settings) -> Iterator[Finding]:
    """Reports load balancers through which a linked region can't connect, each once."""
    for name, peers in _list_connecting_regions(settings):
        region = settings.regions[name]
        # With `advertise`, links may take a way that only the stack's owner knows.
        if region.advertise is not None:
            continue
        service = region.broker.service
        loc = ("regions", name, "broker", "service", "annotations")
        if has_reencrypted_amqps(service):
            yield (
                (*loc, AWS_CERTIFICATE),
                f"makes the load balancer end TLS, and the links of '{peers[0]}' log in by their "
                "certificate; remove it. To show clients a certificate of your own, write "
                f"{name_key('broker.certificate')}",
            )
        elif has_private_address(service.annotations) and (
            why := _find_internal_obstacle(settings, name, peers)
        ):
            yield loc, why


def list_obstacle_warnings(settings: Settings) -> Iterator[str]:
    """Yields warnings of internal load balancers that a linked region can't reach by the advertised host."""
    for name, peers in _list_connecting_regions(settings):
        region = settings.regions[name]
        is_advertised = region.advertise is not None and is_reached_privately(region)
        if is_advertised and (why := _find_internal_obstacle(settings, name, peers)):
            yield f"{name_key('regions', name, 'broker.service.annotations')}: {why}"


def _list_connecting_regions(settings: Settings) -> Iterator[tuple[str, list[str]]]:
    """Yields each region with a load balancer that others connect to, with those."""
    pairs = {(link.from_, link.to) for link in settings.links}
    for name, region in settings.regions.items():
        peers = [peer for peer in settings.regions if (name, peer) in pairs]
        if peers and region.broker.service.type == "LoadBalancer":
            yield name, peers


def _find_internal_obstacle(settings: Settings, name: str, peers: Sequence[str]) -> str | None:
    regions = settings.regions
    for peer in peers if has_private_load_balancer(regions[name]) else ():
        start = f"make the load balancer internal, and region '{peer}' connects to it, but"
        new = next((key for key in (name, peer) if regions[key].has_new_network()), None)
        if new and regions[name].advertise is None:
            place = "under network.existing" if is_stack_shaped() else "as the clusters' subnets"
            return (
                f"{start} warren creates the network of '{new}' and joins it with no other. Keep the load "
                "balancer public and limit it by allowed_sources, or write joined networks "
                f"{place}. If you have joined them yourself, write its address or a name of yours for it "
                f"as {name_key('regions', name, 'advertise.host')}"
            )
        if why := regions[name].find_internal_obstacle(regions[peer]):
            return f"{start} {why}"
    return None
