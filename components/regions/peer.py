"""What a region needs to know of each other region."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import pulumi

from warren.components.clouds import Cloud
from warren.components.settings.models.broker.broker import enabled_protocol_ports as protocol_ports
from warren.components.settings.models.region import RegionBase
from warren.components.settings.rules.private_networks import is_reached_privately
from warren.components.settings.validation.open_ranges import list_uncovered_ranges
from warren.components.shared.client_settings import Endpoint
from warren.components.shared.inputs import apply_inputs
from warren.components.shared.pending import Pending


@dataclass(frozen=True)
class Peer:
    """A region as the others see it.

    Attributes:
        egress: the address ranges of its outgoing connections.
        network: the address ranges from which it reaches a private address, if warren creates its network.
        load_balancer_ranges: the address ranges of its load balancer, which are known before it exists.
        endpoint: where clients connect.
        hosts: where links connect, at the endpoint's port. Any of them works.
    """

    egress: Sequence[pulumi.Input[str]]
    network: Sequence[str]
    load_balancer_ranges: Sequence[pulumi.Input[str]]
    endpoint: Endpoint[pulumi.Input[str]]
    hosts: pulumi.Input[Sequence[str]]

    @property
    def port(self) -> pulumi.Input[int]:
        """The AMQPS port. That of a `Failover`'s other member is known only once that member exists."""
        return self.endpoint.port


def list_ports(peers: Sequence[Peer]) -> list[pulumi.Input[int]]:
    """Returns the peers' AMQPS ports; the plain ones sorted, and each of them once."""
    ports = [peer.port for peer in peers]
    known = sorted({port for port in ports if isinstance(port, int)})
    return [*known, *(port for port in ports if not isinstance(port, int))]


def list_private_sources(region: RegionBase, networks: Sequence[str]) -> list[str]:
    """Returns the linked regions' `networks` that a region has to admit beyond its `allowed_sources`."""
    if not networks or not is_reached_privately(region):
        return []
    allowed = list(region.broker.service.allowed_sources)
    missing = apply_inputs(list_uncovered_ranges, list(networks), allowed)
    return [Pending(networks[0], missing, 0)] if isinstance(missing, pulumi.Output) else missing


def describe_peer(
    server_name: str,
    settings: RegionBase,
    cloud: Cloud,
    host: pulumi.Input[str],
    hosts: pulumi.Input[Sequence[str]],
) -> Peer:
    """Returns a region's record. Only `host` and `hosts` need its brokers, and may be deferred Outputs."""
    range_, port = settings.ingress_range_and_port
    reserved = cloud.addresses if settings.advertise is None else ()
    heartbeat = settings.broker.configuration.heartbeat
    protocols = protocol_ports(settings.broker)
    return Peer(
        cloud.egress,
        settings.list_new_network_ranges(),
        [pulumi.Output.concat(address, "/32") for address in reserved] or [range_],
        Endpoint(host, port, server_name, heartbeat, protocols or None),
        hosts,
    )
