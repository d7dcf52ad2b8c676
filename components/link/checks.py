"""The refusals and warnings of a link object that a stack file gets from the rules of its settings."""

from __future__ import annotations

import itertools
from dataclasses import replace

from warren.components.guards.unsafe import refuse_unsafe
from warren.components.settings import Settings
from warren.components.settings.keywords.as_stack_file import StackArguments
from warren.components.settings.models.links import LinkBase
from warren.components.settings.models.links.base import enumerate_links
from warren.components.settings.rules.private_networks import list_overlap_warnings
from warren.components.virtual_host.definitions import VhostDefinitions
from warren.components.virtual_host.stack_rules import SettingsChange, check_by_stack_rules


def refuse_fixed_source(parser: StackArguments, source: str) -> None:
    """Refuses a link whose source stands for the primary, and that can't follow it."""
    text = (
        f"{source} stands for the primary, but this link can't follow a failover. Pass the Failover as the "
        f"source, which says why not, or write follow_primary=False to carry only what {source} gets"
    )
    refuse_unsafe([("source", text)], parser.refuse)


def check_link(parser: StackArguments, settings: Settings, vhost: VhostDefinitions) -> list[str]:
    """Refuses a vhost's next link if a stack file's rules call it unsafe, and returns its warnings.

    Args:
        settings: those of a stack file with the vhost's clusters and links, this one included.
    """
    own: list[LinkBase] = []
    others: list[LinkBase] = []
    for number, link in enumerate_links(settings.links):
        (own if number == len(vhost.links) else others).append(link)
    names = {
        **parser.names,
        **{f"regions.{region}.broker.": f"{region}." for region in settings.regions},
        f"topology.vhosts.{vhost.vhost}.": "the VirtualHost's ",
    }
    change = SettingsChange(settings.model_copy(update={"links": others}), settings)
    warnings = check_by_stack_rules([change], replace(parser, names=names))
    neighbours = [
        frozenset((one, other))
        for one, other in itertools.combinations(vhost.regions, 2)
        if vhost.regions[one].cloud.provider is vhost.regions[other].cloud.provider
    ]
    overlaps = list_overlap_warnings(settings.model_copy(update={"links": own}), neighbours)
    return [*warnings, *(f"{parser.component}({parser.name!r}): {text}" for text in overlaps)]
