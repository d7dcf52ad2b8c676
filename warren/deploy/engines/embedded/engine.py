"""The embedded engine: `preview`, `up` and `down` without the pulumi CLI."""

from __future__ import annotations

from collections import Counter

from warren.deploy.engines.base import EngineOptions, EngineResult
from warren.deploy.engines.embedded import preflight
from warren.deploy.engines.embedded.apply import ApplyHandler
from warren.deploy.engines.embedded.clusters import Clusters
from warren.deploy.engines.embedded.deletion import Deletion
from warren.deploy.engines.embedded.renewal import renew_certificates
from warren.deploy.engines.embedded.steady import is_plan_unchanged, replay_registrations
from warren.plan import offline
from warren.plan.existing_namespaces import find_existing_namespaces, list_released_entries
from warren.plan.lost import KUBERNETES_PROVIDER, LostRegions
from warren.plan.model import Plan
from warren.plan.sdk.program import ProgramRun, run_program
from warren.plan.state import StackState, StateEntry
from warren.project.lock import lock_stack
from warren.project.progress import Progress
from warren.project.project import Project
from warren.project.stopping import Stop, stop_on_signals
from warren.values import Properties


class EmbeddedEngine:
    """Runs a project's program without the pulumi CLI.

    Args:
        options: what to do about clusters that are not as remembered.
    """

    name = "embedded"

    def __init__(self, project: Project, options: EngineOptions = EngineOptions()) -> None:  # noqa: B008
        self.project = project
        self.options = options
        self.directory = project.directory / ".warren" / project.stack

    def preview(self, progress: Progress) -> Plan:
        """The offline plan against the last state.

        Raises:
            WarrenError: `up` would refuse it.
        """
        return self._plan(StackState(self.directory), progress)[0]

    def _plan(self, state: StackState, progress: Progress) -> tuple[Plan, ProgramRun]:
        plan, ran = offline.make_plan_with_run(self.project, state, progress, guarded=True)
        preflight.refuse_unknown_types(plan)
        preflight.refuse_protected_deletes(plan)
        preflight.refuse_undeployed_lost_regions(plan, state.entries)
        return plan, ran

    def up(self, progress: Progress) -> EngineResult:
        """Applies the program, then deletes what it no longer registers."""
        stop = Stop()
        with (
            lock_stack(self.directory, f"up --stack {self.project.stack}"),
            stop_on_signals(stop, progress),
        ):
            state = StackState(self.directory)
            was_primary = str((state.outputs or {}).get("primary", ""))
            plan, result = self._plan(state, progress)
            lost = LostRegions.from_project(self.project)
            existing = find_existing_namespaces(result.registrations)
            clusters = Clusters(
                self.project, stop, rebuilt=self.options.rebuilt, existing_namespaces=existing
            )
            handler = ApplyHandler(clusters, state, progress, stop, lost, plan)
            providers = [item for item in result.registrations if item.type == KUBERNETES_PROVIDER]
            reached = [item for item in providers if lost.region_of(item) is None]
            clusters.connect_all(reached, state.entries, progress)
            # Before anything can fail, so that no later `down` deletes them.
            for urn in list_released_entries(state.entries, result.registrations):
                state.remove(urn)
            if is_plan_unchanged(plan, result, state):
                replay_registrations(result.registrations, handler)
            if not (handler.noted and handler.as_it_was):
                result = run_program(self.project, handler, dry_run=False)
            registered = {item.urn for item in result.registrations}
            gone = [
                entry
                for urn, entry in list(state.entries.items())
                if urn not in registered and not handler.keep_if_lost(entry)
            ]
            deletion = Deletion(clusters, state, progress, handler.record_operation, stop)
            deletion.connect_clusters(gone)
            deletion.delete_entries(gone)
            state.save_outputs_or_delete_files(result.outputs)
        held = lost.count_by_region(handler.kept)
        return EngineResult(handler.counts, handler.changed, result.outputs, held, was_primary)

    def down(self, progress: Progress) -> EngineResult:
        """Deletes everything in the state, the newest first. Does not run the program."""
        stop = Stop("down")
        with (
            lock_stack(self.directory, f"down --stack {self.project.stack}"),
            stop_on_signals(stop, progress),
        ):
            state = StackState(self.directory)
            lost = (
                LostRegions()
                if self.options.skip_unreachable
                else LostRegions.from_project(self.project)
            )
            entries, kept = _split_deleted_and_kept(state, lost)
            preflight.refuse_protected_entries(entries)
            counts: Counter[str] = Counter()
            changed: list[str] = []

            def note(what: str, entry: StateEntry) -> None:
                counts[what] += 1
                changed.append(f"{what} {entry.type} {entry.name}")

            clusters = Clusters(self.project, stop, rebuilt=self.options.rebuilt)
            deletion = Deletion(
                clusters, state, progress, note, stop, self.options.skip_unreachable, is_down=True
            )
            deletion.skip_lost_regions(LostRegions.from_project(self.project), entries)
            deletion.connect_clusters(entries)
            deletion.delete_entries(entries)
            state.save_outputs_or_delete_files(None)
            for provider, count in deletion.skipped.items():
                progress(
                    f"{provider.rpartition('::')[2]}: {count} objects removed from the state, but not deleted"
                )
        if kept:
            counts["kept"] = len(kept)
        return EngineResult(dict(counts), changed, {}, lost.count_by_region(kept))

    def read_resources(self) -> list[StateEntry]:
        """The entries of the state."""
        return list(StackState(self.directory).entries.values())

    def renew(self, provider: str, progress: Progress) -> None:
        """Signs the certificates again that are due in one cluster, and updates their Secrets."""
        stop = Stop("renew")
        with (
            lock_stack(self.directory, f"renew --stack {self.project.stack}"),
            stop_on_signals(stop, progress),
        ):
            clusters = Clusters(self.project, stop, rebuilt=False)
            renew_certificates(StackState(self.directory), provider, clusters, progress, stop)

    def outputs(self) -> Properties | None:
        """The outputs of the last `up`."""
        return StackState(self.directory).outputs


def _split_deleted_and_kept(
    state: StackState, lost: LostRegions
) -> tuple[list[StateEntry], list[StateEntry]]:
    """The entries that `down` deletes, and those of lost regions, which it keeps with their parents."""
    kept = [entry for entry in state.entries.values() if lost.region_of(entry)]
    above = {entry.urn for entry in kept}
    for entry in kept:
        parent = entry.parent
        while parent in state.entries:
            above.add(parent)
            parent = state.entries[parent].parent
    return [entry for urn, entry in state.entries.items() if urn not in above], kept
