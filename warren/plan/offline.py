"""Makes the offline plan: runs the program as a preview, and compares it with the embedded engine's last
state. It uses no network and no kubeconfig."""

from __future__ import annotations

import atexit
import gc
from collections.abc import Mapping, Sequence

from warren.components.settings.models.clouds import registry
from warren.components.shared.engine_protocol import (
    ALL_PROPERTIES,
    DOCUMENTS,
    READ_STATE,
    SKIPS_LOST,
)
from warren.plan import renewal
from warren.plan.differences import PropertyChange, diff
from warren.plan.existing_namespaces import list_released_entries
from warren.plan.lost import LostRegions
from warren.plan.model import Operation, Plan, Step
from warren.plan.replacement import changes_outside, paths_hidden_from_plan, replacement_paths
from warren.plan.sdk.monitor import Registration, RegistrationResult
from warren.plan.sdk.program import ProgramRun, run_program
from warren.plan.state import StackState, StateEntry
from warren.project.progress import Progress
from warren.project.project import Project
from warren.values import UNKNOWN, Properties


class PlanHandler:
    """Answers registrations from the last state: with the outputs if nothing changes, else with the
    inputs. With `guarded`, the program's guards get that state too, and may refuse the plan."""

    def __init__(
        self,
        entries: Mapping[str, StateEntry],
        lost: LostRegions | None = None,
        *,
        guarded: bool = False,
    ) -> None:
        self._entries = entries
        self._guarded = guarded
        self._lost = lost or LostRegions()

    def register(self, registration: Registration) -> RegistrationResult:
        """Returns the outputs that `up` would give, as far as they are known now."""
        if not registration.custom:
            return RegistrationResult("", {})
        entry = self._entries.get(registration.urn)
        if self._lost.region_of(registration) or is_held(registration, entry):
            return last_known_outputs(registration, entry)
        if entry is None or entry.intent:
            return RegistrationResult("", _predict_outputs(registration))
        is_generated = registration.type.startswith(("random:", "tls:"))
        changes = (
            _input_changes(registration, entry)
            if is_generated
            else diff(entry.inputs, registration.inputs)
        )
        if not changes and not renewal.is_renewal_due(registration.type, entry.outputs):
            return RegistrationResult(entry.id, entry.outputs)
        if is_generated or find_replacing_changes(registration, changes):
            return RegistrationResult("", _predict_outputs(registration))
        unknown_outputs = {key: UNKNOWN for key in entry.outputs if key not in registration.inputs}
        return RegistrationResult(entry.id, {**unknown_outputs, **_predict_outputs(registration)})

    def invoke(self, token: str, arguments: Properties) -> Properties:
        """Provider functions are not called: their results are unknown."""
        del arguments
        if token != READ_STATE:
            return {}
        if self._guarded:
            return describe_state(self._entries)
        documents = {
            urn: one
            for urn, one in self._entries.items()
            if urn.endswith(("-definitions", "-topology", "-warden-orders"))
            or "warren:broker:Broker" in urn
        }
        return {DOCUMENTS: describe_state(documents)["outputs"]}


def _predict_outputs(registration: Registration) -> Properties:
    """Returns the inputs, which a provider repeats as outputs unless it gives them another shape."""
    reshaped = registry.type_facts(registration.type).reshaped
    return {
        key: UNKNOWN if key in reshaped else value for key, value in registration.inputs.items()
    }


def describe_state(entries: Mapping[str, StateEntry]) -> Properties:
    """Returns the state as the program's guards read it."""
    resources = {
        urn: {
            "type": entry.type,
            "outputs": entry.outputs or entry.inputs,
            "custom": entry.custom,
            "inputs": entry.inputs,
            "provider": entry.provider,
            "dependencies": list(entry.dependencies),
            "protect": entry.protect,
            "retainOnDelete": entry.retain_on_delete,
        }
        for urn, entry in entries.items()
    }
    return {"outputs": resources, SKIPS_LOST: True}


