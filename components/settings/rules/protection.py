"""Judges which declared queues have their messages after a failover, and why the others do not.

The warnings of a plan, comparisons and the report of an import all use this judgement.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass
from typing import Any, Literal, Protocol, get_args

from warren.components.settings.models.dr import Dr, list_exclusions, select_patterns
from warren.components.settings.models.links.base import LinkBase
from warren.components.settings.models.topology.deployed_policies import compute_queue_settings
from warren.components.settings.models.topology.topology import (
    Topology,
    is_in_region,
    topology_in_region,
)
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.patterns import matches_pattern
from warren.components.shared.argument_names import is_stack_shaped, name_key
from warren.components.shared.standby_copies import COPIES_COMPONENTS, import_copies_hooks

Cause = Literal[
    "classic",
    "stream",
    "expires",
    "regional",
    "unbound",
    "celery",
    "dead-letter-exchange",
    "dead-letter-key",
    "exchange-type",
    "alternate-exchange",
    "left-out",
    "no-copy",
    "temporary",
    "excluded",
]


_TEXTS: Mapping[Cause, tuple[str, str]] = {
    "classic": (
        "a failover fills only quorum queues, not classic ones",
        "Use type: quorum, without the arguments that only classic queues have, such as x-max-priority; "
        "an existing queue has to be drained and deleted first. With dr.replicate: queues, "
        "converted: true lets applications declare it as before (docs/converted-queues.md)",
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
}
"""The reason and the remedy of each cause."""

UNDECLARED = (
    "standby copies hold only what is published to declared exchanges, for declared queues. Messages sent "
    "through the default exchange (as Celery, Dramatiq and RabbitMQ's tutorials do), and those of queues "
    "that only applications declare, are in no copy. Write dr.replicate: queues, which protects every "
    "quorum queue (docs/replication.md)"
)
"""The warning about messages that no standby copy holds, and that the stack file does not show."""


_NAMED = 40
"""How many queues or exchanges one sentence names."""


@dataclass(frozen=True)
class Gap:
    """Queues of one vhost that lack messages after a failover, for the same cause.

    Attributes:
        exchanges: the exchanges that lead to these queues and are not copied, if those are the cause.
        partial: whether the queues also get messages that are copied.
    """

    vhost: str
    cause: Cause
    queues: tuple[str, ...]
    exchanges: tuple[str, ...] = ()
    partial: bool = False

    @property
    def reason(self) -> str:
        """Why the messages are missing, as a clause."""
        return self._format_template(_find_texts(self.cause)[0])

    @property
    def remedy(self) -> str:
        """What protects the queues, as a sentence without its full stop."""
        return self._format_template(_find_texts(self.cause)[1])

    def describe(self) -> str:
        """Returns the queues with the reason and the remedy."""
        extent = "all messages" if self.partial else "the messages"
        return (
            f"no standby gets {extent} of {format_names('queue', self.queues)} in vhost '{self.vhost}': "
            f"{self.reason}. {self.remedy}"
        )

    def _format_template(self, text: str) -> str:
        them = "it" if len(self.exchanges) == 1 else "them"
        return text.format(exchanges=format_names("exchange", self.exchanges), them=them)


@dataclass(frozen=True)
class Protection:
    """What a failover does for the declared queues.

    Attributes:
        protected: by vhost, the queues for which every declared route is copied.
        gaps: all other queues. A queue can be in several.
    """

    protected: Mapping[str, Sequence[str]]
    gaps: Sequence[Gap]

    def to_json(self) -> dict[str, Any]:
        """Returns the judgement with all names, and the reason and remedy of each gap."""
        gaps = [{**asdict(gap), "reason": gap.reason, "remedy": gap.remedy} for gap in self.gaps]
        return {"protected": dict(self.protected), "gaps": gaps}


class CopiesProtectionHooks(Protocol):
    """The module `protection` of the copies."""

    TEXTS: Mapping[Cause, tuple[str, str]]

    def list_sources(self, links: Sequence[LinkBase]) -> set[str]:
        """Returns the regions whose messages are copied to others."""
        ...

    def find_gaps(
        self, dr: Dr, name: str, vhost: Vhost, links: Sequence[LinkBase]
    ) -> Iterator[Gap]:
        """Yields the gaps of a region's vhost that is not replicated, and has these outgoing links."""
        ...


def _import_copies_protection() -> CopiesProtectionHooks:
    return import_copies_hooks(COPIES_COMPONENTS, "protection")


def _find_texts(cause: Cause) -> tuple[str, str]:
    return _TEXTS.get(cause) or _import_copies_protection().TEXTS[cause]


def _find_gaps(dr: Dr, name: str, vhost: Vhost, links: Sequence[LinkBase]) -> Iterator[Gap]:
    if dr.replicates_queues:
        yield from _find_unreplicated(dr, name, vhost)
    else:
        yield from _import_copies_protection().find_gaps(dr, name, vhost, links)


