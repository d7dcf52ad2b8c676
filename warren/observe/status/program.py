"""The status of a program: of each estate, each `Failover` and each other cluster, with the links between."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.observe.status.region_query import RegionAnswers
from warren.observe.status.status import add_owned_links, assess_stack, query_stack
from warren.observe.status.status_model import StackStatus


def fetch_program_status(
    name: str,
    stacks: Sequence[StackOutputs[str]],
    unread: Mapping[str, WarrenError],
    directory: Path,
) -> StackStatus:
    """Returns the status of all stacks as one, which has each in `parts`.

    Args:
        name: the Pulumi stack's name; "" if unknown.
        unread: other regions that were asked for, and why nothing is known of them.
    """
    stacks = sorted(stacks, key=lambda stack: (-len(stack.regions), stack.primary))

    def query(stack: StackOutputs[str]) -> dict[str, RegionAnswers]:
        # A lone cluster has no other region that could hear of its return.
        return query_stack(stack, directory, returned=len(stack.regions) > 1)

    with ThreadPoolExecutor(len(stacks)) as pool:
        answers = list(pool.map(query, stacks))
    parts = add_owned_links(
        [assess_stack(name, *pair, None) for pair in zip(stacks, answers, strict=True)], answers
    )
    counts = Counter(region for stack in stacks for region in stack.regions)

    def merge[Item](select: Callable[[StackStatus], Mapping[str, Item]]) -> dict[str, Item]:
        return {
            stack.regions[region].cluster_name if counts[region] > 1 else region: item
            for stack, part in zip(stacks, parts, strict=True)
            for region, item in select(part).items()
        }

    return replace(
        parts[0],
        regions=merge(lambda part: part.regions),
        failover=merge(lambda part: part.failover),
        voters=merge(lambda part: part.voters),
        links=[link for part in parts for link in part.links],
        unfinished=next(filter(None, (part.unfinished for part in parts)), None),
        general=[
            *(f"{region}: {error}" for region, error in unread.items()),
            *(text for part in parts for text in part.general),
        ],
        notes=[text for part in parts for text in part.notes],
        parts=parts,
    )
