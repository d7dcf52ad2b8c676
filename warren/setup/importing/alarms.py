"""Converts the limits of the memory and disk alarms, so that they fire where they did in the old brokers."""

from __future__ import annotations

import math
from typing import Any

from warren.components.settings.models.broker.resources import (
    MAX_MEMORY_HEADROOM,
    Resources,
    memory_for_rabbitmq,
)
from warren.components.shared.json_types import JsonObject
from warren.components.shared.quantities import parse_quantity_or_zero
from warren.setup.importing.notes import Notes
from warren.setup.importing.sizes import to_quantity
from warren.values import mapping_at

_TOTAL = "total_memory_available_override_value"
_MEMORY, _DISK = "vm_memory_high_watermark", "disk_free_limit"
_MAX_WATERMARK = 0.9
_MIB = 2**20


def convert_alarms(
    keys: dict[str, str], broker: JsonObject, notes: Notes, *, is_of_operator: bool
) -> None:
    """Leaves a relative watermark and an absolute disk limit in `keys`, as the settings have them.

    Args:
        is_of_operator: whether the cluster operator ran the old brokers, and added its own keys.
    """
    _drop_overruled_keys(keys, notes, is_of_operator=is_of_operator)
    total = _read_size(keys.get(_TOTAL))
    if total and "memory" not in mapping_at(broker, "resources"):
        size = math.ceil(min(total * 1.25, total + MAX_MEMORY_HEADROOM) / _MIB)
        broker["resources"] = {**mapping_at(broker, "resources"), "memory": f"{size}Mi"}
        text = f"in place of {_TOTAL} = {keys[_TOTAL]}, with headroom for Erlang"
        notes.add_change(("broker", "resources", "memory"), text)
        del keys[_TOTAL]
    limit = _read_size(mapping_at(broker, "resources").get("memory"))
    memory = limit or _read_size(Resources().memory)
    usable = memory_for_rabbitmq(str(math.ceil(memory)))
    if limit and not total:
        # The operator keeps the same headroom as warren. The charts keep none.
        total = usable if is_of_operator else limit
    _convert_watermark(keys, total or usable, usable, notes)
    if factor := _read_size(keys.get(f"{_DISK}.relative")):
        keys[f"{_DISK}.absolute"] = f"{factor * (total or memory) / _MIB:.0f}MiB"
        text = f"in place of {_DISK}.relative = {keys.pop(f'{_DISK}.relative')}"
        notes.add_change(("broker", "configuration", _DISK), text)


def _read_size(text: Any) -> float:
    """Returns 0 for what is no positive size."""
    size = parse_quantity_or_zero(to_quantity(str(text or "")))
    return size if 0 < size < 10**15 else 0


def _drop_overruled_keys(keys: dict[str, str], notes: Notes, *, is_of_operator: bool) -> None:
    """An absolute limit wins over a relative one (`rabbit.schema`), and the operator writes one for disks."""
    for name in (_MEMORY, _DISK):
        if f"{name}.absolute" in keys:
            winner = f"{name}.absolute"
        elif name == _DISK and is_of_operator:
            winner = f"the operator's {name}.absolute = 2GB, which is warren's default too"
        else:
            continue
        if keys.pop(f"{name}.relative", None) is not None:
            notes.add_omission(f"{name}.relative", f"it had no effect beside {winner}")


def _convert_watermark(keys: dict[str, str], total: float, usable: int, notes: Notes) -> None:
    """`total` is the memory that the old brokers counted with, and `usable` that of the new ones."""
    old = f"{_MEMORY}.absolute" if f"{_MEMORY}.absolute" in keys else f"{_MEMORY}.relative"
    value = _read_size(keys.get(old))
    alarm = value if old.endswith("absolute") else value * total
    fraction = round(alarm / usable, 3)
    if not fraction or fraction == value <= _MAX_WATERMARK:
        return
    text = (
        f"in place of {old} = {keys.pop(old)}, which is {alarm / _MIB:.0f} MiB. It is a fraction of "
        f"{usable / _MIB:.0f} MiB: the pod's memory without headroom for Erlang"
    )
    if fraction > _MAX_WATERMARK:
        fraction = _MAX_WATERMARK
        text += (
            f". So the alarm fires earlier, at {fraction * usable / _MIB:.0f} MiB, unless you raise "
            "broker.resources.memory"
        )
    keys[f"{_MEMORY}.relative"] = str(fraction)
    notes.add_change(("broker", "configuration", _MEMORY), text)
