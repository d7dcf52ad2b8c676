"""Reads quarantined messages, which stay in their queues.

A temporary user reads them: administrators may not open connections, and so cannot read queues
(`warren.components.topology.passwords`).
"""

from __future__ import annotations

from collections.abc import Generator, Mapping, Sequence, Set
from contextlib import contextmanager
from typing import Any

from warren.clients.rabbitmq import Management, ManagementError
from warren.clients.stack.region import LiveRegion, api_path
from warren.clients.stack.temporary import create_user
from warren.components.shared.json_types import JsonMapping

READER = "warren.leftovers"
_READS = r"^warren[.]leftovers(-expired)?[.]"


@contextmanager
def open_reader(region: LiveRegion, vhosts: Set[str]) -> Generator[Management]:
    """Opens the management API as a temporary user that may read quarantined messages."""
    with region.management() as management:
        try:
            password = create_user(management, READER, vhosts, tags="management", read=_READS)
            yield management.as_user(READER, password)
        finally:
            # Not `deleting`, which hides a failure: this user can read the applications' messages.
            management.delete(api_path("users", READER))


def peek_messages(reader: Management, vhost: str, name: str, count: int) -> Sequence[JsonMapping]:
    """Returns the first messages of a queue, without their bodies."""
    wanted = {
        "count": count,
        "ackmode": "reject_requeue_true",
        "encoding": "auto",
        "truncate": 0,
    }
    try:
        return reader.post(f"{api_path('queues', vhost, name)}/get", wanted) or []
    except ManagementError as error:
        if error.status == 404:
            return []
        raise


def message_to_json(message: Mapping[str, Any], is_expired: bool) -> dict[str, Any]:
    """Converts a message for `--json`. `is_expired` says that it expired in quarantine."""
    given = message.get("properties")
    # RabbitMQ writes an empty table as [].
    properties: Mapping[str, Any] = given if isinstance(given, dict) else {}
    headers = properties.get("headers")
    return {
        "message_id": properties.get("message_id"),
        "routing_key": message.get("routing_key", ""),
        "headers": headers if isinstance(headers, dict) else {},
        "properties": {key: properties[key] for key in properties if key != "headers"},
        "bytes": message.get("payload_bytes", 0),
        "timestamp": properties.get("timestamp"),
        "expired": is_expired,
    }
