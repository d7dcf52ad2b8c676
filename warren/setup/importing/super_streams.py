"""Converts a SuperStream to the exchange, streams and bindings that the topology operator declares for it."""

from __future__ import annotations

from warren.components.shared.json_types import JsonObject
from warren.setup.importing.known_keys import mark_as_carried
from warren.setup.importing.notes import Notes

SUPER_STREAM_KEYS = mark_as_carried("name", "vhost", "partitions", "routingKeys")

_MAX_PARTITIONS = 10_000
"""Catches a mistyped number before it fills the memory."""


def convert_super_stream(name: str, spec: JsonObject, notes: Notes) -> JsonObject:
    """Returns the definitions; `name` is that of the Kubernetes object, which the operator uses for all."""
    count, vhost = int(spec.get("partitions", 3)), spec.get("vhost", "/")
    if not 0 < count <= _MAX_PARTITIONS:
        notes.add_omission(f"SuperStream '{name}'", f"it needs 1 to {_MAX_PARTITIONS} partitions")
        return {}
    keys = [str(key) for key in spec.get("routingKeys") or range(count)]
    if len(keys) != count:
        notes.add_omission(
            f"SuperStream '{name}'",
            f"the operator refuses {len(keys)} routingKeys for {count} partitions; correct one of them",
        )
        return {}
    if spec.get("name", name) != name:
        notes.add_omission(
            f"SuperStream '{name}': name", "the operator names a super stream by metadata.name"
        )
    declared = {"vhost": vhost, "durable": True}
    return {
        "exchanges": [{**declared, "name": name, "type": "direct"}],
        "queues": [
            {**declared, "name": f"{name}-{key}", "arguments": {"x-queue-type": "stream"}}
            for key in keys
        ],
        "bindings": [
            {
                "vhost": vhost,
                "source": name,
                "destination": f"{name}-{key}",
                "destination_type": "queue",
                "routing_key": key,
                "arguments": {"x-stream-partition-order": number},
            }
            for number, key in enumerate(keys)
        ],
    }
