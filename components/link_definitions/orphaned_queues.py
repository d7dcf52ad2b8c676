"""RabbitMQ definitions for the queues of removed links.

The upstream queue of an exchange federation stays when the link stops (`resource-cleanup-mode: never`), so
that no messages are lost; the outbound queue of a shovel stays while it has messages. The topology Job finds
such queues by this policy's pattern. It unbinds those that no link's policy matches, and deletes them once
they are empty. So they can't grow, and the policy has no limit, which would drop messages or refuse
publishers.
"""

from __future__ import annotations

import re

from warren.components.link_definitions.contract import DefinitionAdditions, LinkContext
from warren.components.link_definitions.objects import define_queue_policy
from warren.components.settings.models.links.federation import UNFETCHED_POLICY

_OUTBOUND_QUEUES = r"warren\.tee\.[^.]+\.shovel:.+"
"""Outbound queues of shovels (`ShovelLink.outbound_queue`)."""


def build_additions(region: str, stack: LinkContext) -> DefinitionAdditions:
    """Returns one policy for each vhost, with a lower priority than those of links (`BACKLOG_PRIORITY`)."""
    clusters = re.escape(stack.cluster_names[region].removesuffix(region))
    pattern = f"(federation: .+ -> {clusters}[^ ]+|{_OUTBOUND_QUEUES})"
    return DefinitionAdditions(
        policies=[
            define_queue_policy(vhost, UNFETCHED_POLICY, pattern, {"delivery-limit": -1})
            for vhost in stack.topology.vhosts
        ]
    )
