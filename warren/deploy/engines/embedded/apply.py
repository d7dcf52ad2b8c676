"""Applies each resource while the program registers it."""

from __future__ import annotations

import threading
from collections import Counter
from collections.abc import Sequence
from concurrent.futures import Executor
from dataclasses import replace

from warren.clients.kubernetes import Cluster
from warren.clients.objects import ObjectRef
from warren.components.shared.engine_protocol import ALL_PROPERTIES, READ_STATE, UNCHANGED
from warren.deploy.engines.embedded import certificates, objects, passwords
from warren.deploy.engines.embedded.clusters import Clusters, stored_identity
from warren.deploy.engines.embedded.progress_lines import prefix_with_region
from warren.deploy.engines.embedded.unchanged import find_unchanged_objects
from warren.errors import WarrenError
from warren.plan import offline, renewal
from warren.plan.comparison.ignore_changes import apply_ignore_changes
from warren.plan.differences import PropertyChange, diff
from warren.plan.lost import KUBERNETES_PROVIDER, LostRegions
from warren.plan.model import Plan
from warren.plan.replacement import paths_hidden_from_plan, replacement_paths
from warren.plan.sdk.monitor import Registration, RegistrationResult
from warren.plan.state import StackState, StateEntry
from warren.project.progress import Progress
from warren.project.stopping import Stop
from warren.values import Properties, value_at


