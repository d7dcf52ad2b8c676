"""What `warren status` says of messages that no standby has. Pure functions."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence

from warren.clients.stack.region import RESERVED_PREFIXES
from warren.components.shared.stack_outputs import LinkOutputs
from warren.observe.status.drift import Document
from warren.recover.detection import unprotected as inventories
from warren.recover.detection.agent_reports import States
from warren.recover.detection.clients import list_client_losses
from warren.recover.detection.replicas import is_replicated

SHOWN = 5
"""Queues that are named in one line."""


def list_uncopied_queues(
    document: Document, region: str, links: Sequence[LinkOutputs]
) -> list[str]:
    """Returns the declared queues of which no other region gets a copy, as "vhost/queue".

    Streams, auto-delete queues and queues of dead letters are left out. Of a region with links of other kinds
    nothing is said, since they may carry a queue's messages elsewhere.

    Args:
        document: the region's declared definitions.
    """
    if any(link.from_ == region and not link.watch.copies for link in links):
        return []
    copied = {
        (copy.vhost, queue)
        for link in links
        for copy in link.watch.copies
        if copy.source == region
        for queue in copy.queues
    }
    dead = {
        (item["vhost"], name)
        for kind, place in (("queues", "arguments"), ("policies", "definition"))
        for item in document.get(kind) or ()
        for key, name in (item.get(place) or {}).items()
        if key.removeprefix("x-") == "dead-letter-exchange"
    }
    sources: dict[tuple[str, str], set[tuple[str, str]]] = {}
    for item in document.get("bindings") or ():
        if item["destination_type"] == "queue":
            bound = sources.setdefault((item["vhost"], item["destination"]), set())
            bound.add((item["vhost"], item["source"]))
    found: list[str] = []
    for queue in document.get("queues") or ():
        key = (str(queue["vhost"]), str(queue["name"]))
        fed = sources.get(key)
        stream = (queue.get("arguments") or {}).get("x-queue-type") == "stream"
        passing = stream or queue.get("auto_delete")
        if not passing and key not in copied and not key[1].startswith(RESERVED_PREFIXES):
            found += [] if fed and fed <= dead else ["/".join(key)]
    return sorted(found)


def describe_uncopied_queues(queues: Sequence[str], primary: str) -> Iterator[str]:
    """Yields the lines of `warren status` about queues that no other region has a copy of."""
    if queues:
        more = f" and {len(queues) - SHOWN} more" if len(queues) > SHOWN else ""
        yield (
            f"no standby protects {', '.join(queues[:SHOWN])}{more}: messages there are lost with "
            f"{primary}. {inventories.suggest_protection(is_replicated=False)}"
        )


def describe_inventories(
    serving: Sequence[str],
    judged_standbys: Collection[str],
    links: Sequence[LinkOutputs],
    states: States,
) -> Iterator[str]:
    """Yields what `status` says of unprotected queues, besides the standbys' readiness.

    Args:
        serving: regions whose consumers can get their messages.
        judged_standbys: those whose readiness names such messages.
        states: reports of the agents.
    """
    remedies: set[str] = set()
    for source in serving:
        for standby in states:
            if (found := inventories.find_inventory(source, standby, states)) is None:
                continue
            yield from inventories.list_notes(found, source, standby)
            if found.nonempty_queues and standby not in judged_standbys:
                yield (
                    f"{standby} lacks {inventories.describe_total(found.nonempty_queues)} "
                    f"in {source}"
                )
            if any(item.reason != inventories.LEFT_OUT for item in found.queues):
                remedies.add(
                    inventories.suggest_protection(
                        is_replicated=is_replicated(links, source, standby)
                    )
                )
    for closed in sorted(states.keys() - set(serving)):
        found = inventories.find_inventory(closed, serving[0], states) if serving else None
        if found and (waiting := [item for item in found.nonempty_queues if item.messages]):
            yield (
                f"{closed} holds {inventories.describe_total(waiting)} that {serving[0]} lacks. "
                f"Consumers get them when {closed} is open again"
            )
    yield from sorted(remedies)


def describe_client_losses(serving: Sequence[str], states: States) -> Iterator[str]:
    """Yields what `status` says of retained messages, and of streams whose readers could lose their place."""
    for source in serving:
        for standby in inventories.list_standbys(states.get(source)):
            losses = list_client_losses(source, standby, states, is_active_active=len(serving) > 1)
            yield from (f"a promotion of {standby} would not carry {text}" for text in losses)


def describe_unlinked_standbys(
    standbys: Iterable[str], links: Sequence[LinkOutputs]
) -> Iterator[str]:
    """Yields what `status` says of standbys without any link, whether or not the stack declares queues."""
    for name in standbys:
        if not any(name in (link.from_, link.to) for link in links):
            yield f"standby {name} protects nothing, since it has no link (docs/replication.md)"
