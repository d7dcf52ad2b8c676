"""Whether the stack's state lets a link object follow the primary by default."""

from __future__ import annotations

from collections.abc import Sequence

from warren.components.guards.unsafe import refuse_unsafe
from warren.components.hold.outage import get_outage
from warren.components.regions.link_pair import list_deployed_prefixes, list_own_prefixes
from warren.components.settings.keywords.as_stack_file import StackArguments
from warren.components.settings.models.links import LinkBase
from warren.components.state.deployed import read_state_once


def may_imply_primary(
    name: str, source: str, links: Sequence[LinkBase], parser: StackArguments
) -> bool:
    """Returns whether a link from `source` gets the pairs of the other possible primaries too.

    A failover adds no pair, since its promotion would wait for it.

    Raises:
        ArgumentError: a link of another name has deployed one of them, and the update is no failover.
    """
    is_following = False
    for link in (link for link in links if link.from_ != source):
        deployed = list_deployed_prefixes(link)
        if deployed and deployed.isdisjoint(list_own_prefixes(name, link).values()):
            text = (
                f"{source} stands for the primary, but another link from {link.from_} to {link.to} is "
                "deployed; write follow_primary=False until an update has removed that link"
            )
            refuse_unsafe([("source", text)], parser.refuse)
            return False
        is_following |= bool(deployed)
    return is_following or not get_outage().may_promote or read_state_once() is None
