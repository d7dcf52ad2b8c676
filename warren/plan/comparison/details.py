"""The details of a comparison: resource by resource, property by property.

Changes that several regions have in common are shown once, with `{region}` for the region's name and
`{digest}` for digests that the program computes.
"""

from __future__ import annotations

import json
import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, cast

from warren.plan.comparison.compare import STACK_WIDE, Comparison, Difference
from warren.plan.comparison.diagram import SYMBOLS, format_counts
from warren.plan.differences import PropertyChange

MAX_PROPERTIES = 20
"""At most this many properties of one resource are shown."""

REGION, DIGEST = "{region}", "{digest}"

_DIGESTS = (
    # components/topology/topology.py: the Job's name ends with the digest of its definitions.
    (re.compile(r"metadata\.name$"), re.compile(r"(?<=^rabbitmq-topology-)[0-9a-f]{10}$")),
    # components/rabbitmq/broker/stateful_set.py: a new checksum restarts the brokers.
    (re.compile(r".*\.warren\.dev/config-checksum$"), re.compile(r"^[0-9a-f]{16}$")),
    # components/rabbitmq/broker/rollout.py: a new digest runs the Job that restarts them.
    (re.compile(r".*\.warren\.dev/brokers-digest$"), re.compile(r"^[0-9a-f]{16}$")),
)
"""Properties that contain a digest, and its position in the value."""


@dataclass(frozen=True)
class Section:
    """The changes of one region, or of several that have them in common.

    Attributes:
        title: the regions, and the number of resources in each.
        lines: the changes, with the symbols of a plan.
    """

    title: str
    lines: Sequence[str]


def build_sections(comparison: Comparison) -> list[Section]:
    """Returns all sections, dangerous changes first, those without a region last."""
    by_key: dict[Any, list[Difference]] = defaultdict(list)
    for item in comparison.differences:
        by_key[_grouping_key(item)].append(item)
    grouped: dict[tuple[str, ...], list[list[Difference]]] = defaultdict(list)
    for alike in by_key.values():
        # Two resources of a region may have the same name under different parents: then do not fold them.
        by_place = {item.place: item for item in alike}
        if len(by_place) == len(alike):
            grouped[tuple(sorted(by_place))].append(alike)
        else:
            for item in alike:
                grouped[(item.place,)].append([item])
    common = {place for places in grouped if len(places) > 1 for place in places}
    return [
        _build_section(places, groups, common)
        for places, groups in sorted(grouped.items(), key=lambda entry: entry[0] == (STACK_WIDE,))
    ]


def _build_section(
    places: Sequence[str], groups: Sequence[Sequence[Difference]], common: set[str]
) -> Section:
    shown = [_merge_alike(alike) for alike in groups]
    lines = _format_differences(shown)
    if len(places) == 1:
        alone = " alone" if places[0] in common else ""
        return Section(f"{name_place(places[0])}{alone}: {format_counts(shown)}", lines)
    meanings = {REGION: "its name", DIGEST: "a digest of its own"}
    legend = ", ".join(f"{x}: {y}" for x, y in meanings.items() if any(x in line for line in lines))
    remark = f"the same in each ({legend})" if legend else "the same in each"
    return Section(f"{', '.join(places)}: {remark}: {format_counts(shown)}", lines)


def _grouping_key(item: Difference) -> str:
    """Returns a key that is equal for differences that only differ in the region's name and digests."""
    folded = _with_variables(item)
    changes = [(x.path, x.kind, x.old, x.new) for x in folded.changes]
    parts = [item.place == STACK_WIDE, item.kind, item.type, folded.name, [*item.reasons], changes]
    return json.dumps(parts, sort_keys=True, default=str)


def _merge_alike(alike: Sequence[Difference]) -> Difference:
    """Returns the difference to show for all of them. Values that are identical in each stay as they are."""
    first, *others = alike
    if not others:
        return first
    folded = _with_variables(first)
    changes = [
        change if all(item.changes[number] == change for item in others) else folded_change
        for number, (change, folded_change) in enumerate(
            zip(first.changes, folded.changes, strict=True)
        )
    ]
    return replace(folded, changes=changes)


def _with_variables(item: Difference) -> Difference:
    """Replaces the region's name (as a whole word) and digests by variables."""
    if item.place == STACK_WIDE:
        return item
    word = re.compile(rf"(?<![A-Za-z0-9]){re.escape(item.place)}(?![A-Za-z0-9])")
    return replace(
        item,
        name=word.sub(REGION, item.name),
        changes=[
            PropertyChange(
                word.sub(REGION, change.path),
                change.kind,
                _replace_region_name(word, _replace_digests(change.path, change.old)),
                _replace_region_name(word, _replace_digests(change.path, change.new)),
            )
            for change in item.changes
        ],
    )


def _replace_region_name(word: re.Pattern[str], value: Any) -> Any:
    if isinstance(value, str):
        return word.sub(REGION, value)
    if isinstance(value, Mapping):
        entries = cast("Mapping[str, Any]", value).items()
        return {word.sub(REGION, key): _replace_region_name(word, inner) for key, inner in entries}
    if isinstance(value, Sequence):
        return [_replace_region_name(word, inner) for inner in cast("Sequence[Any]", value)]
    return value


def _replace_digests(path: str, value: Any) -> Any:
    for path_pattern, digest in _DIGESTS:
        if isinstance(value, str) and path_pattern.match(path):
            value = digest.sub(DIGEST, value)
    return value


def _format_differences(items: Sequence[Difference]) -> list[str]:
    """Lists changed resources with their properties, and added and removed ones by type."""
    lines: list[str] = []
    bare: dict[tuple[str, str], list[str]] = {}
    for item in items:
        if item.changes:
            lines += _format_resource(item)
        else:
            bare.setdefault((item.kind, item.type), []).append(item.name)
    for (kind, type_), names in sorted(bare.items(), key=lambda entry: entry[0][0] == "added"):
        lines.append(f"{SYMBOLS[kind]} {type_}  {', '.join(names)}")
    return lines


def _format_resource(item: Difference) -> list[str]:
    kind = f"  ({item.kind}: {', '.join(item.reasons[:3])})" if item.reasons else ""
    shown = [_format_property(change) for change in item.changes[:MAX_PROPERTIES]]
    more = len(item.changes) - len(shown)
    if more > 0:
        shown.append(f"      ... and {more} more")
    return [f"{SYMBOLS[item.kind]} {item.type}  {item.name}{kind}", *shown]


def _format_property(change: PropertyChange) -> str:
    if change.kind == "add":
        return f"+     {change.path}: {format_short_value(change.new)}"
    if change.kind == "remove":
        return f"-     {change.path}: {format_short_value(change.old)}"
    return (
        f"      {change.path}: {format_short_value(change.old)} -> {format_short_value(change.new)}"
    )


def format_short_value(value: object) -> str:
    """Returns a value in one line of at most 90 characters."""
    flat = value if isinstance(value, str) else json.dumps(value, default=str)
    flat = flat.replace("\n", "\\n")
    return flat if len(flat) <= 90 else f"{flat[:87]}..."


def name_place(place: str) -> str:
    """Returns the heading of a region, or of the resources that belong to none."""
    return "whole stack" if place == STACK_WIDE else place
