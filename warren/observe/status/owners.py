"""The status of the links of `FederationLink` and `ShovelLink`, whose two ends may be in different stacks."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from warren.components.shared.stack_outputs import LinkOutputs
from warren.observe.status.links import (
    LinkStatus,
    assess_link,
    assess_link_of_lost_region,
    assess_standby_link,
)
from warren.observe.status.region_query import RegionAnswers


@dataclass(frozen=True)
class QueriedStack:
    """What the regions of one stack have answered, and which of them is primary."""

    answers: Mapping[str, RegionAnswers]
    primary: str


def assess_owned_links(stacks: Sequence[QueriedStack]) -> Iterator[tuple[int, LinkStatus]]:
    """Yields each link of a link object, with the index of the stack that runs it, or else of its source."""
    holders: dict[tuple[str, str], dict[str, int]] = {}
    links: dict[tuple[str, str], LinkOutputs] = {}
    for index, stack in enumerate(stacks):
        for region, answers in stack.answers.items():
            for owner in answers.owners:
                for link in owner.links:
                    links[owner.id, link.name] = link
                    holders.setdefault((owner.id, link.name), {})[region] = index
    for key, link in sorted(links.items()):
        ends = _locate_ends(link, holders[key], stacks)
        index = ends.get(link.to, next(iter(holders[key].values())))
        yield index, _assess_owned_link(link, {name: stacks[one] for name, one in ends.items()})


def _locate_ends(
    link: LinkOutputs, holders: Mapping[str, int], stacks: Sequence[QueriedStack]
) -> dict[str, int]:
    """Returns the stack of each end. A region that has not answered is known by its name alone."""
    ends: dict[str, int] = {}
    for name in (link.from_, link.to):
        named = [index for index, stack in enumerate(stacks) if name in stack.answers]
        if name in holders or len(named) == 1:
            ends[name] = holders[name] if name in holders else named[0]
    return ends


def _assess_owned_link(link: LinkOutputs, ends: Mapping[str, QueriedStack]) -> LinkStatus:
    found = {name: stack.answers[name] for name, stack in ends.items()}
    reports = {key: value for item in found.values() for key, value in item.reports.items()}
    depths = {key: value for item in found.values() for key, value in item.depths.items()}
    bindings = {key: value for item in found.values() for key, value in item.bindings.items()}
    consumers = {key: value for item in found.values() for key, value in item.consumers.items()}
    states = {name: item.measured for name, item in found.items()}
    if any(item.region.lost for item in found.values()):
        return assess_link_of_lost_region(link, depths, states)
    if link.watch.only_while_open and link.to in ends and ends[link.to].primary != link.to:
        return assess_standby_link(link, reports)
    return assess_link(link, reports, depths, bindings, consumers, states)
