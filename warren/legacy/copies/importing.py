"""Chooses the standby copies of an imported stack whose queues can't be replicated."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from typing import Any

from warren.components.legacy.copies.link_kind import find_copy_obstacle
from warren.components.settings import Settings
from warren.components.settings.models.dr import list_application_exchanges
from warren.components.settings.models.topology.exchanges import build_exact_pattern
from warren.components.settings.models.topology.vhost import Binding, Vhost
from warren.setup.importing.notes import Notes


def check_size(settings: Settings, free_bytes: int, notes: Notes) -> bool:
    """Returns whether the copies fit into the rest of the agents' configuration, and notes it if not."""
    for name, vhost in settings.topology.vhosts.items():
        for size in _copy_sizes(name, vhost):
            free_bytes -= size * len(settings.dr.standby)
            if free_bytes < 0:
                notes.add_change(
                    ("dr",),
                    "the standby gets no copy of any message: the replay routes of so many bindings exceed a "
                    "ConfigMap. Write shape: active-passive, and list the exchanges that matter in dr.copies",
                )
                return False
    return True


def _copy_sizes(name: str, vhost: Vhost) -> Iterator[int]:
    """Yields the bytes that each copied exchange, and each route to a queue, adds to the agent
    configuration."""
    bindings: defaultdict[str, list[Binding]] = defaultdict(list)
    for item in vhost.bindings:
        bindings[item.exchange].append(item)
    for start in bindings:
        yield 1200 + 16 * len(start) + 12 * len(name)
        seen, todo = {start}, [(start, 1)]
        for exchange, depth in todo:
            for item in bindings.get(exchange, ()):
                yield len(item.routing_key) + len(str(item.arguments))
                if item.queue is not None:
                    yield 70 + 260 * depth + 4 * len(item.queue)
                elif item.to_exchange and item.to_exchange not in seen:
                    seen.add(item.to_exchange)
                    todo.append((item.to_exchange, depth + 1))


def choose_copies(settings: Settings, notes: Notes) -> dict[str, Any]:
    """Returns `dr.copies` without the exchanges that can't be copied; nothing if all can."""
    copies: list[dict[str, str]] = []
    all_copied = True
    for name, vhost in settings.topology.vhosts.items():
        reasons = {
            exchange: find_copy_obstacle(vhost, exchange)
            for exchange in list_application_exchanges(vhost)
        }
        for reason in filter(None, reasons.values()):
            all_copied = False
            notes.add_change(("dr",), f"in vhost '{name}', {reason}")
        if copied := [exchange for exchange, reason in reasons.items() if reason is None]:
            copies.append({"vhost": name, "exchanges": build_exact_pattern(copied)})
    if all_copied:
        return {}
    return {"copies": copies} if copies else {"shape": "none"}