class ApplyHandler:
    """Applies each resource that the program registers.

    Attributes:
        noted: operation of each resource, by its URN.
        changed: the changes, one line each.
        kept: resources in lost regions that were not changed.
        as_it_was: whether all resources match the state.
    """

    def __init__(
        self,
        clusters: Clusters,
        state: StackState,
        progress: Progress,
        stop: Stop,
        lost: LostRegions,
        plan: Plan,
    ) -> None:
        self.noted: dict[str, str] = {}
        self.changed: list[str] = []
        self.kept: list[StateEntry] = []
        self.as_it_was = True
        # This engine waits for unchanged workloads too, so the guards must not let other regions wait behind
        # one that lacks a broker.
        unchanged = [step.urn for step in plan.steps if step.op == "same"]
        self._deployed: Properties = {**offline.describe_state(state.entries), UNCHANGED: unchanged}
        self._lost = lost
        self._clusters = clusters
        self._state = state
        self._progress = progress
        self._stop = stop
        self._lock = threading.Lock()

    @property
    def counts(self) -> dict[str, int]:
        """Resources by operation."""
        return dict(Counter(self.noted.values()))

    def record_operation(self, operation: str, entry: StateEntry) -> None:
        """Counts an operation, and prints changes."""
        with self._lock:
            if operation != "same" or entry.urn not in self.noted:
                self.noted[entry.urn] = operation
            if operation == "kept":
                self.kept.append(entry)
            if operation != "same":
                self.as_it_was = False
        if operation not in ("same", "kept") and entry.custom:
            line = f"{operation} {entry.type} {entry.name}"
            self.changed.append(line)
            self._progress(line)

    def keep_if_lost(self, entry: StateEntry) -> bool:
        """Keeps an entry that is no longer registered if its region is lost; returns whether it did."""
        stays = self._lost.region_of(entry) is not None
        if stays:
            self.record_operation("kept", entry)
        return stays

    def invoke(self, token: str, arguments: Properties) -> Properties:
        """Gives the guards the state. Refuses provider functions, which this engine does not have."""
        del arguments
        if token == READ_STATE:
            return self._deployed
        raise WarrenError(
            f"The embedded engine does not support the function {token}, which the program calls.",
            "Install the pulumi CLI and use --engine pulumi.",
        )

    def register(self, registration: Registration) -> RegistrationResult:
        """Applies a resource and stores it in the state."""
        self._stop.raise_if_stopped()
        old = self._state.entries.get(registration.urn)
        entry = _build_entry(registration)
        if not registration.custom:
            if old != entry:
                self._state.put(entry)
            return RegistrationResult("", {})
        if self._lost.region_of(registration):
            self.record_operation(
                "kept" if offline.has_pending_change(registration, old) else "same", entry
            )
            return offline.last_known_outputs(registration, old)
        if offline.is_held(registration, old):
            self.record_operation("same", entry)
            return offline.last_known_outputs(registration, old)
        if registration.type == KUBERNETES_PROVIDER:
            return self._apply_provider(registration, entry, old)
        if registration.type.startswith("kubernetes:"):
            return self._apply_kubernetes_object(registration, entry, old)
        return self._apply_generated_value(registration, entry, old)

    def find_unchanged(self, registrations: Sequence[Registration], pool: Executor) -> set[str]:
        """Records and returns the URNs of Kubernetes objects whose inputs and live revision are unchanged."""
        candidates = [
            old
            for item in registrations
            if item.type.startswith("kubernetes:")
            and (old := self._state.entries.get(item.urn)) is not None
            and old == replace(_build_entry(item), id=old.id, outputs=old.outputs)
            and not self._lost.region_of(item)
        ]
        unchanged = find_unchanged_objects(
            candidates,
            lambda entry: self._clusters.provider_cluster(entry.provider, entry.name),
            pool,
        )
        for entry in candidates:
            if entry.urn in unchanged:
                self.record_operation("same", entry)
        return unchanged

    def _apply_provider(
        self, registration: Registration, entry: StateEntry, old: StateEntry | None
    ) -> RegistrationResult:
        remembered = stored_identity(old)
        _, identity = self._clusters.connect(
            registration.urn, registration.inputs, remembered, self._progress
        )
        entry = replace(entry, id=identity or remembered or f"{registration.name}-provider")
        if old is None:
            self.record_operation("create", entry)
        else:
            self.record_operation("same" if old.inputs == entry.inputs else "update", entry)
        entry = replace(entry, outputs=dict(entry.inputs))
        if old != entry:
            self._state.put(entry)
        return RegistrationResult(entry.id, entry.outputs)

    def _apply_generated_value(
        self, registration: Registration, entry: StateEntry, old: StateEntry | None
    ) -> RegistrationResult:
        due = old is not None and renewal.is_renewal_due(registration.type, old.outputs)
        if old is not None and not due and not offline.has_pending_change(registration, old):
            self.record_operation("same", entry)
            return RegistrationResult(old.id, old.outputs)
        create = (
            passwords.create_resource
            if registration.type.startswith("random:")
            else certificates.create_resource
        )
        identity, outputs = create(registration.type, registration.inputs)
        entry = replace(entry, id=identity, outputs=outputs)
        self._state.put(entry)
        self.record_operation("create" if old is None else "replace", entry)
        return RegistrationResult(identity, outputs)

    def _apply_kubernetes_object(
        self, registration: Registration, entry: StateEntry, old: StateEntry | None
    ) -> RegistrationResult:
        cluster = self._clusters.provider_cluster(registration.provider, registration.name)
        changes: list[PropertyChange] = []
        if old is not None:
            ignored = paths_hidden_from_plan(registration.ignore_changes)
            held = apply_ignore_changes(old.inputs, entry.inputs, ignored)
            changes = diff(old.inputs, held)
            # As with Pulumi, only a replacement gets the program's values of ignored properties.
            if not offline.find_replacing_changes(registration, changes):
                entry = replace(entry, inputs=held)
        body = objects.build_body(registration.type, entry.inputs)
        ref = objects.make_reference(body)
        progress = prefix_with_region(registration.provider, self._progress)
        leftovers = self._renamed_object_inputs(old, ref)
        is_replaced = bool(offline.find_replacing_changes(registration, changes)) and not leftovers
        if old is not None and is_replaced:
            _refuse_second_object(registration, old, changes, ref)
        pending = replace(
            entry,
            id=str(ref),
            intent="create" if old is None else (old.intent or "update"),
            leftovers=leftovers,
            outputs={} if old is None else old.outputs,  # for other regions, if this one is lost
        )
        if old is None or old.intent or changes:
            # The next run has to know the object if this one is killed, and a change that was never applied.
            self._state.put(
                replace(pending, inputs=old.inputs) if old and not leftovers else pending
            )
        if registration.delete_before_replace:
            self._delete_renamed_objects(cluster, old, leftovers)
        what, live = objects.apply_object(
            cluster,
            body,
            replace=is_replaced,
            seconds=objects.parse_timeout(
                registration.timeouts.get("create" if old is None else "update")
            ),
            progress=progress,
            ignored=registration.ignore_changes,
            reruns=_has_annotation(body, "replaceUnready")
            or ALL_PROPERTIES in registration.replace_on_changes,
            # Pulumi sends nothing for unchanged inputs, whereas this engine corrects drift.
            force=(old is not None and not changes) or self._is_forced(registration, body),
            on_accepted=lambda: self._state.put(pending) if changes else None,
            last_applied=old.outputs if old and not (old.intent or changes or leftovers) else None,
        )
        self._delete_renamed_objects(cluster, old, leftovers)
        outputs = objects.object_outputs(live, entry.inputs)
        entry = replace(entry, id=str(ref), outputs=outputs)
        operation = {"created": "create", "updated": "update", "replaced": "replace"}.get(
            what, "same"
        )
        if leftovers:
            operation = "replace"
        if operation == "create" and old is not None and not old.intent:
            progress(f"{ref}: was missing, and was created again")
        if (
            old is None
            or old.intent
            or changes
            or operation != "same"
            or _has_state_changed(old, entry)
        ):
            self.as_it_was = False
            self._state.put(entry)
        self.record_operation(operation, entry)
        return RegistrationResult(entry.id, outputs)

    def _is_forced(self, registration: Registration, body: Properties) -> bool:
        """Returns whether the object or its provider lets an update take over other managers' fields."""
        provider = self._state.entries[registration.provider].inputs
        return _has_annotation(body, "patchForce") or provider.get("enablePatchForce") == "true"

    @staticmethod
    def _renamed_object_inputs(old: StateEntry | None, ref: ObjectRef) -> list[Properties]:
        """Inputs of objects of this resource under other names than the present one."""
        if old is None:
            return []
        return [
            inputs
            for inputs in (old.inputs, *old.leftovers)
            if objects.make_reference(objects.build_body(old.type, inputs)) != ref
        ]

    def _delete_renamed_objects(
        self, cluster: Cluster, old: StateEntry | None, leftovers: Sequence[Properties]
    ) -> None:
        for inputs in leftovers:
            if old is not None and not old.retain_on_delete:
                progress = prefix_with_region(old.provider, self._progress)
                objects.delete_object(cluster, objects.build_body(old.type, inputs), progress)


