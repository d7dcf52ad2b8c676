"""Which addresses a change of source ranges allows or blocks, and whether it opens access to the public
internet."""

from __future__ import annotations

import ipaddress
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, cast

from warren.components.settings.validation.open_ranges import is_public as ranges_of_everybody
from warren.plan.comparison.consequences.model import Consequence, ResourceChange
from warren.values import value_at

RangeReader = Callable[[Mapping[str, Any]], "Iterable[Any] | None"]
"""Returns the source ranges in a resource's inputs; None if it has none, and so is open to the world."""


def describe_access_change(
    change: ResourceChange, ranges: RangeReader, endpoint: str
) -> Iterator[Consequence]:
    """Yields who gains or loses access to `endpoint` by a change of its source ranges."""
    old, new = ranges(change.old), ranges(change.new)
    before, after = (None if side is None else [str(x) for x in side] for side in (old, new))
    if before == after:
        return
    if _has_public_range(after) and not _has_public_range(before):
        listed = f" ({', '.join(after)})" if after else ""
        yield Consequence(
            f"{endpoint[0].upper()}{endpoint[1:]} is opened to the public internet{listed}: only passwords "
            "and certificates protect it.",
            is_dangerous=True,
        )
        return
    for names, text in (
        (_subtract_ranges(after, before), f"New access to {endpoint}"),
        (_subtract_ranges(before, after), f"No more access to {endpoint}"),
    ):
        if names:
            yield Consequence(f"{text}: {', '.join(names)}.")


def _subtract_ranges(some: list[str] | None, others: list[str] | None) -> list[str]:
    if some is None:
        return ["all other addresses"]
    return [item for item in some if item not in (others or [])]


def is_open_to_internet(values: Iterable[Any]) -> bool:
    return _has_public_range([str(value) for value in values])


def _has_public_range(values: list[str] | None) -> bool:
    if values is None:
        return True
    networks: list[str] = []
    for value in values:
        if value in ("*", "Internet", "Any", "any"):
            return True
        try:
            networks.append(str(ipaddress.ip_network(value, strict=False)))
        except ValueError:
            continue  # a dummy value for an unknown address
    return ranges_of_everybody(networks)


def ranges_at(path: str) -> RangeReader:
    """Returns a function that reads the ranges at a dotted path."""

    def read_ranges(inputs: Mapping[str, Any]) -> list[Any] | None:
        value = value_at(inputs, *path.split("."))
        return cast("list[Any]", value) if isinstance(value, list) else None

    return read_ranges
