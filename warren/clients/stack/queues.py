"""Message counts and shovels of a running region."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from http import HTTPStatus
from urllib.parse import urlencode

from warren.clients.rabbitmq import Management, ManagementError
from warren.clients.stack.region import QUEUES_WITH_COUNTS, api_path
from warren.components.shared.json_types import JsonMapping
from warren.components.shared.utf8 import UTF8_PATTERN

NO_LEADER = ("down", "minority", "stopped", "crashed", "unresponsive")

Shovels = frozenset[tuple[str, str]]


def list_readable_queues(
    management: Management, path: str = QUEUES_WITH_COUNTS
) -> list[JsonMapping]:
    """Returns the queues whose names are UTF-8. One other name makes RabbitMQ's whole list fail.

    Args:
        path: the path of the list, with a query.
    """
    try:
        return management.get(path) or []
    except ManagementError as error:
        if error.status != HTTPStatus.INTERNAL_SERVER_ERROR:
            raise
    # RabbitMQ filters only a list in pages.
    query = urlencode({"name": UTF8_PATTERN, "use_regex": "true", "page_size": 500})
    page = management.get(f"{path}&{query}&page=1")
    queues: list[JsonMapping] = page["items"]
    while page["page"] < page["page_count"]:
        page = management.get(f"{path}&{query}&page={page['page'] + 1}")
        queues += page["items"]
    return queues


def index_message_counts(listed: Iterable[JsonMapping]) -> dict[tuple[str, str], int | None]:
    """Returns the message counts by vhost and queue, from a list of queues with totals."""
    found: dict[tuple[str, str], int | None] = {}
    for item in listed:
        number = item.get("messages")
        known = isinstance(number, int) and item.get("state") not in NO_LEADER
        found[str(item["vhost"]), str(item["name"])] = number if known else None
    return found


SETTLED_SECONDS = 8.0
"""Time after which message counts show a change: a quorum queue's leader reports every five seconds."""


def list_shovels(management: Management) -> Shovels:
    """Returns the vhost and name of all shovels. RabbitMQ deletes those that have finished."""
    found: Sequence[JsonMapping] = management.get(api_path("parameters", "shovel")) or []
    return frozenset((str(item["vhost"]), str(item["name"])) for item in found)


def create_shovel(management: Management, vhost: str, name: str, parameter: JsonMapping) -> None:
    """Starts a shovel, or replaces the one with that name."""
    management.put(api_path("parameters", "shovel", vhost, name), parameter)


def delete_shovel(management: Management, vhost: str, name: str) -> None:
    """Deletes a shovel, if it exists."""
    management.delete(api_path("parameters", "shovel", vhost, name))
