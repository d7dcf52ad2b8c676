"""Warnings about `dr.synchronous`: where it promises less than it seems to."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.settings.models.dr import SynchronousQueues, list_exclusions, select_patterns
from warren.components.settings.models.stack import Settings
from warren.components.settings.rabbitmq.patterns import matches_pattern
from warren.components.settings.validation.suggestions import suggest_similar
from warren.components.shared.argument_names import name_key


def list_synchronous_warnings(settings: Settings) -> Iterator[str]:
    """Yields messages that begin with the key's path."""
    synchronous = settings.dr.synchronous
    if synchronous is None:
        return
    if synchronous.without_standby == "continue" and settings.dr.automatic is None:
        yield (
            f"{name_key('dr.synchronous.without_standby')}: with continue and no third voter, a failover "
            "from a lost primary can't prove that it had not gone on alone. Write refuse, or add "
            f"{name_key('dr.automatic')}"
        )
    for number, item in enumerate(synchronous.queues):
        key = name_key("dr.synchronous.queues", number)
        vhosts = settings.topology.vhosts
        if item.vhost is not None and item.vhost not in vhosts:
            yield (
                f"{key}.vhost: the stack does not declare '{item.vhost}', and a wrong name protects "
                f"nothing. Correct or declare it{suggest_similar(item.vhost, list(vhosts))}"
            )
        elif uncovered := ", ".join(_list_uncovered_queues(item, settings)):
            yield (
                f"{key}: matches {uncovered}, whose confirms do not wait for a standby. Write a pattern in "
                "`queues` that leaves them out, or use replicated quorum queues"
            )


def _list_uncovered_queues(item: SynchronousQueues, settings: Settings) -> Iterator[str]:
    exclusions = list_exclusions(settings.dr, settings.topology)
    for vhost in [item.vhost] if item.vhost else settings.topology.vhosts:
        excluded = select_patterns(exclusions, vhost)
        for name, queue in settings.topology.vhosts[vhost].queues.items():
            if not matches_pattern(item.queues or "", name):
                continue
            shown = name if item.vhost else f"{vhost}/{name}"
            if queue.type != "quorum":
                yield f"{shown} ({queue.type})"
            elif excluded is None or any(matches_pattern(pattern, name) for pattern in excluded):
                yield f"{shown} (not replicated)"
