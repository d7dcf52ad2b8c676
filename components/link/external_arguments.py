"""Validates the arguments of a link object with an `ExternalBroker`."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from warren.components.failover.group import describe_dummy_region
from warren.components.guards.unsafe import refuse_unsafe
from warren.components.link.external import ExternalLink
from warren.components.regions.vhost_document import describe_region
from warren.components.settings import Settings
from warren.components.settings.keywords.as_stack_file import StackArguments, describe_clusters
from warren.components.settings.models.link_options import LinkOptions, ShovelOptions
from warren.components.settings.models.links.outside import (
    OutsideFederation,
    OutsideLink,
    OutsideShovel,
)
from warren.components.settings.models.topology.parameters import VhostUpstream
from warren.components.settings.rules.external_warnings import list_external_warnings
from warren.components.settings.rules.link_losses import find_lossy_shovels
from warren.components.settings.validation.model import Finding, Loc
from warren.components.shared.argument_names import Wording, use_wording
from warren.components.shared.names.external import LINK_PREFIX

_SHOVEL_ENDS = (
    "source_queue",
    "source_exchange",
    "destination_queue",
    "destination_exchange",
    "destination_routing_key",
)
_SHOVEL_OPTIONS = tuple(ShovelOptions.model_fields)
_OF_FEDERATION = ("exchanges", *LinkOptions.model_fields, "max_hops", "message_ttl")
_USABLE = {
    "shovel": (*_SHOVEL_ENDS, *_SHOVEL_OPTIONS, "mode"),
    "federation": (*_OF_FEDERATION, "expires"),
}


def parse_external_link(
    link: ExternalLink, parser: StackArguments, arguments: Mapping[str, Any]
) -> tuple[Settings, list[OutsideLink]]:
    """Returns the settings that the link was validated in, and the link of each of its clusters."""
    given = {key: value for key, value in arguments.items() if value is not None}
    usable = _USABLE[link.kind]
    text = f"has no effect with an ExternalBroker; remove it. Such a link takes {', '.join(usable)}"
    parser.refuse(
        (key, text) for key in given if key not in usable and key in parser.model.model_fields
    )
    regions = {end.region: describe_region(end.region, end.facts) for end in link.clusters}
    for name in link.vhost.clusters:
        regions.setdefault(name, describe_dummy_region(name))
    others = {**describe_clusters(regions), "external": {link.key: link.broker.settings}}
    parse = _parse_shovel if link.kind == "shovel" else _parse_federation
    return parse(link, replace(parser, others=others), given)


def list_broker_warnings(link: ExternalLink, settings: Settings) -> list[str]:
    """Returns what is unsafe about the connection, or does not work with the clusters' image."""
    names = {
        f"external.{link.key}.": f"ExternalBroker({link.broker.name!r}): ",
        "broker.": "cluster's ",
    }
    with use_wording(Wording("ExternalBroker", names)):
        return list(list_external_warnings(settings))


def _parse_shovel(
    link: ExternalLink, parser: StackArguments, given: Mapping[str, Any]
) -> tuple[Settings, list[OutsideLink]]:
    vhost = link.vhost.vhost
    root: Loc = ("topology", "vhosts", vhost, "shovels", link.name)
    places: dict[str, Loc] = {key: (*root, key) for key in _SHOVEL_OPTIONS}
    places |= {key: (*root, *key.split("_", 1)) for key in _SHOVEL_ENDS}
    far_end = {"external": link.key}
    ends: dict[str, Any] = {
        "source": far_end if link.is_inbound else {},
        "destination": {} if link.is_inbound else far_end,
        "regions": [cluster.region for cluster in link.clusters],
    }
    declared = link.vhost.topology.vhosts[vhost]
    fields = {key: getattr(declared, key) for key in declared.model_fields_set}
    own = {**fields, "shovels": {link.name: ends}}
    topology = {"vhosts": {**link.vhost.with_neighbours.vhosts, vhost: own}}
    others = {**parser.others, "topology": topology}
    parser = replace(parser, places=places, root=root, others=others)
    settings = parser.parse(given)
    parser.refuse(_validate_mode(link, given))
    with use_wording(parser.wording):
        refuse_unsafe(find_lossy_shovels(settings.topology), parser.refuse_paths)
    shovel = settings.topology.vhosts[vhost].shovels[link.name]
    return settings, [
        OutsideShovel.model_construct(shovel=shovel, **common) for common in _describe_ends(link)
    ]


def _validate_mode(link: ExternalLink, given: Mapping[str, Any]) -> Iterator[Finding]:
    queues = {} if link.is_inbound else link.vhost.topology.vhosts[link.vhost.vhost].queues
    queue = queues.get(given.get("source_queue", ""))
    if queue is not None and queue.type == "stream":
        yield (
            "source_queue",
            "is a stream, in which a shovel loses its place when it reconnects; write a queue",
        )
    elif "source_exchange" in given:
        if given.get("mode") != "copy":
            yield "mode", 'a shovel can only copy from an exchange; write mode="copy"'
    elif given.get("mode") != "move":
        yield "mode", 'a shovel removes the messages from its source_queue; write mode="move"'


def _parse_federation(
    link: ExternalLink, parser: StackArguments, given: Mapping[str, Any]
) -> tuple[Settings, list[OutsideLink]]:
    """The rules are those of a link from another cluster."""
    if not link.is_inbound:
        text = "federation runs in its target, which warren does not manage; use a ShovelLink"
        parser.refuse([("target", text)])
    vhost = link.vhost
    root = ("links", 0)
    target = link.clusters[0].region
    others = {
        **parser.others,
        "regions": {**parser.others["regions"], "external": describe_dummy_region("external")},
        "topology": vhost.with_neighbours,
        "links": [{"kind": "federation", "from": "external", "to": target, "vhost": vhost.vhost}],
    }
    places = {key: (*root, key) for key in _OF_FEDERATION}
    names = {**parser.names, "links[0]": f"link '{link.name}'"}
    settings = replace(parser, places=places, root=root, others=others, names=names).parse(given)
    exchanges = settings.links[0].readable_exchanges(vhost.topology.vhosts[vhost.vhost])
    options = {key: value for key, value in given.items() if key != "exchanges"}
    upstream = VhostUpstream(external=link.key, **options)
    return settings, [
        OutsideFederation.model_construct(upstream=upstream, exchanges=exchanges, **common)
        for common in _describe_ends(link)
    ]


def _describe_ends(link: ExternalLink) -> Iterator[dict[str, Any]]:
    """Yields the fields of each cluster's `OutsideLink`."""
    broker = link.broker
    vhost = link.vhost.vhost
    place = broker.settings.locate_vhost(broker.name, broker.vhost or vhost)
    for cluster in link.clusters:
        yield {
            "from_": place if link.is_inbound else cluster.region,
            "to": cluster.region if link.is_inbound else place,
            "vhost": vhost,
            "region": cluster.region,
            "broker": broker.name,
            "parameter": (vhost, f"{LINK_PREFIX}{link.name}"),
            "only_while_open": len(link.clusters) > 1,
        }
