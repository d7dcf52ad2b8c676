"""Message counts and shovels of a running region."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from warren.clients.rabbitmq import Management
from warren.clients.stack.region import api_path
from warren.components.shared.json_types import JsonMapping

NO_LEADER = ("down", "minority", "stopped", "crashed", "unresponsive")

QUEUES_WITH_STATISTICS = "/api/queues?columns=vhost,name,type,state,messages,consumers"
"""The only list in which streams have a length."""

SMALLEST_JUMP = 10_000_000_000
"""The fewest offsets that a stream leaves out at a failover (`warren_replication_placement`)."""

Shovels = frozenset[tuple[str, str]]


def read_message_count(queue: JsonMapping) -> int | None:
    """Returns a listed queue's messages; None if unknown.

    RabbitMQ gives a stream's offsets as its messages, and so counts a jump too.
    """
    number = queue.get("messages")
    if not isinstance(number, int) or (queue.get("type") == "stream" and number >= SMALLEST_JUMP):
        return None
    return number


def index_message_counts(listed: Iterable[JsonMapping]) -> dict[tuple[str, str], int | None]:
    """Returns the message counts by vhost and queue, from a list of queues with totals."""
    found: dict[tuple[str, str], int | None] = {}
    for item in listed:
        number = None if item.get("state") in NO_LEADER else read_message_count(item)
        found[str(item["vhost"]), str(item["name"])] = number
    return found


SETTLED_SECONDS = 8.0
"""Time after which message counts show a change: a quorum queue's leader reports every five seconds."""


def list_shovels(management: Management) -> Shovels:
    """Returns the vhost and name of all shovels. RabbitMQ deletes those that have finished."""
    found: Sequence[JsonMapping] = management.get(api_path("parameters", "shovel")) or []
    return frozenset((str(item["vhost"]), str(item["name"])) for item in found)


def delete_shovel(management: Management, vhost: str, name: str) -> None:
    """Deletes a shovel, if it exists."""
    management.delete(api_path("parameters", "shovel", vhost, name))
