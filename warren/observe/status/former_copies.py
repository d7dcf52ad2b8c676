"""The queues and streams that the standby copies of warren 0.11.0 have left in a region.

They may have the only copy of a message, and applications can't read them. So `status` names each one for as
long as it holds messages.
"""

from __future__ import annotations

import re
from dataclasses import dataclass

from warren.clients.rabbitmq import Management
from warren.clients.stack.queues import QUEUES_WITH_STATISTICS, index_message_counts
from warren.components.shared.json_types import JsonMapping
from warren.project.printable import escape_controls, quote_for_shell

_CONTENTS = {
    r"warren\.copy\.": "a standby copy of another region's messages, also of acknowledged ones",
    # A shovel's outbound queue has the same prefix.
    r"warren\.tee\.[^.]+\.(?!shovel:)": "messages for a standby copy, also acknowledged ones, which expire",
    r"warren\.leftovers\.": "messages that were quarantined after a promotion",
    r"warren\.leftovers-expired\.": "quarantined messages that have expired",
}
"""What such a queue holds, by the start of its name."""


@dataclass(frozen=True)
class FormerCopy:
    """A queue or stream of the standby copies.

    Attributes:
        messages: how many it holds; None if the brokers do not say.
        declared: whether the deployed stack still has it, and so still needs it.
    """

    vhost: str
    queue: str
    messages: int | None
    declared: bool

    def describe(self, in_broker: str) -> str:
        """Returns a note with the remedy; `in_broker` begins a command that runs in a broker."""
        count = "an unknown number of" if self.messages is None else self.messages
        place = escape_controls(f"{self.queue} in vhost {self.vhost}")
        head = f"{place} holds {count} message(s): {_find_contents(self.queue)}"
        if self.declared:
            return f"{head}. The deployed stack still has standby copies: see docs/upgrading.md"
        shovel = "a shovel"
        if self.queue.startswith("warren.copy."):
            shovel += " with x-stream-offset: first in its src-consumer-args"
        return (
            f"{head}. To deliver them, use {shovel}. When nobody needs them: {in_broker} rabbitmqctl --vhost "
            f"{quote_for_shell(self.vhost)} delete_queue {quote_for_shell(self.queue)}"
        )


def _find_contents(queue: str) -> str | None:
    return next((text for start, text in _CONTENTS.items() if re.match(start, queue)), None)


def is_former_copy(queue: str) -> bool:
    """Whether a queue's name is one that only the standby copies gave."""
    return _find_contents(queue) is not None


def _list_names(definitions: JsonMapping) -> set[tuple[str, str]]:
    queues = definitions.get("queues") or ()
    return {(item["vhost"], item["name"]) for item in queues if is_former_copy(item["name"])}


def read_former_copies(
    administrator: Management, live: JsonMapping, declared: JsonMapping
) -> list[FormerCopy]:
    """Returns those that hold messages, or may. It asks the brokers only if the region has any.

    Args:
        live: the region's exported definitions.
        declared: the region's declared definitions.
    """
    if not (names := _list_names(live)):
        return []
    counts = index_message_counts(administrator.get(QUEUES_WITH_STATISTICS) or [])
    still_declared = _list_names(declared)
    return [
        FormerCopy(*name, counts.get(name), name in still_declared)
        for name in sorted(names)
        if counts.get(name) != 0
    ]
