"""What links that follow the primary need, beyond what they would need between two fixed regions."""

from __future__ import annotations

import json
from collections.abc import Sequence

from warren.components.link_definitions.contract import (
    DefinitionAdditions,
    LinkContext,
    LinkPermission,
    import_link_module,
)
from warren.components.link_definitions.objects import define_queue
from warren.components.settings.models.links.base import PARKING_QUEUE, LinkBase
from warren.components.settings.rabbitmq.names import build_name_pattern
from warren.components.shared.json_types import Definition

LINKED_PARAMETER = "warren_linked"
"""The global parameter that `warren_replication_config.erl` reads."""

_NAMES_PER_PATTERN = 50
"""So many of the longest names stay below the size of a pattern that Erlang compiles."""


def build_additions(
    region: str, links: Sequence[LinkBase], stack: LinkContext
) -> DefinitionAdditions:
    """Returns the empty queues that links from the primary consume while `region` is closed."""
    outgoing = _list_outgoing(region, links)
    return DefinitionAdditions(
        permissions=[
            LinkPermission(
                stack.link_user(link), link.vhost, read=[build_name_pattern([PARKING_QUEUE])]
            )
            for link in outgoing
        ],
        queues=[
            define_queue(vhost, PARKING_QUEUE, {"x-queue-type": "quorum"})
            for vhost in sorted({link.vhost for link in outgoing})
        ],
    )


def list_linked_queues(
    region: str, links: Sequence[LinkBase], stack: LinkContext
) -> dict[str, list[str]]:
    """Returns by vhost the patterns of the queues that links from the primary consume in `region`.

    Classic queues are left out: no other region gets their messages, so a closed region passes them on.
    """
    names: dict[str, set[str]] = {}
    for link in _list_outgoing(region, links):
        vhost = link.find_vhost(stack.topology.vhosts)
        backlog = import_link_module(link).describe_monitoring(link, stack).backlog
        names.setdefault(link.vhost, set()).update(
            name
            for name in (*(item.queue for item in backlog), *link.readable_queues(vhost))
            if name not in vhost.queues or vhost.queues[name].type != "classic"
        )
    return {
        vhost: [
            f"^({build_name_pattern(sorted(queues)[start : start + _NAMES_PER_PATTERN])})$"
            for start in range(0, len(queues), _NAMES_PER_PATTERN)
        ]
        for vhost, queues in names.items()
    }


def define_linked_parameter(region: str, link: LinkBase, stack: LinkContext) -> list[Definition]:
    """Returns what tells the plugin of the queues of a link that is applied alone; nothing if it has none.

    All such links share the parameter, and the topology Job merges their entries.
    """
    entries = [
        json.dumps([vhost, pattern])
        for vhost, patterns in list_linked_queues(region, [link], stack).items()
        for pattern in patterns
    ]
    return [{"name": LINKED_PARAMETER, "value": entries}] if entries else []


def _list_outgoing(region: str, links: Sequence[LinkBase]) -> list[LinkBase]:
    return [link for link in links if (link.primary_end, link.from_) == ("from", region)]
