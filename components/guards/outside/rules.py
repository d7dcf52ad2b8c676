"""Refuses a new link with a broker outside that breaks a rule of links, and warns of a deployed one."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

import pulumi

from warren.components.guards.outside.deployed_links import (
    find_deployed_value,
    keep_source_queue,
    keep_upstream_queue,
)
from warren.components.guards.outside.left_queues import claim_upstream_queues
from warren.components.hold.outage import get_outage
from warren.components.settings import Settings
from warren.components.settings.models.links import LinkBase
from warren.components.settings.models.links.base import enumerate_links
from warren.components.settings.models.links.outside import (
    OutsideFederation,
    OutsideLink,
    OutsideShovel,
)
from warren.components.settings.rules.outside_links import (
    list_outside_links,
    list_shovel_warnings,
    validate_outside_links,
)
from warren.components.settings.validation.model import format_key_path, prefix_findings
from warren.components.shared.argument_names import Wording, name_key, use_wording
from warren.components.shared.context import Context
from warren.components.shared.sdk_internals import has_engine
from warren.components.state.claims import RefusedError
from warren.components.state.deployed import read_state_once

_Identity = tuple[str, str, str]


@dataclass
class OutsideLinks:
    """The links with brokers outside of a stack file, or those of one `VirtualHost` so far."""

    links: list[OutsideLink] = field(default_factory=list[OutsideLink])
    _titles: dict[_Identity, str] = field(default_factory=dict[_Identity, str])
    _deployed: set[_Identity] = field(default_factory=set[_Identity])
    _cluster_names: dict[str, str] = field(default_factory=dict[str, str])
    _warned: set[str] = field(default_factory=set[str])

    def add_link(
        self, link: OutsideLink, title: str, settings: Settings, cluster_names: Mapping[str, str]
    ) -> OutsideLink:
        """Returns the link with what it keeps of its deployed form. `title` names it in messages."""
        read_state_once()
        deployed = None
        warnings: list[str] = []
        if isinstance(link, OutsideShovel):
            deployed = find_deployed_value(cluster_names.values(), link.parameter, link.shovel)
            vhost = link.find_vhost(settings.topology.vhosts)
            shovel, warnings = keep_source_queue(link.shovel, deployed or {}, vhost)
            warnings += list_shovel_warnings(settings, link)
            link = link.model_copy(update={"shovel": shovel})
        elif isinstance(link, OutsideFederation):
            deployed = find_deployed_value(cluster_names.values(), link.parameter, link.upstream)
            if deployed is not None:
                upstream, differences = keep_upstream_queue(link.upstream, deployed)
                warnings = differences if link.exchanges or not link.queues else []
                link = link.model_copy(update={"upstream": upstream})
        for text in warnings:
            self._warn_once(f"{title}: {text}")
        if deployed is not None:
            self._deployed.add(link.identity)
        self.links.append(link)
        self._titles[link.identity] = title
        self._cluster_names |= cluster_names
        claim_upstream_queues([link], cluster_names)
        return link

    def check_rules(
        self, settings: Settings, wording: Wording, running: Sequence[LinkBase]
    ) -> list[str]:
        """Returns the faults that new links bring, and warns of the others.

        Args:
            settings: with the links between the stack's own regions.
            running: those of them that count as deployed.
        """
        faults = self._list_faults(settings, wording, self._drop_replaced_copies())
        tolerated = faults
        if faults and _can_refuse(settings):
            deployed = [link for link in self.links if link.identity in self._deployed]
            before = settings.model_copy(update={"links": running})
            tolerated = self._list_faults(before, wording, deployed)
        for text in faults:
            if text in tolerated:
                self._warn_once(f"{text}. An update refuses a new link for this")
        return [text for text in faults if text not in tolerated]

    def _drop_replaced_copies(self) -> list[OutsideLink]:
        """A copy without an outbound queue runs beside its successor for one update."""
        shovels = [link for link in self.links if isinstance(link, OutsideShovel)]
        successors = {_identify_copy(link) for link in shovels if link.outbound_queue}
        replaced = {
            link.identity
            for link in shovels
            if not link.outbound_queue and _identify_copy(link) in successors
        }
        return [link for link in self.links if link.identity not in replaced]

    def _list_faults(
        self, settings: Settings, wording: Wording, links: Sequence[OutsideLink]
    ) -> list[str]:
        if not links:
            return []
        first = 1 + max((number for number, _ in enumerate_links(settings.links)), default=0)
        numbers = {key: number for number, key in enumerate(self._titles, first)}
        titles = {f"links[{numbers[key]}]": title for key, title in self._titles.items()}
        numbered = [link.with_number(numbers[link.identity]) for link in links]
        with use_wording(replace(wording, names={**wording.names, **titles})):
            findings = validate_outside_links(settings, numbered, self._cluster_names)
            faults = [
                f"{name_key(format_key_path(path[:2] if path[0] == 'links' else path))}: {text}"
                for path, text in prefix_findings((), findings)
            ]
        return list(dict.fromkeys(faults))

    def _warn_once(self, text: str) -> None:
        if text not in self._warned:
            self._warned.add(text)
            pulumi.log.warn(text)


def _identify_copy(link: OutsideShovel) -> tuple[str | None, ...]:
    destination = link.shovel.destination
    source = link.shovel.source.exchange
    return (link.pair, link.vhost, source, destination.queue, destination.exchange)


def _can_refuse(settings: Settings) -> bool:
    """Nothing may stop a failover, and an offline plan does not know which links are deployed."""
    is_offline = has_engine() and read_state_once() is None
    return not (is_offline or settings.dr.lost or get_outage().lost)


def check_outside_links(context: Context, settings: Settings) -> Settings:
    """Returns a stack's settings with what its deployed shovels and upstreams keep.

    Raises:
        RefusedError: a new shovel or upstream breaks a rule of links.
    """
    outside = OutsideLinks()
    cluster_names = {region: context.cluster_name(region) for region in settings.regions}
    for link in list_outside_links(settings):
        vhost, name = link.parameter
        section = "shovels" if isinstance(link, OutsideShovel) else "upstreams"
        title = f"topology.vhosts.{vhost}.{section}.{name}"
        outside.add_link(link, title, settings, cluster_names)
    if faults := outside.check_rules(settings, Wording("Estate"), settings.links):
        raise RefusedError("\n".join([*faults, "Nothing was changed."]))
    return _replace_parameters(settings, outside.links) if outside.links else settings


def _replace_parameters(settings: Settings, links: Sequence[OutsideLink]) -> Settings:
    vhosts = dict(settings.topology.vhosts)
    for link in links:
        key, name = link.parameter
        vhost = vhosts[key]
        if isinstance(link, OutsideShovel):
            vhosts[key] = vhost.model_copy(update={"shovels": {**vhost.shovels, name: link.shovel}})
        elif isinstance(link, OutsideFederation):
            upstreams = {**vhost.upstreams, name: link.upstream}
            vhosts[key] = vhost.model_copy(update={"upstreams": upstreams})
    topology = settings.topology.model_copy(update={"vhosts": vhosts})
    return settings.model_copy(update={"topology": topology})
