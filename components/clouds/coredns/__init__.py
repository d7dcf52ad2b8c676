"""A stack's DNS zone, served by CoreDNS in its regions' clusters."""

from __future__ import annotations

import pulumi

from warren.components.clouds.coredns.dns_zone import CoreDnsZone
from warren.components.clouds.dns.contract import NamingArgs
from warren.components.settings.models.clouds.coredns import CorednsNaming

__all__ = ["CoreDnsZone", "build_dns_zone"]


def build_dns_zone(
    name: str, settings: CorednsNaming, args: NamingArgs, opts: pulumi.ResourceOptions | None
) -> CoreDnsZone:
    return CoreDnsZone(name, settings, args, opts)
