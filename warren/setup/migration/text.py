"""A migration as text: its queues, what needs attention, and the next step."""

from __future__ import annotations

from collections.abc import Iterator

from warren.observe.status.parameters import WRONG_HOST
from warren.project.listing import format_table, join_first
from warren.project.suggestions import suggest_command
from warren.setup.migration.state import MigratingQueue, MigrationState, QueueCounts

_ROWS = 30

_KINDS = {
    "drained": "Not federated; their consumers get messages from {old} after 'drain'",
    "stream": "Streams keep their history in {old}; move their publishers first, then read them to the end",
    "temporary": "Temporary queues get what is published on their own side; move their consumers and "
    "publishers together",
    "missing": "Not in {primary}; declare them in the stack file, or empty them in {old}",
}


def format_migration(state: MigrationState) -> str:
    """Formats the phase, the table of queues and the notes."""
    head = f"Migration from {state.old} to {state.primary}: {state.phase}"
    return "\n".join([head, "", *_format_table(state), "", *list_migration_notes(state)])


def _format_table(state: MigrationState) -> Iterator[str]:
    def format_counts(side: QueueCounts | None) -> tuple[str, str]:
        if side is None:
            return "-", "-"
        return "?" if side.messages is None else str(side.messages), str(side.consumers)

    queues = sorted(state.queues, key=lambda x: (not x.fault, x.old == QueueCounts(0, 0)))
    rows = [
        (
            "queue",
            f"messages in {state.old}",
            "consumers",
            f"in {state.primary}",
            "consumers",
            "link",
        ),
        *(
            (str(x), *format_counts(x.old), *format_counts(x.new), _describe_carrier(x))
            for x in queues[:_ROWS]
        ),
    ]
    yield from format_table(rows)
    if len(queues) > _ROWS:
        yield f"and {len(queues) - _ROWS} more; --json has all"


def _describe_carrier(queue: MigratingQueue) -> str:
    return f"{queue.link} ({queue.fault})" if queue.fault else queue.link or "-"


def list_migration_notes(state: MigrationState) -> Iterator[str]:
    """Yields who still uses the old cluster, and what does not move by itself."""
    clients = [f"{client} ({count})" for client, count in state.clients.items()]
    yield f"Connected to {state.old}: {join_first(clients) or 'no application'}"
    for kind, sentence in _KINDS.items():
        if queues := [queue for queue in state.queues if queue.kind == kind and not queue.link]:
            yield f"{sentence.format(old=state.old, primary=state.primary)}: {join_first(queues)}"
    if state.delayed:
        yield warn_of_delays(state)
    if any(WRONG_HOST in queue.fault for queue in state.queues):
        yield (
            f"The certificate of {state.old} does not match its name. A wildcard certificate needs "
            "RabbitMQ 4.3.6 or later in the stack"
        )
    if state.other_vhosts:
        yield (
            f"Vhosts that stay in {state.old}, since the stack lacks them: "
            f"{join_first(state.other_vhosts)}"
        )


def warn_of_delays(state: MigrationState) -> str:
    """Says that delayed messages can't be counted."""
    return (
        f"Delayed messages on the other brokers of {state.old} can't be seen; finish only when the longest "
        f"delay has passed since the last publish to: {join_first(list(state.delayed))}"
    )


def advise_next_step(state: MigrationState, command: str) -> str:
    """Says what to do now. `command` is `warren migrate` with this user's options."""
    old, new, needed = state.old, state.primary, list(state.describe_remaining_use())
    consumed = [queue for queue in state.queues if queue.is_movable and queue.old.consumers]
    undrained = [queue for queue in state.queues if queue.needs_drain]
    starved = [queue for queue in undrained if queue.new and queue.new.consumers]
    advice: list[tuple[object, str]] = [
        (
            any(queue.fault for queue in state.queues),
            f"some links do not run, and keep trying. Check warren:external.{old}: docs/links.md",
        ),
        (state.phase == "stopped", f"to let consumers move: {command} start"),
        (
            state.phase == "finished" and needed,
            f"{old} is in use again ({join_first(needed)}): {command} start",
        ),
        (
            state.phase == "finished",
            f"remove warren:migration, warren:external.{old} and its secret from the stack file, and run "
            f"{suggest_command('warren up')}",
        ),
        (
            state.phase == "returning",
            f"point consumers at {old}, then publishers. When the queues in {new} are empty: {command} stop",
        ),
        (
            starved,
            f"the consumers of {join_first(starved)} in {new} get nothing from {old}: {command} drain",
        ),
        (consumed, f"point the consumers of {join_first(consumed)} at {new}"),
        (state.clients, f"point the publishers at {new}"),
        (undrained, f"nobody consumes {join_first(undrained)}: {command} drain"),
        (needed, f"wait, or empty what can't move: {join_first(needed)}"),
    ]
    return next((text for applies, text in advice if applies), f"{command} finish")
