"""Converts events of the Pulumi engine to steps of `warren.plan.model`."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, cast

from warren.plan.differences import PropertyChange, diff
from warren.plan.model import Operation, Step
from warren.project.progress import Progress
from warren.values import MASK, SECRET_SIGNATURE, SIGNATURE, Properties, has_marker, mark_secret

if TYPE_CHECKING:
    from pulumi.automation import events

ROOT_TYPE = "pulumi:pulumi:Stack"

_OPERATIONS: dict[str, Operation] = {
    "create": "create",
    "import": "create",
    "update": "update",
    "replace": "replace",
    "create-replacement": "replace",
    "delete-replaced": "replace",
    "read-replacement": "replace",
    "import-replacement": "replace",
    "delete": "delete",
    "same": "same",
    "read": "same",
}
"""Other operations (refresh, discard) are about pulumi's own state, and nothing happens to a resource."""

_QUOTED_KEY = re.compile(r'\["([^"]*)"\]')
_COLOR = re.compile(r"<\{%[^%]*%\}>")
_NOISE = re.compile(r"using pulumi-\w+-\S+ from \$PATH|Skipping await logic")


class EventCollector:
    """Collects an operation's events: one step for each resource, however many pulumi makes of it.

    A replacement is three operations to pulumi, and one here. The stack's root and the default
    providers are left out: no other engine registers them.

    Args:
        progress: prints changed resources, waits and warnings.
    """

    def __init__(self, progress: Progress, *, planning: bool = False) -> None:
        self.errors: list[str] = []
        self.outputs: Properties = {}
        self._progress = progress
        self._planning = planning
        self._steps: dict[str, Step] = {}
        self._said: set[str] = set()

    def __call__(self, event: events.EngineEvent) -> None:
        """Takes one event; called on a thread of the Automation API's."""
        if event.resource_pre_event is not None and self._planning:
            self._record_step(event.resource_pre_event.metadata)
        elif event.res_outputs_event is not None:
            metadata = event.res_outputs_event.metadata
            if metadata.type == ROOT_TYPE and metadata.new is not None:
                self.outputs = _program_properties(metadata.new.outputs)
            if not self._planning:
                self._record_step(metadata)
        elif event.diagnostic_event is not None:
            self._record_diagnostic(event.diagnostic_event)

    def preview_collector(self) -> EventCollector:
        """Returns a silent collector for a preview, which shares this one's list of errors."""
        collector = EventCollector(lambda _text: None, planning=True)
        collector.errors = self.errors
        return collector

    @property
    def steps(self) -> list[Step]:
        """All steps, in pulumi's order."""
        return list(self._steps.values())

    @property
    def counts(self) -> dict[str, int]:
        """Custom resources by operation."""
        return dict(Counter(step.op for step in self._steps.values() if step.custom))

    @property
    def change_lines(self) -> list[str]:
        """What was done, one line each."""
        return [
            f"{step.op} {step.type} {step.name}"
            for step in self._steps.values()
            if step.custom and step.op != "same"
        ]

    def _record_step(self, metadata: Any) -> None:
        current = parse_step(metadata)
        if current is None:
            return
        earlier = self._steps.get(current.urn)
        if earlier is not None and "replace" in (earlier.op, current.op):
            if earlier.op == "replace" and earlier.inputs:
                return
        elif earlier is not None and current.op == "same":
            return
        self._steps[current.urn] = current
        is_reported = earlier is not None and earlier.op == current.op
        if current.custom and current.op != "same" and not self._planning and not is_reported:
            self._progress(f"{current.op} {current.type} {current.name}")

    def _record_diagnostic(self, event: events.DiagnosticEvent) -> None:
        text = _COLOR.sub("", event.message).strip()
        name = (event.urn or "").rpartition("::")[2]
        line = f"{name}: {text}" if name and not text.startswith(name) else text
        if not text or event.severity == "debug" or line in self._said or _NOISE.match(text):
            return
        self._said.add(line)
        if "pending operations from previous deployment" in text:
            return  # `recovery` reports them, with what is done about them
        if event.severity == "error":
            self.errors.append(line)
        elif name or event.severity == "warning":
            self._progress(" ".join(line.split()))  # providers write lists and paragraphs


def parse_step(metadata: Any) -> Step | None:
    """Converts a resource's event to a step; returns None for the stack itself and for default providers."""
    operation = _OPERATIONS.get(str(getattr(metadata.op, "value", metadata.op)))
    name = metadata.urn.rpartition("::")[2]
    if (
        operation is None
        or metadata.type == ROOT_TYPE
        or (metadata.type.startswith("pulumi:providers:") and _is_default_provider(name))
    ):
        return None
    new, old = metadata.new, metadata.old
    state = new or old
    given = _program_properties(new.inputs if new else None)
    return Step(
        op=operation,
        urn=metadata.urn,
        type=metadata.type,
        name=name,
        parent=(state.parent if state else "") or "",
        custom=bool(state.custom) if state else True,
        inputs=given,
        changes=_property_changes(metadata, given) if operation in ("update", "replace") else (),
        reasons=list(metadata.keys or []),
        protect=bool(state.protect) if state else False,
        provider=_provider_urn(metadata.provider or ""),
    )


def _is_default_provider(name: str) -> bool:
    return name == "default" or name.startswith("default_")


def _provider_urn(reference: str) -> str:
    urn = reference.rpartition("::")[0]
    return "" if _is_default_provider(urn.rpartition("::")[2]) else urn


def _program_properties(given: Mapping[str, Any] | None) -> Properties:
    """The properties as the program sets them: without masked secrets, and bridged providers' metadata."""
    return {
        key: _mark_secrets(value)
        for key, value in (given or {}).items()
        if not key.startswith("__")
    }


def _mark_secrets(value: Any) -> Any:
    if isinstance(value, dict):
        mapping = cast("dict[str, Any]", value)
        if mapping.get(SIGNATURE) == SECRET_SIGNATURE:
            return mark_secret(MASK)
        return {key: _mark_secrets(item) for key, item in mapping.items()}
    if isinstance(value, list):
        return [_mark_secrets(item) for item in cast("list[Any]", value)]
    return mark_secret(MASK) if value == MASK else value


def _property_changes(metadata: Any, given: Properties) -> list[PropertyChange]:
    """Differences of the inputs, and those that only pulumi detects: in secrets, which it masks, and
    drift."""
    changes = diff(_program_properties(metadata.old.inputs if metadata.old else None), given)
    changed_paths = [change.path for change in changes]
    for pulumis in sorted(metadata.detailed_diff or {}):
        path = _QUOTED_KEY.sub(r".\1", pulumis)
        if not path.startswith("__") and not any(
            _has_overlap(path, other) for other in changed_paths
        ):
            top = path.partition(".")[0].partition("[")[0]
            word = MASK if has_marker(given.get(top), "secret") else "[drifted]"
            changes.append(PropertyChange(path, "change", word, word))
    return changes


def _has_overlap(one: str, other: str) -> bool:
    return one == other or one.startswith((f"{other}.", f"{other}[")) or other.startswith(one)
