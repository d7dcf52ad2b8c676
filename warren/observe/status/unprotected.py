"""What `warren status` says of messages that no standby has. Pure functions."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence

from warren.components.shared.stack_outputs import LinkOutputs
from warren.recover.detection import unprotected as inventories
from warren.recover.detection.agent_reports import States
from warren.recover.detection.clients import list_client_losses
from warren.recover.detection.replicas import is_replicated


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
    needs_remedy = False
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
            if is_replicated(links, source, standby):
                needs_remedy |= any(item.reason != inventories.LEFT_OUT for item in found.queues)
    for closed in sorted(states.keys() - set(serving)):
        found = inventories.find_inventory(closed, serving[0], states) if serving else None
        if found and (waiting := [item for item in found.nonempty_queues if item.messages]):
            yield (
                f"{closed} holds {inventories.describe_total(waiting)} that {serving[0]} lacks. "
                f"Consumers get them when {closed} is open again"
            )
    if needs_remedy:
        yield inventories.PROTECTION_REMEDY


def describe_client_losses(serving: Sequence[str], states: States) -> Iterator[str]:
    """Yields what `status` says of streams whose readers could lose their place."""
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
