"""Rules on the load balancers that links connect to."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.settings.models.broker.annotations import (
    AWS_CERTIFICATE,
    has_reencrypted_amqps,
)
from warren.components.settings.models.clouds.load_balancer import (
    find_misspelt_annotations,
    has_private_address,
)
from warren.components.settings.models.stack import Settings
from warren.components.settings.rules.private_networks import is_reached_privately
from warren.components.settings.validation.model import Finding
from warren.components.shared.argument_names import is_stack_shaped, name_key


def find_ignored_annotations(settings: Settings) -> Iterator[Finding]:
    """Reports annotations that ask for an internal load balancer, and would not get one."""
    for name, region in settings.regions.items():
        service = region.broker.service
        if service.type != "LoadBalancer":
            continue
        for key, value in find_misspelt_annotations(service.annotations):
            yield (
                ("regions", name, "broker", "service", "annotations", key),
                f'makes the load balancer internal only in this spelling: write "{value}"',
            )


def find_unusable_load_balancers(settings: Settings) -> Iterator[Finding]:
    """Reports load balancers through which a linked region can't connect, each once."""
    pairs = {(link.from_, link.to) for link in settings.links}
    for name, region in settings.regions.items():
        service = region.broker.service
        peers = [peer for peer in settings.regions if (name, peer) in pairs]
        if not peers or service.type != "LoadBalancer":
            continue
        loc = ("regions", name, "broker", "service", "annotations")
        # With `advertise`, links may take a way that only the stack's owner knows.
        if region.advertise is None and has_reencrypted_amqps(service):
            yield (
                (*loc, AWS_CERTIFICATE),
                f"makes the load balancer end TLS, and the links of '{peers[0]}' log in by their "
                "certificate; remove it. To show clients a certificate of your own, write "
                f"{name_key('broker.certificate')}",
            )
        elif has_private_address(service.annotations) and is_reached_privately(region):
            obstacles = (_find_internal_obstacle(settings, name, peer) for peer in peers)
            if why := next(filter(None, obstacles), None):
                yield loc, why


def _find_internal_obstacle(settings: Settings, name: str, peer: str) -> str | None:
    regions = settings.regions
    start = f"make the load balancer internal, and region '{peer}' connects to it, but"
    new = next((key for key in (name, peer) if regions[key].has_new_network()), None)
    if new and regions[name].advertise is None:
        place = "under network.existing" if is_stack_shaped() else "as the clusters' subnets"
        return (
            f"{start} warren creates the network of '{new}' and joins it with no other. Keep the load "
            "balancer public and limit it by allowed_sources, or write joined networks "
            f"{place}. If you have joined them yourself, write its address or a name of yours for it as "
            f"{name_key('regions', name, 'advertise.host')}"
        )
    why = regions[name].find_internal_obstacle(regions[peer])
    return why and f"{start} {why}"
