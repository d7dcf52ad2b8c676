"""Links, shovels and upstreams that follow the primary: their rules, and what they stand for.

The word `primary` stands for each region that can become primary. So all that a promotion needs exists
beforehand, and the brokers' plugin lets only the open region's part work.
"""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.settings.models.dr import list_exclusions, select_patterns
from warren.components.settings.models.links.base import PRIMARY, LinkBase, enumerate_links
from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.parameters import VhostShovel, VhostUpstream
from warren.components.settings.rabbitmq.patterns import matches_pattern
from warren.components.settings.validation.model import Finding
from warren.components.shared.argument_names import is_stack_shaped, name_key


def can_follow_primary(settings: Settings) -> bool:
    """Returns whether the stack has one open region at a time, and the plugin that acts on that."""
    return settings.dr.shape == "active-passive"


def has_primary_end(settings: Settings, link: LinkBase) -> bool:
    """Returns whether an end of a link is the word `primary`, and no region has that name."""
    return PRIMARY in (link.from_, link.to) and PRIMARY not in settings.regions


def means_primary(settings: Settings, link: LinkBase) -> bool:
    """Returns whether a link names a source that stands for the primary, since it has or is a standby."""
    candidates = settings.dr.candidates
    return (
        getattr(link, "follow_primary", False)
        and not link.primary_end
        and can_follow_primary(settings)
        and PRIMARY not in settings.regions
        and link.from_ in candidates
        and link.to not in (*candidates, PRIMARY)
        and not any(link.find_obstacles_to_following("from"))
    )


def imply_primary(settings: Settings) -> Settings:
    """Returns the settings with `primary` as the source of the links that mean it; the same if none does."""
    if not any(means_primary(settings, link) for link in settings.links):
        return settings
    links = [
        link.imply_primary() if means_primary(settings, link) else link for link in settings.links
    ]
    return settings.model_copy(update={"links": links})


def find_fixed_sources(settings: Settings) -> Iterator[Finding]:
    """Reports the links that mean the primary, in a stack that would be invalid if they followed it."""
    for number, link in enumerate_links(settings.links):
        if means_primary(settings, link):
            yield (
                ("links", number, "from"),
                f"'{link.from_}' stands for the primary, but not all such links can follow a failover. Write "
                "from: primary, which says why not, or follow_primary: false to carry only what is "
                f"published in '{link.from_}'",
            )


def validate_primary_links(settings: Settings) -> Iterator[Finding]:
    """Reports the links that can't follow the primary."""
    for number, link in enumerate_links(settings.links):
        if has_primary_end(settings, link):
            for loc, text in _find_obstacles(settings, link):
                yield ("links", number, loc), text


def _find_obstacles(settings: Settings, link: LinkBase) -> Iterator[tuple[str, str]]:
    dr = settings.dr
    key, other_key, other = (
        ("from", "to", link.to) if link.from_ == PRIMARY else ("to", "from", link.from_)
    )
    if dr.shape == "active-active":
        yield key, "with dr.shape: active-active several regions are open; write a region's name"
    elif other in _list_primaries(settings):
        yield (
            other_key,
            f"'{other}' can be the primary itself, and the link would then lead from it to it; write "
            "another region. A standby gets the primary's messages by the replication",
        )
    elif dr.shape != "none":
        yield from link.find_obstacles_to_following(key)


def _list_primaries(settings: Settings) -> list[str]:
    """Sorted, so that another primary changes no link."""
    return sorted(settings.dr.candidates) if can_follow_primary(settings) else [settings.dr.primary]


def resolve_primary(settings: Settings) -> Settings:
    """Returns the settings with regions in the place of `primary`. Links with errors keep the word."""
    links: list[LinkBase] = []
    for number, link in enumerate(settings.links):
        if has_primary_end(settings, link) and not any(_find_obstacles(settings, link)):
            links += link.resolve_primary(
                number, _list_primaries(settings), follows=can_follow_primary(settings)
            )
        else:
            links.append(link if len(links) == number else link.with_number(number))
    vhosts = {
        name: vhost.model_copy(
            update={
                section: {
                    key: _resolve_parameter(settings, name, item)
                    for key, item in getattr(vhost, section).items()
                }
                for section in ("shovels", "upstreams")
            }
        )
        for name, vhost in settings.topology.vhosts.items()
    }
    topology = settings.topology.model_copy(update={"vhosts": vhosts})
    return settings.model_copy(update={"links": links, "topology": topology})


def _resolve_parameter[Parameter: (VhostShovel, VhostUpstream)](
    settings: Settings, vhost: str, item: Parameter
) -> Parameter:
    is_asked = item.regions == [PRIMARY] and PRIMARY not in settings.regions
    if not can_follow_primary(settings):
        regions = None if item.has_external_source else [settings.dr.primary]
        return item.model_copy(update={"regions": regions}) if is_asked else item
    if is_asked or (item.regions is None and item.has_external_source):
        return item.follow_primary(_list_primaries(settings))
    if isinstance(item, VhostShovel) and _has_replicated_backlog(settings, vhost, item):
        return item.follow_primary(None)
    return item


def _has_replicated_backlog(settings: Settings, vhost: str, shovel: VhostShovel) -> bool:
    """Returns whether a shovel has an outbound queue, or exports a replicated queue.

    A returned region would send such a queue's messages that the new primary has sent already.
    """
    source = shovel.source
    exclusions = list_exclusions(settings.dr, settings.topology)
    patterns = select_patterns(exclusions, source.vhost or vhost)
    if shovel.regions is not None or patterns is None:
        return False
    if source.queue is None:
        return shovel.has_outbound_queue
    declared = settings.topology.vhosts.get(source.vhost or vhost)
    queue = None if declared is None else declared.queues.get(source.queue)
    return (
        shovel.destination.external is not None
        and queue is not None
        and queue.type == "quorum"
        and not any(matches_pattern(pattern, source.queue) for pattern in patterns)
    )


def list_failover_warnings(settings: Settings) -> Iterator[str]:
    """Says what a failover does to each link whose target is a region that can become primary."""
    if not can_follow_primary(settings):
        return
    candidates = settings.dr.candidates
    for number, link in enumerate_links(settings.links):
        if link.primary_end or not link.list_routes(link.find_vhost(settings.topology.vhosts)):
            continue
        key = name_key("links", number)
        if link.to in candidates and link.from_ not in candidates:
            remedy = "write to: primary" if is_stack_shaped() else "pass the Failover as the target"
            yield (
                f"{key}: delivers only to '{link.to}', also while that is closed, and its "
                f"messages wait while it is lost. To follow a failover, {remedy}"
            )
        elif link.to in candidates:
            yield (
                f"{key}: keeps its direction after a failover: from '{link.from_}' to "
                f"'{link.to}', whichever of them is open"
            )
