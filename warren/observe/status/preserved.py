"""The values that the topology job preserves for the sake of links' backlogs. They are no drift."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any, cast

from warren.components.shared.json_types import JsonMapping

_BACKLOG_POLICY = re.compile(r"warren\.(backlog\.|tee\.[^.]+\.shovel:)")
_BACKLOG_LIMIT = "max-length-bytes"


def drop_queue_arguments(document: JsonMapping) -> JsonMapping:
    """Leaves out `message-ttl` and `queue-type` of upstreams. The topology job keeps those that an upstream
    has, since its queues have them as arguments."""

    def without(item: JsonMapping) -> JsonMapping:
        value = item.get("value")
        if not isinstance(value, Mapping):
            return item
        known = cast("Mapping[str, Any]", value)
        return {
            **item,
            "value": {key: known[key] for key in known if key not in ("message-ttl", "queue-type")},
        }

    return {**document, "parameters": [without(item) for item in document.get("parameters") or ()]}


def adopt_backlog_limits(declared: JsonMapping, live: JsonMapping) -> JsonMapping:
    """Returns the declared document with the higher limits that the topology job has left to links'
    backlogs (`warren_topology_backlogs.erl`)."""
    limits = {
        (item["vhost"], item["name"]): item["definition"].get(_BACKLOG_LIMIT, 0)
        for item in live.get("policies") or ()
        if _BACKLOG_POLICY.match(item["name"])
    }

    def adopt(item: JsonMapping) -> JsonMapping:
        limit = limits.get((item["vhost"], item["name"]))
        if limit is None or limit <= item["definition"].get(_BACKLOG_LIMIT, limit):
            return item
        return {**item, "definition": {**item["definition"], _BACKLOG_LIMIT: limit}}

    return {**declared, "policies": [adopt(item) for item in declared.get("policies") or ()]}
