"""A stack's DNS zone, served by CoreDNS in its regions' clusters."""

from __future__ import annotations

import pulumi

from warren.components.clouds.coredns.dns_zone import CorednsNames
from warren.components.clouds.dns.contract import NamingArgs
from warren.components.settings.models.clouds.coredns import CorednsNaming

__all__ = ["CorednsNames", "build_names"]


def build_names(
    name: str, settings: CorednsNaming, args: NamingArgs, opts: pulumi.ResourceOptions | None
) -> CorednsNames:
    return CorednsNames(name, settings, args, opts)
