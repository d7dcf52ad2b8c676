"""RabbitMQ definitions for the links to and from a witness. The roles that they carry are in `roles.py`."""

from __future__ import annotations

from collections.abc import Sequence

from warren.components.link_definitions.contract import DefinitionAdditions, LinkContext
from warren.components.settings.models.links.replication import VHOST
from warren.components.settings.models.links.witness import WitnessLink
from warren.components.shared.link_monitoring import LinkMonitoring


def build_additions(
    region: str, links: Sequence[WitnessLink], stack: LinkContext
) -> DefinitionAdditions:
    """Returns what the links add to the definitions of `region`: their vhost."""
    del stack
    is_linked = any(link.to == region for link in links)
    return DefinitionAdditions(vhosts=[VHOST] if is_linked else [])


def describe_monitoring(link: WitnessLink, stack: LinkContext) -> LinkMonitoring:
    """Returns nothing to query, since the agents report which voters they hear."""
    del link, stack
    return LinkMonitoring(things="roles")
