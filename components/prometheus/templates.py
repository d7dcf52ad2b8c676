"""Builds a region's rules from the files in `alerts/`. Each file lists one group's entries, in order:

- `alert`: an alerting rule, with `expr`, `for`, `severity`, `summary`, `description`, `remedy`, and perhaps
  `labels`. Its `runbook` is further advice in Markdown, which only docs/alerts.md shows. Write `|2` for one
  that begins with an indented command. A warren command in `remedy` gets the region's `--stack`.
- `record`: a recording rule, with `expr`.
- `insert`: the rules in the value of this name, which Python has computed for each queue or link.
- `rules`: a block of entries.
- `section`: a heading of docs/alerts.md, perhaps with an `introduction`.

`${name}` in `expr`, `summary` or `labels` stands for a value: a field of `RegionScope`, a threshold such
as `${thresholds.queue_age}` or `${thresholds.queue_age.seconds}`, or what brokers.py, queues.py and links.py
compute. An entry with `if: name` exists only where that value is true. An entry with `for_each: name` is
repeated for each mapping of further values in that list.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from warren.components.prometheus.model import Alert, RecordingRule, Rule, Severity
from warren.components.prometheus.scope import RegionScope
from warren.components.settings.values import duration_ms
from warren.components.shared.alert_files import Entry

Values = Mapping[str, Any]

_VARIABLE = re.compile(r"\$\{([\w.]+)\}")
_COMMAND = re.compile(r"`(warren [^`]+)`")


def list_scope_values(scope: RegionScope) -> Values:
    """Returns the fields and the thresholds of a region, by their names in the templates."""
    values = dict(vars(scope))
    for name, threshold in scope.thresholds:
        values[f"thresholds.{name}"] = threshold
        if isinstance(threshold, str):
            values[f"thresholds.{name}.seconds"] = duration_ms(threshold) // 1000
    return values


def expand_entries(entries: Iterable[Entry], values: Values) -> Iterator[Rule]:
    """Yields the rules that a region with these values has."""
    for entry in entries:
        if "if" in entry and not values[entry["if"]]:
            continue
        if "for_each" in entry:
            for further in values[entry["for_each"]]:
                yield from _expand_entry(entry, {**values, **further})
        else:
            yield from _expand_entry(entry, values)


def _expand_entry(entry: Entry, values: Values) -> Iterator[Rule]:
    def fill_variables(text: str) -> str:
        return _VARIABLE.sub(lambda match: str(values[match[1]]), text)

    if "rules" in entry:
        yield from expand_entries(entry["rules"], values)
    elif "insert" in entry:
        yield from values[entry["insert"]]
    elif "record" in entry:
        yield RecordingRule(entry["record"], fill_variables(entry["expr"]))
    elif "section" not in entry:
        yield Alert(
            name=entry["alert"],
            expr=fill_variables(entry["expr"]),
            duration=entry["for"],
            severity=Severity(entry["severity"]),
            summary=fill_variables(entry["summary"]),
            meaning=entry["description"],
            remedy=_COMMAND.sub(
                lambda match: f"`{match[1]} --stack {values['stack']}`", entry["remedy"]
            ),
            labels={key: fill_variables(text) for key, text in entry.get("labels", {}).items()},
        )
