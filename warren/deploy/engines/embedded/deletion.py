"""Deletes resources, dependents before what they depend on."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace

from warren.deploy.engines.embedded import objects
from warren.deploy.engines.embedded.clusters import Clusters, OtherClusterError
from warren.deploy.engines.embedded.progress_lines import prefix_with_region
from warren.deploy.engines.unreachable import advise_unreachable
from warren.errors import WarrenError
from warren.plan.existing_namespaces import NAMESPACE
from warren.plan.lost import KUBERNETES_PROVIDER, LostRegions
from warren.plan.state import StackState, StateEntry
from warren.project.progress import Progress
from warren.project.stopping import Stop

DELETED_SINGLY = ("StatefulSet", "Service")
"""Kinds that are deleted one by one, even if their namespace is deleted."""


@dataclass
class Deletion:
    """One run's deletions.

    Attributes:
        clusters: the run's connections.
        state: deleted entries are removed from it.
        on_deleted: called with each deleted entry.
        stop: stops the run between two entries.
        skip_unreachable: only remove objects from the state if their cluster does not answer, or is another
            one.
        is_down: whether the run deletes the whole stack.
        skipped: the number of objects that were only removed from the state, by provider.
    """

    clusters: Clusters
    state: StackState
    progress: Progress
    on_deleted: Callable[[str, StateEntry], None]
    stop: Stop
    skip_unreachable: bool = False
    is_down: bool = False
    skipped: dict[str, int] = field(default_factory=dict[str, int])

    def skip_lost_regions(self, lost: LostRegions, entries: Sequence[StateEntry]) -> None:
        """Skips the clusters of lost regions: their objects are only removed from the state."""
        for provider in sorted({entry.provider for entry in entries if lost.region_of(entry)}):
            region = lost.region_of_provider(provider)
            if region is not None:
                self.skipped[provider] = 0
                self.progress(f"{region} is lost (dr.lost): skipped")

    def connect_clusters(self, entries: Sequence[StateEntry]) -> None:
        """Connects to all clusters before anything is deleted.

        Raises:
            WarrenError: one does not answer, and is not skipped.
        """
        providers = {entry.provider for entry in entries if entry.type.startswith("kubernetes:")}
        for provider in sorted(providers - self.skipped.keys()):
            try:
                self.clusters.reopen(self.state.entries, provider, self.progress)
            except OtherClusterError as error:
                if not self.skip_unreachable:
                    raise
                self._skip(provider, error)
            except WarrenError as error:
                self.stop.raise_if_stopped()
                if not self.skip_unreachable:
                    raise WarrenError(
                        error.message,
                        f"Nothing was deleted. {error.remedy} {advise_unreachable(is_down=self.is_down)}",
                        error.exit_code,
                    ) from None
                self._skip(provider, error)

    def _skip(self, provider: str, error: WarrenError) -> None:
        self.skipped[provider] = 0
        self.progress(f"skipped: {error.message}")

    def delete_entries(self, entries: Sequence[StateEntry]) -> None:
        """Deletes entries, the newest first.

        Raises:
            WarrenError: an object cannot be deleted. Those that were deleted before are removed from the
                state.
        """
        deleted_namespaces = {
            (entry.provider, str(objects.build_body(entry.type, entry.inputs)["metadata"]["name"]))
            for entry in entries
            if entry.type == NAMESPACE and not entry.retain_on_delete
        }
        # Providers last: if the run is killed, the next one needs them to find the remaining objects.
        last_first = list(reversed(entries))
        for entry in sorted(last_first, key=lambda entry: entry.type == KUBERNETES_PROVIDER):
            self.stop.raise_if_stopped()
            if entry.provider in self.skipped:
                self.skipped[entry.provider] += 1
            elif entry.type.startswith("kubernetes:") and not entry.retain_on_delete:
                self._delete_object(entry, deleted_namespaces)
            self.state.remove(entry.urn)
            self.on_deleted("delete", entry)

    def _delete_object(self, entry: StateEntry, deleted_namespaces: set[tuple[str, str]]) -> None:
        for leftover in entry.leftovers:
            self._delete_object(replace(entry, inputs=leftover, leftovers=[]), deleted_namespaces)
        body = objects.build_body(entry.type, entry.inputs)
        namespace = (body["metadata"] or {}).get("namespace")
        if (entry.provider, namespace) in deleted_namespaces and body["kind"] not in DELETED_SINGLY:
            return
        cluster = self.clusters.reopen(self.state.entries, entry.provider, self.progress)
        objects.delete_object(cluster, body, prefix_with_region(entry.provider, self.progress))
