"""Queues and vhosts that are no longer declared, and that the topology job has kept.

The job lists them in a global parameter (`warren_topology_kept.erl`), and only runs when the topology
changes. So `status` names them, and `up` runs the job again when one of them can go.
"""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from urllib.parse import unquote

from warren.clients.rabbitmq import Management
from warren.clients.stack.queues import QUEUES_WITH_STATISTICS, read_message_count
from warren.clients.stack.region import RESERVED_PREFIXES, api_path
from warren.components.shared.json_types import JsonMapping
from warren.observe.status.former_copies import is_former_copy
from warren.project.printable import quote_for_shell
from warren.project.suggestions import suggest_command

PARAMETER = "warren_kept"

_SHOWN = 5


@dataclass(frozen=True)
class KeptObjects:
    """What a region has kept, as text.

    Attributes:
        problems: vhosts in which messages of applications wait.
        notes: other vhosts, and queues of declared vhosts.
        removable: what the job would delete now.
    """

    problems: list[str] = field(default_factory=list[str])
    notes: list[str] = field(default_factory=list[str])
    removable: list[str] = field(default_factory=list[str])


def read_kept(administrator: Management, kubectl: str) -> KeptObjects:
    """Reads what a region has kept.

    Args:
        administrator: the management API; other users may have no permission in a kept vhost.
        kubectl: the beginning of a command that runs in one of the region's brokers.
    """
    entries = (administrator.get(api_path("global-parameters", PARAMETER)) or {}).get("value")
    if not entries:
        return KeptObjects()
    vhosts = {item["name"] for item in administrator.get("/api/vhosts?columns=name") or ()}
    queues: Sequence[JsonMapping] = administrator.get(QUEUES_WITH_STATISTICS) or []
    return describe_kept(entries, vhosts, queues, kubectl)


def describe_kept(
    entries: Mapping[str, JsonMapping],
    vhosts: set[str],
    queues: Sequence[JsonMapping],
    kubectl: str,
) -> KeptObjects:
    """Compares the job's list with the live vhosts and queues."""
    reasons = {tuple(map(unquote, key.split("/")[3:])): entry for key, entry in entries.items()}
    live = {(queue["vhost"], queue["name"]): queue for queue in queues}
    kept = KeptObjects()
    for names, entry in sorted(reasons.items()):
        if len(names) == 1:
            inside = [queue for queue in queues if queue["vhost"] == names[0]]
            if names[0] not in vhosts or not inside:
                kept.removable.append(f"vhost {names[0]}")
            if names[0] in vhosts:
                waiting = any(_has_waiting_messages(queue) for queue in inside)
                text = _describe_vhost(names[0], inside, kubectl)
                (kept.problems if waiting else kept.notes).append(text)
            continue
        queue = live.get((names[0], names[1]))
        if _can_be_deleted(queue, entry):
            kept.removable.append(f"queue {names[1]} in vhost {names[0]}")
        is_named_elsewhere = names[:1] in reasons or is_former_copy(names[1])
        if queue is not None and _is_in_use(queue) and not is_named_elsewhere:
            kept.notes.append(_describe_queue(queue, kubectl))
    return kept


def _has_waiting_messages(queue: JsonMapping) -> bool:
    return bool(queue.get("messages")) and not queue["name"].startswith(RESERVED_PREFIXES)


def _can_be_deleted(queue: JsonMapping | None, entry: JsonMapping) -> bool:
    if queue is None:
        return True  # it was deleted by hand, and what it needed is still there
    return entry["reason"] == "in_use" and not _is_in_use(queue)


def _is_in_use(queue: JsonMapping) -> bool:
    return queue.get("messages") != 0 or bool(queue.get("consumers"))


def _count_messages(queue: JsonMapping) -> str:
    count = read_message_count(queue)
    return "an unknown number of messages" if count is None else f"{count} message(s)"


def _describe_queue(queue: JsonMapping, kubectl: str) -> str:
    vhost, name = queue["vhost"], queue["name"]
    command = (
        f"{kubectl} rabbitmqctl --vhost {shlex.quote(vhost)} delete_queue {quote_for_shell(name)}"
    )
    kind = "stream" if queue.get("type") == "stream" else "queue"
    head = (
        f"{kind} {name} in vhost {vhost} is no longer declared, and holds {_count_messages(queue)}"
    )
    if kind == "stream" or name.startswith(RESERVED_PREFIXES):
        return f"{head}. When nobody needs them: {command}"
    consumers = f". It has {queue['consumers']} consumer(s)" if queue.get("consumers") else ""
    return (
        f"{head}{consumers}. When it is empty and unused, run "
        f"{suggest_command('warren up')}. If your consumers may no longer read it, declare it again without "
        f"bindings. To delete it now: {command}"
    )


def _describe_vhost(vhost: str, queues: Sequence[JsonMapping], kubectl: str) -> str:
    head, up = f"vhost {vhost} is no longer declared", suggest_command("warren up")
    command = f"{kubectl} rabbitmqctl delete_vhost {shlex.quote(vhost)}"
    if queues:
        return (
            f"{head}, and is kept for {', '.join(_list_queues(queues))}. Nothing is replicated "
            f"any more. Consume the messages, then run {up}. To discard them: {command}"
        )
    return f"{head}, and has no queues. To remove it: {up}"


def _list_queues(queues: Sequence[JsonMapping]) -> Iterator[str]:
    fullest = sorted(queues, key=lambda queue: -(queue.get("messages") or 0))
    yield from (f"{queue['name']} ({_count_messages(queue)})" for queue in fullest[:_SHOWN])
    if len(queues) > _SHOWN:
        yield f"{len(queues) - _SHOWN} more queues"