def judge_protection(dr: Dr, links: Sequence[LinkBase], topology: Topology) -> Protection:
    """Judges each queue of the regions that applications publish in. `links` includes those of the shape."""
    sources = {dr.primary}
    if dr.shape == "active-active":
        sources |= {*dr.candidates, *_import_copies_protection().list_sources(links)}
    judged: dict[str, set[str]] = {name: set() for name in topology.vhosts}
    groups: dict[tuple[str, Cause, bool], tuple[set[str], set[str]]] = {}
    for source in sorted(sources):
        for name, vhost in topology_in_region(topology, source).vhosts.items():
            judged[name].update(vhost.queues)
            outbound = [link for link in links if (link.from_, link.vhost) == (source, name)]
            for gap in _find_gaps(dr, name, vhost, outbound):
                queues, exchanges = groups.setdefault(
                    (name, gap.cause, gap.partial), (set(), set())
                )
                queues.update(gap.queues)
                exchanges.update(gap.exchanges)
    gaps = [
        Gap(name, cause, tuple(sorted(queues)), tuple(sorted(exchanges)), partial)
        for (name, cause, partial), (queues, exchanges) in groups.items()
    ]
    gaps.sort(key=lambda gap: (gap.vhost, gap.partial, get_args(Cause).index(gap.cause)))
    for gap in gaps:
        judged[gap.vhost].difference_update(gap.queues)
    return Protection({name: sorted(queues) for name, queues in judged.items() if queues}, gaps)


def list_protection_warnings(
    dr: Dr, links: Sequence[LinkBase], topology: Topology
) -> Iterator[str]:
    """Yields warnings about the queues that a failover misses, and about standbys without any link.

    A stack that asks for no protection gets no warning about its queues, nor does any about temporary queues
    or those in `dr.exclude`.
    """
    if dr.shape != "none" or _import_copies_protection().list_sources(links):
        key = "links" if dr.shape == "none" else "dr.copies" if dr.copies else "dr.shape"
        key = "dr.replicate" if dr.replicates_queues else key
        for gap in judge_protection(dr, links, topology).gaps:
            if gap.cause not in ("temporary", "excluded"):
                own = key if is_stack_shaped() else name_key("topology.vhosts", gap.vhost, "queues")
                yield f"{own}: {gap.describe()}"
    yield from (f"dr.standby: {text}" for text in describe_unlinked_standbys(dr, links))


def describe_unlinked_standbys(dr: Dr, links: Sequence[LinkBase]) -> Iterator[str]:
    """Says of each standby without a link what that means."""
    for name in dr.standby:
        if not any(name in (link.from_, link.to) for link in links):
            yield (
                f"'{name}' protects nothing, since it has no link: all messages are lost with "
                f"'{dr.primary}'. Without links fencing is off too, so `warren failover` refuses to "
                "run. Write dr.shape: active-passive, with dr.replicate: queues or a declared exchange "
                "with a bound queue"
            )


def format_names(noun: str, names: Sequence[str]) -> str:
    """Returns a phrase such as "queues 'a', 'b'", which counts the names that are too many to read."""
    shown = ", ".join(f"'{name}'" for name in names[:_NAMED])
    rest = f" and {len(names) - _NAMED} more" if len(names) > _NAMED else ""
    return f"{noun}{'' if len(names) == 1 else 's'} {shown}{rest}"


def _find_unreplicated(dr: Dr, name: str, vhost: Vhost) -> Iterator[Gap]:
    """Yields a gap for each queue that the replication of queues does not take."""
    patterns = select_patterns(list_exclusions(dr, Topology()), name)
    for queue, declared in vhost.queues.items():
        if patterns is None or any(matches_pattern(pattern, queue) for pattern in patterns):
            yield Gap(name, "excluded", (queue,))
        elif (cause := find_intrinsic_cause(vhost, queue)) not in (None, "expires", "stream"):
            yield Gap(name, cause, (queue,))
        elif not all(is_in_region(declared, region) for region in dr.candidates):
            yield Gap(name, "regional", (queue,))


def find_intrinsic_cause(vhost: Vhost, name: str) -> Cause | None:
    """Returns why a queue has no messages after a failover, whichever exchanges are copied."""
    queue = vhost.queues[name]
    if queue.auto_delete or not queue.durable:
        return "temporary"
    if queue.type != "quorum":
        return queue.type
    return "expires" if "expires" in compute_queue_settings(vhost, name) else None


def list_expiring_queues(region: str, topology: Topology) -> list[tuple[str, str]]:
    """Returns vhost and name of a region's queues that expire without consumers, as they do in a standby."""
    return sorted(
        (name, queue)
        for name, vhost in topology_in_region(topology, region).vhosts.items()
        for queue in vhost.queues
        if find_intrinsic_cause(vhost, queue) == "expires"
    )
