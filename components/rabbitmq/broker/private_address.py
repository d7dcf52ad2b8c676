"""Compares the address that an internal load balancer has got with the one that clients are given."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping, Sequence

import pulumi
from pulumi_kubernetes import core

from warren.components.settings.models.clouds.aws.facts import AWS_PRIVATE_ADDRESSES
from warren.components.settings.models.clouds.load_balancer import has_private_address
from warren.components.shared.kubernetes.load_balancer import list_load_balancer_addresses
from warren.components.shared.pending import is_plans_dummy
from warren.components.state.deployed import read_broker_part
from warren.components.state.resources import read_property

_PAGE = "docs/networks.md#a-private-network"
_REFRESH = "If the Service has another address by now, `pulumi refresh` reads it"


def warn_of_other_address(
    name: str, service: core.v1.Service, advertised: pulumi.Input[str] | None
) -> None:
    """Warns once the Service has its address. Nothing is refused, since the update may be a failover.

    The Service's outputs are judged, so a change that a failover holds is not taken for done.
    """
    deployed = read_broker_part("kubernetes:core/v1:Service", f"{name}-amqps")
    former = read_property(deployed, "status", "loadBalancer", "ingress", 0, "hostname")

    def warn(annotations: Mapping[str, str], addresses: list[str], host: str | None) -> None:
        if addresses and has_private_address(annotations) and not is_plans_dummy(addresses):
            for text in _list_problems(annotations, addresses, host, former):
                pulumi.log.warn(f"The internal load balancer of {name} {text} ({_PAGE})", service)

    given = service.metadata.apply(lambda metadata: (metadata and metadata.annotations) or {})
    pulumi.Output.all(given, service.status.apply(list_load_balancer_addresses), advertised).apply(
        lambda known: warn(*known)
    )


def _list_problems(
    annotations: Mapping[str, str], addresses: Sequence[str], host: str | None, former: str | None
) -> Iterator[str]:
    """Yields what is wrong with a load balancer's addresses.

    Args:
        host: the advertised one; None if clients are given the load balancer's own.
        former: the load balancer's host name before this update.
    """
    own = addresses[0]
    if all(map(_is_public, addresses)):
        yield (
            f"has the public address {own}. {_REFRESH}; otherwise replace the Service by "
            "`pulumi up --replace URN`"
        )
    elif host is None or host in addresses or is_plans_dummy(host):
        return
    elif _is_other_private_address(annotations, addresses, host) or _is_name_by_aws(host):
        yield (
            f"has the address {own}, but advertise.host is {host}, where links and clients connect. Unless a "
            f"gateway forwards {host}, write {own} there, or give the load balancer that address. {_REFRESH}"
        )
    elif former and former != own:
        yield f"has the new name {own}, in place of {former}. Point {host} to the new one"


def _is_other_private_address(
    annotations: Mapping[str, str], addresses: Sequence[str], host: str
) -> bool:
    """A public address is that of a firewall. On AWS the Service's status has only a name."""
    asked = annotations.get(AWS_PRIVATE_ADDRESSES, "").split(",")
    known = {address for text in (*addresses, *asked) if (address := _parse_address(text.strip()))}
    advertised = _parse_address(host)
    return bool(known and advertised and not advertised.is_global and advertised not in known)


def _is_public(address: str) -> bool:
    """Of AWS' load balancers, only a classic one has its scheme in its name."""
    if parsed := _parse_address(address):
        return parsed.is_global
    return address.endswith(".elb.amazonaws.com") and not address.startswith("internal-")


def _is_name_by_aws(host: str) -> bool:
    return ".elb." in host and host.endswith(".amazonaws.com")


def _parse_address(text: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address | None:
    try:
        return ipaddress.ip_address(text)
    except ValueError:
        return None
