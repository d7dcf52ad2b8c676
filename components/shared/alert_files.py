"""Reads the YAML files that define the alerts, for the rules, the settings and the page of alerts.

`components/prometheus/templates.py` describes their entries.
"""

from __future__ import annotations

import functools
from collections.abc import Iterator, Mapping, Sequence
from importlib.resources import files
from typing import Any

import yaml

Entry = Mapping[str, Any]

GROUPS = ("brokers", "queues", "links", "roles")
"""The groups of a region's rules, in the order of the rule file."""

_LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)


def read_group(group: str) -> Sequence[Entry]:
    """Returns the entries of one of the `GROUPS`."""
    return _read_file(f"prometheus/alerts/{group}.yaml")


def list_entries() -> Iterator[Entry]:
    """Yields the entries of all groups, also those in blocks."""
    for group in GROUPS:
        yield from _flatten_blocks(read_group(group))


def list_alerts() -> dict[str, Entry]:
    """Returns the entries of all alerts, by name."""
    return {entry["alert"]: entry for entry in list_entries() if "alert" in entry}


def _flatten_blocks(entries: Sequence[Entry]) -> Iterator[Entry]:
    for entry in entries:
        yield from _flatten_blocks(entry["rules"]) if "rules" in entry else [entry]


@functools.cache
def _read_file(path: str) -> Sequence[Entry]:
    text = files("warren.components").joinpath(path).read_text("utf-8")
    return yaml.load(text, Loader=_LOADER)  # noqa: S506 - the safe one
