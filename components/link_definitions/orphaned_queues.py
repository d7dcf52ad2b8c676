"""RabbitMQ definitions for the queues of removed links.

The upstream queue of an exchange federation stays when the link stops (`resource-cleanup-mode: never`), so
that no messages are lost; the outbound queue of a shovel stays while it has messages. This policy limits both
after the link was removed. By its pattern the topology Job also finds such queues: it unbinds and deletes
those that no link's policy matches.
"""

from __future__ import annotations

import re

from warren.components.link_definitions.contract import DefinitionAdditions, LinkContext
from warren.components.link_definitions.objects import define_queue_policy
from warren.components.settings.models.links.federation import UNFETCHED_POLICY
from warren.components.shared.json_types import Definition

_TTL_MS = 24 * 60 * 60 * 1000
"""A day, in which you can restore a link that was removed by mistake without losing messages."""

_OUTBOUND_QUEUES = r"warren\.tee\.[^.]+\.shovel:.+"
"""Outbound queues of shovels (`ShovelLink.outbound_queue`)."""


def build_additions(region: str, stack: LinkContext) -> DefinitionAdditions:
    """Returns one policy for each vhost, with a lower priority than those of links (`BACKLOG_PRIORITY`)."""
    clusters = re.escape(stack.cluster_names[region].removesuffix(region))
    pattern = f"(federation: .+ -> {clusters}[^ ]+|{_OUTBOUND_QUEUES})"
    definition: Definition = {
        "max-length-bytes": stack.max_backlog_bytes[region],
        "overflow": "drop-head",
        "message-ttl": _TTL_MS,
    }
    return DefinitionAdditions(
        policies=[
            define_queue_policy(vhost, UNFETCHED_POLICY, pattern, definition)
            for vhost in stack.topology.vhosts
        ]
    )
