"""The revision of the declared topology, by which a region that has missed an update is not promoted."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from warren.components.link_definitions import (
    Upstream,
    build_link_definitions,
)
from warren.components.link_definitions.external import add_external_definitions
from warren.components.link_definitions.stack import build_link_context
from warren.components.settings import Settings
from warren.components.settings.models.dr import list_exclusions
from warren.components.settings.models.links.federation import UNFETCHED_POLICY
from warren.components.settings.models.topology.topology import (
    topology_in_region,
)
from warren.components.shared.context import Context
from warren.components.shared.json_types import Definition
from warren.components.topology import (
    build_definitions,
)
from warren.components.topology.revision import build_revision
from warren.components.topology.users import add_builtin_users


def build_region_revision(
    region: str,
    context: Context,
    settings: Settings,
    passwords: Mapping[str, str],
    hashes: Mapping[str, str],
) -> dict[str, Any] | None:
    """Returns the key `revision` of a region's document; None unless it and another can be primary.

    Args:
        passwords: those of applications' users, except for the users in `hashes`.
    """
    candidates = settings.dr.candidates
    if region not in candidates or len(candidates) == 1:
        return None
    documents = {
        name: _build_comparable_document(name, context, settings, passwords, hashes)
        for name in candidates
    }
    exclusions = list_exclusions(settings.dr, settings.topology)
    excluded = [vhost for vhost, patterns in exclusions.items() if patterns is None]
    vhosts = settings.topology.vhosts
    # The exceptions, so that a standby which has copied a new vhost may open without its Job.
    unconverted = sorted(
        name for name, vhost in vhosts.items() if not vhost.converts_classic_queues
    )
    return build_revision(region, documents, excluded, unconverted)


def _build_comparable_document(
    region: str,
    context: Context,
    settings: Settings,
    passwords: Mapping[str, str],
    hashes: Mapping[str, str],
) -> dict[str, list[Definition]]:
    """Returns a region's document as the primary, without what does not route messages: addresses,
    sizes of links' queues, operators' passwords, and the limit for the queues of removed links.
    """
    as_primary = settings.model_copy(
        update={"dr": settings.dr.model_copy(update={"primary": region})}
    )
    sizes = dict.fromkeys(settings.regions, 1)
    upstreams = {name: Upstream((name,), 0, name) for name in settings.regions}
    link_context = replace(
        build_link_context(context, settings, upstreams),
        max_backlog_bytes=sizes,
        max_stream_bytes=sizes,
    )
    links = build_link_definitions(region, settings.links, link_context)
    users = add_builtin_users(settings.topology.users)
    operators = {name: region for name, user in users.items() if user.is_operator}
    document = build_definitions(
        topology_in_region(settings.topology, region),
        users,
        {**passwords, **operators},
        add_external_definitions(
            links, region, as_primary, dict.fromkeys(settings.external, ""), sizes[region]
        ),
        hashes=hashes,
        brokers=settings.brokers,
    )
    document.pop("global_parameters", None)
    policies = [item for item in document["policies"] if item["name"] != UNFETCHED_POLICY]
    return {**document, "policies": policies}