def last_known_outputs(registration: Registration, entry: StateEntry | None) -> RegistrationResult:
    """Returns the last known outputs of a lost region's resource, or else its inputs."""
    if entry is None:
        return RegistrationResult("", _predict_outputs(registration))
    return RegistrationResult(entry.id, entry.outputs or _predict_outputs(registration))


def make_plan(project: Project, state: StackState, progress: Progress | None = None) -> Plan:
    """Returns what `up` would do, as far as it is known offline."""
    return make_plan_with_run(project, state, progress)[0]


def make_plan_with_run(
    project: Project, state: StackState, progress: Progress | None = None, *, guarded: bool = False
) -> tuple[Plan, ProgramRun]:
    """Returns the plan and the program's run. With `guarded`, the program's guards may refuse the plan."""
    if not gc.isenabled():
        # Python runs a full collection at exit even with the collector off; it skips frozen objects.
        atexit.register(gc.freeze)
    lost = LostRegions.from_project(project)
    if progress is not None:
        # Before the program, which may fail for a value that it does not get.
        for notice in project.list_notices():
            progress(f"warning: {notice}")
    result = run_program(project, PlanHandler(state.entries, lost, guarded=guarded), dry_run=True)
    if progress is not None:
        for warning in result.warnings:
            progress(f"warning: {warning}")
    steps = [_plan_step(item, state.entries.get(item.urn), lost) for item in result.registrations]
    registered = {item.urn for item in result.registrations}
    released = list_released_entries(state.entries, result.registrations)
    steps += [
        Step(
            "kept" if lost.region_of(item) else "delete",
            item.urn,
            item.type,
            item.name,
            item.parent,
            item.custom,
            item.inputs,
            protect=item.protect,
            provider=item.provider,
        )
        for item in state.entries.values()
        if item.urn not in registered and item.urn not in released
    ]
    skipped_counts = lost.count_by_region(step for step in steps if step.op == "kept")
    return Plan(project.stack, steps, result.outputs, skipped_counts), result


def is_held(registration: Registration, entry: StateEntry | None) -> bool:
    """Returns whether a failover leaves a deployed resource as it is."""
    return entry is not None and ALL_PROPERTIES in registration.ignore_changes


def has_pending_change(registration: Registration, entry: StateEntry | None) -> bool:
    """Returns whether a resource is new, has an unfinished operation, or has changed inputs."""
    return entry is None or bool(entry.intent) or bool(_input_changes(registration, entry))


def find_replacing_changes(
    registration: Registration, changes: Sequence[PropertyChange]
) -> list[str]:
    """Returns the paths of the changes for which Pulumi replaces a resource with these options."""
    return replacement_paths(
        registration.type, changes, registration.ignore_changes, registration.replace_on_changes
    )


def _input_changes(registration: Registration, entry: StateEntry) -> list[PropertyChange]:
    """Returns the changed inputs, without those in `ignore_changes`."""
    return changes_outside(
        diff(entry.inputs, registration.inputs), paths_hidden_from_plan(registration.ignore_changes)
    )


def _plan_step(registration: Registration, entry: StateEntry | None, lost: LostRegions) -> Step:
    changes = [] if entry is None else _input_changes(registration, entry)
    reasons = replacement_paths(registration.type, changes, (), registration.replace_on_changes)
    operation: Operation = "same"
    if is_held(registration, entry):
        changes = []
        reasons = []
    elif entry is None or entry.intent == "create":
        operation = "create"
    elif reasons:
        operation = "replace"
    elif renewal.is_renewal_due(registration.type, entry.outputs):
        operation, reasons = "replace", ["readyForRenewal"]
    elif changes or entry.intent:
        operation = "update"
    if operation != "same" and lost.region_of(registration):
        operation = "kept"
    return Step(
        op=operation,
        urn=registration.urn,
        type=registration.type,
        name=registration.name,
        parent=registration.parent,
        custom=registration.custom,
        inputs=registration.inputs,
        changes=changes,
        reasons=reasons,
        protect=registration.protect,
        provider=registration.provider,
    )
