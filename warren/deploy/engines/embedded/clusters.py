"""Connects to the Kubernetes clusters of a run, and checks that they are the same as in the last run."""

from __future__ import annotations

import threading
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor

from warren.clients.kubernetes import Cluster
from warren.clients.reasons import UnansweredError
from warren.errors import WarrenError
from warren.plan.lost import CLOUD_TYPE_PREFIX
from warren.plan.sdk.monitor import Registration
from warren.plan.state import StateEntry
from warren.project.progress import Progress
from warren.project.project import Project
from warren.project.stopping import Stop
from warren.project.suggestions import suggest_command
from warren.values import Properties, has_marker, reveal_secrets


class OtherClusterError(WarrenError):
    """A context points to another cluster than the one with the stack's resources."""


class Clusters:
    """Opens each provider's cluster once, and all of them before anything is changed.

    Args:
        project: paths of kubeconfigs are relative to its directory.
        stop: ends the waits on all clusters.
        rebuilt: accept another cluster than in the last run.
        existing_namespaces: by provider. Such a namespace identifies its cluster, since its user may have no
            right outside it.
    """

    def __init__(
        self,
        project: Project,
        stop: Stop,
        *,
        rebuilt: bool = False,
        existing_namespaces: Mapping[str, str] | None = None,
    ) -> None:
        self._existing_namespaces = existing_namespaces or {}
        self._project = project
        self._stop = stop
        self._rebuilt = rebuilt
        self._known: dict[str, Cluster] = {}
        self._connected: dict[str, tuple[Properties, str]] = {}
        self._regions: dict[str, str] = {}
        self._lock = threading.Lock()

    def connect_all(
        self,
        providers: Sequence[Registration],
        entries: Mapping[str, StateEntry],
        progress: Progress,
    ) -> None:
        """Connects to all clusters before anything is changed, so that a lost region does not stop the run
        halfway.

        Raises:
            WarrenError: a cluster does not answer; nothing was changed.
        """
        resolved = [item for item in providers if not has_marker(item.inputs, "unknown")]
        if not resolved:
            return
        with ThreadPoolExecutor(len(resolved)) as pool:
            futures = [
                pool.submit(
                    self.connect,
                    item.urn,
                    item.inputs,
                    stored_identity(entries.get(item.urn)),
                    _add_lost_region_hint(item.urn, progress),
                )
                for item in resolved
            ]
        for item, future in zip(resolved, futures, strict=True):
            try:
                future.result()
            except WarrenError as error:
                # Only a cluster that does not answer can be lost, not one that denies access.
                silent = isinstance(error.__context__, UnansweredError)
                if not silent or CLOUD_TYPE_PREFIX not in item.urn:
                    raise
                name, stack = item.urn.rpartition("::")[2], self._project.stack
                over = suggest_command(f"warren failover --to REGION --lost {name}")
                raise WarrenError(
                    error.message,
                    f"Nothing was changed. If {name} is lost, add lost: [{name}] under warren:dr in "
                    f"Pulumi.{stack}.yaml to skip it, and run the command again. If it was primary, "
                    f"fail over first, which also updates the file: {over}. Otherwise: {error.remedy}",
                    error.exit_code,
                ) from None

    def connect(
        self, urn: str, inputs: Properties, previous_identity: str, progress: Progress
    ) -> tuple[Cluster, str]:
        """Opens a provider's cluster and checks that it answers and is the remembered one.

        Args:
            urn: the provider's URN.
            inputs: the provider's inputs.
            previous_identity: the cluster's identity at the last run, "" if there was none.
            progress: prints what cannot be checked.

        Returns:
            The cluster and its identity; "" where the user may not read it.

        Raises:
            WarrenError: it does not answer, or refuses.
            OtherClusterError: the context leads to another cluster, or two regions are in one.
        """
        with self._lock:
            before = self._connected.get(urn)
            if before is not None and before[0] == inputs:
                return self._known[urn], before[1]
        cluster, identity = self._open_and_verify(urn, inputs, previous_identity, progress)
        with self._lock:
            # Two contexts with different addresses can point to the same cluster.
            other = self._regions.setdefault(identity, urn) if CLOUD_TYPE_PREFIX in urn else urn
        if identity and other != urn:
            names = " and ".join(f"'{item.rpartition('::')[2]}'" for item in sorted((other, urn)))
            raise OtherClusterError(
                f"The regions {names} point to the same cluster ({cluster.server}, identity {identity}).",
                "Use a separate cluster for each: correct warren:regions.<region>.context, or the "
                "kubeconfig.",
            )
        with self._lock:
            self._connected[urn] = inputs, identity
        return cluster, identity

    def _open_and_verify(
        self, urn: str, inputs: Properties, previous_identity: str, progress: Progress
    ) -> tuple[Cluster, str]:
        given = reveal_secrets(inputs)
        context = given.get("context")
        if not context:
            raise WarrenError(
                f"The Kubernetes provider {urn.rpartition('::')[2]} has no context.",
                "Set one: the current context of a kubeconfig may change.",
            )
        if given.get("namespace"):
            raise WarrenError(
                f"The Kubernetes provider {urn.rpartition('::')[2]} has a default namespace.",
                "Set the namespace in each object instead: the embedded engine supports no default.",
            )
        cluster = Cluster(given.get("kubeconfig"), context, self._project.directory, self._stop)
        cluster.check_reachable(progress=progress)
        previous_namespace = previous_identity.rpartition("/")[0]
        namespace = self._existing_namespaces.get(urn, previous_namespace)
        compared = previous_namespace if previous_identity else namespace
        identity = _fetch_identity(cluster, compared)
        if previous_identity and not identity:
            progress(
                f"context {context}: cannot verify that it is still the same cluster (permission denied)"
            )
        if previous_identity and identity and identity != previous_identity:
            if not self._rebuilt:
                raise OtherClusterError(
                    f"Context '{context}' points to another cluster ({cluster.server}, identity "
                    f"{identity}) than the one with the stack's resources ({previous_identity}).",
                    "Correct the context. If the cluster was rebuilt, add --rebuilt to create the resources "
                    "again. Nothing was changed.",
                )
            progress(f"context {context}: the cluster was rebuilt; creating its resources again")
        if namespace != compared:
            identity = _fetch_identity(cluster, namespace)
        with self._lock:
            self._known[urn] = cluster
        return cluster, identity

    def provider_cluster(self, provider: str, name: str) -> Cluster:
        with self._lock:
            cluster = self._known.get(provider)
        if cluster is None:
            raise WarrenError(
                f"'{name}' has no explicit Kubernetes provider.",
                "Set a provider for every Kubernetes resource.",
            )
        return cluster

    def reopen(
        self, entries: Mapping[str, StateEntry], provider: str, progress: Progress
    ) -> Cluster:
        """The cluster of a provider that the program may no longer register.

        Raises:
            WarrenError: as `connect`.
        """
        with self._lock:
            cluster = self._known.get(provider)
        if cluster is not None:
            return cluster
        entry = entries.get(provider)
        if entry is None:
            raise WarrenError(
                f"The state is damaged: it has resources of the provider {provider}, but not the provider.",
                "Restore state.json.bak, or delete the objects by hand.",
            )
        return self._open_and_verify(provider, entry.inputs, stored_identity(entry), progress)[0]


def _fetch_identity(cluster: Cluster, namespace: str) -> str:
    """Returns `<namespace>/<its UID>`, or without a namespace the cluster's own identity; "" if unknown."""
    if not namespace:
        return cluster.fetch_identity() or ""
    uid = cluster.fetch_identity(namespace)
    return f"{namespace}/{uid}" if uid else ""


def _add_lost_region_hint(urn: str, progress: Progress) -> Progress:
    """Adds to the progress of a region's cluster what to do if the region is lost."""
    name = urn.rpartition("::")[2]
    if CLOUD_TYPE_PREFIX not in urn:
        return progress
    return lambda text: progress(
        f"{text}. Nothing was changed yet. If {name} is lost, press Ctrl-C and add it to dr.lost"
        if "; retrying " in text
        else text
    )


def stored_identity(entry: StateEntry | None) -> str:
    """The remembered identity of a provider's cluster; "" when there is none."""
    return "" if entry is None or entry.id.endswith("-provider") else entry.id
