"""Keeps a stack's links from beginning to follow the primary in a failover, which would wait for them."""

from __future__ import annotations

from warren.components.hold.outage import get_outage
from warren.components.link_definitions.assemble import describe_link_monitoring
from warren.components.link_definitions.stack import build_link_context
from warren.components.settings import Settings
from warren.components.settings.models.links import LinkBase
from warren.components.shared.context import Context
from warren.components.state.deployed import read_state_once


def keep_named_sources(context: Context, settings: Settings) -> Settings:
    """Returns the settings, in which a link that names its source follows the primary in a failover only
    if it is deployed so. Call it once the roles are declared.
    """
    implied = [link for link in settings.links if link.named_source not in ("", link.from_)]
    if not implied or not get_outage().may_promote or (state := read_state_once()) is None:
        return settings
    stack = build_link_context(context, settings)
    deployed = {
        (instance, parameter["vhost"], parameter["name"])
        for instance, document in state.documents
        for parameter in document.get("parameters", ())
    }

    def is_deployed(link: LinkBase) -> bool:
        names = (
            probe.match.get("upstream") or probe.match["name"]
            for probe in describe_link_monitoring(link, stack).states
        )
        return any((context.cluster_name(link.to), link.vhost, name) in deployed for name in names)

    following = {link.get_number(0) for link in implied if is_deployed(link)}
    links: list[LinkBase] = []
    for link in settings.links:
        if not link.named_source or link.get_number(0) in following:
            links.append(link)
        elif link.from_ == link.named_source:
            links.append(link.stop_following())
    return settings.model_copy(update={"links": links})
