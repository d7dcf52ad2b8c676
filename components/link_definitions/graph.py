"""Which regions are linked, by links of any kind."""

from __future__ import annotations

from collections.abc import Sequence

from warren.components.settings.models.links import LinkBase


def list_linked_regions(region: str, links: Sequence[LinkBase]) -> list[str]:
    """Returns the regions that a region is linked with, in either direction.

    After a failover messages flow in the other direction, so both have to be allowed in advance.
    """
    ends = {link.to for link in links if link.from_ == region}
    return sorted(ends | {link.from_ for link in links if link.to == region})


def list_upstream_regions(region: str, links: Sequence[LinkBase]) -> list[str]:
    """Returns the regions that a region connects to."""
    return sorted({link.from_ for link in links if link.to == region})
