"""Tells whether a stack still needs the role queues that releases up to 0.8.0 put into a link's vhost.

Regions are updated in turn, and one that is not updated yet knows only those queues. So one update adds the
queues in warren's own vhost beside them, and an update after that removes them.
"""

from __future__ import annotations

import pulumi

from warren.components.link_definitions.roles import ROLE_QUEUE_PREFIX
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.fence import fenced_regions
from warren.components.settings.models.links.replication import VHOST
from warren.components.shared.context import Context
from warren.components.state.deployed import get_known_state
from warren.components.topology.topology import has_applied_document


def needs_former_queues(context: Context, dr: Dr) -> bool:
    """Returns whether such queues are deployed, and some region may lack those that replace them."""
    regions = [context.resource_name(region) for region in fenced_regions(dr)]
    queues = {region: _list_role_queues(region) for region in regions}
    if all(vhost == VHOST for region in regions for vhost, _ in queues[region]):
        return False
    has_replacements = all(
        (VHOST, name) in queues[region] for region in regions for _, name in queues[region]
    )
    is_voter_lost = any(region in dr.lost for region in fenced_regions(dr))
    return is_voter_lost or not (has_replacements and all(map(has_applied_document, regions)))


def warn_of_former_queues(context: Context, dr: Dr) -> None:
    """Says that the move takes one more update."""
    if not dr.lost and needs_former_queues(context, dr):
        pulumi.log.warn(
            f"The regions exchange their roles in an application's vhost. This update moves them to the "
            f"vhost {VHOST}. Run one more update afterwards, which deletes the former queues"
        )


def _list_role_queues(region: str) -> set[tuple[str, str]]:
    queues = get_known_state().read_region_document(region).get("queues", ())
    return {
        (queue["vhost"], queue["name"])
        for queue in queues
        if queue["name"].startswith(ROLE_QUEUE_PREFIX)
    }
