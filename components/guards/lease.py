"""Finds new link keys that would cost the primary its lease.

A region with new keys hears no other one until its brokers have mounted them, which outlasts a lease.
"""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.guards.losses import LINK_CERTIFICATE, Loss
from warren.components.settings import Settings
from warren.components.settings.models.dr import Dr
from warren.components.shared.argument_names import name_key
from warren.components.state.resources import DeployedResources


def list_rekeyed_regions(deployed: DeployedResources, settings: Settings) -> set[str]:
    """Returns the regions whose links get keys of another generation, without lost ones."""
    regions: set[str] = set()
    for key in deployed:
        if key.types[-2:] == LINK_CERTIFICATE:
            # The name ends with "<upstream>.<downstream>-<generation>".
            region, _, generation = key.name.rpartition(".")[2].rpartition("-")
            wanted = settings.tls.link_generations.get(region, 1)
            if generation.isdecimal() and int(generation) != wanted:
                regions.add(region)
    return regions - {*settings.dr.lost}


def find_lease_losses(dr: Dr, rekeyed: set[str], primary: str | None, stack: str) -> Iterator[Loss]:
    """Yields the closings that new link keys would cause.

    Args:
        primary: the primary as the regions know it; None if nobody has asked them.
    """
    voters = rekeyed & {*dr.voters}
    if dr.automatic is None or not voters:
        return
    holder = primary or dr.primary
    if holder in voters:
        yield Loss(
            f"lease/{holder}",
            f"{holder}: the primary would close while its links reconnect with new keys "
            f"({name_key('warren:tls.link_generations', holder)}, {name_key('dr.automatic')}). Make it a "
            "standby first",
        )
    elif 2 * len({*dr.voters} - voters - {*dr.lost}) <= len(dr.voters):
        yield Loss(
            f"lease/{holder}",
            f"{holder}: the primary would have no majority, and close, while the links of "
            f"{' and '.join(sorted(voters))} reconnect with new keys "
            f"({name_key('warren:tls.link_generations')}, {name_key('dr.automatic')}). Raise one region's "
            "generation at a time, while no voter is lost",
        )
    elif primary is None:
        for region in sorted(voters & {*dr.standby}):
            yield Loss(
                f"lease/{region}",
                f"{region}: it would close if it has been elected primary, while its links reconnect with "
                f"new keys ({name_key('warren:tls.link_generations', region)}, "
                f"{name_key('dr.automatic')}). Accept this if `warren status --stack {stack}` shows it as "
                "a standby",
            )