def _has_annotation(body: Properties, name: str) -> bool:
    return value_at(body, "metadata", "annotations", f"pulumi.com/{name}") == "true"


def _refuse_second_object(
    registration: Registration, old: StateEntry, changes: Sequence[PropertyChange], ref: ObjectRef
) -> None:
    """Refuses a replacement under the same name, unless Pulumi would first delete the old object.

    The provider asks for that by itself, but only for the changes of its own list.
    """
    deletes_first = registration.delete_before_replace or replacement_paths(
        registration.type, changes, registration.ignore_changes
    )
    if old.retain_on_delete or not deletes_first:
        raise WarrenError(
            f"{ref} can't be replaced, because an object of that name already exists.",
            "Give it another name, or the option delete_before_replace without retain_on_delete.",
        )


def _has_state_changed(old: StateEntry, new: StateEntry) -> bool:
    """Whether a resource's options or load balancer address differ from those in the state."""
    address = ("status", "loadBalancer")
    return (old.protect, old.retain_on_delete, old.provider, list(old.dependencies)) != (
        new.protect,
        new.retain_on_delete,
        new.provider,
        list(new.dependencies),
    ) or (old.outputs.get(address[0]) or {}).get(address[1]) != (
        new.outputs.get(address[0]) or {}
    ).get(address[1])


def _build_entry(registration: Registration) -> StateEntry:
    return StateEntry(
        urn=registration.urn,
        type=registration.type,
        name=registration.name,
        parent=registration.parent,
        custom=registration.custom,
        id="",
        inputs=registration.inputs,
        outputs={},
        provider=registration.provider,
        dependencies=list(registration.dependencies),
        protect=registration.protect,
        retain_on_delete=registration.retain_on_delete,
    )
