"""The refusals and warnings of a link object that a stack file gets from the rules of its settings."""

from __future__ import annotations

import itertools
from collections.abc import Mapping, Sequence

import pulumi

from warren.components.guards.unsafe import refuse_unsafe
from warren.components.regions.region import RegionResources
from warren.components.settings import Settings
from warren.components.settings.keywords.as_stack_file import StackArguments
from warren.components.settings.models.links import LinkBase
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.rules.link_losses import find_link_losses
from warren.components.settings.rules.load_balancers import list_obstacle_warnings
from warren.components.settings.rules.private_networks import list_overlap_warnings
from warren.components.shared.argument_names import Wording, use_wording
from warren.components.virtual_host.definitions import VhostDefinitions


def refuse_losses(
    parser: StackArguments,
    links: Sequence[LinkBase],
    clusters: Mapping[str, RegionResources],
    topology: Topology,
) -> None:
    """Refuses a link that would lose messages, given for each of its pairs of clusters."""
    brokers = {name: cluster.facts.broker for name, cluster in clusters.items()}
    with use_wording(parser.wording):
        findings = [one for link in links for one in find_link_losses(link, topology, brokers)]
    refuse_unsafe(dict.fromkeys(findings), parser.refuse)


def refuse_fixed_source(parser: StackArguments, source: str) -> None:
    """Refuses a link whose source stands for the primary, and that can't follow it."""
    text = (
        f"{source} stands for the primary, but this link can't follow a failover. Pass the Failover as the "
        f"source, which says why not, or write follow_primary=False to carry only what {source} gets"
    )
    refuse_unsafe([("source", text)], parser.refuse)


def warn_of_obstacles(parser: StackArguments, settings: Settings, vhost: VhostDefinitions) -> None:
    """Warns of load balancers and networks that may keep the target from reaching the source."""
    neighbours = [
        frozenset((one, other))
        for one, other in itertools.combinations(vhost.regions, 2)
        if vhost.regions[one].cloud.provider is vhost.regions[other].cloud.provider
    ]
    names = {f"regions.{region}.broker.": f"{region}." for region in settings.regions}
    with use_wording(Wording(parser.component, names)):
        for text in (
            *list_obstacle_warnings(settings),
            *list_overlap_warnings(settings, neighbours),
        ):
            pulumi.log.warn(f"{parser.component}({parser.name!r}): {text}")
