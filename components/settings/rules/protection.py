"""Judges which declared queues have their messages after a failover, and why the others do not.

The warnings of a plan, comparisons and the report of an import all use this judgement.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass
from typing import Any, Literal, get_args

from warren.components.settings.models.dr import Dr, list_exclusions, select_patterns
from warren.components.settings.models.links.base import LinkBase
from warren.components.settings.models.topology.queues import Queue
from warren.components.settings.models.topology.topology import (
    Topology,
    is_in_region,
    topology_in_region,
)
from warren.components.settings.rabbitmq.patterns import matches_pattern
from warren.components.shared.argument_names import name_key

Cause = Literal["classic", "regional", "temporary", "excluded", "no-replica"]

_TEXTS: Mapping[Cause, tuple[str, str]] = {
    "classic": (
        "a failover fills only quorum queues, not classic ones",
        "Use type: quorum, without the arguments that only classic queues have, such as x-max-priority; "
        "an existing queue has to be drained and deleted first. With "
        "converted: true, applications can declare it as before (docs/converted-queues.md)",
    ),
    "regional": (
        "`regions` leaves out a standby",
        "Add a standby to `regions`, or remove that key",
    ),
    "temporary": (
        "transient and auto-delete queues do not outlive their brokers or consumers",
        "Use a quorum queue for messages that have to survive",
    ),
    "excluded": ("dr.exclude leaves that out of the replication", "Narrow dr.exclude"),
    "no-replica": ("no region keeps a replica", "Write dr.standby without dr.shape: none"),
}
"""The reason and the remedy of each cause."""

_NAMED = 40
"""How many queues one sentence names."""


@dataclass(frozen=True)
class Gap:
    """Queues of one vhost that lack messages after a failover, for the same cause."""

    vhost: str
    cause: Cause
    queues: tuple[str, ...]

    @property
    def reason(self) -> str:
        """Why the messages are missing, as a clause."""
        return _TEXTS[self.cause][0]

    @property
    def remedy(self) -> str:
        """What protects the queues, as a sentence without its full stop."""
        return _TEXTS[self.cause][1]

    def describe(self) -> str:
        """Returns the queues with the reason and the remedy."""
        return (
            f"no standby gets the messages of {format_names('queue', self.queues)} in vhost "
            f"'{self.vhost}': {self.reason}. {self.remedy}"
        )


@dataclass(frozen=True)
class Protection:
    """What a failover does for the declared queues.

    Attributes:
        protected: by vhost, the queues that are replicated.
        gaps: all other queues. A queue can be in several.
    """

    protected: Mapping[str, Sequence[str]]
    gaps: Sequence[Gap]

    def to_json(self) -> dict[str, Any]:
        """Returns the judgement with all names, and the reason and remedy of each gap."""
        gaps = [{**asdict(gap), "reason": gap.reason, "remedy": gap.remedy} for gap in self.gaps]
        return {"protected": dict(self.protected), "gaps": gaps}


def judge_protection(dr: Dr, _links: Sequence[LinkBase], topology: Topology) -> Protection:
    """Judges each queue of the regions that applications publish in.

    `plan --against` calls this function of another commit too, and that of 0.11.0 needs the links.
    """
    sources = dr.candidates if dr.shape == "active-active" else (dr.primary,)
    exclusions = list_exclusions(dr, Topology())
    judged: dict[str, set[str]] = {name: set() for name in topology.vhosts}
    groups: dict[tuple[str, Cause], set[str]] = {}
    for source in sources:
        for name, vhost in topology_in_region(topology, source).vhosts.items():
            judged[name].update(vhost.queues)
            patterns = select_patterns(exclusions, name)
            for key, queue in vhost.queues.items():
                if cause := _find_cause(dr, key, queue, patterns):
                    groups.setdefault((name, cause), set()).add(key)
    gaps = [Gap(name, cause, tuple(sorted(queues))) for (name, cause), queues in groups.items()]
    gaps.sort(key=lambda gap: (gap.vhost, get_args(Cause).index(gap.cause)))
    for gap in gaps:
        judged[gap.vhost].difference_update(gap.queues)
    return Protection({name: sorted(queues) for name, queues in judged.items() if queues}, gaps)


def _find_cause(dr: Dr, name: str, queue: Queue, excluded: Sequence[str] | None) -> Cause | None:
    """Returns why a queue is not replicated. `excluded` has patterns, or None for the whole vhost."""
    if not dr.replicates_queues:
        return "no-replica"
    if excluded is None or any(matches_pattern(pattern, name) for pattern in excluded):
        return "excluded"
    if queue.auto_delete or not queue.durable:
        return "temporary"
    if queue.type == "classic":
        return "classic"
    return None if all(is_in_region(queue, region) for region in dr.candidates) else "regional"


def list_protection_warnings(
    dr: Dr, links: Sequence[LinkBase], topology: Topology
) -> Iterator[str]:
    """Yields warnings about the queues that a failover misses, and about standbys without any link.

    A stack that asks for no protection gets no warning about its queues, nor does any about temporary queues
    or those in `dr.exclude`.
    """
    for gap in judge_protection(dr, links, topology).gaps:
        if gap.cause in ("classic", "regional"):
            key = name_key("topology.vhosts", gap.vhost, "queues")
            yield f"{key}: {gap.describe()}"
    yield from (f"dr.standby: {text}" for text in describe_unlinked_standbys(dr, links))


def describe_unlinked_standbys(dr: Dr, links: Sequence[LinkBase]) -> Iterator[str]:
    """Says of each standby without a link what that means."""
    for name in dr.standby:
        if not any(name in (link.from_, link.to) for link in links):
            yield (
                f"'{name}' protects nothing, since it has no link: all messages are lost with "
                f"'{dr.primary}', and `warren failover` refuses to run. Remove dr.shape: none"
            )


def format_names(noun: str, names: Sequence[str]) -> str:
    """Returns a phrase such as "queues 'a', 'b'", which counts the names that are too many to read."""
    shown = ", ".join(f"'{name}'" for name in names[:_NAMED])
    rest = f" and {len(names) - _NAMED} more" if len(names) > _NAMED else ""
    return f"{noun}{'' if len(names) == 1 else 's'} {shown}{rest}"
