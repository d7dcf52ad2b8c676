"""The arguments that a converted queue has beyond those that its application gave it."""

from __future__ import annotations

from collections.abc import Mapping

CONVERTED, CONVERTED_MAX_PRIORITY = "x-warren-converted", "x-warren-max-priority"
"""`warren_replication_conversion.erl` reads them."""


def drop_conversion_arguments(
    live: Mapping[str, object], declared: Mapping[str, object]
) -> dict[str, object]:
    """Returns a queue's arguments without those that its conversion has added, unless they are declared."""
    if live.get(CONVERTED) is not True:
        return dict(live)
    added = [CONVERTED, CONVERTED_MAX_PRIORITY]
    if live.get("x-delivery-limit") == -1:
        added.append("x-delivery-limit")
    return {name: value for name, value in live.items() if name in declared or name not in added}
